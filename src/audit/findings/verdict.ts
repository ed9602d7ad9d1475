import { isDeciding } from '../drills/registry.js';
import { allDrills, type AuditResult } from '../result.js';
import { isUnsettled } from './stakes.js';
import { isOpenWithoutDrills } from '../../rules/weigh/untested.js';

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
  if (objectives.some((one) => one.state === 'missed')) return 'fail';
  const deciding = allDrills(judged).filter(({ name }) => isDeciding(name));
  if (error !== undefined || deciding.some((one) => one.state === 'error')) return 'error';
  if (state === 'static') return objectives.some(isOpenWithoutDrills) ? 'inconclusive' : 'pass';
  const isOpen =
    deciding.some((one) => one.state !== 'passed' && one.state !== 'harm') ||
    allDrills(judged).some(({ measures }) => measures.some(isUnsettled)) ||
    objectives.some((one) => one.state === 'unknown');
  return isOpen || state === 'incomplete' ? 'inconclusive' : 'pass';
}
