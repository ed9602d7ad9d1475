import { fingerprintDecision } from '../../../history/decision.js';
import type { LogError } from '../../../history/log-error.js';
import type { Facts } from '../events/facts.js';
import { grouped } from '../events/grouped.js';
import { twoAttemptsMs } from '../rejoin/stuck-node.js';
import type { Interval } from '../run-result.js';

/** A line of a node's log with its repeats, from the first to the last. */
export interface Quote extends Interval {
  /** The words of the last repeat. Others may differ in WAL positions and other numbers. */
  message: string;
  level: 'info' | 'warning' | 'error';
  program: LogError['program'];
  count: number;
  /** The line of the last repeat in logs/NODE.log. */
  line: number;
  /** A failed request to the DCS. Patroni words one outage in many ways, and for each member. */
  isOfDcs?: true;
}

/** The decisions and errors of a node within a time, in order. Repeats are not yet folded. */
export function listQuotes({ decisions, logErrors }: Facts, node: string, { fromMs, toMs }: Interval): Quote[] {
  const events = [...logErrors, ...decisions].filter((one) => one.node === node && one.t >= fromMs && one.t <= toMs);
  const quotes = events.map((event): Quote => {
    const { message, count, t, lineNumber: line } = event;
    const quote = { message, count, line, fromMs: t, toMs: t };
    if (event.kind === 'decision') return { ...quote, level: 'info', program: 'patroni' };
    const level = event.isWarning ? 'warning' : 'error';
    return { ...quote, level, program: event.program, ...(event.tag === 'dcs-error' && { isOfDcs: true }) };
  });
  // Patroni passes a tool's error on at the level INFO, so the history has that line twice.
  const errors = new Set(quotes.filter(({ level }) => level !== 'info').map(fingerprintQuote));
  return quotes
    .filter((quote) => quote.level !== 'info' || !errors.has(fingerprintQuote(quote)))
    .sort((a, b) => a.fromMs - b.fromMs || a.line - b.line);
}

export function fingerprintQuote({ message }: Pick<Quote, 'message'>): string {
  return fingerprintDecision(message);
}

/** What the lines that an excerpt shows as one have in common. */
export function identifyRepeat(quote: Quote): string {
  return quote.isOfDcs ? 'the DCS' : fingerprintQuote(quote);
}

/** Folds all repeats of each line into one quote. */
export function foldAll(quotes: readonly Quote[]): Quote[] {
  return [...grouped(quotes, identifyRepeat).values()].map((same) => same.reduce(merge));
}

/**
 * Folds the lines of a loop, and keeps the order of events: a line that comes only once ends the loop, and so does a
 * pause of more than two attempts.
 */
export function foldLoops(quotes: readonly Quote[], facts: Facts): Quote[] {
  const repeats = grouped(quotes, fingerprintQuote);
  const folded: Quote[] = [];
  const open = new Map<string, number>();
  for (const quote of quotes) {
    const key = fingerprintQuote(quote);
    if (repeats.get(key)?.length === 1 && quote.level === 'info') open.clear();
    const index = open.get(key) ?? -1;
    const earlier = folded[index];
    if (earlier && quote.fromMs - earlier.toMs <= twoAttemptsMs(facts)) folded[index] = merge(earlier, quote);
    else open.set(key, folded.push(quote) - 1);
  }
  return folded;
}

function merge(earlier: Quote, later: Quote): Quote {
  return { ...later, fromMs: earlier.fromMs, count: earlier.count + later.count };
}
