import { timeout } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import type { RunState } from '../../run/run-state.js';

/**
 * Waits until no proxy sends new sessions to the old leader. HAProxy takes the new one in before it drops the old one,
 * so a test's next query could reach either. A proxy that keeps the old leader is the test's to find, and no error here.
 */
export async function awaitRouted({ view, signal }: Pick<RunState, 'view' | 'signal'>): Promise<void> {
  const what = 'the proxies to drop the old leader';
  const look = (): Seen<undefined> =>
    view.isRoutedToOldLeader ? { done: false, saw: 'it is up' } : { done: true, value: undefined };
  try {
    await waitFor(look, { what, timeoutMs: timeout('proxiesReady'), intervalMs: 50, signal });
  } catch (error) {
    if (!(error instanceof WaitTimeout)) throw error;
  }
}
