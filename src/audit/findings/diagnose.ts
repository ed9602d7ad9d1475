import type { Symptom, Warning } from '../../rules/rule.js';
import { isSymptom, listSuspects, type SeenHarm } from '../../verdict/checks/mistakes.js';
import { HARMS } from '../../verdict/hazards/harms.js';
import type { FixStatus, Measure, Observation } from '../result.js';
import { showsIn } from '../../rules/weigh/failure.js';
import { listFailures } from '../../scenario/file/failures.js';

/** A rule's warning with the harms that it explains. Its fix is tried against the first. */
export interface Diagnosis {
  warning: Warning;
  harms: [Observation, ...Observation[]];
  /** Other mistakes that could have caused the first harm as well. They stay warnings. */
  rivals: Warning[];
}

/** The warnings that the drills have confirmed. Each harm has one cause at most. */
export function diagnose(warnings: readonly Warning[], harms: readonly Observation[]): Diagnosis[] {
  return warnings.flatMap((warning) => {
    const own = harms.filter((harm) => findCause(harm, harms, warnings) === warning);
    const mildestFirst = own.toSorted((a, b) => findOrder(a) - findOrder(b));
    const shown = (warning.symptoms ?? []).flatMap((symptom) => {
      const pick = (some: Observation[], where: Symptom): Observation[] =>
        some.filter((one) => showsIn(one, where) && isSymptom(toSeen(one), symptom));
      return symptom.when?.flatMap((one) => pick(mildestFirst, { ...symptom, when: [one] })) ?? pick(own, symptom);
    });
    const [first, ...others] = new Set([...shown, ...own]);
    if (!first) return [];
    return [{ warning, harms: [first, ...others], rivals: causesOf(first, warnings).filter((one) => one !== warning) }];
  });
}

function findOrder({ drill }: Observation): number {
  return listFailures().findIndex(({ name }) => name === drill);
}

/** Returns the warning that explains a harm, or the one of `harms` from which it follows. */
function findCause(
  harm: Observation,
  harms: readonly Observation[],
  warnings: readonly Warning[],
): Warning | undefined {
  const origin = harms.find(({ kind, drill }) => kind === harm.follows && drill === harm.drill);
  return (origin && causesOf(origin, warnings)[0]) ?? causesOf(harm, warnings)[0];
}

export function unexplained(harms: readonly Observation[], diagnoses: readonly Diagnosis[]): Observation[] {
  return harms.filter((harm) => !diagnoses.some((one) => one.harms.includes(harm)));
}

/** Asks the judge which mistakes can have done a harm. */
function causesOf(harm: Observation, warnings: readonly Warning[]): Warning[] {
  const suspects = warnings.map((warning) => ({
    ...warning,
    warning,
    symptoms: warning.symptoms?.filter((one) => showsIn(harm, one)) ?? [],
  }));
  return listSuspects(toSeen(harm), suspects).map(({ warning }) => warning);
}

function toSeen(harm: Observation): SeenHarm {
  const { lastsUntilHeal = false, isOfRecovery = false, misses = 'nothing' } = harm;
  return { ...harm, lastsUntilHeal, isOfRecovery, misses, evidence: [harm] };
}

/** What a second run says of a fix. `spreadMs`: by how much two equal runs can differ. */
export function statusOf(before: Measure, after: Measure, spreadMs: number): FixStatus {
  if (after.lastsUntilHeal) return 'no-help';
  if (before.unit !== 'ms' || before.lastsUntilHeal) {
    if (!after.isHarm) return 'proven';
    // A count depends on chance too much to call a smaller one better.
    return before.unit === 'ms' ? 'helps' : 'no-help';
  }
  if (before.value - after.value > spreadMs) return after.isHarm ? 'helps' : 'proven';
  return after.value < before.value ? 'within-spread' : 'no-help';
}

/** Sorts the worst first: what misses an objective, by its kind, and then what has no end, or a later one. */
export function byGravity(a: Measure, b: Measure): number {
  const rank = ({ misses, kind, lastsUntilHeal, endlessWait, value, worstMs = value }: Measure): number[] => [
    Number(misses === undefined),
    HARMS.indexOf(kind),
    Number(!lastsUntilHeal),
    Number(endlessWait === undefined),
    lastsUntilHeal ? 0 : -worstMs,
  ];
  const other = rank(b);
  return (
    rank(a)
      .map((part, index) => part - (other[index] ?? 0))
      .find((difference) => difference !== 0) ?? 0
  );
}
