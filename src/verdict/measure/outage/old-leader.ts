import { routerModelOf } from '../../../cluster/components/router-models.js';
import { durationOf } from '../../../core/interval.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Term } from '../../model/terms.js';
import { createTerm } from '../../model/timers.js';
import { isSilenced, type Injection } from '../events/injections.js';
import type { FailoverFacts } from '../failover/failovers.js';
import { findStruckMs, findWritableMs, SEEN_APART_MS, type Seen, type Timer } from './timers.js';

/**
 * Returns the timers that keep sessions with the old leader, however soon another node leads. Whether a session is there
 * until they are over is luck, so each counts at its full length. `countsFromFault`: the outage's worst case does.
 */
export function measureOldLeader(seen: Seen, failover: FailoverFacts, countsFromFault: boolean): Timer[] {
  const { outage, input } = seen;
  const { causedBy } = failover.leadership;
  if (!causedBy?.step) return [];
  const stopsAtFault = countsFromFault || outage.fromMs - findStruckMs(causedBy, outage) <= SEEN_APART_MS;
  const terms =
    input.mode === 'switchover'
      ? listRefusals(seen, failover)
      : input.mode === 'graceful'
        ? listAfterShutdown(seen, causedBy)
        : [createTerm('leader-drop', input)].filter(() => isSilenced(causedBy) && stopsAtFault);
  return terms
    .filter(({ longestMs }) => longestMs(input.config) > 0)
    .map((term) => ({
      ...term,
      ...(term.name === 'leader-drop' && findWaitForDrop(seen, failover)),
      unusedMs: Math.max(0, term.longestMs(input.config) - durationOf(outage)),
    }));
}

/** Behind a pooler, or with few sessions, even the first write waits for the drop. Returns that part of the outage. */
function findWaitForDrop(seen: Seen, { leadership, milestones: { T7 } }: FailoverFacts): Pick<Timer, 'used'> {
  const { facts, outage } = seen;
  const readyMs = Math.max(findWritableMs(seen), T7?.atMs ?? Infinity);
  const drop = facts.proxyServers.find(
    ({ backend, server, up, t }) =>
      backend === 'postgres_rw' && server === leadership.before && !up && t > outage.fromMs,
  );
  const hasWaited = drop && drop.t > readyMs + SEEN_APART_MS && drop.t <= outage.toMs + SEEN_APART_MS;
  return hasWaited ? { used: { fromMs: readyMs, toMs: Math.min(drop.t, outage.toMs) } } : {};
}

/** A host that is shut down can fall silent before the router has dropped it, and get a new connection then. */
function listAfterShutdown({ input }: Seen, { step }: Injection): Term[] {
  return step && traitsOf(step).takesNodeAway ? [createTerm('leader-drop', { ...input, mode: 'gone' })] : [];
}

/** After a switchover, the old leader can be back as a replica before the router has dropped it, and refuse writers. */
function listRefusals({ config, input, outage }: Seen, { milestones: { T3 } }: FailoverFacts): Term[] {
  if (!T3 || !routerModelOf(config).untilDropped?.(config, false)) return [];
  const term = createTerm('replica-drop', input);
  const shutdownMs = Math.max(0, T3.atMs - outage.fromMs);
  return [{ ...term, longestMs: (one) => shutdownMs + term.longestMs(one) }];
}
