import type { EffectiveConfig } from '../../history/events.js';
import { sumTerms, type Term } from './terms.js';

/** Linux pauses for at least 200 ms before its first retransmission. Its timers can fire a tenth later. */
const FIRST_PAUSE_MS = 200;
const LATEST = 1.1;
/** Each pause is twice as long as the last, up to this (TCP_RTO_MAX). */
const LONGEST_PAUSE_MS = 120_000;

/** The earliest that TCP sends a request again, once its address has been unreachable for `awayMs`. */
export function findRetransmissionMs(awayMs: number): number {
  let [sentMs, pauseMs] = [0, FIRST_PAUSE_MS];
  while (sentMs < awayMs) [sentMs, pauseMs] = [sentMs + pauseMs, Math.min(2 * pauseMs, LONGEST_PAUSE_MS)];
  return sentMs;
}

/**
 * The timer of a session whose virtual IP has left: the next holder resets it at its next retransmission, unless the
 * client gives up after `timeoutMs`. With `config`, the timers `ofAddress` keep the address away for up to `awayMs`.
 */
export function createRetransmission(
  ofAddress: readonly Term[],
  { config, awayMs, timeoutMs }: { config: EffectiveConfig; awayMs: number; timeoutMs: number },
): Term {
  const workMs = awayMs - sumTerms(ofAddress, config);
  return {
    name: 'retransmission',
    of: "TCP's retransmission",
    when: 'if the virtual IP arrives just after a retransmission',
    phase: 'client',
    settings: ofAddress.flatMap(({ settings }) => settings),
    longestMs: (other) =>
      Math.min(timeoutMs, Math.round(LATEST * findRetransmissionMs(workMs + sumTerms(ofAddress, other)))),
  };
}
