import { endedNodeIn, firstLine } from '../../core/errors.js';
import type { Aborted } from '../../history/events.js';
import type { Finding } from './check.js';
import type { Check, CheckVerdict, Doubt, Verdict } from './result.js';
import type { Analysis } from '../measure/analysis.js';
import { findDefinition, hasTag } from './index.js';
import { sentence } from '../../core/words.js';
import { foldVerdicts } from './fold.js';
import { canTurn } from './turning-doubts.js';
import { isAboutCluster } from '../model/limit.js';

/** A note is an inconclusive check that the run can do without. */
export type Decision = CheckVerdict | 'note';

/** The verdict of a check: what it found, unless a doubt can turn that. */
export function decide(finding: Finding, doubts: readonly Doubt[], isDispensable: boolean): Decision {
  const isOpen = finding.verdict === 'inconclusive' || doubts.some((doubt) => canTurn(doubt, finding));
  if (!isOpen) return finding.verdict;
  return isDispensable ? 'note' : 'inconclusive';
}

/**
 * The failures that fail a run although it was aborted: any on the user's cluster or its copy, of a cluster that did not form, or after the
 * machine gave up, and else only the user's own test, and harm to the data that was seen.
 * A failed clean-up must not hide the error that ended the run.
 */
export function listStandingFailures({ facts: { aborted }, scenario }: Analysis, checks: readonly Check[]): Check[] {
  if (!aborted) return [];
  const failed = checks.filter(({ name, verdict }) => verdict === 'fail' && name !== 'nothing-left-behind');
  if (aborted.noCluster) return [...failed, ...checks.filter(dependsOnFiles)];
  const isOfUsersCluster = isAboutCluster(scenario) || scenario.stack.project !== undefined;
  if (isOfUsersCluster || aborted.reason === 'inconclusive') return failed;
  return failed.filter((check) => check.name === 'assertions' || (aborted.reason === 'error' && isSeenHarm(check)));
}

/** Whether a failed check has seen harm to the data, which no trouble of the harness can have made up. */
export function isSeenHarm({ name, evidence }: Pick<Check, 'name' | 'evidence'>): boolean {
  return hasTag(name, 'ledger', 'split-brain') && evidence.length > 0;
}

/** Whether the check found a failure that may come from a difference between the test cluster and the user's. */
export function dependsOnFiles({ found, doubts = [] }: Check): boolean {
  return found?.verdict === 'fail' && doubts.some(({ kind }) => kind === 'configuration');
}

/**
 * The verdict of a run: fail if any check fails, else inconclusive if any is (Jepsen's merge-valid, with unknown
 * between). An aborted run judges nothing: what the run did not do would look like what the cluster did not do.
 */
export function mergeVerdicts(checks: readonly Check[], aborted: Aborted | null): Verdict {
  if (aborted) return aborted.reason === 'interrupted' ? 'inconclusive' : aborted.reason;
  return foldVerdicts(checks.map(({ verdict, isNote }) => (isNote ? 'pass' : verdict)));
}

/** Whether the check leaves the run undecided. A note does not. */
export function isDoubt({ verdict, isNote }: Check): boolean {
  return verdict === 'inconclusive' && !isNote;
}

/**
 * The check that best explains that verdict: the one with the lowest rank. Only checks of the machine and of the
 * measurement are ranked for an inconclusive run, since the others' doubts follow from theirs.
 */
export function tellingCheck(verdict: 'fail' | 'inconclusive', checks: readonly Check[]): Check | undefined {
  const rank = ({ name }: Check): number => {
    const isRanked = verdict === 'fail' || hasTag(name, 'machine', 'measurement');
    return (isRanked ? findDefinition(name)?.rank : undefined) ?? Number.MAX_SAFE_INTEGER;
  };
  return checks.filter((check) => check.verdict === verdict && !check.isNote).sort((a, b) => rank(a) - rank(b))[0];
}

/** Why the verdict is no pass, in short; null for a pass. Log lines that an error brings along are left out. */
export function causeOf(verdict: Verdict, checks: readonly Check[], aborted: Aborted | null): string | null {
  if (aborted) return sentence(endedNodeIn(aborted.message) ?? firstLine(aborted.message));
  if (verdict !== 'fail' && verdict !== 'inconclusive') return null;
  const worst = tellingCheck(verdict, checks);
  if (!worst) return verdict === 'inconclusive' ? 'There was nothing to judge.' : null;
  if (verdict === 'fail' && worst.reason?.endsWith('.')) return worst.reason;
  const why = sentence(worst.reason ?? `${worst.name}: expected ${worst.expected}, measured ${worst.measured}`);
  const found = verdict === 'fail' ? undefined : tellingCheck('fail', listDoubtedFailures(checks));
  return found && found.name !== worst.name ? `${why} Found: ${found.reason}` : why;
}

/** The failures that only the machine or the measurement has left in doubt, as their checks found them. */
export function listDoubtedFailures(checks: readonly Check[]): Check[] {
  return checks
    .filter((check) => isDoubt(check) && check.found?.verdict === 'fail')
    .filter(({ doubts = [] }) => doubts.every(({ kind }) => kind === 'load' || kind === 'measurement'))
    .map((check) => ({ ...check, ...check.found }));
}
