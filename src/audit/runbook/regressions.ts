import { byGravity, type Diagnosis } from '../findings/diagnose.js';
import type { Observation } from '../result.js';
import { bearsOn } from './bearing.js';
import type { Change } from './change.js';
import type { Proof } from './proof.js';

/** What the drills have measured without the change. */
export interface Before {
  observations: readonly Observation[];
  /** By how much two equal runs of that drill can differ. */
  findSpreadMs: (drill: string) => number;
}

/** The harms of a changed twin that the drills had shown to be absent before, the worst first. */
export function regressionsOf(before: Before, after: readonly Observation[]): Observation[] {
  const wasAbsent = ({ drill, kind }: Observation): boolean =>
    before.observations.some((old) => !old.isHarm && old.drill === drill && old.kind === kind);
  return after.filter((one) => one.isHarm && wasAbsent(one) && !happenedBefore(one, before)).toSorted(byGravity);
}

/**
 * Whether the unchanged twin was as badly off: in the same drill, just below the limit, or in
 * leader-kill. A dead leader costs ttl, whatever else a drill does to it.
 */
function happenedBefore(harm: Observation, { observations, findSpreadMs }: Before): boolean {
  if (harm.lastsUntilHeal || (harm.unit !== 'ms' && harm.kind !== 'loss')) return false;
  const toleranceMs = harm.unit === 'ms' ? findSpreadMs(harm.drill) : 0;
  return observations.some((old) => {
    const isComparable =
      old.drill === harm.drill
        ? harm.unit === 'ms'
        : old.drill === 'leader-kill' && harm.situations.includes('leader-gone');
    return isComparable && old.kind === harm.kind && !old.lastsUntilHeal && harm.value <= old.value + toleranceMs;
  });
}

/** Why a fix was taken out, as a clause. */
export function describeBreak({ drill, text }: Observation): string {
  return `with it in the runbook, ${drill} got worse (${text})`;
}

/**
 * The fixes to take out because the change breaks what passed, by their rule. The fixes ran together, so the suspects
 * are those that bear on the drill. Those that no drill has asked for go first, and else the least urgent one.
 */
export function suspectsOf(
  { made }: Change,
  diagnoses: readonly Diagnosis[],
  regressions: readonly Observation[],
): [rule: string, Proof][] {
  const curedBy = (rule: string): Observation | undefined =>
    diagnoses.find(({ warning }) => warning.about === rule)?.harms[0];
  const suspicions = regressions.flatMap((breaks) => {
    const bearing = made.filter((fix) => bearsOn(fix, breaks));
    const rules = (bearing.length > 0 ? bearing : made).map(({ about }) => about);
    const unasked = rules.filter((rule) => !curedBy(rule));
    const [leastUrgent] = rules
      .flatMap((rule) => {
        const cured = curedBy(rule);
        return cured ? { rule, cured } : [];
      })
      .toSorted((a, b) => byGravity(b.cured, a.cured));
    // A lesser harm that misses no objective is the price of the cure, and is named in its cost.
    const isPrice =
      !breaks.misses && leastUrgent?.cured.drill === breaks.drill && byGravity(leastUrgent.cured, breaks) < 0;
    if (isPrice) return [];
    return { breaks, rules: unasked.length > 0 ? unasked : [leastUrgent?.rule ?? []].flat() };
  });
  const [narrowest] = suspicions.toSorted((a, b) => a.rules.length - b.rules.length);
  return narrowest?.rules.map((rule) => [rule, { status: 'no-help', breaks: narrowest.breaks }]) ?? [];
}
