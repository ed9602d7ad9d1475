import { EnvironmentError } from '../../core/errors.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { Cell } from './coverage.js';
import type { Drawn, Series } from './draw.js';
import { symptomOf } from './groups.js';
import type { Runner, Wanted } from './runner.js';
import type { ExploreStore, RunRecord } from './store.js';

/** Directories of runs that are kept for each symptom. */
const KEPT = 3;
/** Workers idle at the end of a batch, so batches are long. A search ends only between two. */
const BATCH_MS = 900_000;
/** Of the length of a run. */
const FIRST_GUESS_MS = 90_000;
/** A search ends when this many runs in a row could not tell. */
const HOPELESS = 10;

/** The records of the search itself. */
export function searched({ records }: Pick<ExploreStore, 'records'>): RunRecord[] {
  return [...records.values()].filter(({ key }) => key.startsWith('explore-'));
}

export function spentOn(records: readonly RunRecord[]): number {
  return records.reduce((sum, { spentMs }) => sum + spentMs, 0);
}

export function isConclusive({ verdict }: Pick<RunRecord, 'verdict'>): boolean {
  return verdict === 'pass' || verdict === 'fail';
}

/**
 * Runs scenarios of the series until the time is up. `width`: how many run at a time, at least.
 * @throws EnvironmentError `EXPLORE_HOPELESS`, and as `Executor.runAll`
 */
export async function search(
  series: Pick<Series, 'next'>,
  runner: Pick<Runner, 'runAll'>,
  store: Pick<ExploreStore, 'records' | 'request'>,
  width: number,
): Promise<void> {
  const known = searched(store).length;
  for (let size = batchSize(store, width); size > 0; size = batchSize(store, width)) {
    const batch: Wanted[] = [];
    while (batch.length < size) {
      const wanted = wantedOf(series.next(), store);
      if (!store.records.has(wanted.key)) batch.push(wanted);
    }
    await runner.runAll(batch);
    const last = searched(store).slice(known).slice(-HOPELESS);
    if (last.length < HOPELESS || last.some(isConclusive)) continue;
    throw new EnvironmentError(`${HOPELESS} runs in a row were inconclusive, the last: ${last.at(-1)?.cause ?? ''}`, {
      code: 'EXPLORE_HOPELESS',
      hint: 'Try fewer --workers, or `patroni-chaos doctor`.',
    });
  }
}

/** By the pace so far, which also tells how many workers a queue has. 0: the search is over. */
function batchSize(store: Pick<ExploreStore, 'records' | 'request'>, width: number): number {
  const { forMs, bail } = store.request;
  const done = searched(store);
  const leftMs = forMs - spentOn(done);
  if (leftMs <= 0 || (bail && done.some(({ verdict }) => verdict === 'fail'))) return 0;
  if (bail) return width;
  const eachMs = done.length === 0 ? FIRST_GUESS_MS / width : spentOn(done) / done.length;
  const fitting = Math.floor(Math.min(BATCH_MS, 0.8 * leftMs) / eachMs);
  return Math.max(width, Math.min(fitting, 4 * Math.max(width, done.length)));
}

function wantedOf(drawn: Drawn, store: Pick<ExploreStore, 'records'>): Wanted {
  const { scenario, seed } = drawn;
  return {
    key: scenario.name,
    scenario,
    seed,
    cellsIn: (result) => cellsSeen(drawn, result),
    keeps: (record) => {
      if (record.verdict !== 'fail' && record.verdict !== 'error') return false;
      return searched(store).filter((one) => one.isKept && symptomOf(one) === symptomOf(record)).length < KEPT;
    },
  };
}

function cellsSeen({ faults }: Drawn, result: RunResult): Cell[] {
  if (!isConclusive(result)) return [];
  const wasLogged = (label: string): boolean =>
    result.steps?.some((step) => step.label === label && step.outcome?.includes(' logged ')) === true;
  return faults
    .filter(({ id }) => result.faults.some((one) => one.id === id && one.effectiveAtMs !== null))
    .filter(({ timedBy }) => timedBy === undefined || wasLogged(timedBy))
    .map(({ fault, role, state }) => ({ fault, role, state }));
}
