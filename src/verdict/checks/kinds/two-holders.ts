import { formatDuration } from '../../../core/units.js';
import { durationOf } from '../../../core/interval.js';
import { isOfRun, overlapsOf } from '../../measure/routes/two-holders.js';
import { defineCheck, inconclusive, pass } from '../check.js';
import { judgeDuration } from '../durations.js';
import { formatList } from '../../../core/words.js';

/**
 * The longest time for which two nodes had the same moving address: each client is then at the node whose ARP answer it
 * heard last.
 */
export const twoHolders = defineCheck({
  name: 'two-holders',
  label: 'virtual IP',
  failureSummary: 'two hosts had the virtual IP',
  limits: {
    twoHolders: { origin: 'prediction', demand: 'dropped', setsCourse: true },
  },
  rank: 90,
  tags: ['limit'],
  machineCanExplain: true,
  askedBy: ['twoHolders'],
  judge: ({ facts, scenario }) => {
    const { twoHolders: expectation } = scenario.expect;
    const expected = expectation.toString();
    if (!facts.config?.vip) return null;
    if (!facts.vipMoves.some(({ address }) => isOfRun(address, facts))) {
      const usesOne = facts.config.routes?.some(({ write }) => write.includes(':')) ?? false;
      const ofLoad = facts.config.route?.write.includes(':') ?? false;
      return usesOne || ofLoad ? inconclusive(expected, '–', 'no node was seen to have the virtual IP') : null;
    }
    const [longest] = overlapsOf(facts).sort((a, b) => durationOf(b) - durationOf(a));
    const lengthMs = longest ? durationOf(longest) : 0;
    const text = longest ? `${formatDuration(lengthMs)} (${formatList(longest.nodes)})` : 'never';
    const evidence = longest?.evidence ?? [];
    if (expectation === 'any') return pass(expected, text, evidence);
    const error = longest?.uncertaintyMs ?? 0;
    const between = { minMs: Math.max(0, lengthMs - error), maxMs: lengthMs + error };
    const reason = longest
      ? `${formatList(longest.nodes)} had ${longest.address} at once for ${formatDuration(lengthMs)}`
      : 'no two nodes had the virtual IP at once';
    const finding = judgeDuration(expectation, { lengthMs, between, text, evidence }, reason);
    return { ...finding, delay: { during: longest ? [longest] : [] } };
  },
});
