import { sleep } from '../../core/wait.js';
import { RECOVERED_MS } from '../../verdict/measure/outage/downtime.js';
import { predictRoutingMs } from '../../verdict/model/predictions.js';
import type { RunState } from '../run-state.js';

/**
 * Waits until the next outage of a user's cluster would be a separate one for every client. The cluster has served the
 * load since `sinceMs`, but another proxy can find a new leader a whole round of checks later.
 */
export async function keepApart(
  { clock, recorder, signal }: Pick<RunState, 'clock' | 'recorder' | 'signal'>,
  sinceMs: number,
): Promise<void> {
  const config = recorder.events.find((event) => event.kind === 'config');
  const routingMs = config ? predictRoutingMs(config) : 0;
  await sleep(Math.max(0, sinceMs + routingMs + RECOVERED_MS - clock.now()), signal);
}
