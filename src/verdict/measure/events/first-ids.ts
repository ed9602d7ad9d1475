/** The ids of the first few events: enough to find the place in the history. */
export function firstIds(events: readonly { id: number }[], limit = 10): number[] {
  return events.slice(0, limit).map((event) => event.id);
}
