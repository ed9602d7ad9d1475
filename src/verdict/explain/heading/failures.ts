import type { RunResult } from '../run-result.js';
import { sentence } from '../../../core/words.js';
import { findCheck, findDefinition, type CheckName } from '../../checks/index.js';
import type { Check } from '../../checks/result.js';
import { describeSplitBrain, hasLoss, LOSS } from './harms.js';

/** The headings that depend on the result. False: the harm that the scenario demands did not come. */
const HEADINGS: { readonly [Name in CheckName]?: (result: RunResult) => string | false } = {
  configuration: ({ causes = [] }) => {
    const limits = causes.flatMap(({ mistake }) => mistake?.rulesOut ?? []);
    return `Your configuration rules out ${[...new Set(limits)].join(' and ') || 'a pass'}.`;
  },
  convergence: () => 'A node did not recover fully.',
  'failed-writes': ({ writes }) => writes.rejected + writes.indeterminate > 0 && 'Writes failed.',
  leader: describeMissedCourse,
  'lost-writes': (result) => hasLoss(result) && LOSS,
  misroutes: ({ misroutes }) => misroutes.writeSessionsOnReplica > 0 && 'Writes were sent to a replica.',
  'read-outage': ({ timings }) => timings.readOutageMs !== 0 && 'Reads were down for too long.',
  rejoin: ({ rejoin: { node, ms } }) =>
    node !== null && `${node} did not come back${ms === null ? '' : ' as expected'}.`,
  'routed-split-brain': describeSplitBrain,
  'stale-writes': describeSplitBrain,
  timeline: describeMissedCourse,
  'two-holders': ({ checks }) =>
    findCheck(checks, 'two-holders')?.evidence.length !== 0 && 'Two hosts had the virtual IP.',
};

function describeMissedCourse({ leader, failovers }: RunResult): string {
  const { before, after, timelineBefore, timelineAfter } = leader;
  if (after === null) return 'No node took over.';
  if (after === before && failovers.every(({ leaderAfter }) => leaderAfter === before))
    return timelineAfter === timelineBefore
      ? 'No failover happened.'
      : `No other node took over, but ${after} was promoted again.`;
  return 'The leader changed, and not as the scenario expects.';
}

export function describeFailure({ name }: Check, result: RunResult): string {
  const { failureSummary } = findDefinition(name) ?? {};
  const heading = HEADINGS[name as CheckName];
  const own = heading ? heading(result) : failureSummary && sentence(failureSummary);
  return own || 'The run did not go as the scenario expects.';
}
