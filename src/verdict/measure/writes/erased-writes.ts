import { formatDuration, plural } from '../../../core/units.js';
import type { DirectWrite } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { phaseStart } from '../events/facts.js';
import type { ErasedWrites } from '../results.js';
import { isAcknowledged } from './ledger.js';
import type { TimelineAck } from './split-brain.js';

/**
 * Counts the acknowledged direct writes that the final leader lacks; undefined if there are none. The ledger has only
 * the writes through routes. The final read has only the number of direct rows, so the count is a lower bound.
 */
export function countErasedWrites(analysis: Analysis): ErasedWrites | undefined {
  const {
    facts,
    ledger: { truth },
    splitBrain,
  } = analysis;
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
  if (count <= 0) return undefined;
  const spanMs = measureSpanMs(acks, count, analysis);
  return { count, ofSecondPrimary, ...(spanMs > 0 && { spanMs }) };
}

/** A rewind erases the end of a timeline, so these are the last writes of an old leader. */
function measureSpanMs(acks: readonly DirectWrite[], count: number, { failovers }: Analysis): number {
  const spansMs = failovers.map(({ leadership: { before, oldTimeline, change, causedBy } }) => {
    const own = acks.filter(({ target, timeline }) => change && target === before && timeline === oldTimeline);
    // With several failovers, the count is that of all.
    const erased = own.slice(-count).filter(({ t }) => failovers.length === 1 || t > (causedBy?.beganMs ?? 0));
    return (erased.at(-1)?.t ?? 0) - (erased[0]?.t ?? 0);
  });
  return Math.round(Math.max(0, ...spansMs));
}

/** "97 direct writes to a second primary over 8.20 s were erased". */
export function describeErased({ count, ofSecondPrimary, spanMs }: ErasedWrites): string {
  const where = ofSecondPrimary === count ? ' to a second primary' : '';
  const part = ofSecondPrimary > 0 && ofSecondPrimary < count ? `, ${ofSecondPrimary} of them on a second primary` : '';
  const span = spanMs === undefined ? '' : ` over ${formatDuration(spanMs)}`;
  return `${plural(count, 'direct write')}${where}${span} ${count === 1 ? 'was' : 'were'} erased${part}`;
}
