import { CONTAINER_REMOVED, describeRemoval } from '../../../core/removal.js';
import type { Aborted, ContainerState, HistoryEvent } from '../../../history/events.js';
import { findFault } from '../../../scenario/faults/registry.js';

/** Returns the first removal of a node's container that neither a fault nor the tear-down has made. */
export function findRemoval(events: readonly HistoryEvent[]): ContainerState | undefined {
  const replacing = new Set<string>();
  for (const event of events) {
    if (event.kind === 'phase' && event.phase === 'tear-down') break;
    if (event.kind === 'fault' && findFault(event.fault)?.replacesContainer) {
      if (event.stage === 'injecting') replacing.add(event.node);
      else replacing.delete(event.node);
    }
    if (event.kind === 'container' && event.action === 'destroy' && !replacing.has(event.node)) return event;
  }
  return undefined;
}

/** Ends a history at such a removal, as an error. What follows it is not the cluster's doing, nor the application's. */
export function endAtRemoval(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const removal = findRemoval(events);
  if (!removal) return events;
  const { id, t, unc, src } = removal;
  const message = describeRemoval(removal.node);
  const aborted: Aborted = { kind: 'aborted', id, t, unc, src, reason: 'error', code: CONTAINER_REMOVED, message };
  const isOfTearDown = (event: HistoryEvent): boolean =>
    (event.kind === 'phase' && event.phase === 'tear-down') || (event.kind === 'leftovers' && !!event.isUnfinished);
  return [...events.filter((event) => (event.t <= t && event.kind !== 'aborted') || isOfTearDown(event)), aborted];
}
