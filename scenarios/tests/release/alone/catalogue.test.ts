import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, it } from 'vitest';
import { formatPromiseTable } from '../../../../src/cli/run/promise-table.js';
import { shownPath } from '../../../../src/core/shown-path.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { summarizeWrites } from '../../../../src/verdict/report/format.js';
import { needsMachineAlone, scenarioNamed, scenariosOf } from '../../support/catalogue.js';
import { CATALOGUE_REPORTS, latestDirectory, startCli } from '../../support/cli.js';
import { orphans } from '../../support/engine.js';
import { PLANTED, rewordPlanted } from '../../support/planted.js';
import { skipIfImpossible } from '../../support/platform.js';
import { CATALOGUE_STACKS, ofShard, SUITE } from '../../support/suite.js';

const names = ofShard(await scenariosOf(SUITE, process.env['PATRONI_CHAOS_ONLY'], process.env['PATRONI_CHAOS_TAG']));

/** For the images, and for each scenario with its repeat. */
const EACH_MS = 600_000;
/** The lines of a run's events begin with their time. */
const EVENT_LINE = /^\s*[+\d]/;
/** The line at the end of a run. */
const END_LINE = /^\[\d+\/\d+\] /;

/** Each cluster keeps the promises of its file, and those that are broken on purpose are detected. */
describe.runIf(names.length > 0)('the catalogue on real stacks', () => {
  const results: RunResult[] = [];
  const exitCodes: (number | undefined)[] = [];

  async function runAll(some: string[], stacks: number) {
    if (some.length === 0) return;
    const workers = ['--workers', String(stacks)];
    const options = ['--reuse-stacks', ...workers, '--seed', '42', '--out', CATALOGUE_REPORTS, '--json'];
    process.stderr.write(`${some.length} scenarios, ${stacks} at a time\n`);
    const run = startCli(['run', ...some, ...options]);
    // Vitest's main process has died.
    process.once('disconnect', () => run.kill());
    const isShown = (line: string) => (SUITE === 'quick' ? END_LINE.test(line) : !EVENT_LINE.test(line));
    createInterface(run.stderr).on('line', (line) => isShown(line) && process.stderr.write(`${rewordPlanted(line)}\n`));
    const ended = await run;
    exitCodes.push(ended.exitCode);
    results.push(...[JSON.parse(ended.stdout) as RunResult | RunResult[]].flat());
  }

  beforeAll(
    async () => {
      const isAlone = (await Promise.all(names.map(scenarioNamed))).map(needsMachineAlone);
      const alone = names.filter((_name, index) => isAlone[index]);
      const others = names.filter((name) => !alone.includes(name));
      await runAll(others, CATALOGUE_STACKS);
      await runAll(alone, 1);
    },
    (names.length + 1) * EACH_MS,
  );

  it.for(names)('%s', async (name, context) => {
    const result = results.find(({ scenario }) => scenario === basename(name));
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
  });

  it.runIf(SUITE === 'quick')('ends with the table of the promises, which its page has too', ({ task }) => {
    const page = join(CATALOGUE_REPORTS, 'index.html');
    const runs = results.map((result) => ({ result, isPrinted: false }));
    task.meta.promises = `${formatPromiseTable(runs, { width: 80, color: false })}\nindex  ${shownPath(page)}`;
    // No cell of a core fault is without a limit.
    expect(task.meta.promises.match(/^ {2}[\w-]+(?: +✓ [^✓\n]+){5}$/gm)).toHaveLength(4);
    expect(readFileSync(page, 'utf8')).toContain('id="promises"');
  });

  it('ends without an error of the harness, and leaves nothing', async () => {
    for (const exitCode of exitCodes) expect(exitCode).toBeLessThan(3);
    expect(await orphans()).toEqual([]);
  });
});
