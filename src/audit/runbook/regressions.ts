import { byGravity, type Diagnosis } from '../findings/diagnose.js';
import type { Observation } from '../result.js';
import { bearsOn } from './bearing.js';
import type { Change } from './change.js';
import type { Proof } from './proof.js';
import {
  allowedMs,
  DEFAULT_OF_CHANGE,
  judgeRegression,
  type Difference,
  type Reading,
} from '../../commands/campaign/regression.js';

/** What the drills have measured without the change. */
export interface Before {
  observations: readonly Observation[];
  /** By how much two equal runs of that drill can differ. */
  findSpreadMs: (drill: string) => number;
}

/** The harms of a changed twin that are worse than all that the drills had shown before, the worst first. */
export function regressionsOf(before: Before, after: readonly Observation[]): Observation[] {
  return after.filter((one) => one.isHarm && hasGotWorse(one, before)).toSorted(byGravity);
}

function hasGotWorse(harm: Observation, { observations, findSpreadMs }: Before): boolean {
  const ofDrill = observations.filter(({ drill }) => drill === harm.drill);
  const own = ofDrill.filter(({ kind }) => kind === harm.kind);
  // A drill that was aborted has only harms, and an old mistake may have kept it from measuring this one.
  if (own.length === 0 || ofDrill.every(({ isHarm }) => isHarm)) return false;
  // A dead leader costs ttl, and the last writes of an asynchronous cluster, whatever else a drill does to it.
  const isOfDeadLeader = harm.situations.includes('leader-gone') && (harm.unit === 'ms' || harm.kind === 'loss');
  const ofLeaderKill = observations.filter(
    ({ drill, kind, lastsUntilHeal }) =>
      isOfDeadLeader && drill === 'leader-kill' && drill !== harm.drill && kind === harm.kind && !lastsUntilHeal,
  );
  const spreadMs = harm.unit === 'ms' ? findSpreadMs(harm.drill) : 0;
  const differences = [
    ...own.map((old) => (harm.unit === 'ms' ? compareTimes(old, harm, spreadMs) : compareFailures(old, harm))),
    ...ofLeaderKill.map((old) => compareValues(old, harm, spreadMs)),
  ];
  return differences.every((difference) => judgeRegression(difference) === 'regression');
}

function compareValues(old: Observation, harm: Observation, allowed: number): Difference {
  const more = harm.value - old.value;
  const [before, now] = [{ isEndless: old.lastsUntilHeal }, { isEndless: harm.lastsUntilHeal }];
  return { before, now, growth: { low: more, high: more }, allowed };
}

/** A time that was a harm already may grow as much as with `run --against`, and a busy machine leaves that open. */
function compareTimes(old: Observation, harm: Observation, spreadMs: number): Difference {
  if (!old.isHarm) return compareValues(old, harm, spreadMs);
  const difference = compareValues(old, harm, Math.max(spreadMs, allowedMs(DEFAULT_OF_CHANGE, old.value)));
  const isOpen = harm.isMachineBusy ?? old.isHealed ?? old.unended;
  return isOpen ? { ...difference, growth: { low: 0, high: Infinity } } : difference;
}

function compareFailures(old: Observation, harm: Observation): Difference {
  const read = ({ isHarm, failures, kind, text }: Observation): Reading => ({
    failures: isHarm ? (failures ?? [{ key: kind, reason: text }]) : [],
  });
  return { before: read(old), now: read(harm), allowed: 0 };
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
