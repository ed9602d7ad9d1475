import { leaderModel } from '../vip/leader-model.js';

/** For Patroni to start the script, and for the script to send a gratuitous ARP. */
const CALLBACK_MS = 1000;

/** Patroni's own callback gives the address to a new leader, and takes it from one that is demoted or stopped. */
export const PATRONI_CALLBACK_MODEL = leaderModel('address by Patroni callback', {
  assumedMs: CALLBACK_MS,
  // A Patroni that is silent runs no callback: the address stays until the new leader takes it over.
  untilGivenUp: () => ({ minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY }),
  noticeMs: () => CALLBACK_MS,
});
