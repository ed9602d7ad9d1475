import { formatBound } from '../../../core/units.js';
import { duration } from '../../../verdict/report/format.js';
import { tickLabel, ticksOf } from '../../../verdict/report/shape/window.js';
import { cell, clip, columns, oneLine, wrap, type Colors } from '../../../verdict/report/terminal/text.js';
import { formatRange, formatStatistic } from '../format-measures.js';
import { PART_LABELS, type Bar, type Chart, type PartName } from './bars.js';

/** Each part has a character of its own, so that the chart can be read without colours. */
const STYLES: Readonly<
  Record<PartName, readonly [string, 'dim' | 'blue' | 'yellow' | 'green' | 'magenta' | 'cyan' | 'red']>
> = {
  other: ['▚', 'dim'],
  detection: ['█', 'blue'],
  election: ['▒', 'yellow'],
  promotion: ['▓', 'green'],
  routing: ['░', 'magenta'],
  client: ['▪', 'cyan'],
  open: ['╳', 'red'],
  cut: ['▇', 'blue'],
};
const LIMIT = '┃';
/** With less room for the bars, each name and figure gets a line of its own. */
const NARROWEST = 30;

/** The name of a part in the legend. With one bar, it also has its length. */
export function labelPart(name: PartName, { bars }: Chart): string {
  const parts = bars.length === 1 ? (bars[0]?.parts ?? []) : [];
  const ms = parts.length > 1 ? parts.find((part) => part.name === name)?.ms : undefined;
  return ms === undefined ? PART_LABELS[name] : `${PART_LABELS[name]} ${duration(ms)}`;
}

/** The chart in characters: for each bar its parts and its median, and below them the spread of its rounds. */
export function drawChartLines(chart: Chart, width: number, c: Colors): string[] {
  const { bars, toMs } = chart;
  const texts = bars.map(({ name, distribution: found }) => ({
    name: oneLine(name),
    median: found ? formatStatistic(found, 'p50Ms') : 'no round counts',
    range: found ? formatRange(found) : '',
  }));
  const longest = (all: string[]): number => Math.max(...all.map(columns));
  const nameWidth = bars.length > 1 ? longest(texts.map(({ name }) => name)) + 2 : 0;
  const beside = width - 4 - longest(texts.flatMap(({ median, range }) => [median, range]));
  const isStacked = beside - nameWidth < NARROWEST;
  const margin = isStacked ? 0 : nameWidth;
  const room = Math.min(80, isStacked ? width - 2 : beside - nameWidth);
  const indent = ' '.repeat(2 + margin);
  const rows = bars.flatMap((bar, index) => {
    const { name = '', median = '', range = '' } = texts[index] ?? {};
    const [upper, lower] = drawBar(bar, room, toMs, c);
    if (!isStacked) return [`  ${cell(name, margin)}${upper}  ${c.bold(median)}`, `${indent}${lower}  ${c.dim(range)}`];
    const title = wrap(`${name && `${name}: `}${median}${range && ` (${range})`}`, width - 2);
    return [...title.map((line) => `  ${line}`), indent + upper, indent + lower];
  });
  return [
    c.dim(indent + drawAxis(room, toMs, width - indent.length)),
    ...rows.map((line) => line.trimEnd()),
    ...drawLegend(chart, width - 2, c).map((line) => `  ${line}`),
  ];
}

function drawBar({ parts, dots, limitMs, worstMs }: Bar, room: number, toMs: number, c: Colors): [string, string] {
  const place = (ms: number): number => Math.min(room - 1, Math.floor((ms / toMs) * room));
  const [upper, lower] = [Array<string>(room).fill(' '), Array<string>(room).fill(' ')];
  let fromMs = 0;
  for (const { name, drawnMs: ms } of parts) {
    const [character, color] = STYLES[name];
    upper.fill(c[color](character), Math.round((fromMs / toMs) * room), Math.round(((fromMs + ms) / toMs) * room));
    fromMs += ms;
  }
  lower.fill(c.dim('─'), place(dots[0]?.ms ?? 0), place(dots.at(-1)?.ms ?? 0));
  if (limitMs !== undefined && limitMs < toMs) upper[place(limitMs)] = lower[place(limitMs)] = LIMIT;
  if (worstMs !== undefined) lower[place(worstMs)] = '◇';
  for (const { ms, round } of dots) lower[place(ms)] = round.verdict === 'fail' ? c.red('•') : '•';
  return [upper.join(''), lower.join('')];
}

function drawAxis(room: number, toMs: number, width: number): string {
  return ticksOf({ fromMs: 0, toMs }, Math.floor(room / 8))
    .reduce((line, ms) => {
      const next = line.padEnd(Math.floor((ms / toMs) * room)) + tickLabel(ms);
      return next.length <= width && line.length <= Math.floor((ms / toMs) * room) ? `${next} ` : line;
    }, '')
    .trimEnd();
}

function drawLegend(chart: Chart, width: number, c: Colors): string[] {
  const limitsMs = new Set(
    chart.bars.flatMap(({ limitMs }) => (limitMs !== undefined && limitMs < chart.toMs ? limitMs : [])),
  );
  const keys = [
    ...chart.parts.map((name) => [c[STYLES[name][1]](STYLES[name][0]), labelPart(name, chart)]),
    ['•', 'a round'],
    ...(chart.bars.some(({ worstMs }) => worstMs) ? [['◇', 'at worst']] : []),
    ...(limitsMs.size > 0 ? [[LIMIT, `limit ${[...limitsMs].map(formatBound).join(' or ')}`]] : []),
  ];
  return keys.reduce<string[]>((lines, [key = '', text = '']) => {
    const item = `${key} ${c.dim(clip(text, width - 2))}`;
    const joined = `${lines.at(-1)}  ${item}`;
    return lines.length > 0 && columns(joined) <= width ? [...lines.slice(0, -1), joined] : [...lines, item];
  }, []);
}
