import { PROXY_NAMES, routerModelOf } from '../../cluster/components/router-models.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { FileRemark } from '../../scenario/file/files-say.js';
import type { Analysis } from '../measure/analysis.js';
import { isSilenced, type Injection } from '../measure/events/injections.js';
import { ownProxyOf } from '../measure/routes/own-proxy.js';
import { countErasedWrites } from '../measure/writes/erased-writes.js';
import { routeOf } from '../../history/route.js';
import { silencesStandby } from '../../scenario/file/worst-case.js';
import { isUpperLimit } from '../../core/comparison.js';
import { formatBound, formatDuration } from '../../core/units.js';
import { describeKinderMoment, describeKinderPlace } from './kinder-failure.js';

/** Something that can go wrong in this failure, and that the run has not met. A pass says nothing about it. */
export interface NotTested {
  text: string;
  /** The longer form, for the report. */
  detail?: string | undefined;
  /** The user's lines that it comes from: "db3.yml:27". */
  at?: string[] | undefined;
  /** It misses one of the user's limits in another failure. */
  risk?: FileRemark['risk'];
  /** With `risk`: the command that tests all such failures. */
  audit?: string | undefined;
}

/** Lists what the run itself knows to lie beyond its worst case. */
export function listNotTested(analysis: Analysis, hasFailed: boolean): NotTested[] {
  // Where our fault was kinder than the real one, a failure stands.
  const ofPass = [
    describeKinderPlace,
    describeKinderMoment,
    describeHeardDeath,
    describeSparedClients,
    describeStoppedHost,
  ];
  const describers = [
    describeLaggingReplica,
    describeMomentOfLoss,
    describeAddress,
    ...(hasFailed ? [] : ofPass),
    describeOwnTimeouts,
    describeErasedBeyondRpo,
  ];
  return describers.map((describe) => describe(analysis)).flatMap((text) => (text === undefined ? [] : { text }));
}

/** A user's own container or pod closes its sockets as it ends. A proxy's death is mostly that of its program. */
function describeHeardDeath({ facts, injections }: Analysis): string | undefined {
  const isProxy = (name: string): boolean =>
    PROXY_NAMES.some((role) => facts.start?.nodes.some((node) => node.name === name && node.role === role));
  const wasHeard = (one: Injection): boolean =>
    one.step !== null && one.effective !== null && silencesStandby(one.step) && !isSilenced(one) && !isProxy(one.node);
  return injections.some(wasHeard) ? 'A power failure, in which the host does not close its connections.' : undefined;
}

/** A cut of a user's own host leaves its way to this machine open. */
function describeSparedClients({ facts, leadership: { causedBy } }: Analysis): string | undefined {
  if (!facts.config || !causedBy?.step || causedBy.effective?.isSilent) return undefined;
  const isCut = traitsOf(causedBy.step).failureMode(facts.config.patroni) === 'isolated';
  if (!isCut || !(routerModelOf(facts.config).isDirect ?? ownProxyOf(facts, causedBy))) return undefined;
  return 'A partition that also cuts the clients off from the old leader.';
}

/** The load could only recover because it gives up as we recommend. */
function describeOwnTimeouts({ facts, injections, scenario }: Analysis): string | undefined {
  const { connectTimeoutMs = 0, writeTimeoutMs } = routeOf(facts.config);
  const isUsers = writeTimeoutMs === scenario.userOptions?.clientTimeoutMs;
  if (writeTimeoutMs === undefined || isUsers || !injections.some(isSilenced)) return undefined;
  return `Clients without timeouts of ${formatBound(connectTimeoutMs)} to connect and ${formatBound(writeTimeoutMs)} for a write.`;
}

/** The published ports of a stopped container refuse at once. */
function describeStoppedHost({ facts, limits, leadership: { causedBy }, predictions }: Analysis): string | undefined {
  const { connectTimeoutMs } = routeOf(facts.config);
  const isShutDown = predictions?.mode === 'graceful' && causedBy?.step && traitsOf(causedBy.step).takesNodeAway;
  if (!limits.writeOutage?.isWorstCase || !isShutDown || !routerModelOf(facts.config).isDirect) return undefined;
  return `A host that is switched off after its shutdown. Each new connection can then take ${formatBound(connectTimeoutMs ?? 0)} longer.`;
}

function describeAddress({ facts, limits, leadership }: Analysis): string | undefined {
  if (!limits.writeOutage?.isWorstCase || !facts.config?.vip?.isReleaseUnknown || !leadership.change) return undefined;
  return 'vip-manager before 2.3, which can move the IP one interval later.';
}

/** A loss has no worst case. A leader that is cut off takes writes for up to loop_wait longer, by the moment of the cut. */
function describeMomentOfLoss({ facts, limits, ledger }: Analysis): string | undefined {
  const rpoMs = findRpoMs(limits);
  const lastMs = ledger.lost.reduce((latest, { t }) => Math.max(latest, t), 0);
  const wentOnMs = lastMs - (facts.firstFaultMs ?? Infinity);
  if (!facts.config || wentOnMs < WENT_ON_MS || wentOnMs + facts.config.patroni.loopWaitMs <= rpoMs || rpoMs === 0)
    return undefined;
  return 'A partition at another moment, which can lose up to loop_wait more of writes.';
}

/** The direct probe stands for the clients on the old leader's side of a cut. */
function describeErasedBeyondRpo(analysis: Analysis): string | undefined {
  const { rpoMs } = analysis.scenario.userOptions ?? {};
  const { spanMs = 0 } = countErasedWrites(analysis) ?? {};
  if (rpoMs === undefined || spanMs <= Math.max(rpoMs, WENT_ON_MS)) return undefined;
  return `Clients that still reach the old leader, such as a job on its host. They lose ${formatDuration(spanMs)} of writes, which misses your RPO.`;
}

function findRpoMs({ lostWrites }: Analysis['limits']): number {
  return isUpperLimit(lostWrites?.bound) && !lostWrites.bound.isCount ? lostWrites.bound.value : 0;
}

/** A leader that acknowledges writes this long after the fault has outlived it. */
const WENT_ON_MS = 1000;

function describeLaggingReplica({ facts, limits, leadership }: Analysis): string | undefined {
  const rpoMs = findRpoMs(limits);
  if (rpoMs === 0 || facts.config?.patroni.synchronousMode !== false || !leadership.change) return undefined;
  return LAGGING_REPLICA;
}

export const LAGGING_REPLICA =
  'A replica that lags when it is promoted. Replication is asynchronous, and maximum_lag_on_failover limits the loss in bytes, not in seconds.';
