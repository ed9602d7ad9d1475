import type { Analysis } from '../analysis.js';
import { isWithin } from '../cause/links.js';
import type { Facts } from '../events/facts.js';
import { isPrimary } from '../failover/leader.js';
import { durationOf } from '../outage/outage.js';
import { LACKS_PRIMARY } from '../rejoin/node-errors.js';
import type { Check, Interval } from '../run-result.js';
import { findMissedTime } from './missed-time.js';
import { fingerprintQuote, foldAll, listQuotes, type Quote } from './quotes.js';

/** The few quotes that a first screen has room for, of the time in which the first expectation was missed. */
export interface Excerpt extends Interval {
  check: string;
  nodes: { node: string; quotes: Quote[] }[];
}

/** Characters in all quotes together, each with its count and time: about a dozen lines of a terminal. */
const ROOM = 850;
const REPEATS_LENGTH = 25;
const MOST_OF_NODE = 6;
const LONGEST_MESSAGE = 170;
/** A line that was repeated for this share of the time is what the node kept deciding. */
const LASTING_SHARE = 0.2;
/** Patroni logs these on the way to any decision. They are left out; a line that we do not know never is. */
const PREAMBLE =
  /^(?:Lock owner: |Got response from |establishing a new patroni |closed patroni |postmaster pid=|pg_controldata:|Reaped pid=|Local timeline=|(?:primary|master)(?:_timeline=|: history=)|Selected new |No PostgreSQL configuration items changed|Reloading PostgreSQL configuration|does not have lock)/;

/** Quotes with a lower rank are chosen first. */
const RANKS = {
  lastingError: 0,
  lastingDecision: 1,
  error: 2,
  decision: 3,
  warning: 4,
  unchanged: 5,
  ofAnyFailover: 6,
};

interface Candidate {
  node: string;
  quote: Quote;
  rank: number;
}

export function chooseExcerpt(analysis: Analysis, missed: readonly Check[]): Excerpt | undefined {
  const times = missed.map((check) => ({ check: check.name, ...findMissedTime(analysis, check) }));
  const [time] = times.sort((a, b) => a.toMs - b.toMs);
  if (!time) return undefined;
  const { patroniNodes } = analysis.facts;
  // The checks have quoted these errors themselves.
  const quoted = analysis.nodeErrors.filter(({ event }) => missed.some(({ evidence }) => evidence.includes(event)));
  const isNew = ({ node, quote }: Candidate): boolean =>
    !quoted.some((error) => error.node === node && fingerprintQuote(error) === fingerprintQuote(quote));
  const lists = patroniNodes
    .map((node) => listCandidates(analysis, node, time))
    .map((list) => (list.some(isNew) ? list.filter(isNew) : list))
    .map((list) => list.map((one) => ({ ...one, quote: shorten(one.quote) })));
  // Every node gets one quote. The others compete for the room, and a node's second one beats another's third.
  const chosen = lists.flatMap((list) => list.slice(0, 1));
  const others = lists.flatMap((list) => list.slice(1, MOST_OF_NODE).map((one, place) => ({ ...one, place })));
  for (const candidate of others.sort((a, b) => a.rank - b.rank || a.place - b.place)) {
    const used = [...chosen, candidate].reduce((sum, { quote }) => sum + quote.message.length + REPEATS_LENGTH, 0);
    if (used <= ROOM && candidate.rank < RANKS.unchanged) chosen.push(candidate);
  }
  const nodes = patroniNodes.map((node) => {
    const quotes = chosen.filter((one) => one.node === node).map(({ quote }) => quote);
    return { node, quotes: quotes.sort((a, b) => a.fromMs - b.fromMs || a.line - b.line) };
  });
  return { ...time, nodes };
}

/** What the node logged in that time, by rank, and the latest first. */
function listCandidates({ facts, leadership }: Analysis, node: string, time: Interval): Candidate[] {
  const before = listQuotes(facts, node, { fromMs: facts.load.fromMs, toMs: facts.firstFaultMs ?? 0 });
  const routine = new Set(before.map(fingerprintQuote));
  const rank = (quote: Quote): number | undefined => {
    const { level, message } = quote;
    const lasts = durationOf(quote) >= LASTING_SHARE * durationOf(time);
    if (PREAMBLE.test(message)) return undefined;
    // An error from before the first step explains nothing. Such a decision shows that nothing changed for the node.
    if (routine.has(fingerprintQuote(quote))) return level === 'info' ? RANKS.unchanged : undefined;
    if (level === 'info') return lasts ? RANKS.lastingDecision : RANKS.decision;
    // Every standby logs these while its primary is away.
    if (LACKS_PRIMARY.test(message) || message.startsWith(`Request failed to ${leadership.before}:`))
      return lasts && !hasLeaderStopped(facts, time) ? RANKS.error : RANKS.ofAnyFailover;
    if (level === 'warning') return RANKS.warning;
    return lasts ? RANKS.lastingError : RANKS.error;
  };
  return foldAll(listQuotes(facts, node, time))
    .map((quote) => ({ node, quote, rank: rank(quote) }))
    .filter((one): one is Candidate => one.rank !== undefined)
    .sort((a, b) => a.rank - b.rank || b.quote.toMs - a.quote.toMs);
}

/** Whether the probes found no primary for a good part of that time. */
function hasLeaderStopped({ probes }: Facts, time: Interval): boolean {
  const within = probes.filter((probe) => isWithin(probe, time));
  const ofPrimary = within.filter(isPrimary);
  const nodes = new Set(within.map(({ target }) => target)).size;
  return ofPrimary.length * nodes < within.length / 2;
}

/** A long error has its subject at the start, and its reason at the end. */
function shorten(quote: Quote): Quote {
  const { message } = quote;
  if (message.length <= LONGEST_MESSAGE) return quote;
  const start = message.slice(0, LONGEST_MESSAGE / 2).replace(/ \S*$/, '');
  const end = message.slice(-LONGEST_MESSAGE / 2).replace(/^\S* /, '');
  return { ...quote, message: `${start} … ${end}` };
}
