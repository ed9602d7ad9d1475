import type { EffectiveConfig } from '../../../history/events.js';
import type { Scenario, ScenarioInput } from '../../../scenario/file/schema.js';
import { scenario } from './cases.js';
import { history, type HistoryBuilder } from './history.js';

/** One failure with Patroni's default timers and a slow load. All times are in ms after the fault, which comes at 10 s. */
export interface Timing {
  step?: { fault: string; target: string; [parameter: string]: unknown };
  node?: string;
  config?: Parameters<HistoryBuilder['config']>[0];
  dcs?: string;
  lastWrite?: number;
  /** Null: the leader keeps its key. */
  keyGone?: number | null;
  keyTaken?: number;
  writable?: number;
  /** When HAProxy takes the new leader in. */
  admitted?: number;
  /** Null: writes never come back. */
  firstWrite?: number | null;
  healing?: number;
}

export const FAULT_MS = 10_000;
const PACE_MS = 100;
const DEFAULT_TIMERS: Partial<EffectiveConfig['patroni']> = {
  ttlMs: 30_000,
  loopWaitMs: 10_000,
  retryTimeoutMs: 10_000,
};
/** Those of Patroni's own haproxy.cfg: a new leader gets writes after 3 s to 6 s. */
const CHECKS: Partial<EffectiveConfig['haproxy']> = { interMs: 3000, downinterMs: 3000, fastinterMs: 3000, fall: 3 };
const KILL = { fault: 'kill', target: 'leader', hold: 'until-failover' };

/** By default the key lasts 28 s, the election 2.2 s and HAProxy's checks 4 s, so writes are down for 34.3 s. */
export function timeOutage(timing: Timing = {}): HistoryBuilder {
  const { step = KILL, node = 'patroni1', config = {}, dcs = 'etcd', lastWrite = 0, keyGone = 28_000 } = timing;
  const { keyTaken = (keyGone ?? 0) + 2200, writable = keyTaken + 300, admitted = keyTaken + 4000 } = timing;
  const { firstWrite = admitted + 100, healing = (firstWrite ?? admitted) + 3000 } = timing;
  const at = (ms: number): number => FAULT_MS + ms;
  const endMs = at(Math.max(healing, firstWrite ?? 0) + 6000);
  const [leader, timeline] = keyGone === null ? ['patroni1', 1] : ['patroni2', 2];
  const backMs = firstWrite === null ? endMs : at(firstWrite);
  const builder = history()
    .start({ writesPerSecond: 1000 / PACE_MS, dcs })
    .config({ ...config, patroni: { ...DEFAULT_TIMERS, ...config.patroni }, haproxy: { ...CHECKS, ...config.haproxy } })
    .phase('steady', 1000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1000 + (lastWrite % PACE_MS), to: at(lastWrite) + 1, every: PACE_MS })
    .fault({ ...step, node }, { injecting: at(-50), effective: at(0), healing: at(healing), healed: at(healing + 500) })
    .fails({ from: at(lastWrite) + PACE_MS, to: backMs, every: PACE_MS })
    .acks({ from: backMs, to: endMs, every: PACE_MS, node: leader, timeline })
    .replica('patroni3', { from: 1000, to: endMs, every: 500 }, timeline)
    .loopDelay({ from: 0, to: endMs });
  if (keyGone !== null)
    builder
      .keyDelete(at(keyGone))
      .keyPut(at(keyTaken), leader)
      .server(600, leader, false)
      .server(at(admitted), leader, true)
      .primary(leader, { from: at(writable), to: endMs, every: 500 }, timeline);
  return builder
    .phase('drain', endMs)
    .finalReads(endMs + 500, timeline, leader)
    .phase('tear-down', endMs + 900)
    .leftovers(endMs + 1000);
}

/** The scenario of such a failure, as a built-in one is with `--rto`. */
export function askWorstCase(rtoMs: number, { step = KILL }: Timing = {}, more: Partial<ScenarioInput> = {}): Scenario {
  const steps = [step, { heal: 'all' }] as ScenarioInput['steps'];
  const expect = { leader: 'any', writeOutage: 'any', timeline: 'any' } as const;
  return scenario({ steps, isWorstCase: true, userOptions: { rtoMs }, ...more }, expect);
}
