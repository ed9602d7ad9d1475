import { isDeciding } from '../drills/registry.js';
import { allDrills, type AuditResult } from '../result.js';
import { isUnsettled } from './stakes.js';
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

export function verdictOf(judged: Judged): AuditResult['verdict'] {
  const { state, objectives, error } = judged;
  const deciding = allDrills(judged).filter(({ name }) => isDeciding(name));
  const isOpen =
    state === 'static'
      ? objectives.some(isOpenWithoutDrills)
      : state === 'incomplete' ||
        deciding.some((one) => one.state !== 'passed' && one.state !== 'harm') ||
        allDrills(judged).some(({ measures }) => measures.some(isUnsettled)) ||
        objectives.some((one) => one.state === 'unknown');
  return foldVerdicts([
    objectives.some((one) => one.state === 'missed') ? 'fail' : 'pass',
    error !== undefined || deciding.some((one) => one.state === 'error') ? 'error' : 'pass',
    isOpen ? 'inconclusive' : 'pass',
  ]);
}
