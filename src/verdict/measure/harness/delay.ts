import { totalOf, type Interval } from '../../../core/interval.js';

/** Where a busy machine can have made a finding worse. */
export interface Delay {
  /** The times in which a stall lengthens what the check has measured. */
  during: readonly Interval[];
  /** How much of them the cluster's own work can take, which a saturated machine slows without a stall. */
  workMs?: number;
  /** For a finding that is no length of time: what load must have cost to cause it. */
  neededMs?: number;
}

/** Patroni's timeout for the REST API of another member (ha.py, fetch_node_status). */
export const MEMBER_TIMEOUT_MS = 2000;

/** For something that never came in that time: after a short stall, the cluster had time enough. */
export function delayOfAbsence(during: readonly Interval[]): Delay {
  return { during, neededMs: totalOf(during) / 2 };
}
