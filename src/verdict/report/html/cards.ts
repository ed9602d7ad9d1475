import { describeOutages, totalsOf } from '../../judge/outage/outage-totals.js';
import type { RunResult } from '../../judge/run-result.js';
import { formatFates } from '../../judge/writes/cancelled-commits.js';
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
  describeServiceOutage,
  formatTimelines,
} from '../format.js';
import { markup, type Markup } from './escape.js';

interface Card {
  name: string;
  value: string;
  note: string;
  state?: 'bad' | 'warn' | undefined;
}

/** The main numbers of a run, each with a value to compare it with. */
export function cards(result: RunResult): Markup {
  const all = [
    writeOutage(result),
    readOutage(result),
    lost(result),
    ...cancelled(result),
    splitBrain(result),
    leader(result),
    rejoin(result),
  ];
  return markup`<div class="cards">${all.map(
    ({ name, value, note, state = '' }) =>
      markup`<div class="card ${state}"><span>${name}</span><b>${value}</b><span>${note}</span></div>
`,
  )}</div>
`;
}

function writeOutage(result: RunResult): Card {
  const { writeOutageMs: ms, writeOutagePredicted: predicted } = result.timings;
  const totals = totalsOf(result.timings);
  const [value = '', ...more] = totals ? describeOutages(totals) : [formatOutage(null)];
  const notes = [
    describeServiceOutage(result),
    ...more,
    predicted && ms === totals?.longestMs ? `predicted ${unbroken(range(predicted.minMs, predicted.maxMs))}` : '',
  ];
  const note = notes.filter((part) => part !== '').join(more.length > 0 ? '; ' : ', ');
  const name = totals && totals.count > 1 ? 'longest write outage' : 'write outage';
  return { name, value, note, state: ms === null ? 'warn' : undefined };
}

/** Keeps a range on one line: no-break spaces, and a word joiner after the dash. */
function unbroken(text: string): string {
  return text.replaceAll(' ', '\u00a0').replace('–', '–\u2060');
}

function readOutage({ timings }: RunResult): Card {
  const isEndless = timings.readOutageMs === null && timings.readOutage !== null;
  const note = isEndless ? 'still down when the load ended' : 'longest time without an answer';
  return {
    name: 'read outage',
    value: formatReadOutage(timings),
    note,
    state: timings.readOutageMs === null ? 'warn' : undefined,
  };
}

function lost(result: RunResult): Card {
  const { acknowledged, lost: missing } = result.writes;
  const name = 'writes lost';
  const verdict = checkVerdict(result, 'lost-writes');
  if (acknowledged === 0) return { name, value: '–', note: 'none was acknowledged', state: 'warn' };
  if (isLedgerOpen(result)) return { name, value: 'unknown', note: 'see the checks', state: 'warn' };
  // A loss that the scenario allows (asynchronous replication) is still shown as a loss.
  const state = missing === 0 ? undefined : verdict === 'pass' ? 'warn' : 'bad';
  const behindMs = Math.max(0, ...(result.sitePromotions ?? []).map(({ lostMs }) => lostMs ?? 0));
  const behind = behindMs === 0 ? '' : `; promoted ${unbroken(duration(behindMs))} behind`;
  return { name, value: count(missing), note: `of ${count(acknowledged)} acknowledged${behind}`, state };
}

function cancelled({ writes: { cancelled: counts } }: RunResult): Card[] {
  if (!counts) return [];
  const state = counts.lost + counts.unknown > 0 ? 'warn' : undefined;
  return [{ name: 'cancelled commits', value: count(counts.count), note: formatFates(counts), state }];
}

function splitBrain(result: RunResult): Card {
  const { splitBrain: found } = result;
  const name = 'split-brain';
  if (found.staleWrites > 0) {
    return { name, value: `${count(found.staleWrites)} stale`, note: describeDual(found), state: 'bad' };
  }
  if (sawTooLittle(result)) return { name, value: 'unknown', note: 'too little was seen', state: 'warn' };
  return { name, value: 'none', note: 'no stale write acknowledged' };
}

function leader(result: RunResult): Card {
  const { before, after } = result.leader;
  const timeline = `timeline ${formatTimelines(result)}`;
  if (after === null) return { name: 'leader', value: 'none seen', note: timeline, state: 'warn' };
  if ((result.failovers ?? []).some(({ leaderAfter }) => leaderAfter !== before) && before === after)
    return { name: 'leader at the end', value: after, note: `${formatLeaders(result)}, ${timeline}` };
  if (before === after)
    return {
      name: result.leader.timelineBefore === result.leader.timelineAfter ? 'leader stayed' : 'leader at the end',
      value: after,
      note: timeline,
    };
  return { name: 'new leader', value: after, note: `after ${before ?? 'no node'}, ${timeline}` };
}

function rejoin(result: RunResult): Card {
  const { rejoin: found } = result;
  if (found.node === null) return { name: 'rejoin', value: '–', note: 'no member to bring back' };
  if (leadsAgain(result)) return { name: 'rejoin', value: '–', note: `${found.node} is the leader at the end` };
  if (found.means === 'unknown' && found.ms === null)
    return { name: 'rejoin', value: 'unknown', note: 'too little was seen', state: 'warn' };
  const none = found.ms === null ? 'did not come back' : 'kept its stream and caught up';
  const note = found.means === 'none' ? `${found.node} ${none}` : `${found.node} by ${describeMeans(found)}`;
  return { name: 'rejoin', value: duration(found.ms), note, state: found.ms === null ? 'bad' : undefined };
}
