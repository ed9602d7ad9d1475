import type { Scenario, ScenarioInput } from '../../../scenario/file/schema.js';
import { scenario } from './cases.js';
import { history, type HistoryBuilder } from './history.js';

export const HEALED_MS = 10_000;
const STARTED = 'LOG:  started streaming WAL from primary at 0/3000000 on timeline 1';
const lsnAt = (ms: number): string => `0/${(0x3000000 + ms).toString(16)}`;

export function replicaStop(expect: Partial<ScenarioInput['expect']> = {}): Scenario {
  const steps: ScenarioInput['steps'] = [{ fault: 'stop', target: 'any-replica', hold: '5s' }, { heal: 'all' }];
  return scenario({ steps }, { leader: 'stays', writeOutage: 'none', timeline: 'same', ...expect });
}

interface Options {
  /** When it receives WAL again; never by default. */
  backMs?: number;
  endMs?: number;
  /** What it logs with each attempt. */
  error?: 'wal-removed' | 'timeline-forked' | null;
  /** The state of its walreceiver while it is stuck. */
  walReceiver?: string | null;
}

/** patroni3 is stopped from 5 s to 10 s. Then it answers reads, and logs "started streaming" every 5 s in vain. */
export function stuckReplica({
  backMs = Infinity,
  endMs = 30_000,
  error = 'wal-removed',
  walReceiver = null,
}: Options = {}): HistoryBuilder {
  const all = { from: 1_000, to: endMs };
  const stuck = { from: 11_000, to: Math.min(backMs, endMs) };
  const replica = { inRecovery: true, timeline: 1 };
  const builder = history()
    .start()
    .config()
    .phase('steady', 1_000)
    .keyPut(500, 'patroni1')
    .acks(all)
    .reads(all)
    .loopDelay(all)
    .directWrites('patroni1', all, 1)
    .replica('patroni2', all, 1)
    .replica('patroni3', { from: 1_000, to: 4_900 }, 1)
    .fault(
      { fault: 'stop', target: 'any-replica', node: 'patroni3' },
      { effective: 5_000, healing: 9_900, healed: HEALED_MS },
    )
    .probes('patroni3', stuck, { ...replica, walReceiver, lsn: lsnAt(5_000), receivedLsn: lsnAt(0) })
    .log(10_500, 'patroni3', 'following')
    .reads({ ...stuck, every: 100, node: 'patroni3', newestSentMs: 5_000 });
  for (let t = stuck.from; t < stuck.to; t += 5_000) {
    builder.log(t, 'patroni3', 'streaming', STARTED);
    if (error) builder.log(t, 'patroni3', error);
  }
  if (backMs < endMs) builder.log(backMs, 'patroni3', 'streaming', STARTED);
  for (let t = all.from; t < endMs; t += 200) {
    const once = { from: t, to: t + 1 };
    builder.probes('patroni1', once, { inRecovery: false, timeline: 1, lsn: lsnAt(t) });
    if (t > backMs)
      builder.probes('patroni3', once, { ...replica, walReceiver: 'streaming', receivedLsn: lsnAt(t - 10) });
  }
  return builder
    .phase('drain', endMs)
    .finalReads(endMs + 500, 1, 'patroni1', backMs < endMs ? undefined : ['patroni1', 'patroni2'])
    .phase('tear-down', endMs + 900)
    .leftovers(endMs + 1_000);
}
