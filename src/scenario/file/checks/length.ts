import { stepTraits } from '../../steps/registry.js';
import type { Scenario } from '../schema.js';
import { singleSteps } from '../steps.js';
import type { Issue } from './issue.js';

/** A run keeps every event in memory. Within both limits, its history stays below half a gigabyte. */
const LONGEST_HOURS = 3;
const MOST_REQUESTS = 2_000_000;

interface Part {
  path: Issue['path'];
  ms: number;
}

/** A scenario whose fixed times add up to a run that is too long. The issue points to the longest of them. */
export function findLengthIssues(scenario: Scenario): Issue[] {
  const parts = listFixedTimes(scenario);
  const totalMs = parts.reduce((sum, { ms }) => sum + ms, 0);
  const perSecond = scenario.load.writesPerSecond + scenario.load.readsPerSecond;
  const { path } = parts.reduce((longest, part) => (part.ms > longest.ms ? part : longest));
  const length = `${Math.ceil(totalMs / 60_000)}min`;
  if (totalMs > LONGEST_HOURS * 3_600_000)
    return [{ path, message: `expected a run of at most ${LONGEST_HOURS} hours, got ${length} in all` }];
  if ((totalMs / 1000) * perSecond <= MOST_REQUESTS) return [];
  const most = `at most ${MOST_REQUESTS.toLocaleString('en-US')} writes and reads in a run`;
  return [{ path, message: `expected ${most}, got ${perSecond} a second for ${length}` }];
}

function listFixedTimes({ steady, after, steps, rounds }: Scenario): Part[] {
  // The faults of a `parallel:` are held at the same time.
  const holds = new Map<number, Part>();
  for (const { step, index, path } of singleSteps(steps)) {
    const { hold } = stepTraits(step);
    if (typeof hold?.until !== 'object') continue;
    const ms = rounds * hold.until.ms;
    if (ms > (holds.get(index)?.ms ?? 0)) holds.set(index, { path: [...path, hold.key], ms });
  }
  return [{ path: ['steady'], ms: steady.ms }, ...holds.values(), { path: ['after'], ms: after.ms }];
}
