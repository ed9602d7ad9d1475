import { formatTally } from '../../bisect/sequential.js';
import { formatCount, formatVersions } from '../../report/format.js';
import type { ExploreResult, Failure } from '../result.js';

export function minutes(ms: number): string {
  return `${Math.max(1, Math.round(ms / 60_000))} min`;
}

export function headlineOf({ failures, search, verdict, isComplete }: ExploreResult): string {
  if (search === null) return `the run fails the check ${failures[0]?.check ?? ''}`;
  const runs = `${formatCount(search.scenarios, 'scenario')} in ${minutes(search.spentMs)}${isComplete ? '' : ' so far'}`;
  if (failures.length > 0) return `${formatCount(failures.length, 'failure')} among ${runs}`;
  const unclear = search.scenarios - search.conclusive;
  const told = unclear === 0 ? runs : `${search.conclusive} of ${runs}; ${unclear} could not tell`;
  return verdict === 'pass' ? `no promise was broken by ${told}` : `${search.conclusive} of ${runs} could tell`;
}

export function describeSubject({ versions, seed, search, repeats }: ExploreResult): string {
  const repeated = repeats > 0 && `${formatCount(repeats, 'run')} repeated on a busy machine`;
  return [versions && formatVersions(versions), search && `seed ${seed}`, repeated].filter(Boolean).join(' · ');
}

export function describeCoverage({ coverage }: NonNullable<ExploreResult['search']>): string {
  const sum = (key: 'seen' | 'possible'): number => coverage.reduce((total, one) => total + one[key], 0);
  return `${sum('seen')} of ${sum('possible')} combinations of fault, role and state`;
}

/** "3 runs (strict, sync)" */
export function describeRuns({ runs }: Failure): string {
  const modes = [...new Set(runs.map(({ replication }) => replication).filter(Boolean))];
  return `${formatCount(runs.length, 'run')}${modes.length > 0 ? ` (${modes.join(', ')})` : ''}`;
}

const ENDS = {
  minimal: 'nothing smaller fails',
  undecided: 'the runs of a smaller one could not tell',
  'out-of-time': 'the time ran out: a longer --shrink-for may find less',
  'not-reproduced': 'it did not fail again, so it is not shrunk',
};

export function describeRate(shrunk: NonNullable<Failure['shrunk']>): string {
  return `${formatTally(shrunk)}; ${ENDS[shrunk.end]}`;
}
