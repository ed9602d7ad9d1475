import { AsyncLocalStorage } from 'node:async_hooks';

/** What some code waits for. */
export interface Wait {
  /** It follows "waiting for": "all replicas to stream". */
  what: string;
  /** When it ends at the latest, counted from its start. */
  timeoutMs?: number | undefined;
  /** What its last look found. The code that waits keeps it up to date. */
  saw?: string;
}

/** The waits that are under way, oldest first, each with its start by `performance.now()`. */
export type OpenWaits = Map<Wait, number>;

const tracked = new AsyncLocalStorage<OpenWaits>();

/** Lists in `open` every wait that `work` begins, however deep, for as long as it lasts. */
export function trackWaits<T>(open: OpenWaits, work: () => Promise<T>): Promise<T> {
  return tracked.run(open, work);
}

/** Does `work` as a wait that a run can announce. `waitFor` and `within` do that by themselves. */
export async function nameWait<T>(wait: Wait, work: () => Promise<T>): Promise<T> {
  const open = tracked.getStore();
  open?.set(wait, performance.now());
  try {
    return await work();
  } finally {
    open?.delete(wait);
  }
}
