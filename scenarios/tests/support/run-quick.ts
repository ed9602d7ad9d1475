import { execa } from 'execa';
import { packageRoot } from '../../../src/core/paths.js';

/**
 * `npm test` after the build. The real runs mostly wait for Patroni's timers, so the other stages use that time, at the
 * lowest priority. Arguments go to the unit tests.
 */

interface Ended {
  isOk: boolean;
  stdout: string;
}

const AT_LOWEST_PRIORITY = ['nice', '-n', '19'];
const startedMs = performance.now();

/** Prints a line when the stage ends. What it writes to stderr is shown at once. */
async function runStage(name: string, [command = '', ...words]: readonly string[]): Promise<Ended> {
  const { failed, stdout } = await execa(command, words, {
    cwd: packageRoot(),
    env: { PATRONI_CHAOS_SUITE: 'quick' },
    preferLocal: true,
    reject: false,
    stdin: 'ignore',
    stderr: 'inherit',
  });
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  process.stderr.write(`${failed ? '✗' : '✓'} ${name}, ${seconds} s after the start\n`);
  return { isOk: !failed, stdout };
}

async function runWithoutClusters(): Promise<Ended[]> {
  const types = await runStage('types', [...AT_LOWEST_PRIORITY, 'npm', 'run', '-s', 'typecheck']);
  const lint = await runStage('lint', [...AT_LOWEST_PRIORITY, 'npm', 'run', '-s', 'lint']);
  for (const { isOk, stdout } of [types, lint]) if (!isOk) process.stdout.write(`${stdout}\n`);
  const ofUnits = ['vitest', 'run', '--project', 'unit*', ...process.argv.slice(2)];
  const units = await runStage('unit tests', [...AT_LOWEST_PRIORITY, ...ofUnits]);
  process.stdout.write(`${units.stdout}\n`);
  return [types, lint, units];
}

const [others, real] = await Promise.all([
  runWithoutClusters(),
  runStage('real clusters', ['vitest', 'run', '--project', '!unit*']),
]);
process.stdout.write(`${real.stdout}\n`);
if (![...others, real].every(({ isOk }) => isOk)) {
  process.stdout.write('\nnpm test has failed: see the stages that are marked with ✗ above.\n');
  process.exitCode = 1;
}
