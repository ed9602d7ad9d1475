import type { Analysis } from '../analysis.js';
import { formatList } from '../../../core/words.js';
import type { FailoverFacts } from './failovers.js';
import { findUnpromoted, missedPromotion } from './promotion.js';

type Run = Pick<Analysis, 'facts' | 'failovers' | 'leadership'>;

/** The failovers without those in which a node took the leader key and stayed a standby. */
export function listTakeovers({ facts, failovers }: Run): FailoverFacts[] {
  return failovers.filter(({ leadership }) => !missedPromotion(facts, leadership.taken));
}

/** A clause for a run that ends without a promotion of the nodes that took the leader key; null for any other. */
export function describeUnpromoted(run: Run): string | null {
  const { facts, failovers, leadership } = run;
  const { before } = leadership;
  const isBack = listTakeovers(run).every((one) => one.leadership.after === before);
  const others = failovers.flatMap(({ leadership: { after } }) => (after === null || after === before ? [] : after));
  const last = findUnpromoted(facts);
  const nodes = last.length === 0 && isBack ? [...new Set(others)].sort() : last;
  if (nodes.length === 0) return null;
  const verb = `${nodes.length === 1 ? 'was' : 'were'} not ${facts.aborted ? 'yet ' : ''}promoted`;
  return `${formatList(nodes)} took the leader key but ${verb}${last.length === 0 ? `, and ${before} is the leader again` : ''}`;
}
