import type { Facts } from '../events/facts.js';
import { holdingsOf, isOfRun } from './two-holders.js';

/** A request that had waited for longer when the address left was held up by something else. */
const RECENT_MS = 10_000;
/** How far the time of a move in a log may be off. */
const LOG_ERROR_MS = 100;

/**
 * When a virtual IP left its host under a request that waited there; undefined if none did. That host cannot answer or
 * close the connection any more, and a client that only waits sends nothing which the next holder could refuse. No
 * setting of the cluster ends such a wait.
 */
export function strandedAtMs({ startMs, t }: { startMs: number; t: number }, facts: Facts): number | undefined {
  if (facts.vipMoves.length === 0) return undefined;
  return holdingsOf(facts)
    .flatMap(({ address, holders }) => (isOfRun(address, facts) ? holders : []))
    .flatMap(({ toMs }) => toMs ?? [])
    .find((leftMs) => leftMs >= startMs - LOG_ERROR_MS && leftMs <= Math.min(t, startMs + RECENT_MS));
}
