import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { formatList } from '../../../core/words.js';
import { findBar, findSyncKey, findTags, listSyncKeys } from '../../measure/cluster/sync-key.js';
import { durationOf, overlapMs, type Interval } from '../../../core/interval.js';

/** Whether another node won the election than the scenario names. */
export function hasWrongWinner({ scenario: { expect }, leadership: { change, before, after } }: Analysis): boolean {
  const isOther = expect.winner !== undefined && expect.winner !== before && expect.winner !== after;
  return isOther && change !== null && after !== null && after !== before;
}

/** The tag or the sync key that kept the expected winner out of the last election; undefined if neither did. */
export function explainWrongWinner(analysis: Analysis): string | undefined {
  const { facts, scenario, leadership } = analysis;
  const { winner = '' } = scenario.expect;
  const taken = facts.leaderKeys.findLast(({ op }) => op === 'put');
  if (!hasWrongWinner(analysis) || !taken) return undefined;
  const ms = taken.t - taken.unc - 1;
  // An operator may name any winner, also one that the rules keep out.
  if (findBar(analysis, leadership.after ?? '', ms)) return undefined;
  const bar = findBar(analysis, winner, ms);
  if (bar !== 'sync-key') return bar && `${winner} had the tag nofailover or a failover_priority of 0.`;
  const { standbys = [] } = findSyncKey(facts, ms) ?? {};
  const named = `${formatList(standbys)} ${standbys.length > 1 ? 'were the only synchronous standbys' : 'was the only synchronous standby'}`;
  const hasPriority = 'failover_priority' in findTags(analysis, winner, ms);
  return `${named}, so ${winner} could not win${hasPriority ? ', whatever its failover_priority' : ''}.`;
}

/** What the sync key says about a time in which no replica took over from `leader`. */
export function explainSyncKey(analysis: Analysis, leader: string, time: Interval): string[] {
  const { facts } = analysis;
  const keys = listSyncKeys(facts);
  const aloneMs = keys
    .map((key, index) => ({ ...key, fromMs: key.t, toMs: keys[index + 1]?.t ?? facts.load.toMs }))
    .filter((key) => key.leader === leader && key.standbys.length === 0)
    .reduce((sum, key) => sum + overlapMs(key, time), 0);
  if (2 * aloneMs > durationOf(time))
    return [
      `The sync key named no standby for ${formatDuration(aloneMs)} of the outage, so no replica could take over.`,
    ];
  const tagged = listTaggedStandbys(analysis, time);
  if (tagged.length === 0) return [];
  const subject = tagged.length > 1 ? 'all synchronous standbys' : 'the only synchronous standby';
  return [`Only a synchronous standby may take over, and ${subject}, ${formatList(tagged)}, had the tag nofailover.`];
}

/** The synchronous standbys in the middle of that time, if all of them had the tag nofailover. */
export function listTaggedStandbys(analysis: Analysis, { fromMs, toMs }: Interval): string[] {
  const ms = (fromMs + toMs) / 2;
  const { standbys = [], quorum } = findSyncKey(analysis.facts, ms) ?? {};
  return quorum === 0 && standbys.every((node) => findBar(analysis, node, ms) === 'nofailover') ? standbys : [];
}
