import type { NextStep } from '../../cluster/source/origin.js';
import { assumedBeyondRto } from '../../verdict/hazards/promises.js';
import { formatBound, plural } from '../../core/units.js';
import { describeAssumption } from '../../rules/weigh/assumptions.js';
import { byGravity } from './diagnose.js';
import type { ObjectiveName, Untested } from '../../rules/weigh/standard.js';
import { listFailingWarnings } from '../plan/forecast.js';
import { wouldFail, HARMS_OF, OBJECTIVES } from '../../rules/weigh/failure.js';
import { cancelledIn, observationsOf } from './outcomes.js';
import type { Plan } from '../plan/plan.js';
import type { DrillOutcome, Measure, ObjectiveOutcome } from '../result.js';
import { findUntested, isOpenWithoutDrills, leavesOpen } from '../../rules/weigh/untested.js';
import type { Situation, Warning } from '../../rules/rule.js';
import { LAGGING_REPLICA } from '../../verdict/explain/not-tested.js';
import { sentence } from '../../core/words.js';

/** Without a limit, the RTO is listed only where an outage without an end misses it, or may have. */
function isListed({ name, limit, state, doubtedBy, alternatives }: ObjectiveOutcome): boolean {
  return name !== 'rto' || limit !== null || state === 'missed' || !!doubtedBy || alternatives !== undefined;
}

/** `isStatic`: no drill will run, so a warning that is certain to miss an objective decides. */
export function objectivesOf(plan: Plan, drills: readonly DrillOutcome[], isStatic = false): ObjectiveOutcome[] {
  return decide(plan, drills, isStatic).filter(isListed);
}

/** The objectives, each with what became of it on the twin after the runbook. */
export function compareObjectives(
  plan: Plan,
  drills: readonly DrillOutcome[],
  changed: Plan,
  changedDrills: readonly DrillOutcome[],
): ObjectiveOutcome[] {
  const later = decide(changed, changedDrills);
  return decide(plan, drills).flatMap((before, index) => {
    const { name, limit, ...after } = later[index] ?? before;
    return isListed(before) || isListed({ name, limit, ...after }) ? { ...before, after } : [];
  });
}

/** A fold over the checks of all runs: missed if one has failed, undecided if one is missing or open, and else met. */
function decide(plan: Plan, drills: readonly DrillOutcome[], isStatic = false): ObjectiveOutcome[] {
  const { rtoMs, rpoMs } = plan.standard.objectives;
  const limits: Partial<Record<ObjectiveName, number | undefined>> = { rto: rtoMs, rpo: rpoMs };
  const counting = observationsOf(drills);
  return OBJECTIVES.map((name): ObjectiveOutcome => {
    const limitMs = limits[name];
    const seen = counting.filter(({ kind, value, misses }) =>
      misses ? misses === name : HARMS_OF[name].includes(kind) && value > 0,
    );
    const [worst = null] = seen.toSorted(seen.some(({ misses }) => misses) ? byMiss : byLength);
    const ruling = plan.warnings.filter((warning) => isRuling(warning, name, plan, drills));
    const failing = isStatic ? listFailingWarnings(name, plan) : [];
    const ruledOutBy = [...new Set([...ruling.flatMap(({ about, restsOn }) => (restsOn ? [] : about)), ...failing])];
    const limit = limitMs === undefined ? null : limitMs === 0 ? '0' : formatBound(limitMs);
    if (ruledOutBy.length > 0) return { name, limit, state: 'missed', worst, ruledOutBy };
    if (worst?.misses !== undefined) return { name, limit, state: 'missed', worst };
    const [untested] = listDoubts(name, plan, drills);
    if (untested) {
      const { part, kind, option, command, breaksCluster } = untested;
      const doubts = ruling.length > 0 && { doubtedBy: ruling.map(({ about }) => about) };
      const alternatives = plan.standard.alternatives?.find(
        (one) => one.objective === name && one.option === option,
      )?.text;
      const reason = alternatives ?? untested.reason;
      const step = { option, command, breaksCluster, alternatives };
      return { name, limit, worst, state: 'unknown', reason, untested: part, untestedKind: kind, ...step, ...doubts };
    }
    const reason = missingDrills(name, plan, drills) ?? beyondDrills(name, plan, findOutageMs(drills));
    if (reason !== undefined) return { name, limit, worst, state: 'unknown', reason };
    return { name, limit, worst, state: 'met', ...(name === 'rpo' && unprotectedCommits(plan, drills)) };
  });
}

/** Whether a warning rules the objective out. An estimate of our model yields to drills that measured its worst case. */
function isRuling(warning: Warning, name: ObjectiveName, plan: Plan, outcomes: readonly DrillOutcome[]): boolean {
  const { rulesOut, rulesOutIn = [], isEstimate } = warning;
  if (rulesOut !== name) return false;
  const isMeasured = (situation: Situation): boolean =>
    plan.drills.some(
      ({ name: drill, situations }) => situations.includes(situation) && findOutageMs(outcomes, drill) > 0,
    );
  // Only a dead host has the leader of the DCS with it.
  return !isEstimate || ![...rulesOutIn, 'host-lost' as const].every(isMeasured);
}

/** Returns the longest outage that the drills, or one of them, have measured beyond doubt. */
function findOutageMs(outcomes: readonly DrillOutcome[], drill?: string): number {
  const measured = observationsOf(outcomes).filter(
    (one) => one.kind === 'outage' && (drill ?? one.drill) === one.drill,
  );
  return Math.max(0, ...measured.map(({ value, worstMs = value }) => worstMs));
}

/** Returns what keeps an objective undecided: unread configuration, warnings' assumptions, then other parts. */
function listDoubts(name: ObjectiveName, plan: Plan, drills: readonly DrillOutcome[]): Untested[] {
  const { warnings, standard } = plan;
  const hasRun = drills.some(({ run }) => run !== null);
  const parts = (standard.untested ?? []).filter((part) => leavesOpen(part, name, hasRun));
  const ofWarnings = warnings.flatMap((warning): Untested[] => {
    const { about, restsOn, accepted } = warning;
    if (
      !restsOn ||
      !(hasRun
        ? isRuling(warning, name, plan, drills)
        : wouldFail(warning, name, standard, [...plan.drills, ...plan.leftOut]))
    )
      return [];
    // Some warnings ask only whether applications use what they are about.
    if (accepted !== undefined && restsOn.option === `--accept ${about}=REASON`) return [];
    const { option, command, breaksCluster } = restsOn;
    const reason = `The warning \`${about}\` may rule it out. ${describeAssumption(restsOn)}`;
    return [{ part: 'cluster', kind: 'assumed', option, command, breaksCluster, reason }];
  });
  const isUnread = ({ kind }: Untested): boolean => kind === 'unread';
  return [...parts.filter(isUnread), ...ofWarnings, ...parts.filter((one) => !isUnread(one))];
}

/** Returns the steps for every doubt that keeps one of these objectives undecided, so that one round answers all. */
export function listNextSteps(
  plan: Plan,
  objectives: readonly ObjectiveOutcome[],
  drills: readonly DrillOutcome[],
): NextStep[] {
  const hasRun = drills.some(({ run }) => run !== null);
  const open = objectives.filter(({ state }) => state === 'unknown');
  return open
    .flatMap(({ name }) => listDoubts(name, plan, drills))
    .filter(({ part, kind }) => hasRun || isOpenWithoutDrills({ untested: part, untestedKind: kind }));
}

/** The commits that an RPO which is met does not cover. */
function unprotectedCommits(
  plan: Plan,
  drills: readonly DrillOutcome[],
): Pick<ObjectiveOutcome, 'except' | 'withoutStandby'> {
  const { promises, objectives } = plan.standard;
  if (!promises.keepsWrites && objectives.rpoMs !== undefined) return { except: `Not tested: ${LAGGING_REPLICA}` };
  const cancelled = cancelledCommits(plan, drills);
  const withoutStandby = drills.reduce((sum, one) => sum + (one.withoutStandby ?? 0), 0);
  if (withoutStandby === 0) return cancelled;
  const alone = `${plural(withoutStandby, 'commit')} had no standby, since synchronous_mode_strict is off: a second failure could have lost them.`;
  return { withoutStandby, except: [alone, cancelled.except].filter(Boolean).join(' ') };
}

/** No setting closes this hole (Patroni's docs/replication_modes.rst), so it stands beside every RPO that is met. */
function cancelledCommits({ standard }: Plan, drills: readonly DrillOutcome[]): Pick<ObjectiveOutcome, 'except'> {
  const { count, lost, unknown } = cancelledIn(drills);
  if (count === 0 && !standard.promises.keepsWrites) return {};
  const open = unknown > 0 ? `, and ${unknown} may be` : '';
  const seen =
    count === 0
      ? 'The drills had none.'
      : `The drills had ${count}, and ${lost} of them ${lost === 1 ? 'is' : 'are'} lost${open}.`;
  return {
    except: `A commit whose wait for the standby is cancelled returns as a success, and a failover can lose it. ${seen}`,
  };
}

/** Of the harms that miss the RTO, a time says more than a count of sessions. */
function byMiss(a: Measure, b: Measure): number {
  const isTooLong = ({ misses, unit }: Measure): number => Number(misses !== undefined && unit === 'ms');
  return isTooLong(b) - isTooLong(a) || byGravity(a, b);
}

function byLength(a: Measure, b: Measure): number {
  return (
    Number(b.lastsUntilHeal ?? false) - Number(a.lastsUntilHeal ?? false) ||
    Number(b.endlessWait !== undefined) - Number(a.endlessWait !== undefined) ||
    (b.worstMs ?? b.value) - (a.worstMs ?? a.value)
  );
}

/** Any drill can miss any objective, so one that was planned and has no result leaves them all open. */
export function listOpenDrills(objective: ObjectiveName, outcomes: readonly DrillOutcome[]): DrillOutcome[] {
  return outcomes.filter(({ measures }) => {
    const own = measures.filter(({ kind }) => HARMS_OF[objective].includes(kind));
    return own.length === 0 || own.some(({ doubt }) => doubt !== undefined);
  });
}

/** Names the drills that should have measured an objective, and have not. */
function missingDrills(objective: ObjectiveName, plan: Plan, outcomes: readonly DrillOutcome[]): string | undefined {
  const needed = [...plan.drills, ...plan.leftOut].filter(({ decides }) => decides.includes(objective));
  const open = listOpenDrills(objective, outcomes);
  const missing = [...open, ...needed.filter(({ name }) => !outcomes.some((one) => one.name === name))];
  if (missing.length === 0) return undefined;
  if (outcomes.every(({ run, runs = [] }) => run === null && runs.length === 0)) return 'No drill has run.';
  const names = missing.map(({ name }) => name);
  const doubt = open[0]?.measures.find((one) => one.doubt && HARMS_OF[objective].includes(one.kind))?.doubt;
  if (doubt !== undefined && names.length === 1) return `No result of ${names.join()}. ${sentence(doubt)}`;
  return `No result of ${names.length > 4 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more drills` : names.join(', ')}.`;
}

/** The objectives that a plan cannot show to be met, whatever its drills measure, each with the reason. */
export function undecidedBy(plan: Plan): { name: ObjectiveName; reason: string }[] {
  return OBJECTIVES.flatMap((name) => {
    const lacking = plan.leftOut.filter(({ decides }) => decides.includes(name)).map((drill) => drill.name);
    const reason =
      lacking.length > 0
        ? `It needs ${lacking.join(', ')}.`
        : (findUntested(name, plan.standard.untested)?.reason ?? beyondDrills(name, plan));
    return reason === undefined ? [] : [{ name, reason }];
  });
}

/** Why no drill of this cluster can show that an objective is met. */
function beyondDrills(
  name: ObjectiveName,
  { standard: { configuration, promises, objectives }, unmeasured = [], pollers = [], dnsName }: Plan,
  measuredMs = 0,
): string | undefined {
  if (name === 'rto' && pollers.length > 0)
    return `The load bypasses the proxy at ${pollers.join(', ')}, which applications may use. Name their endpoint with --via.`;
  if (name === 'rto' && unmeasured.length > 0)
    return `The load has no login at ${unmeasured.join(', ')}, where applications may connect. Name their endpoint with --via.`;
  if (name === 'rto' && dnsName !== undefined)
    return `The load does not ask Consul's DNS for ${dnsName}, as applications may. Name their endpoint with --via.`;
  if (name === 'rto' && !configuration.dcsMembers)
    return 'No drill can stop the DCS, since not all its members are in the project or on the named hosts, or let us in.';
  if (name === 'rto') return assumedBeyondRto(configuration, objectives.rtoMs, measuredMs);
  if (name === 'rpo' && objectives.rpoMs === 0 && !promises.keepsWrites)
    return 'Replication is asynchronous, so any failover can lose writes.';
  return undefined;
}
