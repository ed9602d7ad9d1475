import { findDcs, recordedDcs } from '../../cluster/components/dcs-models.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { routerModelOf } from '../../cluster/components/router-models.js';
import { membersAt } from '../../cluster/components/sites.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { TimedConfiguration } from '../../verdict/model/adviser.js';
import { findSenderTimeoutMs, findStandbyRetryMs } from '../../verdict/measure/cluster/configuration.js';
import { findStandbyAhead, willAwaitChoice, willLackQuorum } from '../../verdict/model/strict-mode.js';
import { predict, predictDetection, predictPromisedMs } from '../../verdict/model/predictions.js';
import { mayConfirm } from '../../verdict/hazards/promises.js';
import { predictAddressTimes } from '../programs/keepalived/timing.js';
import { listRouters, tracksOf } from '../programs/keepalived/vrrp.js';
import { findSlowestTimers } from '../../cluster/components/keepalived/vrrp-timers.js';
import type { VirtualIpDeployment } from '../programs/vip/load.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Stack } from './input.js';
import { listEstimatedTerms, SILENT_STANDBY_TIMERS } from '../../verdict/model/failures.js';
import { sumTerms } from '../../verdict/model/terms.js';
import { createTerm, sumTimers } from '../../verdict/model/timers.js';
import { listMachines } from '../../cluster/topology/layout.js';

/** The load of a twin. It is light, so that several twins fit on one machine. */
export const LOAD = { writesPerSecond: 20, readsPerSecond: 10, writers: 4, readers: 4 };

type Bounds = Pick<
  TimedConfiguration,
  | 'failoverMs'
  | 'promisedMs'
  | 'estimateMs'
  | 'electedMs'
  | 'dcsLeaderMs'
  | 'standbyLostMs'
  | 'leaseMs'
  | 'leaderDropMs'
  | 'dcsElectionMs'
  | 'timed'
  | 'enoughRetryTimeoutS'
  | 'assumed'
  | 'address'
  | 'poolerRetryMs'
  | 'awaitsRewind'
>;

/** What the judge's formulas give for a stack that has not run yet. */
export function boundsOf(
  { stack, keepalived, version }: { stack: Stack; version: string } & Pick<VirtualIpDeployment, 'keepalived'>,
  resolved: ResolvedStack,
  expected: EffectiveConfig,
  commitsWait = true,
): Bounds {
  const { services } = resolved.topology;
  const [found, nodes] = [findDcs(services), membersAt(services)];
  const address = predictAddressTimes(keepalived, wayOf(stack));
  const vrrp = findSlowestTimers(listRouters(keepalived).map((one) => ({ ...one, tracks: tracksOf(one) })));
  const config = address ? { ...expected, vip: { ...expected.vip, keepalived: address, vrrp } } : expected;
  const { patroni } = config;
  const synchronous = resolved.settings.synchronousNodeCount;
  const hasSpare = nodes.filter((node) => isConfirming(stack, node)).length - 1 > synchronous;
  const confirmers = nodes.filter((node) => mayConfirm(readTags(stack.tags?.[node]), version)).length;
  const alone = {
    config,
    dcs: found ?? recordedDcs(),
    writePacingMs: 1000 / LOAD.writesPerSecond,
    mode: 'gone',
    patroniVersion: version,
    senderTimeoutMs: findSenderTimeoutMs(stack),
    standbyRetryMs: findStandbyRetryMs(stack),
    commitsWait,
    standbyAhead: findStandbyAhead('gone', { patroni, commitsWait, synchronous, confirmers }),
    lacksQuorum: willLackQuorum('gone', { patroni, commitsWait, confirmers }, version),
    awaitsChoice: willAwaitChoice('gone', { patroni, commitsWait, confirmers }),
  } as const;
  const { timing } = alone.dcs.model;
  const hasDcsBeside = listMachines(stack.layout).some(
    (programs) => programs.some((one) => one.startsWith('dcs')) && programs.some((one) => nodes.includes(one)),
  );
  const worst = { ...alone, dcsLeaderLostMs: hasDcsBeside ? 0 : undefined };
  const terms = listEstimatedTerms(worst);
  const estimateMs = sumTerms(terms, config);
  const inTurn = terms.filter(({ track }) => track !== 'alongside');
  const ofTwin = config.dcs?.isUnread ? {} : (config.dcs ?? {});
  const assumedMs =
    predictDetection(worst).maxMs - predictDetection({ ...worst, config: { ...config, dcs: ofTwin } }).maxMs;
  const waits = patroni.synchronousMode && commitsWait && nodes.length > 1 && !(patroni.quorumCommit && hasSpare);
  return {
    failoverMs: Math.max(predict(worst).outage.maxMs, address?.leaveMs ?? 0),
    promisedMs: predictPromisedMs(alone),
    estimateMs,
    awaitsRewind: worst.standbyAhead !== undefined,
    electedMs: sumTerms(inTurn, config),
    address,
    poolerRetryMs: routerModelOf(config).polling?.(config)?.retryMs,
    dcsLeaderMs: predict(worst).outage.maxMs - predict(alone).outage.maxMs,
    standbyLostMs: waits ? sumTimers(worst, ...SILENT_STANDBY_TIMERS) : 0,
    leaseMs: timing.expiry(config.patroni, config.dcs).minMs,
    leaderDropMs: sumTimers(alone, 'leader-drop'),
    dcsElectionMs: found ? timing.election?.(config.dcs) : undefined,
    timed: {
      config,
      dcs: alone.dcs.model,
      failures: [
        terms,
        waits ? SILENT_STANDBY_TIMERS.map((name) => createTerm(name, worst)) : [],
        [createTerm('address-leaves', worst)],
      ],
    },
    enoughRetryTimeoutS: timing.enoughRetryTimeoutS,
    assumed:
      assumedMs > 0 && timing.assumed ? { text: timing.assumed, ms: assumedMs, isTwin: !stack.project } : undefined,
  };
}

function isConfirming({ tags }: Stack, node: string): boolean {
  const { nosync, nostream, replicatefrom } = readTags(tags?.[node]);
  return !nosync && !nostream && !replicatefrom;
}
