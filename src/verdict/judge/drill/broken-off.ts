import type { Analysis } from '../analysis.js';
import { assertions } from '../checks/assertions.js';
import { isStuckUnderAnyLoad } from '../checks/rejoin.js';
import type { Check } from '../run-result.js';
import { findCutOffMs, isCutShort } from '../outage/downtime.js';

type Excuse = (analysis: Analysis, check: Check) => boolean;

const mayStillRejoin: Excuse = (analysis) => isCutShort(analysis) && !isStuckUnderAnyLoad(analysis);

/** A run looks for leftovers once it has tried to read every member. */
const wasStillReading: Excuse = ({ facts: { patroniNodes, finalReads, leftovers, aborted } }) =>
  leftovers.every(({ t }) => t > (aborted?.t ?? 0)) &&
  patroniNodes.some((name) => !finalReads.some(({ node }) => node === name));

/** The checks that can fail merely because a run ended too early, and when. A check without a row is never excused. */
const EXCUSES: Readonly<Record<string, Excuse>> = {
  'never-answered': isCutShort,
  routes: isCutShort,
  rejoin: mayStillRejoin,
  'old-leader': mayStillRejoin,
  'read-outage': (analysis, { harms = [] }) => isCutShort(analysis) && !harms.includes('read-outage'),
  clients: (analysis, { harms = [] }) => isCutShort(analysis) && harms.every((harm) => harm === 'hang'),
  leader: (analysis) =>
    isCutShort(analysis) && (analysis.scenario.expect.leader !== 'stays' || !analysis.leadership.change),
  timeline: (analysis) => isCutShort(analysis) && analysis.scenario.expect.timeline !== 'same',
  steps: ({ facts }) => facts.steps.every(({ missed, t }) => missed === undefined || t >= findCutOffMs(facts)),
  convergence: wasStillReading,
  // A failed clean-up must not hide the error that ended the run.
  'nothing-left-behind': () => true,
};

/** The failed checks that stand although the run was broken off: those of a drill, and the user's own test. */
export function standingFailures(analysis: Analysis, checks: readonly Check[]): Check[] {
  if (!analysis.facts.aborted) return [];
  if (!analysis.scenario.expect.drill) return checks.filter(({ name }) => name === assertions.name);
  return checks.filter((check) => check.verdict === 'fail' && !EXCUSES[check.name]?.(analysis, check));
}
