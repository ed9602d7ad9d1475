import { expect, it } from 'vitest';
import { measureLossSpanMs } from './loss-span.js';

const ack = (t: number) => ({ startMs: t - 10, t });
const LOST = [1000, 2000, 8000, 8500].map(ack);

it.each([
  ['no fault between them', [500, 9000], [], [5000], 7500],
  ['a fault, but no kept write', [3000], [], [], 7500],
  ['a fault, and then a kept write', [500, 3000, 9000], [], [5000], 1000],
  ['a failover, and then a kept write', [], [undefined, 3000], [5000], 1000],
  ['a kept write that began before the fault', [3000], [], [3005], 7500],
  ['a kept write that overlaps the second loss', [3000], [], [7995], 7500],
])('two losses, from 1 s to 2 s and from 8 s to 8.5 s, with %s', (_what, faultsMs, electionsMs, keptMs, spanMs) => {
  const acks = [...LOST, ...keptMs.map(ack)].sort((a, b) => a.t - b.t);
  const injections = faultsMs.map((beganMs) => ({ beganMs }));
  const failovers = electionsMs.map((atMs) => ({ milestones: { T4: atMs && { atMs } } }));
  expect(measureLossSpanMs(acks, LOST, { injections, failovers })).toBe(spanMs);
});
