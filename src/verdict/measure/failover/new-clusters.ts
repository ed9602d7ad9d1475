import type { HistoryEvent } from '../../../history/events.js';

/**
 * When another cluster took the place of the one before, in ms, as in a major upgrade. Its timelines begin at 1 again.
 * The key `initialize` holds the system identifier. A DCS that has lost its data gets the same one again.
 */
export function newClustersOf(events: readonly HistoryEvent[]): number[] {
  const found: number[] = [];
  let system: string | null = null;
  let goneMs: number | null = null;
  for (const event of events) {
    if (event.kind !== 'dcs-key' || event.key !== 'initialize') continue;
    const { op, value = '', t } = event;
    if (op === 'delete') goneMs ??= t;
    // The value is empty while a node makes the cluster.
    else if (value !== '') {
      if (system !== null && value !== system) found.push(goneMs ?? t);
      system = value;
      goneMs = null;
    }
  }
  return found;
}

/** The events of each cluster that the run had. */
export function byCluster<T extends { t: number }>(events: readonly T[], newClustersMs: readonly number[]): T[][] {
  return [Number.NEGATIVE_INFINITY, ...newClustersMs].map((fromMs, index) => {
    const untilMs = newClustersMs[index] ?? Number.POSITIVE_INFINITY;
    return events.filter(({ t }) => t >= fromMs && t < untilMs);
  });
}
