import { PROXY_MODELS } from '../../cluster/components/router-models.js';
import { DEMOTED_WITHIN_MS } from '../../scenario/file/worst-case.js';
import type { Course, DrillKind, Steps } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { survives } from '../../rules/weigh/failure.js';
import { beyondObjectiveMs, holdMs } from '../../rules/question/durations.js';

/** What several drills are made of. */

export const HEAL = { heal: 'all' } as const;
export const KILL_LEADER = { fault: 'kill', target: 'leader', hold: 'until-failover' } as const;

export const seconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

export function hasReplica({ configuration }: Standard): boolean {
  return configuration.nodes.length > 1;
}

/** What the drills have in common in which the leader goes for good. */
export const FAILOVER = {
  demands: ['takeover', 'writes-return', 'old-leader-returns'],
} as const satisfies Partial<DrillKind>;

export function failover(standard: Standard, steps: Steps): Course {
  return { steps, isSurvived: survives('leader-gone', standard) };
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

/** A fault of a few seconds. */
export function brief(fault: Steps[number]): Course {
  return { steps: [fault, HEAL, { wait: '5s' }], isSurvived: true };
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
