import type { Facts } from '../events/facts.js';
import { holderAt } from '../failover/leader.js';
import { isDueToData, recoveryWorkOf } from './recovery-work.js';
import type { Interval } from '../../../core/interval.js';
import type { RecoveryWork } from '../../model/recovery-work.js';

/** What the holder of the leader key began in that time. No write waits for the work of another node. */
export function leaderWorkIn(facts: Facts, { fromMs, toMs }: Interval): RecoveryWork[] {
  const work = recoveryWorkOf(facts)
    .filter(isDueToData)
    .filter((one) => one.ms !== null && one.fromMs >= fromMs && one.fromMs < toMs);
  const leader = holderAt(facts.leaderKeys, fromMs);
  return work.filter(
    (one) =>
      one.kind === 'promotion-replay' || (one.node === leader && holderAt(facts.leaderKeys, one.fromMs) === leader),
  );
}
