import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../../src/core/paths.js';
import { contentHash } from '../../../src/infra/images/build-context.js';
import { readPage } from '../support/follow-page.js';
import { installPacked, runIn, type Packed } from '../support/packed.js';

const empty = mkdtempSync(join(tmpdir(), 'patroni-chaos-pack-'));
const manifest = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
  version: string;
  devDependencies: { vitest: string };
};

const inFolder = (command: string, ...args: string[]) => runIn(empty, command, ...args);

let packed: Packed;

/** The package as a user gets it: packed, installed in an empty folder, used from there. */
describe('npm pack', () => {
  beforeAll(async () => {
    packed = await installPacked(empty);
  }, 600_000);
  afterAll(() => rmSync(empty, { recursive: true, force: true }));

  it('packs what is needed and nothing else', () => {
    const paths = packed.files.map(({ path }) => path);
    for (const needed of [
      'LICENSE',
      'README.md',
      'docs/guides/your-cluster.md',
      // The manual links to these.
      'src/verdict/README.md',
      '.github/SECURITY.md',
      'compose/docker-compose.yml',
      'compose/images/Dockerfile',
      'scenarios/schema.json',
      'scenarios/leader/leader-kill.yaml',
      'scenarios/planted/async-loss.yaml',
      'dist/index.d.ts',
    ])
      expect(paths).toContain(needed);
    // No export reaches the declarations of the command line.
    expect(paths.filter((path) => /^dist\/cli\/.*\.d\.ts$/.test(path))).toEqual([]);
    expect(
      paths.filter((path) =>
        /^(src\/(?!.*\.md$)|reports\/|node_modules\/)|\/tests?\/|testing\/|\.test\.|tsbuildinfo/.test(path),
      ),
    ).toEqual([
      'compose/examples/failover-tests/failover.test.ts',
      'compose/examples/failover-tests/orders.test.ts',
      'reports/example/report.md',
      'reports/example/summary.png',
      'src/cli/launcher.js',
    ]);
  });

  it('starts from there', async () => {
    const version = await inFolder('npx', '--no-install', 'patroni-chaos', '--version');
    expect(version.stdout.trim(), version.stderr).toBe(manifest.version);
    const list = await inFolder('npx', '--no-install', 'patroni-chaos', 'list');
    expect(list.stdout, list.stderr).toContain('leader-kill');
    const scenario = join('node_modules', 'patroni-chaos', 'scenarios', 'leader', 'leader-kill.yaml');
    const validate = await inFolder('npx', '--no-install', 'patroni-chaos', 'validate', scenario);
    expect(validate.exitCode, validate.stderr).toBe(0);
  });

  it("is installed from a git URL by the lines of the manual, and passes the README's first example", async () => {
    const page = readPage('docs/guides/install.md');
    const [, lines = ''] = /^```sh\n(npm pack git\+.*?)^```$/ms.exec(page) ?? [];
    const script = lines.replace(/git\+\S+/, '"$1"').replace('~/.local', 'local');
    const folder = mkdtempSync(join(tmpdir(), 'patroni-chaos-git-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const install = await runIn(folder, 'sh', '-ec', script, 'sh', `git+${pathToFileURL(packageRoot()).href}`);
    expect(install.exitCode, install.all).toBe(0);
    const [example = ''] = /^patroni-chaos run .*$/m.exec(readPage('README.md')) ?? [];
    const steps = `PATH="$PWD/local/bin:$PATH"; patroni-chaos samples; cd samples; ${example}`;
    const run = await runIn(folder, 'sh', '-ec', steps);
    expect(run.exitCode, run.all).toBe(0);
    const result: unknown = JSON.parse(
      readFileSync(join(folder, 'samples/reports/leader-kill/latest/run.json'), 'utf8'),
    );
    expect(result).toMatchObject({ verdict: 'pass', harnessVersion: manifest.version, userOptions: { config: ['.'] } });
  });

  it('builds the same images as from the repository: they need not be built again', () => {
    const installed = join(empty, 'node_modules', 'patroni-chaos', 'compose', 'images');
    expect(contentHash(installed)).toBe(contentHash());
  });

  it('can be imported without vitest', async () => {
    const script = `import * as chaos from 'patroni-chaos'; process.stdout.write(Object.keys(chaos).sort().join(' '))`;
    const { stdout, stderr } = await inFolder('node', '--input-type=module', '-e', script);
    expect(stdout, stderr).toBe(
      'ChaosError EnvironmentError InterruptedError UsageError defineScenario runScenario startCluster',
    );
  });

  it('has types that need no other package than vitest, and a vitest entry that works with it', async () => {
    const { vitest } = manifest.devDependencies;
    const install = await inFolder('npm', 'install', '--no-audit', '--no-fund', `vitest@${vitest}`, 'typescript@7');
    expect(install.exitCode, install.stderr).toBe(0);
    writeFileSync(
      join(empty, 'use.test.ts'),
      `import { defineScenario, type HistoryEvent, type RunResult, type Scenario } from 'patroni-chaos';
       import { scenarioTest } from 'patroni-chaos/vitest';
       import { expect, test } from 'vitest';
       export const kinds = (events: readonly HistoryEvent[], _scenario?: Scenario) => events.map(({ kind }) => kind);
       export const verdict = ({ verdict }: RunResult) => verdict;
       const own = defineScenario({ name: 'own', title: 'Own', expect: { leader: 'any', writeOutage: 'any' } });
       test('types and entry', () => { expect(scenarioTest).toBeTypeOf('function'); expect(own.name).toBe('own'); });`,
    );
    const strict = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2023', '--skipLibCheck', 'false'];
    const compiled = await inFolder('npx', '--no-install', 'tsc', ...strict, 'use.test.ts');
    // Errors in the type declarations of dependencies are ignored.
    const ours = compiled.stdout
      .split('\n')
      .filter((line) => line.includes('patroni-chaos') || line.startsWith('use.'));
    expect(ours).toEqual([]);
    const run = await inFolder('npx', '--no-install', 'vitest', 'run');
    expect(run.exitCode, `${run.stdout}\n${run.stderr}`).toBe(0);
  });
});
