import { plural } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';
import { phaseStart } from '../events/facts.js';
import type { ErasedWrites } from '../results.js';
import { isAcknowledged } from './ledger.js';
import type { TimelineAck } from './split-brain.js';

/**
 * Counts the acknowledged direct writes that the final leader lacks; undefined if there are none. The ledger has only
 * the writes through routes. The final read has only the number of direct rows, so the count is a lower bound.
 */
export function countErasedWrites({ facts, ledger: { truth }, splitBrain }: Analysis): ErasedWrites | undefined {
  if (truth?.directRows === undefined) return undefined;
  const readMs = phaseStart(facts.phases, 'final-read') ?? truth.t;
  const acks = facts.directWrites.filter((write) => isAcknowledged(write) && write.t < readMs);
  // A new cluster need not have the table of the old one.
  const missing = facts.newClustersMs.length > 0 ? 0 : acks.length - truth.directRows;
  // The timeline of a second primary ends with it, unless it takes the leader key afterwards.
  const isGone = (ack: TimelineAck): boolean =>
    ack.kind === 'direct-write' &&
    isAcknowledged(ack) &&
    ack.target !== truth.node &&
    !facts.leaderKeys.some(({ t, holder }) => t > ack.t && holder === ack.target);
  const ofSecondPrimary = [...splitBrain.all.stale, ...splitBrain.provoked].filter(isGone).length;
  const count = Math.max(missing, ofSecondPrimary);
  return count > 0 ? { count, ofSecondPrimary } : undefined;
}

/** "97 direct writes to a second primary were erased". */
export function describeErased({ count, ofSecondPrimary }: ErasedWrites): string {
  const where = ofSecondPrimary === count ? ' to a second primary' : '';
  const part = ofSecondPrimary > 0 && ofSecondPrimary < count ? `, ${ofSecondPrimary} of them on a second primary` : '';
  return `${plural(count, 'direct write')}${where} ${count === 1 ? 'was' : 'were'} erased${part}`;
}
