import type { Read, UntimedConnect, Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { holdingsOf, isOfRun } from './two-holders.js';

export const STRANDED = 'the virtual IP had left that host';

/** A request that had waited for longer when the address left was held up by something else. */
const RECENT_MS = 10_000;
/** How far the time of a move in a log may be off. */
const LOG_ERROR_MS = 100;

/**
 * When a virtual IP left the host of a request's session; undefined if none did. That host cannot answer or close the
 * connection any more, whether the request was sent before the move or after it. No setting of the cluster ends such a
 * wait.
 */
export function strandedAtMs(request: Write | Read | UntimedConnect, facts: Facts): number | undefined {
  if (facts.vipMoves.length === 0) return undefined;
  const { startMs, t } = request;
  const openMs = (request.kind === 'write' ? findLastAnswerMs(request, facts) : undefined) ?? startMs;
  return holdingsOf(facts)
    .flatMap(({ address, holders }) => (isOfRun(address, facts) ? holders : []))
    .flatMap(({ toMs }) => toMs ?? [])
    .find((leftMs) => leftMs >= openMs - LOG_ERROR_MS && leftMs <= Math.min(t, startMs + RECENT_MS));
}

/** When the session of a write last got an answer. Undefined for the first write of a session. */
function findLastAnswerMs({ writer, seq, stage, nth, firstByteMs }: Write, { writes }: Facts): number | undefined {
  if (stage === 'connect' || nth === 1 || firstByteMs !== undefined) return undefined;
  const previous = writes.findLast((one) => one.writer === writer && one.seq < seq);
  return previous?.outcome === 'ok' ? previous.t : undefined;
}
