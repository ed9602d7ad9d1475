import type { FileDoubt, FileWarning } from '../../scenario/file/files-say.js';
import type { HarmKind } from '../hazards/harms.js';
import type { Analysis } from '../measure/analysis.js';
import type { Finding } from './check.js';
import { findDefinition, hasTag } from './index.js';
import type { Doubt } from './result.js';
import { findMistakeBehind, findSuspect } from './mistakes.js';

/** Relates the failures of a run to what the rules have said about the user's files (`filesSay` of the scenario). */

function findHarm(check: string, { scenario }: Analysis): HarmKind {
  if (hasTag(check, 'course')) return scenario.expect.leader === 'stays' ? 'failover' : 'outage';
  return findDefinition(check)?.harm ?? 'failed-check';
}

/** Returns the parts of the test cluster that may have caused a failure which the user's cluster does not have. */
export function listTwinDoubts(check: string, finding: Finding, analysis: Analysis): Doubt[] {
  return listPossibleCauses(check, finding, analysis).map(({ reason, step }) => ({
    kind: 'configuration',
    reason: `${reason} ${step}`.replace(/\.$/, ''),
  }));
}

export function listPossibleCauses(check: string, finding: Finding, analysis: Analysis): FileDoubt[] {
  const { doubts = [] } = analysis.scenario.filesSay ?? {};
  if (finding.verdict !== 'fail' || doubts.length === 0) return [];
  const harm = findHarm(check, analysis);
  // If the cluster itself had no leader for too long, no other route would have helped.
  const isCause = (mayCause: readonly string[]): boolean =>
    mayCause.includes(harm) || (mayCause.includes(`${harm}-of-route`) && !finding.isMissedOnAnyRoute);
  return doubts.filter(
    ({ mayCause, rule }) =>
      isCause(mayCause) && (rule === undefined || rule === findSuspect(check, harm, analysis)?.rule),
  );
}

/** Returns the mistake in the user's files that explains a failed check. */
export function findMistake(check: string, analysis: Analysis): FileWarning | undefined {
  return findMistakeBehind(check, findHarm(check, analysis), analysis);
}

/** Returns the mistake that may be behind a failed check, although the run has not shown its effect. */
export function findPossibleMistake(check: string, analysis: Analysis): FileWarning | undefined {
  return findSuspect(check, findHarm(check, analysis), analysis);
}
