import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import type { Analysis } from '../analysis.js';
import type { Holdup } from '../failover/holdups.js';
import { ENOUGH_RETRY_TIMEOUT_S } from '../../hazards/promises.js';
import { LEAST_TTL_MS } from '../failover/dominant-phase.js';
import type { LinkInRun } from './describe-link.js';
import type { BreakKind } from './links.js';
import { REMEDIES as R } from './remedies.js';
import type { Remedy } from './remedy.js';

/** too_many_connections. */
const TOO_MANY = '53300';
/** A shutdown that nothing holds up is quicker. */
const SLOW_SHUTDOWN_MS = 5000;

const BY_HOLDUP: Readonly<Partial<Record<Holdup['kind'], Remedy>>> = {
  paused: R.resume,
  nofailover: R.candidate,
  silent: R.candidate,
  lag: R.lag,
  'not-synchronous': R.notSynchronous,
  'no-quorum': R.notSynchronous,
  watchdog: R.watchdogDevice,
  'start-failed': R.cannotStart,
  'dcs-error': R.repairDcs,
};

const BY_KIND: Readonly<Record<BreakKind, (link: LinkInRun) => (Remedy | false)[]>> = {
  'no-quorum': (link) => {
    const { members } = recordedDcs(link.analysis.facts.start?.nodes);
    return [members < 3 ? R.moreMembers : R.restoreQuorum, isLeaderUp(link) && chooseFailsafe(link.analysis)];
  },
  'dcs-errors': ({ analysis }) => [R.repairDcs, chooseFailsafe(analysis)],
  'leader-cut-off': ({ analysis }) => {
    const { leadership, facts, scenario } = analysis;
    const isShort = (facts.config?.patroni.retryTimeoutMs ?? Infinity) < ENOUGH_RETRY_TIMEOUT_S * 1000;
    const isNeedless = leadership.change === null || scenario.expect.leader === 'stays';
    return isNeedless ? [isShort && R.longerRetry, chooseFailsafe(analysis)] : [chooseTtl(analysis)];
  },
  'leader-silent': ({ analysis }) => [chooseTtl(analysis)],
  'key-free': ({ analysis: { holdups } }) => {
    if (holdups.length === 0) return [R.election];
    // The old leader's silence is the fault itself, so any reason of a replica tells more.
    const telling = holdups.filter(({ kind }) => kind !== 'silent');
    return (telling.length > 0 ? telling : holdups).slice(0, 1).map(({ kind }) => BY_HOLDUP[kind] ?? R.manualFailover);
  },
  'shutting-down': (link) =>
    link.analysis.heldShutdowns.length > 0 || link.ms > SLOW_SHUTDOWN_MS ? [R.heldShutdown] : chooseForStopped(link),
  'not-running': chooseForStopped,
  'not-answering': () => [R.sickLeader],
  'in-recovery': (link) => [isSlowToPromote(link) && R.slowPromotion],
  'commits-hang': ({ analysis: { facts } }) => {
    const { synchronousMode, synchronousModeStrict } = facts.config?.patroni ?? {};
    if (!synchronousMode) return [R.sickLeader];
    return [synchronousModeStrict ? R.strictStandby : R.sickStandby];
  },
  refuses: (link) => [isFull(link) ? R.connections : R.sickLeader],
  'proxy-down': () => [R.secondProxy],
  // HAProxy names the layer at which a check failed. Only one at layer 7 has reached Patroni.
  'marked-down': ({ said = '' }) => [/L4|L6|L7TOUT|Layer[46]/.test(said) ? R.restCheck : R.quickerChecks],
  'other-marked-up': () => [R.quickerChecks],
  'connection-fails': (link) => {
    const { leadership, facts } = link.analysis;
    if (isFull(link)) return [R.connections];
    if (leadership.change === null) return [R.openPath];
    return [facts.config?.haproxy?.onMarkedDown === '' ? R.shutdownSessions : R.clientTimeouts];
  },
};

/** What would have kept that link whole, apart from what is already in force. */
export function chooseRemedies(link: LinkInRun): Remedy[] {
  return BY_KIND[link.kind](link).filter((remedy) => remedy !== false);
}

function chooseFailsafe({ facts }: Analysis): Remedy {
  return facts.config?.patroni.failsafeMode ? R.failsafeNeedsAll : R.failsafe;
}

function chooseTtl({ facts }: Analysis): Remedy {
  return (facts.config?.patroni.ttlMs ?? Infinity) > LEAST_TTL_MS ? R.shorterTtl : R.shortestTtl;
}

function chooseForStopped(link: LinkInRun): (Remedy | false)[] {
  const { holdups, nodeErrors, facts, leadership } = link.analysis;
  if (holdups.some(({ kind }) => kind === 'paused')) return [R.resume];
  const hasFailed = holdups.some(({ node, kind }) => node === link.leader && kind === 'start-failed');
  if (hasFailed || nodeErrors.some(({ node, failedTo }) => node === link.leader && failedTo === 'lead'))
    return [R.cannotStart];
  if (isRestarted(link)) return [facts.config?.patroni.primaryStartTimeoutMs !== 0 && R.startTimeout];
  return [leadership.change !== null && R.handover];
}

function isRestarted({ leader, outage, analysis: { facts } }: LinkInRun): boolean {
  const own = facts.logs.filter(({ node, t }) => node === leader && t >= outage.fromMs && t <= outage.toMs);
  return own.some(({ line }) => HOLDUP_LINES.restarted.test(line));
}

function isSlowToPromote({ leader, ms, outage, analysis: { facts } }: LinkInRun): boolean {
  const own = facts.logs.filter(({ node, t }) => node === leader && t >= outage.fromMs);
  const [asked, done] = ['promoting', 'promoted'].map((tag) => own.find((log) => log.tag === tag));
  return asked !== undefined && (done?.t ?? outage.toMs) - asked.t > ms / 2;
}

function isLeaderUp({ leader, outage, analysis: { facts } }: LinkInRun): boolean {
  const state = facts.members.findLast(({ node, t }) => node === leader && t <= (outage.fromMs + outage.toMs) / 2);
  return state?.reachable === true;
}

function isFull({ outage, analysis: { facts } }: LinkInRun): boolean {
  return facts.unacknowledged.some(({ t, code }) => code === TOO_MANY && t >= outage.fromMs && t <= outage.toMs);
}
