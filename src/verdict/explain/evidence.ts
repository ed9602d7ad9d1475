import type { Check, Verdict } from '../checks/result.js';
import { isDoubt } from '../checks/verdict.js';
import type { Analysis } from '../measure/analysis.js';
import { hasToleratedHarm, showState } from './cause/show-state.js';
import { collectDecisions } from './decisions/decisions.js';
import type { Cause } from './explain-cause.js';
import type { RunResult } from './run-result.js';

interface Judged {
  verdict: Verdict;
  checks: readonly Check[];
  causes: readonly Cause[];
  /** The cause and the remedy as text. The logs need not repeat what these quote. */
  told: string;
}

/** Returns the state and the nodes' logs. Every result but a clean pass has a state, and says what is new in the logs. */
export function gatherEvidence(analysis: Analysis, judged: Judged): Pick<RunResult, 'state' | 'decisions'> {
  const { verdict, checks, causes, told } = judged;
  const isClean = verdict === 'pass' && !hasToleratedHarm(analysis, checks);
  const missed = listMissed(checks);
  const state = isClean ? undefined : (causes[0]?.state ?? showState(analysis, missed));
  const rows = [state, ...causes.map((cause) => cause.state)].flatMap((one) => one?.rows ?? []);
  const texts = [told, ...rows.flatMap(({ text, isMinor }) => (isMinor ? [] : text))];
  const decisions = collectDecisions(analysis, isClean ? undefined : missed, texts.join(' '));
  return { ...(state && { state }), ...(decisions && { decisions }) };
}

/** The failed checks, or else those whose failure is in doubt, or which a known hazard excuses. */
function listMissed(checks: readonly Check[]): Check[] {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  if (failed.length > 0) return failed;
  // Whatever an interrupted run has not waited for looks as if it never came.
  const isReal = ({ found, doubts = [] }: Check): boolean =>
    found?.verdict === 'fail' && doubts.every(({ kind }) => kind !== 'interruption');
  return checks.filter((check) => (isDoubt(check) && isReal(check)) || check.hazard !== undefined);
}
