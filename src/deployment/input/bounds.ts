import { findDcs, recordedDcs } from '../../cluster/components/dcs-models.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { parseInteger } from '../../cluster/components/patroni/values.js';
import { routerModelOf } from '../../cluster/components/router-models.js';
import { membersAt } from '../../cluster/components/sites.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import type { EffectiveConfig } from '../../history/events.js';
import { leaseOf } from '../../verdict/model/lease.js';
import { leaderDropOf, standbyLostMs } from '../../verdict/model/silent-nodes.js';
import { predict } from '../../verdict/model/predictions.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { predictAddressTimes } from '../programs/keepalived/timing.js';
import type { VirtualIpDeployment } from '../programs/vip/load.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Stack } from './input.js';
import { estimateWorstCaseMs } from '../../verdict/model/estimate.js';

/** The load of a twin. It is light, so that several twins fit on one machine. */
export const LOAD = { writesPerSecond: 20, readsPerSecond: 10, writers: 4, readers: 4 };

type Bounds = Pick<
  Configuration,
  | 'failoverMs'
  | 'estimateMs'
  | 'electedMs'
  | 'dcsLeaderMs'
  | 'standbyLostMs'
  | 'leaseMs'
  | 'leaderDropMs'
  | 'dcsElectionMs'
  | 'quickerElection'
  | 'enoughRetryTimeoutS'
  | 'assumed'
  | 'address'
  | 'poolerRetryMs'
>;

/** PostgreSQL's default wal_sender_timeout. */
const SENDER_TIMEOUT_MS = 60_000;

/** What the judge's formulas give for a stack that has not run yet. */
export function boundsOf(
  { stack, keepalived, version }: { stack: Stack; version: string } & Pick<VirtualIpDeployment, 'keepalived'>,
  resolved: ResolvedStack,
  config: EffectiveConfig,
  commitsWait = true,
): Bounds {
  const { services } = resolved.topology;
  const [found, nodes] = [findDcs(services), membersAt(services)];
  const alone = {
    config,
    dcs: found ?? recordedDcs(),
    writePacingMs: 1000 / LOAD.writesPerSecond,
    mode: 'gone',
    patroniVersion: version,
  } as const;
  const { timing } = alone.dcs.model;
  const hasDcsBeside = stack.layout?.sharedHosts?.some(
    (programs) => programs.some((one) => one.startsWith('dcs')) && programs.some((one) => nodes.includes(one)),
  );
  const worst = { ...alone, dcsLeaderLostMs: hasDcsBeside ? 0 : undefined };
  const { outage, phases, electedMs = outage.maxMs } = predict(worst);
  const address = predictAddressTimes(keepalived, wayOf(stack));
  // The judge's bound of the routing knows neither `rise` nor `preempt_delay`.
  const laterMs = Math.max(0, (address?.followMs ?? 0) - phases.routing.maxMs);
  const failoverMs = Math.max(outage.maxMs + laterMs, address?.leaveMs ?? 0);
  const leaderDropMs = leaderDropOf(alone)?.maxMs;
  const ofTwin = config.dcs?.isUnread ? {} : (config.dcs ?? {});
  const assumedMs = leaseOf(worst).maxMs - leaseOf({ ...worst, config: { ...config, dcs: ofTwin } }).maxMs;
  const { synchronousMode, synchronousModeStrict, quorumCommit } = config.patroni;
  const confirming = nodes.filter((node) => isConfirming(stack, node)).length;
  const hasSpare = confirming - 1 > resolved.settings.synchronousNodeCount;
  const waits = synchronousMode && commitsWait && nodes.length > 1 && !(quorumCommit && hasSpare);
  const waitsForRewind = waits && synchronousModeStrict && hasSpare;
  const estimateMs = estimateWorstCaseMs(worst, { followMs: address?.followMs, waitsForRewind });
  return {
    failoverMs,
    estimateMs: Math.max(estimateMs, address?.leaveMs ?? 0, leaderDropMs ?? 0),
    electedMs: electedMs + laterMs,
    address,
    poolerRetryMs: routerModelOf(config).polling?.(config)?.retryMs,
    dcsLeaderMs: Number.isFinite(failoverMs) ? outage.maxMs - predict(alone).outage.maxMs : 0,
    standbyLostMs: waits ? standbyLostMs(worst, senderTimeoutMs(stack)) : 0,
    leaseMs: timing.expiry(config.patroni, config.dcs).minMs,
    leaderDropMs,
    dcsElectionMs: found ? timing.election?.(config.dcs) : undefined,
    quickerElection: timing.quickerElection,
    enoughRetryTimeoutS: timing.enoughRetryTimeoutS,
    assumed:
      assumedMs > 0 && timing.assumed ? { text: timing.assumed, ms: assumedMs, isTwin: !stack.project } : undefined,
  };
}

function isConfirming({ tags }: Stack, node: string): boolean {
  const { nosync, nostream, replicatefrom } = readTags(tags?.[node]);
  return !nosync && !nostream && !replicatefrom;
}

/** The longest of any node; Infinity where it is off, or the running cluster's is not known. */
function senderTimeoutMs({ project, postgresql, local = {} }: Stack): number {
  if (project) return Infinity;
  const own = Object.values(local).flatMap((node) => node.parameters?.['wal_sender_timeout'] ?? []);
  const all = [postgresql?.['wal_sender_timeout'], ...own].map(
    (value) => parseInteger(value, 'ms') ?? SENDER_TIMEOUT_MS,
  );
  return all.includes(0) ? Infinity : Math.max(...all);
}
