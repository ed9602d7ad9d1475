import type { Analysis } from '../analysis.js';
import { isWithin, HANG_MS } from '../cause/links.js';
import type { Facts } from '../events/facts.js';
import { isPrimary } from '../failover/leader.js';
import { durationOf } from '../outage/outage.js';
import { LACKS_PRIMARY } from '../rejoin/node-errors.js';
import type { Check, Interval } from '../run-result.js';
import { findRefusedStep } from '../cause/quotes.js';
import { hasTag } from '../checks/index.js';
import { vainWaits } from '../events/waits.js';
import { findFirstChange, type FirstChange } from './first-change.js';
import { fingerprintQuote, foldAll, identifyRepeat, listQuotes, type Quote } from './quotes.js';

/** The few quotes that a first screen has room for, of the time in which the first expectation was missed. */
export interface Excerpt extends Interval {
  check: string;
  /** Absent if nothing changed, or the check is about the state at the end. */
  change?: FirstChange;
  nodes: { node: string; quotes: Quote[] }[];
}

/** Characters in all quotes together, each with its count and time: four to nine lines of a terminal. */
const LEAST_ROOM = 280;
const MOST_ROOM = 560;
/** The characters that a first screen has for the cause, the remedy and the quotes together. */
const SHARED_ROOM = 1000;
const REPEATS_LENGTH = 25;
const MOST_OF_NODE = 6;
const LONGEST_MESSAGE = 150;
/** The line that tells of a change, and those just before it. */
const LINES_OF_CHANGE = 3;
/** Patroni gives the reason for a change in the line before or after the one that tells of it. */
const SAME_MOMENT_MS = 50;
/** A line that was repeated for this share of the time is what the node kept deciding. */
const LASTING_SHARE = 0.2;
/** Patroni logs these on the way to any decision. They are left out; a line that we do not know never is. */
const PREAMBLE =
  /^(?:Lock owner: |Got response from |establishing a new patroni |closed patroni |postmaster pid=|pg_controldata:|Reaped pid=|Local timeline=|(?:primary|master)(?:_timeline=|: history=)|Selected new |No PostgreSQL configuration items changed|Reloading PostgreSQL configuration|does not have lock)/;

/** Quotes with a lower rank are chosen first. */
const RANKS = {
  ledToChange: 0,
  roleChange: 1,
  lastingError: 2,
  lastingDecision: 3,
  error: 4,
  decision: 5,
  warning: 6,
  unchanged: 7,
  ofAnyFailover: 8,
};

interface Candidate {
  node: string;
  quote: Quote;
  rank: number;
}

/** `cause` has the texts that stand beside the excerpt. */
export function chooseExcerpt(analysis: Analysis, missed: readonly Check[], cause: string): Excerpt | undefined {
  const times = missed.map((check) => ({ check: check.name, ...findMissedTime(analysis, check) }));
  const [time] = times.sort((a, b) => a.toMs - b.toMs);
  if (!time) return undefined;
  const { patroniNodes } = analysis.facts;
  const change = findFirstChange(analysis, time.check, time);
  // The checks or the cause have quoted these errors themselves.
  const quoted = analysis.nodeErrors.filter(
    ({ event, message }) => cause.includes(message) || missed.some(({ evidence }) => evidence.includes(event)),
  );
  const isNew = ({ node, quote }: Candidate): boolean =>
    !quoted.some((error) => error.node === node && fingerprintQuote(error) === fingerprintQuote(quote));
  const lists = patroniNodes
    .map((node) => listCandidates(analysis, node, time, change))
    .map((list) => list.filter((one) => isNew(one) && one.rank < RANKS.unchanged))
    .map((list) => list.map((one) => ({ ...one, quote: shorten(one.quote) })));
  // Every node that logged something new gets one quote. The others compete for the room, and a node's second one beats another's third.
  // An error that is quoted elsewhere tells more than the lines around it.
  const spare = quoted.length > 0 ? 0 : SHARED_ROOM - cause.length;
  const room = Math.min(MOST_ROOM, Math.max(LEAST_ROOM, spare));
  const chosen = lists.flatMap((list) => list.slice(0, 1));
  const others = lists.flatMap((list) => list.slice(1, MOST_OF_NODE).map((one, place) => ({ ...one, place })));
  for (const candidate of others.sort((a, b) => a.rank - b.rank || a.place - b.place)) {
    const used = [...chosen, candidate].reduce((sum, { quote }) => sum + quote.message.length + REPEATS_LENGTH, 0);
    if (used <= room || candidate.rank === RANKS.ledToChange) chosen.push(candidate);
  }
  const nodes = patroniNodes.map((node) => {
    const quotes = chosen.filter((one) => one.node === node).map(({ quote }) => quote);
    return { node, quotes: quotes.sort((a, b) => a.fromMs - b.fromMs || a.line - b.line) };
  });
  return { ...time, ...(change && { change }), nodes };
}

/** What the node logged in that time, by rank, and the latest first. */
function listCandidates(
  { facts, leadership }: Analysis,
  node: string,
  time: Interval,
  change?: FirstChange,
): Candidate[] {
  const before = listQuotes(facts, node, { fromMs: facts.load.fromMs, toMs: facts.firstFaultMs ?? 0 });
  const routine = new Set(before.map(fingerprintQuote));
  const roleChanges = facts.logs.filter(
    (log) => log.node === node && (log.tag === 'promoting' || log.tag === 'demoting'),
  );
  const rank = (quote: Quote): number | undefined => {
    const { level, message } = quote;
    const lasts = durationOf(quote) >= LASTING_SHARE * durationOf(time);
    if (PREAMBLE.test(message)) return undefined;
    // An error from before the first step explains nothing. Such a decision shows that nothing changed for the node.
    if (routine.has(fingerprintQuote(quote))) return level === 'info' ? RANKS.unchanged : undefined;
    if (roleChanges.some(({ line }) => line.includes(message))) return RANKS.roleChange;
    if (level === 'info') return lasts ? RANKS.lastingDecision : RANKS.decision;
    // Every standby logs these while its primary is away.
    if (LACKS_PRIMARY.test(message) || message.startsWith(`Request failed to ${leadership.before}:`))
      return lasts && !hasLeaderStopped(facts, time) ? RANKS.error : RANKS.ofAnyFailover;
    if (level === 'warning') return RANKS.warning;
    return lasts ? RANKS.lastingError : RANKS.error;
  };
  const rankAll = (quotes: readonly Quote[]): Candidate[] =>
    foldAll(quotes)
      .map((quote) => ({ node, quote, rank: rank(quote) }))
      .filter((one): one is Candidate => one.rank !== undefined);
  const all = listQuotes(facts, node, time);
  const untilChange = change?.node === node ? all.filter(({ fromMs }) => fromMs <= change.t + SAME_MOMENT_MS) : [];
  const leading = rankAll(untilChange)
    .filter((one) => one.rank < RANKS.unchanged)
    .sort((a, b) => a.quote.line - b.quote.line)
    .slice(-LINES_OF_CHANGE)
    .map((one) => ({ ...one, rank: RANKS.ledToChange }));
  const leadingKeys = leading.map(({ quote }) => identifyRepeat(quote));
  const others = rankAll(all).filter(({ quote }) => !leadingKeys.includes(identifyRepeat(quote)));
  return [...leading, ...others].sort((a, b) => a.rank - b.rank || b.quote.toMs - a.quote.toMs);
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

/** The time in which a check's expectation was missed, with the step that led to it. */
function findMissedTime(analysis: Analysis, { name }: Check): Interval {
  const { facts, outage, readOutage } = analysis;
  const whole = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  if (name === 'answers' || name === 'steps') return findRefusedStep(analysis) ?? whole;
  if (name === 'rejoin' || name === 'old-leader' || name === 'convergence') return whole;
  const refused = name === 'leader' ? findRefusedStep(analysis) : undefined;
  if (refused && analysis.leadership.change === null) return { ...whole, toMs: refused.toMs };
  const ofReads = hasTag(name, 'read-route') ? readOutage.main : null;
  const time = (name === 'leader' ? findElection(analysis) : ofReads) ?? outage.worst;
  if (!time) return whole;
  return { fromMs: Math.max(whole.fromMs, findStartMs(analysis, time)), toMs: findEndMs(analysis, time) };
}

/** The wait for a failover that did not come, or else the failover. */
function findElection({ facts, leadership: { change, lost } }: Analysis): Interval | null {
  const wait = vainWaits(facts, ['failover']).at(-1);
  if (wait) return { fromMs: wait.fromMs, toMs: wait.t };
  return change && { fromMs: (lost ?? change).t, toMs: change.t + HANG_MS };
}

/** A leader goes on for a while after a fault, and logs meanwhile what it runs into. */
function findStartMs({ facts, injections }: Analysis, { fromMs }: Interval): number {
  const starts = [...injections.map(({ beganMs }) => beganMs), ...facts.steps.map(({ t }) => t)];
  const earliestMs = fromMs - (facts.config?.patroni.ttlMs ?? 0) - HANG_MS;
  const near = starts.filter((ms) => ms >= earliestMs && ms <= fromMs + HANG_MS);
  return near.length > 0 ? Math.min(fromMs, Math.max(...near)) : fromMs - HANG_MS;
}

/** What follows a heal that has ended the trouble tells only of the recovery. */
function findEndMs({ facts, injections }: Analysis, { fromMs, toMs }: Interval): number {
  const heals = [...injections.map(({ healing }) => healing?.t), ...facts.steps.map(({ sinceMs }) => sinceMs)];
  const late = heals.filter((ms) => ms !== undefined).filter((ms) => ms > (fromMs + toMs) / 2 && ms < toMs);
  return late.length > 0 ? Math.max(...late) : toMs;
}
