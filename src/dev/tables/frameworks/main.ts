// Measures the frameworks of docs/guides/application.md: npm run tool -- frameworks [FAILURE...]
// It goes on where it has stopped. Remove reports/frameworks to begin anew.
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { composeDirectory, packageRoot } from '../../../core/paths.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { writeSections } from '../write-page.js';
import { buildScenario, FAILURES, FRAMEWORKS, type Failure, type Framework } from './plan.js';
import { formatTable } from './table.js';

const DIRECTORY = join(packageRoot(), 'reports', 'frameworks');

async function installOnce({ name, install }: Framework): Promise<void> {
  const cwd = join(DIRECTORY, name);
  const marker = join(cwd, '.installed');
  if (existsSync(marker)) return;
  cpSync(join(composeDirectory(), 'examples', 'services', name), cwd, { recursive: true });
  await execa(install, { cwd, shell: true, stdio: 'inherit' });
  writeFileSync(marker, '');
}

function findResult({ name }: Failure): RunResult | undefined {
  const file = join(DIRECTORY, name, 'latest', 'run.json');
  if (!existsSync(file)) return undefined;
  const result = JSON.parse(readFileSync(file, 'utf8')) as RunResult;
  return ['pass', 'fail'].includes(result.verdict) && !result.interrupted ? result : undefined;
}

async function measure(failure: Failure): Promise<void> {
  const file = join(DIRECTORY, `${failure.name}.yaml`);
  writeFileSync(file, stringify(buildScenario(failure)));
  const cli = join(packageRoot(), 'dist', 'cli', 'main.js');
  await execa('node', [cli, 'run', file, '--allow-commands', '--out', DIRECTORY], { stdio: 'inherit', reject: false });
}

const wanted = process.argv.slice(2);
for (const framework of FRAMEWORKS) await installOnce(framework);
for (const failure of FAILURES)
  if ((wanted.length === 0 || wanted.includes(failure.name)) && !findResult(failure)) await measure(failure);

const missing = FAILURES.filter((failure) => !findResult(failure));
if (missing.length > 0) {
  process.stderr.write(`Run it again for: ${missing.map(({ name }) => name).join(', ')}\n`);
  process.exitCode = 2;
} else {
  const results = FAILURES.flatMap((failure) => findResult(failure) ?? []);
  await writeSections('docs/guides/application.md', { frameworks: formatTable(results) });
}
