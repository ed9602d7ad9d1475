import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../judge/run-result.js';
import { partsOf, type Block } from './document/model.js';
import { joinGroups, toLines, type Screen } from './document/terminal.js';
import { hasOnlyCause, VERDICT_LABELS } from './format.js';
import { missedLimitsBlock } from './limits.js';
import { describeRun, type RunDocument } from './run-document.js';
import { chartLines } from './terminal/chart.js';
import { painter } from './terminal/checks.js';
import { clip, colorsFor, columns, LABEL_WIDTH, labelled, oneLine, wrap } from './terminal/text.js';
import type { Colors } from './terminal/text.js';

export interface SummaryOptions {
  /** Width of the terminal; only a path or a command is wider. */
  width: number;
  color: boolean;
  /** The run directory as the reader would type it. */
  runDir: string;
  /** The command that repeats the run. */
  reproduce: string;
  /** A better next command than repeating the run. */
  next?: string | null;
}

/** The whole report on a terminal: verdict first, then the evidence, then the next command. */
export function renderSummary(result: RunResult, events: readonly HistoryEvent[], options: SummaryOptions): string {
  const screen = { width: Math.max(20, options.width), color: options.color };
  const document = describeRun(result, events);
  return joinGroups([
    ...answerLines(result, document, screen),
    ...document.blocks.map((block) => toLines(block, screen)),
    nextLines(result, options, screen.width, colorsFor(screen.color)).flat(),
  ]);
}

interface Room {
  room: number;
  last: string[] | undefined;
}

/** The most lines of the brief summary without its excerpt, and the number that a failed run aims at with it. */
const BRIEF_LINES = 40;
const FAILED_LINES = 35;
/** The sections that the brief summary has if they fit, those that matter most first. */
const BRIEF_SECTIONS = ['adapted', 'way', 'routes', 'anatomy', 'data'];

/**
 * The summary that fits one screen. It ends with the answer and the report, which thus never scroll away. The nodes'
 * decisions stand above that screen, since any of their lines can be the deciding one.
 */
export function renderBriefSummary(
  result: RunResult,
  events: readonly HistoryEvent[],
  options: SummaryOptions,
): string {
  const screen = { width: Math.max(20, options.width), color: options.color };
  const c = colorsFor(screen.color);
  const document = describeRun(result, events);
  const sections = partsOf(document.blocks, 'terminal').filter((part) => 'title' in part);
  const sectionLines = (wanted: string): string[] =>
    toLines(
      sections.find(({ id }) => id === wanted),
      screen,
    );
  const [, ...paths] = nextLines(result, options, screen.width, c);
  const next = paths.flat().length <= BRIEF_LINES / 4 ? paths.flat() : (paths[0] ?? []);
  // Never cut: the user has to act on each.
  const differences = sectionLines('differences');
  let room = BRIEF_LINES - next.length - countLines([differences]);
  const excerpt = toLines(document.excerpt, screen);
  const fit = (limits: Block): string[][] => {
    const notes = document.notes.filter((group) => group !== document.excerpt);
    const shown = notes.map((group) => (group === document.limits ? limits : group));
    const essential = [sectionLines('clients'), ...answerLines(result, { ...document, notes: shown }, screen)];
    return cutToFit(essential, { room, last: essential[2 + notes.indexOf(document.causes)] }, screen);
  };
  const isFailed = result.verdict === 'fail';
  const spare = (result.verdict === 'pass' ? room : room - (BRIEF_LINES - FAILED_LINES)) - countLines([excerpt]);
  let groups = fit(isFailed ? missedLimitsBlock(result, true) : document.limits);
  // The cause explains the failure that decides. The report has the reasons of the others.
  if (isFailed && countLines(groups) > spare) groups = fit(missedLimitsBlock(result, false));
  const [clients = [], ...answer] = groups;
  room = spare - countLines(groups);
  const chart = hasOnlyCause(result) ? [] : chartLines(events, result, { ...screen, isSmall: true }, c);
  const extras = [...BRIEF_SECTIONS.map(sectionLines), chart].filter((lines) => {
    const fits = lines.length < room;
    if (fits) room -= countLines([lines]);
    return fits;
  });
  return joinGroups([...extras.toReversed(), excerpt, clients, differences, ...answer, next]);
}

/** With the empty line after each group. */
function countLines(groups: readonly string[][]): number {
  return groups.reduce((sum, { length }) => sum + (length === 0 ? 0 : length + 1), 0);
}

/** Cuts the longest groups until all fit into `room` lines, and `last` only after all others. Each keeps a few lines. */
function cutToFit(groups: readonly string[][], { room, last }: Room, { width, color }: Screen): string[][] {
  const longest = Math.max(...groups.map(({ length }) => length));
  let [most, mostOfLast] = [longest, longest];
  const findMost = (lines: string[]): number => (lines === last ? mostOfLast : most);
  const isTooLong = (): boolean => countLines(groups.map((lines) => lines.slice(0, findMost(lines)))) > room;
  while (most > 5 && isTooLong()) most--;
  while (mostOfLast > 3 && isTooLong()) most = Math.min(most, --mostOfLast);
  return groups.map((lines) => {
    const kept = findMost(lines) - 1;
    const more = colorsFor(color).dim(clip(`  … ${lines.length - kept} more lines with --verbose`, width));
    return lines.length <= kept + 1 ? lines : [...lines.slice(0, kept), more];
  });
}

/** The verdict with the headline, and the groups below it. */
function answerLines({ verdict, scenario }: RunResult, { headline, notes }: RunDocument, screen: Screen): string[][] {
  const c = colorsFor(screen.color);
  const word = VERDICT_LABELS[verdict];
  const [first = '', ...more] = wrap(`${word} ${oneLine(scenario)}: ${headline}`, screen.width);
  const head = [c.bold(painter(verdict, c)(word)) + first.slice(word.length), ...more];
  return [head, ...notes.map((group) => toLines(group, screen))];
}

/** Paths of the results, and the next command. Unless the run passed, the command keeps the stack for inspection. */
function nextLines(result: RunResult, options: SummaryOptions, width: number, c: Colors): string[][] {
  const { runDir, reproduce, next = null } = options;
  const directory = oneLine(runDir).replace(/\/+$/, '');
  // The user's own project stays anyway.
  const isKept = result.verdict === 'pass' || result.interrupted || result.projectOptions !== undefined;
  const keep = isKept || result.needsAttach || result.noCluster ? '' : ' --keep';
  const paths = [pathLines('run', directory, width, c), pathLines('report', `${directory}/report.html`, width, c)];
  // The same command would be skipped again.
  if (result.verdict === 'skipped') return [...paths, [], []];
  return [
    ...paths,
    commandLines(next === null ? 'next' : 'again', `${reproduce}${keep}`, width, c),
    next === null ? [] : commandLines('next', next, width, c),
  ];
}

/** Text to be copied stays on one line. A terminal wraps it so that it can still be copied, and a file needs no break. */
function pathLines(label: string, text: string, width: number, c: Colors): string[] {
  if (columns(text) <= width - 2 - LABEL_WIDTH) return labelled(label, text, width, c.dim);
  return [`  ${c.dim(label)}`, `${columns(text) <= width - 2 ? '  ' : ''}${oneLine(text)}`];
}

/** Breaks a command with backslashes if it is wider than the terminal but its words fit: it can still be pasted. */
function commandLines(label: string, text: string, width: number, c: Colors): string[] {
  const room = width - 2;
  // Within quotes, a backslash would become part of the argument.
  const quoted = text.match(/(?:'[^']*'|\\')+/g) ?? [];
  const fits = text.split(' ').every((word) => columns(word) <= room);
  const isBroken = columns(text) > room && fits;
  if (!isBroken) return pathLines(label, text, width, c);
  const lines = wrap(text, room, quoted);
  return [`  ${c.dim(label)}`, ...lines.map((line, index) => (index < lines.length - 1 ? `${line} \\` : line))];
}
