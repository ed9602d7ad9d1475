import { formatBound } from '../core/units.js';
import { formatCount } from '../report/format.js';
import type { HarmKind } from '../rules/rule.js';
import { byGravity } from './diagnose.js';
import type { ObjectiveName } from './measures.js';
import { observationsOf } from './outcomes.js';
import type { Plan } from './plan.js';
import type { AuditResult, DrillOutcome, ObjectiveOutcome } from './result.js';

const MEASURED_BY: Readonly<Record<ObjectiveName, readonly HarmKind[]>> = {
  rto: ['outage', 'hang', 'misroutes'],
  rpo: ['loss'],
  'one-primary': ['split-brain'],
};

export function objectivesOf({ standard, warnings }: Plan, drills: readonly DrillOutcome[]): ObjectiveOutcome[] {
  const { rtoMs, rpoMs } = standard.objectives;
  const limits = [
    ['rto', rtoMs],
    ['rpo', rpoMs],
    ['one-primary', undefined],
  ] as const;
  const possible = drills.filter(({ state }) => state !== 'skipped');
  return limits.flatMap(([name, limitMs]): ObjectiveOutcome[] => {
    const isOwn = ({ kind }: { kind: HarmKind }): boolean => MEASURED_BY[name].includes(kind);
    const seen = observationsOf(drills).filter((one) => isOwn(one) && (one.value > 0 || one.isHarm));
    const [worst = null] = seen.some(({ misses }) => misses)
      ? seen.toSorted(byGravity)
      : seen.toSorted(
          (a, b) => Number(b.lastsUntilHeal ?? false) - Number(a.lastsUntilHeal ?? false) || b.value - a.value,
        );
    const isRuledOut = limitMs !== undefined && warnings.some(({ rulesOut }) => rulesOut === name);
    const isMissed = worst?.misses !== undefined || isRuledOut;
    // Without a limit, no length of an outage misses anything.
    if (name === 'rto' && limitMs === undefined && !isMissed) return [];
    const isKnown =
      possible.length > 0 &&
      possible.every(({ measures }) => measures.length > 0 && !measures.some((one) => isOwn(one) && one.doubt));
    const limit = limitMs === undefined ? null : limitMs === 0 ? '0' : formatBound(limitMs);
    return [{ name, limit, state: isMissed ? 'missed' : isKnown ? 'met' : 'unknown', worst }];
  });
}

type Judged = Pick<AuditResult, 'state' | 'objectives' | 'drills' | 'findings' | 'warnings' | 'error'>;

export function verdictOf({ state, objectives, drills, error }: Judged): AuditResult['verdict'] {
  if (objectives.some((one) => one.state === 'missed')) return 'fail';
  if (state === 'static') return 'pass';
  if (error !== undefined || drills.some((one) => one.state === 'error')) return 'error';
  const isOpen =
    drills.some((one) => one.state === 'inconclusive') || objectives.some((one) => one.state === 'unknown');
  return isOpen || state === 'incomplete' ? 'inconclusive' : 'pass';
}

export function headlineOf({ state, objectives, drills, findings, warnings }: Judged): string {
  const missed = objectives.filter((one) => one.state === 'missed').length;
  const ofAll = `${missed} of ${formatCount(objectives.length, 'objective')}`;
  if (state === 'static')
    return `The files rule out ${missed > 0 ? ofAll : 'no objective'}. ${formatCount(warnings.length, 'warning')}; no drill has run.`;
  const open = drills.filter((one) => ['inconclusive', 'error', 'not-run'].includes(one.state)).length;
  const proven = findings.filter(({ cause }) => cause?.fix?.status === 'proven').length;
  const areMet = objectives.every((one) => one.state === 'met');
  return [
    missed > 0 ? `${ofAll} missed.` : areMet && 'All objectives met.',
    findings.length === 0 ? 'No finding.' : `${formatCount(findings.length, 'finding')}, ${proven} with a proven fix.`,
    open > 0 && `${open} of ${formatCount(drills.length, 'drill')} without a result.`,
    state === 'incomplete' && 'The audit has not ended.',
  ]
    .filter(Boolean)
    .join(' ');
}
