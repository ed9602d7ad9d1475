import type { Decisions, NodeDecisions, Since } from '../explain/decisions/decisions.js';
import type { ExcerptLine } from '../explain/decisions/excerpt.js';
import type { Quote } from '../measure/logs/quotes.js';
import { formatList } from '../../core/words.js';
import type { RunResult } from '../explain/run-result.js';
import { soft, strong, type Block, type Row, type Section, type Text } from './document/model.js';
import { wrap } from './terminal/text.js';
import type { Interval } from '../../core/interval.js';
import { plural } from '../../core/units.js';
import { findClock, nameAxis } from './clock.js';
import { locateLog } from './log-file.js';

type Clock = Pick<Decisions, 'faultMs'>;

const PLACES = { leader: 'leader', standby: 'standby', absent: 'not named', unknown: 'no standby' };
const LACKS_INFO = {
  'log-level':
    'Patroni logged no INFO line on NODES, so its decisions are unknown. It logs them at log.level INFO, its default.',
  'log-unread': 'The log of NODES could not be read, so its decisions are unknown.',
  'not-recorded': 'This history has only the errors and warnings of NODES. Newer runs record their decisions too.',
};
const MOST_CHANGES = 4;

/** The most lines that the excerpt takes in a terminal. */
const MOST_EXCERPT_LINES = 8;
/** Further quotes mostly tell what followed from the first. */
const MOST_QUOTES = 3;
/** The width of the excerpt in a terminal, beside a label. */
const COLUMNS = 68;
const LONGEST_MESSAGE = 120;
/** A long message does without its addresses. */
const ADDRESS = /\(host='[^']*', port=\d+\)|(?<=\s)https?:\/\/[^\s/]+| at "[^"]+"(?: \(\S+\))?, port \d+/g;
/** It also does without most of a list of numbers, such as the processes that wait for a lock. */
const NUMBERS = /(?<=\b\d+, )(?:\d+, ){2,}\d+/g;

/** What is new in the logs, for the first screen. */
export function decisionsExcerpt(result: RunResult, beside: readonly string[] = []): Block {
  const { decisions } = result;
  if (!decisions?.excerpt) return false;
  const { excerpt, nodes } = decisions;
  const { lines } = excerpt;
  const rows = lines.map((quote): Row => {
    const place = soft([
      `(${formatCount(quote)}${formatSpan(quote, decisions)}, `,
      linkLine(result, quote, beside),
      ')',
    ]);
    return [quote.node, { text: [formatQuote(quote), ' ', place] }];
  });
  const states = nodes.flatMap((one): Row[] => {
    const state = describeNode(one, { ...decisions, ...excerpt });
    return state === '' ? [] : [[one.node, soft(state)]];
  });
  const page = [
    rows.length > 0 && strong(`What is new in the logs, in ${nameAxis(findClock(result))}`),
    { rows },
    ...describeSettings(lines),
    lines.length === 0 && describeNoNews(result),
    { rows: states },
  ];
  return [
    { only: ['html', 'markdown'], blocks: page },
    { only: ['terminal'], blocks: listExcerptLines(result) },
    describeGaps(decisions, result),
  ];
}

/**
 * The excerpt for a terminal: the best quotes that fit, in order of time, and the settings that they are about.
 * The best one and the most repeated error are always shown. Routine lines are left to the page.
 */
export function listExcerptLines(result: RunResult): string[] {
  const { decisions, causes = [] } = result;
  if (!decisions?.excerpt) return [];
  const all = decisions.excerpt.lines.filter(({ isRoutine, isInCause }) => isInCause ?? !isRoutine);
  const format = (shown: readonly ExcerptLine[]): string[] => [
    ...all.filter((line) => shown.includes(line) && !line.isInCause).map((line) => formatExcerptLine(line, decisions)),
    ...describeSettings(shown),
  ];
  const shown = all.filter(({ isInCause, isMostRepeated }) => isInCause ?? isMostRepeated);
  const quotes = all.filter(({ isInCause }) => !isInCause).sort((a, b) => a.rank - b.rank);
  for (const line of quotes.slice(0, MOST_QUOTES).filter((one) => !shown.includes(one))) {
    // An error that is there only for its count displaces no better line.
    const ranked = [...shown, line].filter((one) => !one.isMostRepeated || quotes.indexOf(one) < MOST_QUOTES);
    const height = format(ranked).flatMap((text) => wrap(text, COLUMNS)).length;
    if (height > MOST_EXCERPT_LINES && line !== quotes[0]) break;
    shown.push(line);
  }
  const isExplained = causes.some(({ explanation, state }) => (explanation ?? state) !== undefined);
  return all.length > 0 || isExplained ? format(shown) : describeNoNews(result);
}

/** What a cause that needs no excerpt still lacks: the most repeated error, and the settings that its quotes are about. */
export function listLinesBesideCause({ decisions }: RunResult): string[] {
  if (!decisions?.excerpt) return [];
  const lines = decisions.excerpt.lines.filter(({ isInCause, isMostRepeated }) => isInCause ?? isMostRepeated);
  const quotes = lines.filter(({ isInCause }) => !isInCause).map((line) => formatExcerptLine(line, decisions));
  return [...quotes, ...describeSettings(lines)];
}

/** An error's reason can stand anywhere in it, so a long one is wrapped, and loses only addresses and numbers. */
function formatExcerptLine({ message, ...line }: ExcerptLine, decisions: Decisions): string {
  const text = message.length > LONGEST_MESSAGE ? message.replaceAll(ADDRESS, '…').replaceAll(NUMBERS, '…') : message;
  return `${formatSpan(line, decisions)} ${line.node}: ${text}${line.count > 1 ? ` (${line.count} times)` : ''}`;
}

/** "In force: retry_timeout 3 s (db1.yml:10), failsafe_mode off." */
function describeSettings(lines: readonly ExcerptLine[]): string[] {
  const texts = lines
    .flatMap(({ settings = [] }) => settings)
    .map(({ name, value, at }) => `${name} ${value}${at ? ` (${at.join(', ')})` : ''}`);
  return texts.length > 0 ? [`In force: ${[...new Set(texts)].join(', ')}.`] : [];
}

function describeNoNews(result: RunResult): string[] {
  const { decisions } = result;
  if (!decisions?.excerpt) return [];
  const { excerpt, nodes, hasAllLevels, overflows } = decisions;
  const isComplete = hasAllLevels && !overflows && nodes.every(({ lacksInfo }) => lacksInfo !== 'log-unread');
  const subject = isComplete ? 'The logs have' : 'The recorded part of the logs has';
  return [
    `${subject} no kind of line that healthy failovers lack, up to ${seconds(excerpt.toMs, decisions)} s after ${findClock(result).name}.`,
  ];
}

/** What each node logged from the first step on. */
export function decisionsSection(result: RunResult, beside: readonly string[]): Block {
  const { decisions } = result;
  if (!decisions) return false;
  const ofNodes = decisions.nodes.map((one): Section => {
    const file = locateLog(result, one.node);
    const rows = one.quotes.map((quote): Row => {
      const place = soft([`(${formatCount(quote)}`, linkLine(result, { ...quote, node: one.node }, beside), ')']);
      return [formatSpan(quote, decisions), { text: [formatQuote(quote), ' ', place] }];
    });
    const blocks = [
      describeNode(one, decisions),
      rows.length > 0 ? { rows } : soft('It logged nothing from the first step on.'),
      one.omitted > 0 && soft(`${file} has ${plural(one.omitted, 'further message')}.`),
    ];
    return { title: one.node, blocks, foldedIn: ['html'] };
  });
  const blocks = [describeGaps(decisions, result), ofNodes];
  return { id: 'decisions', title: 'What each node decided', blocks, foldedIn: ['markdown'] };
}

/** A browser opens a text file at its top, so the link is on the file's name. */
function linkLine(result: RunResult, { node, line }: Quote & { node: string }, beside: readonly string[]): Text {
  const file = locateLog(result, node);
  return [`line ${line}`, beside.includes(file) ? [' of ', { text: file, href: file, markdownHref: null }] : []];
}

function describeGaps(decisions: Decisions, result: RunResult): Block {
  const { nodes, overflows = [] } = decisions;
  const lacks = [...Map.groupBy(nodes, ({ lacksInfo }) => lacksInfo)].map(
    ([why, same]) => why && LACKS_INFO[why].replace('NODES', () => formatList(same.map(({ node }) => node))),
  );
  const full = overflows.map(
    ({ node, fromMs }) =>
      `From ${seconds(fromMs, decisions)} s on, only ${locateLog(result, node)} has the new kinds of line of ${node}.`,
  );
  return [lacks, full];
}

/** "sync key: standby, from 14.1 s not named · tags: nofailover: true" */
function describeNode({ tags, syncKey }: NodeDecisions, time: Interval & Clock): string {
  const places = formatChanges(syncKey, time, (place) => PLACES[place]);
  const named = formatChanges(tags, time, (list) => list.join(', ') || 'none');
  return [places !== '' && `sync key: ${places}`, named !== 'none' && `tags: ${named}`].filter(Boolean).join(' · ');
}

function formatChanges<T>(all: readonly Since<T>[], time: Interval & Clock, format: (value: T) => string): string {
  const { fromMs, toMs } = time;
  const changes = all.filter((one, index) => one.fromMs <= toMs && (all[index + 1]?.fromMs ?? Infinity) > fromMs);
  const texts = changes.map(
    (one) => `${one.fromMs > fromMs ? `from ${seconds(one.fromMs, time)} s ` : ''}${format(one.value)}`,
  );
  if (texts.length > MOST_CHANGES) texts.splice(2, texts.length - 3, `${texts.length - 3} more changes`);
  return texts.join(', ');
}

function formatQuote({ message, level, program }: Quote): string {
  return level === 'info' ? message : `${program === 'postgresql' ? 'PostgreSQL' : level.toUpperCase()}: ${message}`;
}

function formatCount({ count }: Quote): string {
  return count > 1 ? `${count} times, ` : '';
}

function formatSpan({ fromMs, toMs }: Interval, clock: Clock): string {
  const ends = [...new Set([seconds(fromMs, clock), seconds(toMs, clock)])];
  return `${ends.join(ends[0]?.startsWith('−') ? ' to ' : '–')} s`;
}

function seconds(ms: number, { faultMs }: Clock): string {
  const tenths = Math.round((ms - faultMs) / 100);
  return `${tenths < 0 ? '−' : ''}${(Math.abs(tenths) / 10).toFixed(1)}`;
}
