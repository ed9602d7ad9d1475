import type { Analysis } from '../../measure/analysis.js';
import { formatList } from '../../../core/words.js';
import { findBar, findSyncKey, findTags } from '../../measure/cluster/sync-key.js';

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
