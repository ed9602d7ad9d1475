import { PROXY_MODELS } from '../../cluster/components/router-models.js';
import { usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { DEMOTED_WITHIN_MS } from '../../scenario/file/adapt.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import type { Objectives } from '../../rules/rule.js';
import type { Stack } from '../../deployment/input/input.js';
import type { Course, DrillKind, Steps } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { programsOnHostOf } from '../../cluster/topology/layout.js';
import type { Position } from '../../history/placement.js';
import type { WantedPlacement } from '../../scenario/file/placement.js';
import { beyondRtoMs } from '../../verdict/judge/objectives.js';

/** What several drills are made of. */

export const HEAL = { heal: 'all' } as const;
export const KILL_LEADER = { fault: 'kill', target: 'leader', hold: 'until-failover' } as const;

export const seconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

export function hasReplica({ configuration }: Standard): boolean {
  return configuration.nodes.length > 1;
}

export function beyondObjectiveMs({ rtoMs }: Objectives): number {
  return beyondRtoMs(rtoMs);
}

/** Whatever Patroni does about a fault, it has done by then. An outage begins within ttl, and outlasts the objective. */
export function holdMs({ patroni }: Configuration, objectives: Objectives): number {
  return patroni.ttlMs + Math.max(patroni.loopWaitMs, beyondObjectiveMs(objectives));
}

/** What the drills have in common in which the leader goes for good. */
export const FAILOVER = {
  demands: ['takeover', 'writes-return', 'old-leader-returns'],
  weakness: (node, { layout }) => programsOnHostOf(node, layout).length,
} as const satisfies Partial<DrillKind>;

/** The fault comes right after the leader has renewed its key, when the wait for its expiry is longest. */
export function failover({ promises }: Standard, steps: Steps): Course {
  return { steps, isSurvived: !promises.leaderWithoutSuccessor && promises.writesWithoutNode, loopShare: 0 };
}

/**
 * The worst case of a host's loss: it also has the DCS's leader, whose successor lets every lease begin anew. The virtual
 * IP is placed only where any of the nodes' hosts can have it.
 */
export function placeWithDcsLeader(
  target: WantedPlacement['target'],
  virtualIp: Position,
  { configuration: { entrance } }: Standard,
): WantedPlacement {
  const isFree = entrance?.address === 'shared' && entrance.count > 1 && entrance.isBesideNodes;
  return { target, dcsLeader: 'same-host', ...(isFree && { virtualIp }) };
}

/** 0 for a node with a watchdog, 2 for one without, and 1 where the files do not tell. */
export function lackOfFencing(node: string, { layout }: Stack): number {
  const watchdog = layout?.nodes[node]?.watchdog;
  return [true, undefined, false].indexOf(watchdog && usesWatchdog(watchdog));
}

/**
 * Kills the target until Patroni has reacted, and beyond the objective while writes are down. `endsFailsafe`: a
 * leader for which failsafe mode does not work gives up only at the very end of the usual hold.
 */
export function killedWhileDown(target: string, { configuration, objectives }: Standard, endsFailsafe = false): Steps {
  const usualMs = holdMs(configuration, {});
  const moreMs = holdMs(configuration, objectives) - usualMs;
  return [
    { fault: 'kill', target, hold: seconds(usualMs + (endsFailsafe ? DEMOTED_WITHIN_MS : 0)) },
    ...(moreMs > 0 ? [{ wait: seconds(moreMs), whileDown: true }] : []),
    HEAL,
  ];
}

/** The phase of the leader's HA loop just before its next cycle. */
export function findLatePhase({ configuration: { patroni } }: Standard): number {
  return Math.max(0, 1 - 1500 / patroni.loopWaitMs);
}

/** A fault of a few seconds. It begins just before the leader's next cycle, which it would miss otherwise. */
export function brief(standard: Standard, fault: Steps[number]): Course {
  return { steps: [fault, HEAL, { wait: '5s' }], isSurvived: true, loopShare: findLatePhase(standard) };
}

/** Hands the lead to a node, and waits for a whole cluster. */
export function leadTo(node: string, { configuration: { patroni } }: Standard): Steps[number] {
  return { lead: node, timeout: seconds(40_000 + 5 * patroni.loopWaitMs) };
}

const HOLDER_HOLD_MS = 3000;
/** For the address to come back, which ends the sessions once more. */
const SETTLE = { wait: '10s' } as const;

/**
 * A fault on the holder of the virtual IP, which lasts until writes are back, or the limit is missed. An HAProxy that
 * starts counts every server as up until its first check (docs/reference/findings.md#haproxy-start), so the heal can misroute.
 */
export function atHolder(
  fault: Steps[number] & { fault: string },
  standard: Standard,
): Pick<Course, 'steps' | 'forces'> {
  const wait = { wait: seconds(beyondLimitMs(standard)), whileDown: true };
  return { steps: [{ ...fault, hold: seconds(HOLDER_HOLD_MS) }, wait, HEAL, SETTLE], forces: ['misroutes'] };
}

/** The course for a user's cluster. Only its scripts decide when the address moves, so the heal is the only bound. */
export function boundByHeal(course: Course, standard: Standard): Course {
  const outageMs = Math.max(course.forecast?.outageMs ?? 0, beyondLimitMs(standard) + 2 * HOLDER_HOLD_MS);
  return { ...course, forecast: { ...course.forecast, outageMs } };
}

/** Longer than any outage that a drill accepts. */
function beyondLimitMs({ configuration, promises, objectives }: Standard): number {
  const foretoldMs = (configuration.failoverMs ?? configuration.patroni.ttlMs) + promises.spreadMs;
  return beyondObjectiveMs({ rtoMs: objectives.rtoMs ?? foretoldMs });
}

/** Why no drill hits the way in. */
export function whySingle({ configuration: { entrance } }: Standard): string | undefined {
  if (entrance?.count !== 1) return undefined;
  return `The one ${PROXY_MODELS[entrance.program].title} is a single point of failure: no write arrives while it is down.`;
}
