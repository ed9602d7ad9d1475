import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { AuditResult } from '../../../src/audit/result.js';
import { packageRoot } from '../../../src/core/paths.js';
import { REPORTS, startCli } from './cli.js';

const REGISTRY = pathToFileURL(join(packageRoot(), 'dist', 'rules', 'registry.js'));
/** Runs before the command line. The hazards stay, since the judge needs them. */
const RULES_OFF = `import { PROBLEMS } from '${REGISTRY.href}';\nfor (const problem of PROBLEMS) delete problem.warn;\n`;

/**
 * A real audit in which no rule warns, so that only the twin can show a mistake. `files` has the text of each file by its
 * option and name: `{ '--patroni db1.yml': '…' }`.
 */
export async function auditWithoutRules(
  name: string,
  files: Readonly<Record<string, string>>,
  options: readonly string[],
): Promise<{ exitCode: number | undefined; result: AuditResult; directory: string }> {
  const inputs = mkdtempSync(join(tmpdir(), 'audit-'));
  const sources = Object.entries(files).flatMap(([key, text]) => {
    const [option = '', file = ''] = key.split(' ');
    writeFileSync(join(inputs, file), text);
    return [option, join(inputs, file)];
  });
  const preload = join(inputs, 'rules-off.mjs');
  writeFileSync(preload, RULES_OFF);
  const out = join(REPORTS, 'audit', name);
  const { exitCode, stdout, stderr } = await startCli(
    ['audit', ...sources, '--workers', '1', ...options, '--seed', '86', '--out', out, '--json'],
    { NODE_OPTIONS: `--import=${pathToFileURL(preload).href}` },
  );
  const result = JSON.parse(stdout || '{}') as Partial<AuditResult>;
  if (result.warnings?.length !== 0) throw new Error(`expected an audit without warnings, got:\n${stdout}\n${stderr}`);
  return { exitCode, result: result as AuditResult, directory: join(out, 'audit', 'latest') };
}
