import type { Decisions, NodeDecisions, Since } from '../explain/decisions/decisions.js';
import type { ExcerptLine } from '../explain/decisions/excerpt.js';
import type { Quote } from '../measure/logs/quotes.js';
import { formatList } from '../../core/words.js';
import type { RunResult } from '../explain/run-result.js';
import { soft, strong, type Block, type Row, type Section } from './document/model.js';
import { wrap } from './terminal/text.js';
import type { Interval } from '../../core/interval.js';
import { plural } from '../../core/units.js';
import { locateLog } from './node-names.js';

const PLACES = { leader: 'leader', standby: 'standby', absent: 'not named', unknown: 'no standby' };
const LACKS_INFO = {
  'log-level':
    'Patroni logged no INFO line on NODES, so its decisions are unknown. It logs them at log.level INFO, its default.',
  'log-unread': 'The log of NODES could not be read, so its decisions are unknown.',
  'not-recorded': 'This history has only the errors and warnings of NODES. Newer runs record their decisions too.',
};
const MOST_CHANGES = 4;

/** The most lines that the excerpt takes in a terminal. */
export const MOST_EXCERPT_LINES = 8;
/** Further quotes mostly tell what followed from the first. */
const MOST_QUOTES = 3;
/** The width of the excerpt in a terminal, beside a label. */
const COLUMNS = 68;
const LONGEST_MESSAGE = 120;
const LEAST_CUT = 30;
/** A long message does without its addresses first. */
const ADDRESS = /\(host='[^']*', port=\d+\)|(?<=\s)https?:\/\/[^\s/]+| at "[^"]+"(?: \(\S+\))?, port \d+/g;
/** Then it does without most of a list of numbers, such as the processes that wait for a lock. */
const NUMBERS = /(?<=\b\d+, )(?:\d+, ){2,}\d+/g;

/** What is new in the logs, for the first screen. `room` is the number of lines that it may take in a terminal. */
export function decisionsExcerpt(result: RunResult, room?: number): Block {
  const { decisions } = result;
  if (!decisions?.excerpt) return false;
  const { excerpt, nodes } = decisions;
  const { lines } = excerpt;
  const quotes = lines.filter(({ isInCause }) => !isInCause);
  const rows = quotes.map((quote): Row => {
    const repeats = soft(`(${formatCount(quote)}${formatSpan(quote)})`);
    return [quote.node, { text: [formatQuote(quote), ' ', repeats] }];
  });
  const states = nodes.flatMap((one): Row[] => {
    const state = describeNode(one, excerpt);
    return state === '' ? [] : [[one.node, soft(state)]];
  });
  const page = [
    rows.length > 0 && strong(`What is new in the logs, ${formatSpan(excerpt)} into the run`),
    { rows },
    ...describeSettings(lines),
    lines.length === 0 && describeNoNews(decisions),
    { rows: states },
  ];
  return [
    { only: ['html', 'markdown'], blocks: page },
    { only: ['terminal'], blocks: listExcerptLines(result, room) },
    describeGaps(decisions, result),
  ];
}

/**
 * The excerpt for a terminal: the best quotes that fit its room, in order of time, and the settings that they are about.
 * The best one is shown in any room. Routine lines are left to the page.
 */
export function listExcerptLines({ decisions, causes = [] }: RunResult, room = MOST_EXCERPT_LINES): string[] {
  if (!decisions?.excerpt) return [];
  const all = decisions.excerpt.lines.filter(({ isRoutine, isInCause }) => isInCause ?? !isRoutine);
  const format = (shown: readonly ExcerptLine[]): string[] => [
    ...all.filter((line) => shown.includes(line) && !line.isInCause).map(formatExcerptLine),
    ...describeSettings(shown),
  ];
  const shown = all.filter(({ isInCause }) => isInCause);
  const quotes = all.filter(({ isInCause }) => !isInCause).sort((a, b) => a.rank - b.rank);
  for (const line of quotes.slice(0, MOST_QUOTES)) {
    const height = format([...shown, line]).flatMap((text) => wrap(text, COLUMNS)).length;
    if (height > room && line !== quotes[0]) break;
    shown.push(line);
  }
  const isExplained = causes.some(({ explanation }) => explanation !== undefined);
  return all.length > 0 || isExplained ? format(shown) : describeNoNews(decisions);
}

/** The settings that the lines within a cause are about. */
export function describeSettingsOfCause({ decisions }: RunResult): string[] {
  return describeSettings(decisions?.excerpt?.lines.filter(({ isInCause }) => isInCause) ?? []);
}

function formatExcerptLine(line: ExcerptLine): string {
  const repeats = line.count > 1 ? ` (${line.count} times)` : '';
  return `${formatSpan(line)} ${line.node}: ${shorten(line.message)}${repeats}`;
}

/** A long error has its subject at the start, and its reason at the end. */
function shorten(whole: string): string {
  const message = whole.length > LONGEST_MESSAGE ? whole.replaceAll(ADDRESS, '…').replaceAll(NUMBERS, '…') : whole;
  if (message.length <= LONGEST_MESSAGE) return message;
  const start = message.slice(0, LONGEST_MESSAGE / 2).replace(/ \S*$/, '');
  const end = message.slice(-LONGEST_MESSAGE / 2).replace(/^\S* /, '');
  // To leave out a few words gains no line.
  return message.length > LONGEST_MESSAGE + LEAST_CUT ? `${start} … ${end}` : message;
}

/** "In force: retry_timeout 3 s (db1.yml:10), failsafe_mode off." */
function describeSettings(lines: readonly ExcerptLine[]): string[] {
  const texts = lines
    .flatMap(({ settings = [] }) => settings)
    .map(({ name, value, at }) => `${name} ${value}${at ? ` (${at.join(', ')})` : ''}`);
  return texts.length > 0 ? [`In force: ${[...new Set(texts)].join(', ')}.`] : [];
}

function describeNoNews(decisions: Decisions): string[] {
  const { excerpt, nodes, hasAllLevels, overflows } = decisions;
  if (!excerpt) return [];
  const isComplete = hasAllLevels && !overflows && nodes.every(({ lacksInfo }) => lacksInfo !== 'log-unread');
  const subject = isComplete ? 'The logs have' : 'The recorded part of the logs has';
  return [`${subject} no kind of line that healthy failovers lack, ${formatSpan(excerpt)} into the run.`];
}

/** What each node logged from the first step on. */
export function decisionsSection(result: RunResult, beside: readonly string[]): Section {
  const { decisions } = result;
  const { nodes = [] } = decisions ?? {};
  const ofNodes = nodes.map((one): Section => {
    const file = locateLog(result, one.node);
    const rows = one.quotes.map((quote): Row => {
      // A browser opens a text file at its top, so the link is on the file's name.
      const log = beside.includes(file) ? [' of ', { text: `${one.node}.log`, href: file, markdownHref: null }] : [];
      const line = { text: [`line ${quote.line}`, log] };
      return [formatSpan(quote), { text: [formatQuote(quote), ' ', soft([`(${formatCount(quote)}`, line, ')'])] }];
    });
    const blocks = [
      decisions && describeNode(one, decisions),
      rows.length > 0 ? { rows } : soft('It logged nothing from the first step on.'),
      one.omitted > 0 && soft(`${file} has ${plural(one.omitted, 'further message')}.`),
    ];
    return { title: one.node, blocks, foldedIn: ['html'] };
  });
  const blocks = [decisions && describeGaps(decisions, result), ofNodes];
  return { id: 'decisions', title: 'What each node decided', blocks, foldedIn: ['markdown'] };
}

function describeGaps({ nodes, overflows = [] }: Decisions, result: RunResult): Block {
  const lacks = [...Map.groupBy(nodes, ({ lacksInfo }) => lacksInfo)].map(
    ([why, same]) => why && LACKS_INFO[why].replace('NODES', () => formatList(same.map(({ node }) => node))),
  );
  const full = overflows.map(
    ({ node, fromMs }) =>
      `From ${seconds(fromMs)} s on, only ${locateLog(result, node)} has the new kinds of line of ${node}.`,
  );
  return [lacks, full];
}

/** "sync key: standby, from 14.1 s not named · tags: nofailover: true" */
function describeNode({ tags, syncKey }: NodeDecisions, time: Interval): string {
  const places = formatChanges(syncKey, time, (place) => PLACES[place]);
  const named = formatChanges(tags, time, (list) => list.join(', ') || 'none');
  return [places !== '' && `sync key: ${places}`, named !== 'none' && `tags: ${named}`].filter(Boolean).join(' · ');
}

function formatChanges<T>(all: readonly Since<T>[], { fromMs, toMs }: Interval, format: (value: T) => string): string {
  const changes = all.filter((one, index) => one.fromMs <= toMs && (all[index + 1]?.fromMs ?? Infinity) > fromMs);
  const texts = changes.map(
    (one) => `${one.fromMs > fromMs ? `from ${seconds(one.fromMs)} s ` : ''}${format(one.value)}`,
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

function formatSpan({ fromMs, toMs }: Interval): string {
  return `${[...new Set([seconds(fromMs), seconds(toMs)])].join('–')} s`;
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
