import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sinceLastCycle } from '../../../../src/commands/campaign/round.js';
import { resolveChoices } from '../../../../src/commands/request/choices.js';
import { formatDuration } from '../../../../src/core/units.js';
import { LOAD } from '../../../../src/deployment/input/bounds.js';
import type { Job } from '../../../../src/run/jobs/job.js';
import { withLocalExecutor, type LocalOutcome } from '../../../../src/run/jobs/local.js';
import { prepareJob } from '../../../../src/run/jobs/prepare.js';
import { runImageNeeds } from '../../../../src/run/stack/image-needs.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { writeFiles } from '../../ordinary/files.js';
import { AIMED_FAILURES, type AimedFailure } from '../../support/aimed-failures.js';
import { REPORTS } from '../../support/cli.js';

/** Patroni's defaults, and the shortest timers that its manual allows beside a loop of 5 s. */
const TIMERS = [
  [30, 10, 10],
  [20, 5, 5],
] as const;
/** Shares of loop_wait after a cycle. The last one leaves the injection just enough time to precede the next cycle. */
const MOMENTS = [0.88, 0.6, 0.3, 0];
const ALLOWANCE_MS = 1000;
const RTO_MS = 45_000;

const CELLS = AIMED_FAILURES.flatMap((failure) =>
  TIMERS.map((timers) => ({ name: `${failure.name}/${timers.join('-')}`, failure, timers })),
);

/** Prepares the job as `run` does, with a lighter load. */
async function prepareAimed(failure: AimedFailure, timers: readonly number[], out: string): Promise<Job> {
  const folder = writeFiles(failure);
  for (const [path, text] of Object.entries(failure.appended ?? {})) appendFileSync(join(folder, path), text);
  const set = ['ttl', 'loop_wait', 'retry_timeout'].map((setting, index) => `${setting}=${timers[index]}`);
  const choices = await resolveChoices({ config: [folder], set, rtoMs: RTO_MS });
  const job = await prepareJob(failure.scenario, { ...choices, out });
  Object.assign(job.scenario.load, LOAD);
  return job;
}

/** The checks that found a harm, whether or not a doubt has left it undecided. */
function listHarms({ checks }: RunResult): string[] {
  return checks.filter(({ verdict, found }) => (found?.verdict ?? verdict) === 'fail').map(({ name }) => name);
}

/** The longest write outage. One that only the heal has ended has no length, and exceeds any other. */
function findOutageMs({ outages }: RunResult, figure: 'measuredMs' | 'worstMs'): number {
  const ofWrites = outages.filter(({ kind }) => kind === 'route');
  return Math.max(0, ...ofWrites.map((outage) => (outage.end ? Infinity : outage[figure])));
}

function describeRun({ result, directory }: LocalOutcome): string {
  const { faults, leader, startedAt, verdict } = result;
  const log = readFileSync(join(directory, 'logs', `${leader.before}.log`), 'utf8');
  const sinceMs = sinceLastCycle(log, Date.parse(startedAt) + (faults[0]?.effectiveAtMs ?? 0));
  const [measured, worst] = [findOutageMs(result, 'measuredMs'), findOutageMs(result, 'worstMs')].map((ms) =>
    Number.isFinite(ms) ? formatDuration(ms) : 'endless',
  );
  const outcome = [verdict, ...listHarms(result)].join(' ');
  return `${formatDuration(sinceMs ?? 0)} after a cycle: ${outcome}, outage ${measured}, at worst ${worst}`;
}

// `-t short-cut/` sweeps one failure, `-t /20-5-5` one set of timers, and `-t short-cut/20-5-5` one cell.
it.for(CELLS.map((cell) => [cell.name, cell] as const))(
  '%s',
  { timeout: 1_800_000 },
  async ([name, { failure, timers }], { signal }) => {
    const job = await prepareAimed(failure, timers, join(REPORTS, 'sweep', name));
    const log = (line: string): void => void process.stderr.write(`${name} ${line}\n`);
    const context = { needs: runImageNeeds([job]), signal, log };
    await withLocalExecutor({ execution: { reuseStacks: true } }, context, async (executor) => {
      const aimed = await executor.run(job);
      log(`aimed, ${describeRun(aimed)}`);
      expect.soft(['pass', 'fail'], aimed.directory).toContain(aimed.result.verdict);
      const boundMs = findOutageMs(aimed.result, 'worstMs') + ALLOWANCE_MS;
      for (const loopShare of MOMENTS) {
        const other = await executor.run({ ...job, loopShare });
        log(describeRun(other));
        const { result, directory } = other;
        expect.soft(['pass', aimed.result.verdict], directory).toContain(result.verdict);
        expect.soft(listHarms(aimed.result), directory).toEqual(expect.arrayContaining(listHarms(result)));
        expect.soft(findOutageMs(result, 'measuredMs'), directory).toBeLessThanOrEqual(boundMs);
      }
    });
  },
);
