import { formatBound } from '../../core/units.js';
import type { DrillName, HarmKind } from '../../verdict/rules/rule.js';
import { byGravity } from './diagnose.js';
import type { Drill } from './drills.js';
import type { Measure, ObjectiveName } from './measure.js';
import { cancelledIn, observationsOf } from './outcomes.js';
import type { Plan } from './plan.js';
import type { DrillOutcome, ObjectiveOutcome } from './result.js';

interface Objective {
  name: ObjectiveName;
  harms: readonly HarmKind[];
  /** It is not met without these drills, whatever `--drills` says. */
  needs: (drill: Drill) => boolean;
}

function named(...names: DrillName[]): Objective['needs'] {
  return ({ name }) => names.includes(name);
}

const OBJECTIVES: readonly Objective[] = [
  {
    name: 'rto',
    harms: ['outage', 'hang', 'unanswered', 'misroutes', 'no-route'],
    needs: ({ name, kind }) => kind !== 'short' && name !== 'replica-lags',
  },
  { name: 'rpo', harms: ['loss'], needs: named('diverged-leader-returns', 'patroni-frozen', 'patroni-killed') },
  { name: 'one-primary', harms: ['split-brain'], needs: named('patroni-frozen', 'patroni-killed', 'silent-cut') },
  {
    name: 'integrity',
    harms: ['no-cluster', 'no-lead', 'stuck', 'failed-check'],
    needs: named('every-node-leads', 'diverged-leader-returns', 'consumer-follows'),
  },
];

/** Without a limit, the RTO is listed only where it is missed: by an outage without an end. */
function isListed({ name, limit, state }: Pick<ObjectiveOutcome, 'name' | 'limit' | 'state'>): boolean {
  return name !== 'rto' || limit !== null || state === 'missed';
}

export function objectivesOf(plan: Plan, drills: readonly DrillOutcome[]): ObjectiveOutcome[] {
  return decide(plan, drills).filter(isListed);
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

function decide(plan: Plan, drills: readonly DrillOutcome[]): ObjectiveOutcome[] {
  const { rtoMs, rpoMs } = plan.standard.objectives;
  const limits: Partial<Record<ObjectiveName, number | undefined>> = { rto: rtoMs, rpo: rpoMs };
  const apart = plan.drills.flatMap(({ name, noRemedy }) => (noRemedy === undefined ? [] : name));
  const counting = observationsOf(drills).filter(({ drill, misses }) => misses !== undefined || !apart.includes(drill));
  return OBJECTIVES.map((objective): ObjectiveOutcome => {
    const { name, harms } = objective;
    const limitMs = limits[name];
    const seen = counting.filter(({ kind, value, isHarm }) => harms.includes(kind) && (value > 0 || isHarm));
    const [worst = null] = seen.toSorted(seen.some(({ misses }) => misses) ? byGravity : byLength);
    const ruledOutBy = plan.warnings.flatMap(({ about, rulesOut }) => (rulesOut === name ? about : []));
    const limit = limitMs === undefined ? null : limitMs === 0 ? '0' : formatBound(limitMs);
    if (ruledOutBy.length > 0) return { name, limit, state: 'missed', worst, ruledOutBy };
    if (worst?.misses !== undefined) return { name, limit, state: 'missed', worst };
    const reason =
      seen.find(({ assumption }) => assumption !== undefined)?.assumption ??
      missingDrills(objective, plan, drills) ??
      beyondDrills(name, plan);
    if (reason !== undefined) return { name, limit, worst, state: 'unknown', reason };
    return { name, limit, worst, state: 'met', ...(name === 'rpo' && cancelledCommits(plan, drills)) };
  });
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

function byLength(a: Measure, b: Measure): number {
  return Number(b.lastsUntilHeal ?? false) - Number(a.lastsUntilHeal ?? false) || b.value - a.value;
}

/** Names the drills that should have measured an objective, and have not. */
function missingDrills({ harms, needs }: Objective, plan: Plan, outcomes: readonly DrillOutcome[]): string | undefined {
  const fitting = [...plan.drills, ...plan.leftOut].filter(({ noRemedy }) => noRemedy === undefined);
  // A single node has none of the drills with a replica.
  const isNeeded = fitting.some(needs) ? needs : named('host-dies');
  const missing = fitting.filter((drill) => {
    const measures = outcomes.find(({ name }) => name === drill.name)?.measures;
    // Any drill can miss any objective, so one that was planned and has no result leaves them all open.
    if (measures?.length === 0) return true;
    const own = measures?.filter(({ kind }) => harms.includes(kind));
    return own?.length ? own.some(({ doubt }) => doubt !== undefined) : isNeeded(drill);
  });
  if (missing.length === 0) return undefined;
  if (outcomes.every(({ run }) => run === null)) return 'No drill has run.';
  const names = missing.map(({ name }) => name);
  return `No result of ${names.length > 4 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more drills` : names.join(', ')}.`;
}

/** The objectives that a plan cannot show to be met, whatever its drills measure, each with the reason. */
export function undecidedBy(plan: Plan): { name: ObjectiveName; reason: string }[] {
  return OBJECTIVES.flatMap(({ name, needs }) => {
    const lacking = plan.leftOut.filter(needs).map((drill) => drill.name);
    const reason = lacking.length > 0 ? `It needs ${lacking.join(', ')}.` : beyondDrills(name, plan);
    return reason === undefined ? [] : [{ name, reason }];
  });
}

/** Why no drill of this cluster can show that an objective is met. */
function beyondDrills(
  name: ObjectiveName,
  { standard: { configuration, promises, objectives }, unmeasured = [] }: Plan,
): string | undefined {
  if (name === 'rto' && unmeasured.length > 0)
    return `The load has no login at ${unmeasured.join(', ')}, where applications may connect. Name their way with --via.`;
  if (name === 'rto' && !configuration.dcsMembers)
    return 'No drill can take the DCS away, since not all its members are in the project or on the named hosts.';
  if (name === 'rpo' && objectives.rpoMs !== undefined && !promises.keepsWrites)
    return 'Asynchronous replication limits a loss in bytes of WAL. How many seconds that is depends on your load.';
  return undefined;
}
