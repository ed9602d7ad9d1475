import { fingerprintDecision, type Decision } from '../../../history/decision.js';
import { fingerprintError, type LogError } from '../../../history/log-error.js';
import type { LogMessage } from '../../../history/log-message.js';
import type { Facts } from '../events/facts.js';
import { twoAttemptsMs } from '../rejoin/stuck-node.js';
import type { Interval } from '../../../core/interval.js';
import { createShaper } from './shapes.js';

/** A line of a node's log with its repeats, from the first to the last. */
export interface Quote extends Interval {
  /** The words of the last repeat. Others may differ in WAL positions and other numbers. */
  message: string;
  level: 'info' | 'warning' | 'error';
  program: LogError['program'] | LogMessage['program'];
  count: number;
  /** The line of the last repeat in logs/NODE.log. */
  line: number;
  /** A failed request to the DCS. Patroni words one outage in many ways, and for each member. */
  isOfDcs?: true;
}

/** A quote with the node that logged it, and the shape of its message. */
export interface Logged extends Quote {
  node: string;
  shape: string;
}

const LOGGED = new WeakMap<Facts, Logged[]>();

/** All messages of all nodes, in order. Repeats are not yet folded. */
export function listLogged(facts: Facts): readonly Logged[] {
  const known = LOGGED.get(facts);
  if (known) return known;
  const { logErrors, decisions, logMessages } = facts;
  // The history has an error twice: as it was logged, and joined with its reason. The joined one tells more.
  const joined = new Set(logErrors.flatMap(({ node, message }) => listStarts(message).map((one) => `${node} ${one}`)));
  const others = [...decisions, ...logMessages].filter(
    ({ node, message }) => !joined.has(`${node} ${fingerprintError(message)}`),
  );
  const findShape = createShaper(facts);
  const all = [...logErrors, ...others]
    .map((event): Logged => ({ ...toQuote(event), node: event.node, shape: findShape(event.message) }))
    .sort((a, b) => a.fromMs - b.fromMs || a.line - b.line);
  LOGGED.set(facts, all);
  return all;
}

/** The fingerprints of "a", "a: b" and "a: b: c". */
function listStarts(message: string): string[] {
  const parts = fingerprintError(message).split(': ');
  return parts.map((_, index) => parts.slice(0, index + 1).join(': '));
}

function toQuote(event: LogError | Decision | LogMessage): Quote {
  const { message, count, t, lineNumber: line } = event;
  const quote = { message, count, line, fromMs: t, toMs: t };
  if (event.kind === 'decision') return { ...quote, level: 'info', program: 'patroni' };
  if (event.kind === 'log-message') return { ...quote, level: event.level, program: event.program };
  const level = event.isWarning ? 'warning' : 'error';
  return { ...quote, level, program: event.program, ...(event.tag === 'dcs-error' && { isOfDcs: true }) };
}

/** The quote as run.json has it. */
export function omitOrigin({ node: _node, shape: _shape, ...quote }: Logged): Quote {
  return quote;
}

/**
 * Folds the lines of a loop, and keeps the order of events: a line that comes only once ends the loop, and so does a
 * pause of more than two attempts.
 */
export function foldLoops(quotes: readonly Quote[], facts: Facts): Quote[] {
  const repeats = Map.groupBy(quotes, ({ message }) => fingerprintDecision(message));
  const folded: Quote[] = [];
  const open = new Map<string, number>();
  for (const quote of quotes) {
    const key = fingerprintDecision(quote.message);
    if (repeats.get(key)?.length === 1 && quote.level === 'info') open.clear();
    const index = open.get(key) ?? -1;
    const earlier = folded[index];
    if (earlier && quote.fromMs - earlier.toMs <= twoAttemptsMs(facts)) folded[index] = mergeRepeats(earlier, quote);
    else open.set(key, folded.push(quote) - 1);
  }
  return folded;
}

export function mergeRepeats<T extends Quote>(earlier: T, later: T): T {
  return { ...later, fromMs: earlier.fromMs, count: earlier.count + later.count };
}
