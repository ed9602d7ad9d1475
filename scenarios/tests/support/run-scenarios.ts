import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, it, type TestContext } from 'vitest';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { summarizeWrites } from '../../../src/verdict/report/format.js';
import { needsMachineAlone, scenarioNamed } from './catalogue.js';
import { CATALOGUE_REPORTS, latestDirectory, startCli } from './cli.js';
import { orphans } from './engine.js';
import { PLANTED, rewordPlanted } from './planted.js';
import { skipIfImpossible } from './platform.js';
import { STACKS } from './stacks.js';

/** For the images, and for each scenario with its repeat. */
export const EACH_MS = 600_000;
/** The lines of a run's events begin with their time. */
const NO_EVENT = /^(?!\s*[+\d])/;

/** What one call of `run` has returned. */
export interface Batch {
  results: RunResult[];
  exitCode: number | undefined;
}

/** Runs built-in scenarios on that many stacks at a time, and prints those lines of the progress that match `shown`. */
export async function runScenarios(names: readonly string[], stacks: number, shown: RegExp): Promise<Batch> {
  const options = ['--reuse-stacks', '--workers', String(stacks), '--seed', '42', '--out', CATALOGUE_REPORTS, '--json'];
  const run = startCli(['run', ...names, ...options]);
  // Vitest's main process has died.
  process.once('disconnect', () => run.kill());
  createInterface(run.stderr).on(
    'line',
    (line) => shown.test(line) && process.stderr.write(`${rewordPlanted(line)}\n`),
  );
  const { stdout, exitCode } = await run;
  return { results: [JSON.parse(stdout) as RunResult | RunResult[]].flat(), exitCode };
}

/** Asserts that a scenario has kept the promises of its file, or that its planted bug was detected. */
export async function checkScenario(name: string, batches: readonly Batch[], context: TestContext): Promise<void> {
  const result = batches.flatMap(({ results }) => results).find(({ scenario }) => scenario === basename(name));
  if (!result) throw new Error(`\`run\` ended before ${name} had a result`);
  await skipIfImpossible(context, result);
  const planted = PLANTED.find((one) => one.name === name);
  context.task.meta.scenario = { verdict: result.verdict, writes: summarizeWrites(result), isPlanted: !!planted };
  const expected = planted ? 'fail' : 'pass';
  const story = result.verdict === expected ? '' : (await startCli(['replay', latestDirectory(name)])).stdout;
  expect(result.verdict, story).toBe(expected);
  if (planted) {
    expect(result.checks.find((one) => one.name === planted.check)?.verdict, planted.finds).toBe('fail');
    await planted.prove(result);
  } else {
    // The steady time of 2.5 s and the second at the end are in every run.
    const { load } = await scenarioNamed(name);
    expect(result.writes.acknowledged).toBeGreaterThan(3 * load.writesPerSecond);
  }
}

/** Asserts that the harness had no error, and has left nothing on the engine. */
export async function checkCleanEnd(batches: readonly Batch[]): Promise<void> {
  for (const { exitCode } of batches) expect(exitCode).toBeLessThan(3);
  expect(await orphans()).toEqual([]);
}

/** Declares a test for each of these scenarios. They run on all stacks, so the file belongs in a folder alone/. */
export function describeCatalogue(names: readonly string[]): void {
  describe.runIf(names.length > 0)('the catalogue on real stacks', () => {
    const batches: Batch[] = [];

    beforeAll(
      async () => {
        const isAlone = (await Promise.all(names.map(scenarioNamed))).map(needsMachineAlone);
        const alone = names.filter((_name, index) => isAlone[index]);
        const others = names.filter((name) => !alone.includes(name));
        if (others.length > 0) batches.push(await runScenarios(others, STACKS, NO_EVENT));
        if (alone.length > 0) batches.push(await runScenarios(alone, 1, NO_EVENT));
      },
      (names.length + 1) * EACH_MS,
    );

    it.for(names)('%s', (name, context) => checkScenario(name, batches, context));

    it('ends without an error of the harness, and leaves nothing', () => checkCleanEnd(batches));
  });
}
