import { DEMOTED_WITHIN_MS } from '../../scenario/file/adapt.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import type { DrillName } from '../../verdict/rules/rule.js';
import type { Standard } from '../audit/drill-job.js';
import { drillsFor, holdMs, type Drill } from '../audit/drills.js';

type Steps = Drill['steps'];
type Step = NonNullable<ScenarioInput['steps']>[number];

/** What a user's cluster is, beside its settings. */
interface Members {
  leader: string;
  /** The ports of their PostgreSQL. */
  ports: number[];
}

/** What each drill hits, from the mildest on. The forecast moves those to the end that can lose writes. */
export const HITS: Readonly<Partial<Record<DrillName, string>>> = {
  'short-dcs-stall': 'the DCS, for 5 s',
  'dcs-member-lost': "the DCS's leader",
  'dcs-lost': 'all of the DCS',
  'standby-lost': "a standby's host",
  'replica-lags': "a replica's replay",
  'short-cut': "the leader's network, 3 s",
  switchover: 'the leader',
  'leader-stops': "the leader's Patroni",
  'every-node-leads': 'each member in turn',
  'postgresql-crashes': "the leader's PostgreSQL",
  'patroni-killed': "the leader's Patroni",
  'host-dies': "the leader's host",
  'diverged-leader-returns': 'replication, then the leader',
  'silent-cut': "the leader's network",
  'patroni-frozen': "the leader's Patroni",
};

const HEAL = { heal: 'all' } as const;
const seconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

/**
 * The audit's drills as they are done to a real cluster. Each comes with the ways to do it, the best first, since not
 * every target can take the same faults.
 */
export function realDrills(standard: Standard, members: Members): [Drill, ...Drill[]][] {
  const { configuration, promises, objectives } = standard;
  return drillsFor(configuration, promises, objectives).flatMap((drill): [Drill, ...Drill[]][] => {
    switch (drill.name) {
      // A real host dies with all that runs on it.
      case 'host-dies-with-dcs-member':
        return [];
      case 'switchover':
        return [[drill], [leaderStops(drill)]];
      case 'every-node-leads':
        return [[{ ...drill, steps: orderlyTurns(drill.steps, members.leader) }]];
      case 'diverged-leader-returns':
        return [diverging(drill, members)];
      case 'standby-lost':
      case 'dcs-member-lost':
      case 'dcs-lost':
        return [[{ ...drill, steps: drill.steps.flatMap((step) => heldWhileDown(step, drill, standard)) }]];
      default:
        return [[drill]];
    }
  });
}

function leaderStops({ isSurvived }: Drill): Drill {
  const steps: Steps = [{ fault: 'stop', target: 'leader', hold: 'until-failover' }, HEAL];
  return { name: 'leader-stops', title: 'Patroni is stopped on the leader', steps, kind: 'failover', isSurvived };
}

/** A twin's handovers are forced, which would lose the writes of real applications. The round ends where the day began. */
function orderlyTurns(steps: Steps, leader: string): Steps {
  const isLeaders = (step: Step): number => Number('lead' in step && step.lead === leader);
  return steps.filter((step) => 'lead' in step).toSorted((a, b) => isLeaders(a) - isLeaders(b));
}

/** Only replication is cut, since the hosts may carry the DCS too. A leader that cannot be killed is cut off instead. */
function diverging(drill: Drill, { ports }: Members): [Drill, Drill] {
  const steps = drill.steps.map((step) => ('from' in step ? { ...step, ports } : step));
  // The cut stops the clients too, so the leader has to be ahead by then.
  const ahead = steps.filter((step) => 'from' in step);
  const cut: Steps = [...ahead, { fault: 'partition', target: 'leader', hold: 'until-failover' }, HEAL];
  return [
    { ...drill, steps },
    { ...drill, title: 'The leader is cut off ahead of its replicas, and returns', steps: cut },
  ];
}

/** Any outage has begun after the short hold. Only one that is under way has to outlast the objective. */
function heldWhileDown(step: Step, { name }: Drill, { configuration, objectives }: Standard): Steps {
  if (!('fault' in step)) return [step];
  // A leader for which failsafe mode does not work gives up only at the very end of the usual hold.
  const isLate = configuration.patroni.failsafeMode && name === 'dcs-lost';
  const shortMs = holdMs(configuration, {}) + (isLate ? DEMOTED_WITHIN_MS : 0);
  const moreMs = holdMs(configuration, objectives) - holdMs(configuration, {});
  return [{ ...step, hold: seconds(shortMs) }, ...(moreMs > 0 ? [{ wait: seconds(moreMs), whileDown: true }] : [])];
}

/** After failsafe mode the replicas take part in no election for ttl, which the next drill would count as an outage. */
export function withFailsafeOver(drills: readonly Drill[], { configuration: { patroni } }: Standard): Drill[] {
  const hitsDcs = (drill: Drill | undefined): boolean => drill?.name.includes('dcs') === true;
  return drills.map((drill, index) => {
    const next = drills[index + 1];
    if (!patroni.failsafeMode || !hitsDcs(drill) || hitsDcs(next) || next?.name === 'standby-lost') return drill;
    return { ...drill, steps: [...drill.steps, { wait: seconds(patroni.ttlMs) }] };
  });
}
