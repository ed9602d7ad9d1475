import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { Settling } from './settling.js';

const base = (t: number) => ({ t, unc: 0, src: 'test' });
const attempt = (t: number) => ({ ...base(t), startMs: t, outcome: 'ok' as const, stage: 'execute' as const });
const put = (t: number): NewEvent => ({ kind: 'leader-key', ...base(t), op: 'put', holder: 'b' });
const written = (t: number): NewEvent => ({ kind: 'write', ...attempt(t), node: 'b', writer: 0, seq: 1 });
const streams = (t: number): NewEvent => ({ kind: 'probe', ...attempt(t), target: 'a', walReceiver: 'streaming' });

function isOver(events: readonly NewEvent[], nowMs: number, isReadOnly = false, isStandby = false): boolean {
  const cluster = { members: () => ['a', 'b'], isReadOnly, isStandbyCluster: () => isStandby };
  const settling = new Settling(cluster, 1000);
  events.forEach((event) => settling.see(event));
  return settling.isOver(nowMs);
}

it('a failover is over when a new leader serves and the others stream from it', () => {
  expect(isOver([put(2000), written(3000), streams(4000)], 6500)).toBe(true);
  expect(isOver([put(2000), written(3000), streams(4000)], 5500)).toBe(false);
  expect(isOver([put(2000), streams(4000)], 60_000)).toBe(false);
});

it('does not wait for ever, neither for the old leader nor for a new one', () => {
  expect(isOver([put(2000), written(3000)], 60_000)).toBe(false);
  expect(isOver([put(2000), written(3000)], 64_000)).toBe(true);
  expect(isOver([], 902_000)).toBe(true);
});

it('goes by the probes where no route writes, since readers may stay on a replica', () => {
  const served: NewEvent = { kind: 'probe', ...attempt(3000), target: 'b', inRecovery: false, walReceiver: null };
  expect(isOver([put(2000), served, streams(4000)], 6500, true)).toBe(true);
  expect(isOver([put(2000), served, streams(4000)], 6500)).toBe(false);
});

it('goes by the probes in a standby cluster, whose leader is in recovery as well', () => {
  const follows: NewEvent = {
    kind: 'probe',
    ...attempt(3000),
    target: 'b',
    inRecovery: true,
    walReceiver: 'streaming',
  };
  expect(isOver([put(2000), follows, streams(4000)], 6500, false, true)).toBe(true);
  expect(isOver([put(2000), follows, streams(4000)], 6500, false)).toBe(false);
});
