import { formatCount } from '../../verdict/report/format.js';
import { isDeciding } from './drills/registry.js';
import { cancelledIn } from './outcomes.js';
import { allDrills, type AuditResult } from './result.js';

type Judged = Pick<
  AuditResult,
  'state' | 'objectives' | 'drills' | 'closing' | 'findings' | 'warnings' | 'unmatchedAcceptances' | 'error' | 'record'
>;

export function verdictOf(judged: Judged): AuditResult['verdict'] {
  const { state, objectives, error } = judged;
  if (objectives.some((one) => one.state === 'missed')) return 'fail';
  const deciding = allDrills(judged).filter(({ name }) => isDeciding(name));
  if (error !== undefined || deciding.some((one) => one.state === 'error')) return 'error';
  if (state === 'static') return 'pass';
  const isOpen =
    deciding.some(
      (one) => (one.state !== 'passed' && one.state !== 'harm') || one.measures.some(({ assumption }) => assumption),
    ) || objectives.some((one) => one.state === 'unknown');
  return isOpen || state === 'incomplete' ? 'inconclusive' : 'pass';
}

export function headlineOf(judged: Judged): string {
  const { state, objectives, findings, warnings, record, unmatchedAcceptances: unmatched = [] } = judged;
  const drills = allDrills(judged);
  const accepted = warnings.filter((one) => one.accepted !== undefined).length;
  const inFiles = `${formatCount(warnings.length, 'warning')} in the files${accepted > 0 ? `, ${accepted} of them accepted` : ''}`;
  const needless = unmatched.length > 0 ? ` Accepted, but not found: ${unmatched.join(', ')}.` : '';
  const [missed, undecided] = (['missed', 'unknown'] as const).map((wanted) => {
    const { length } = objectives.filter((one) => one.state === wanted);
    return length > 0 && `${length} of ${formatCount(objectives.length, 'objective')}`;
  });
  if (state === 'static') {
    const found = warnings.length === 0 ? 'Nothing found in the files' : inFiles;
    return `${missed ? `The files rule out ${missed}. ` : ''}${found}; no drill has run.${needless}`;
  }
  const open = drills.filter((one) => one.state !== 'passed' && one.state !== 'harm').length;
  const own = findings.filter(({ standsApart }) => !standsApart);
  const proven = own.filter(({ cause }) => cause?.fix?.status === 'proven').length;
  const { count, lost } = cancelledIn(drills);
  return [
    missed && `${missed} missed.`,
    undecided && `${undecided} undecided.`,
    !missed && !undecided && 'All objectives met.',
    count > 0 && `${formatCount(count, 'commit')} returned without a standby after a cancel, ${lost} of them lost.`,
    own.length === 0
      ? 'No finding.'
      : `${formatCount(own.length, 'finding')}${record ? '' : `, ${proven} with a proven fix`}.`,
    warnings.length > 0 && `${inFiles}.`,
    needless.trim(),
    open > 0 && `${open} of ${formatCount(drills.length, 'drill')} without a result.`,
    state === 'incomplete' && `The ${record ? 'drills have' : 'audit has'} not ended.`,
  ]
    .filter(Boolean)
    .join(' ');
}
