import type { ProxyServer } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import { HANG_MS, isWithin } from '../cause/answers.js';
import { findRefusedStep } from '../cause/refusals.js';
import { hasTag } from '../../checks/index.js';
import { vainWaits } from '../../measure/events/waits.js';
import type { Interval } from '../../../core/interval.js';
import { findStepsTime } from '../../measure/logs/new-lines.js';
import { findCutOffMs } from '../../measure/outage/downtime.js';
import { findLateHealMs } from '../../measure/events/heals.js';

/** The change with which an expectation began to be missed. What was logged just before it has led to it. */
export interface FirstChange {
  t: number;
  node: string;
  /** Where the change is that a proxy has taken the node out. */
  seenBy?: Pick<ProxyServer, 'proxy' | 'backend' | 'detail'>;
}

/** How one expectation was missed. */
export interface Miss {
  /** Absent if the run has missed none. */
  check?: string;
  /** Absent if nothing changed, or the check is about the state at the end. */
  change?: FirstChange | undefined;
  /** The start of the outage, and the leader until then. A change of role can come much later. */
  start?: FirstChange | undefined;
  /** Patroni's line, where the change is a demotion or a promotion. */
  changeLine?: string | undefined;
  /** When it was over, or the run stopped waiting. What a node still repeated then has kept it going. */
  endMs: number;
}

export function findMiss(analysis: Analysis, check: string): Miss {
  const { facts, leadership, ledger, splitBrain, outage, readOutage } = analysis;
  const whole = findStepsTime(facts);
  const isOfStep = check === 'answers' || check === 'steps' || (check === 'leader' && leadership.change === null);
  const refused = isOfStep ? findRefusedStep(analysis) : undefined;
  if (refused) return { check, change: { t: refused.toMs, node: refused.node }, endMs: refused.toMs + HANG_MS };
  if (hasTag(check, 'of-end')) return { check, endMs: whole.toMs };
  const [harmed] = check === 'lost-writes' ? ledger.lost : hasTag(check, 'split-brain') ? splitBrain.all.stale : [];
  if (harmed) {
    const takenMs = facts.leaderKeys.find(({ op, t }) => op === 'put' && t > harmed.t)?.t ?? whole.toMs;
    return { check, change: { t: harmed.t, node: harmed.node ?? leadership.before ?? '' }, endMs: takenMs + HANG_MS };
  }
  const ofReads = hasTag(check, 'read-route') ? readOutage.main : null;
  const time = (check === 'leader' ? findElection(analysis) : ofReads) ?? outage.worst ?? whole;
  const around = { fromMs: time.fromMs - HANG_MS, toMs: time.toMs };
  const change = ofReads
    ? findServerDown(analysis, 'postgres_ro', around)
    : (findRoleChange(analysis, around) ?? findServerDown(analysis, 'postgres_rw', around));
  const start = time === whole ? undefined : { t: time.fromMs, node: leadership.before ?? '' };
  const changeLine = facts.logs.find(({ t, node }) => t === change?.t && node === change.node)?.line;
  // Another expectation, such as that of fresh reads, can be missed long after the outage.
  const isOfOutage = hasTag(check, 'write-outage', 'course') || check === 'read-outage';
  return {
    check,
    change: change ?? start,
    start,
    changeLine,
    endMs: isOfOutage ? findEndMs(analysis, time) : whole.toMs,
  };
}

/** Stands in for a miss where no check has found one. */
export function findWholeRun({ facts }: Analysis): Miss {
  return { endMs: Math.min(findStepsTime(facts).toMs, findCutOffMs(facts)) };
}

/** The wait for a failover that did not come, or else the failover. */
function findElection({ facts, leadership: { change, lost }, outage: { worst } }: Analysis): Interval | null {
  const wait = vainWaits(facts, ['failover']).at(-1);
  if (wait) return { fromMs: wait.fromMs, toMs: wait.t };
  if (!change) return null;
  const lostMs = (lost ?? change).t;
  return {
    fromMs: worst && isWithin(change, worst) ? Math.min(worst.fromMs, lostMs) : lostMs,
    toMs: change.t + HANG_MS,
  };
}

/** What follows a heal that has ended the trouble tells only of the recovery. */
function findEndMs({ heals }: Analysis, time: Interval): number {
  return findLateHealMs(heals, time) ?? time.toMs;
}

/** Patroni logs a demotion or a promotion as it begins. Of a primary that has crashed, only its status tells. */
function findRoleChange({ facts, leadership }: Analysis, time: Interval): FirstChange | undefined {
  const logged = facts.logs.filter((log) => isWithin(log, time));
  const stopped = facts.members.find(
    (member) =>
      isWithin(member, time) && member.node === leadership.before && member.reachable && member.state !== 'running',
  );
  const change =
    logged.find(({ tag }) => tag === 'demoting') ?? stopped ?? logged.find(({ tag }) => tag === 'promoting');
  return change && { t: change.t, node: change.node };
}

function findServerDown({ facts }: Analysis, backend: ProxyServer['backend'], time: Interval): FirstChange | undefined {
  const all = facts.proxyServers.filter((one) => one.backend === backend);
  const wasUp = ({ proxy, server, t }: ProxyServer): boolean =>
    all.findLast((one) => one.proxy === proxy && one.server === server && one.t < t)?.up === true;
  // That a proxy drops a dead node is no news.
  const wasAlive = ({ server, t }: ProxyServer): boolean =>
    facts.members.findLast((member) => member.node === server && member.t <= t + HANG_MS)?.reachable === true;
  const down = all.find((one) => !one.up && isWithin(one, time) && wasUp(one) && wasAlive(one));
  return down && { t: down.t, node: down.server, seenBy: { proxy: down.proxy, backend, detail: down.detail } };
}
