import { describeOutages, totalsOf } from '../judge/outage/outage-totals.js';
import type { RunResult } from '../judge/run-result.js';
import { formatFates } from '../judge/writes/cancelled-commits.js';
import {
  checkVerdict,
  count,
  describeDual,
  duration,
  leadsAgain,
  formatLeaders,
  formatOutage,
  formatReadOutage,
  isLedgerOpen,
  range,
  describeMeans,
  sawTooLittle,
  describeClusterOutage,
  formatTimelines,
} from './format.js';
import type { Card } from './document/model.js';

/** A longer expectation does not fit a card. The table of limits has it. */
const LONGEST_LIMIT = 20;

/** The main numbers of a run, each with its limit or a value to compare it with. */
export function listCards(result: RunResult): Card[] {
  const withLimit = (card: Card, checkName: string): Card => {
    const { verdict, expected = 'any' } = result.checks.find(({ name }) => name === checkName) ?? {};
    const limit = expected !== 'any' && expected.length <= LONGEST_LIMIT ? `expected ${expected}; ` : '';
    return { ...card, note: limit + card.note, ...(verdict === 'fail' && { tone: verdict }) };
  };
  return [
    withLimit(writeOutage(result), 'write-outage'),
    withLimit(readOutage(result), 'read-outage'),
    withLimit(lost(result), 'lost-writes'),
    ...cancelled(result),
    withLimit(splitBrain(result), 'stale-writes'),
    withLimit(leader(result), 'leader'),
    withLimit(rejoin(result), 'rejoin'),
  ];
}

function writeOutage(result: RunResult): Card {
  const { writeOutageMs: ms, writeOutagePredicted: predicted } = result.timings;
  const totals = totalsOf(result.timings);
  const [value = '', ...more] = totals ? describeOutages(totals) : [formatOutage(null)];
  const notes = [
    describeClusterOutage(result),
    ...more,
    predicted && ms === totals?.longestMs ? `predicted ${range(predicted.minMs, predicted.maxMs)}` : '',
  ];
  const note = notes.filter((part) => part !== '').join('; ');
  const name = totals && totals.count > 1 ? 'longest write outage' : 'write outage';
  return { name, value, note, tone: ms === null ? 'inconclusive' : undefined };
}

function readOutage({ timings }: RunResult): Card {
  const isEndless = timings.readOutageMs === null && timings.readOutage !== null;
  const note = isEndless ? 'still down when the load ended' : 'longest time without an answer';
  return {
    name: 'read outage',
    value: formatReadOutage(timings),
    note,
    tone: timings.readOutageMs === null ? 'inconclusive' : undefined,
  };
}

function lost(result: RunResult): Card {
  const { acknowledged, lost: missing } = result.writes;
  const name = 'writes lost';
  const verdict = checkVerdict(result, 'lost-writes');
  if (acknowledged === 0) return { name, value: '–', note: 'none was acknowledged', tone: 'inconclusive' };
  if (isLedgerOpen(result)) return { name, value: 'unknown', note: 'see the checks', tone: 'inconclusive' };
  // A loss that the scenario allows (asynchronous replication) is still shown as a loss.
  const tone = missing === 0 ? undefined : verdict === 'pass' ? 'inconclusive' : 'fail';
  const behindMs = Math.max(0, ...(result.sitePromotions ?? []).map(({ lostMs }) => lostMs ?? 0));
  const behind = behindMs === 0 ? '' : `; promoted ${duration(behindMs)} behind`;
  return { name, value: count(missing), note: `of ${count(acknowledged)} acknowledged${behind}`, tone };
}

function cancelled({ writes: { cancelled: counts } }: RunResult): Card[] {
  if (!counts) return [];
  const tone = counts.lost + counts.unknown > 0 ? 'inconclusive' : undefined;
  return [{ name: 'cancelled commits', value: count(counts.count), note: formatFates(counts), tone }];
}

function splitBrain(result: RunResult): Card {
  const { splitBrain: found } = result;
  const name = 'split-brain';
  if (found.staleWrites > 0) {
    return { name, value: `${count(found.staleWrites)} stale`, note: describeDual(found), tone: 'fail' };
  }
  if (sawTooLittle(result)) return { name, value: 'unknown', note: 'too little was seen', tone: 'inconclusive' };
  return { name, value: 'none', note: 'no stale write acknowledged' };
}

function leader(result: RunResult): Card {
  const { before, after } = result.leader;
  const timeline = `timeline ${formatTimelines(result)}`;
  if (after === null) return { name: 'leader', value: 'none seen', note: timeline, tone: 'inconclusive' };
  if ((result.failovers ?? []).some(({ leaderAfter }) => leaderAfter !== before) && before === after)
    return { name: 'leader at the end', value: after, note: `${formatLeaders(result)}, ${timeline}` };
  if (before === after)
    return {
      name: result.leader.timelineBefore === result.leader.timelineAfter ? 'leader stayed' : 'leader at the end',
      value: after,
      note: timeline,
    };
  const from = (result.failovers ?? []).length > 1 ? formatLeaders(result) : `after ${before ?? 'no node'}`;
  return { name: 'new leader', value: after, note: `${from}, ${timeline}` };
}

function rejoin(result: RunResult): Card {
  const { rejoin: found } = result;
  if (found.node === null) return { name: 'rejoin', value: '–', note: 'no member to bring back' };
  if (leadsAgain(result)) return { name: 'rejoin', value: '–', note: `${found.node} is the leader at the end` };
  if (found.means === 'unknown' && found.ms === null)
    return { name: 'rejoin', value: 'unknown', note: 'too little was seen', tone: 'inconclusive' };
  const none = found.ms === null ? 'did not come back' : 'kept its stream and caught up';
  const archive = found.followsArchive ? ', following the archive' : '';
  const shutdown = found.shutdownMs === undefined ? '' : `; its shutdown took ${duration(found.shutdownMs)}`;
  const note = found.means === 'none' ? `${found.node} ${none}` : `${found.node} by ${describeMeans(found)}`;
  return {
    name: 'rejoin',
    value: duration(found.ms),
    note: note + archive + shutdown,
    tone: found.ms === null ? 'fail' : undefined,
  };
}
