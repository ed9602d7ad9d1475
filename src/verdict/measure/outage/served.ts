import type { Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { findMax } from '../../../core/extremes.js';

/** Probes of one outage reach their hosts within this time of each other. */
const TOGETHER_MS = 500;
/** A write that waits for longer hangs. */
const HUNG_MS = 1000;

/**
 * The acknowledged writes that a client of the route would have got. Histories of earlier releases have probes that
 * asked each host of a list by itself, and whose session the load then kept. A client stops at the first host that
 * lets it in. While a commit hangs there, a later host serves nobody, until a new session through the list gets to it.
 */
export function servedAcksOf({ acks, writes }: Pick<Facts, 'acks' | 'writes'>): Write[] {
  const direct = writes.filter(({ host, stage }) => host !== undefined && stage === 'execute');
  const hung = direct.filter(({ t, startMs }) => t - startMs > HUNG_MS);
  if (hung.length === 0) return acks;
  let pastUntilMs = Number.NEGATIVE_INFINITY;
  return acks.filter((ack) => {
    if (ack.host === undefined && ack.firstByteMs !== undefined) pastUntilMs = Number.NEGATIVE_INFINITY;
    // The probes are numbered in the order of the list.
    const isBefore = ({ writer, startMs, t }: Write): boolean =>
      writer < ack.writer && startMs < ack.t + TOGETHER_MS && t > ack.t + HUNG_MS;
    if (ack.host !== undefined) pastUntilMs = findMax([pastUntilMs, ...hung.filter(isBefore).map(({ t }) => t)]);
    return ack.t >= pastUntilMs;
  });
}
