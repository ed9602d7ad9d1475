import type { HistoryEvent } from '../../../history/events.js';
import { indexFacts } from '../../judge/events/facts.js';
import { acknowledgedBy, splitBrainOf } from '../../judge/writes/split-brain.js';
import type { Interval } from '../../judge/run-result.js';
import { bounded, type Segment } from './segments.js';

/** Stale writes closer than this are drawn as one stretch. */
const JOIN_MS = 1000;

/** When each node acknowledged stale writes. */
export function staleStretches(events: readonly HistoryEvent[], window: Interval): Map<string, Segment[]> {
  const byNode = new Map<string, Segment[]>();
  // The rates of the load have no bearing on which writes are stale.
  const facts = indexFacts(events, { writesPerSecond: 0, readsPerSecond: 0 });
  for (const ack of splitBrainOf(facts).all.stale) {
    const node = acknowledgedBy(ack) ?? 'unknown node';
    const stretches = byNode.get(node) ?? [];
    byNode.set(node, stretches);
    const last = stretches.at(-1);
    if (last && ack.startMs - last.toMs < JOIN_MS) last.toMs = Math.max(last.toMs, ack.t);
    else
      stretches.push({
        fromMs: ack.startMs,
        toMs: ack.t,
        state: 'stale',
        label: 'acknowledged stale writes',
        detail: `timeline ${ack.timeline}`,
      });
  }
  return new Map([...byNode].map(([node, segments]) => [node, bounded({ name: node, segments }, window).segments]));
}
