import { allDrills, type AuditResult, type DrillOutcome } from '../result.js';
import { isOpenWithoutDrills } from '../../rules/weigh/untested.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';

export type Judged = Pick<
  AuditResult,
  | 'state'
  | 'objectives'
  | 'drills'
  | 'closing'
  | 'findings'
  | 'warnings'
  | 'unmatchedAcceptances'
  | 'untestedParts'
  | 'questions'
  | 'error'
  | 'record'
  | 'subject'
  | 'files'
  | 'assumedWay'
>;

/** The subject of an audit that was given no source. */
export const DEFAULT_SUBJECT = "Patroni's defaults";

export function lacksSource({ subject, files }: Pick<Judged, 'subject' | 'files'>): boolean {
  return subject === DEFAULT_SUBJECT && files === undefined;
}

const VERDICTS: Partial<Record<DrillOutcome['state'], AuditResult['verdict']>> = {
  passed: 'pass',
  harm: 'fail',
  error: 'error',
};

/** An audit passes only if each of its runs does, as the acceptance test. */
export function verdictOf(judged: Judged): AuditResult['verdict'] {
  const { state, objectives, error } = judged;
  const isOpen =
    state === 'static'
      ? objectives.some(isOpenWithoutDrills)
      : state === 'incomplete' || objectives.some((one) => one.state === 'unknown');
  const ofRuns = state === 'static' ? [] : allDrills(judged).map((one) => VERDICTS[one.state] ?? 'inconclusive');
  return foldVerdicts([
    objectives.some((one) => one.state === 'missed') ? 'fail' : 'pass',
    error === undefined ? 'pass' : 'error',
    isOpen ? 'inconclusive' : 'pass',
    ...ofRuns,
  ]);
}
