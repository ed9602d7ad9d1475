import { formatDuration } from '../../core/units.js';
import { SCENARIO_BY_DRILL } from '../../scenario/file/suggest.js';
import { coded, small, type Block, type Section, type Span } from '../../verdict/report/document/model.js';
import { formatOutage } from '../../verdict/report/format.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import { allDrills, type AuditResult, type DrillOutcome, type Measure } from '../result.js';
import { axisMsOf, describeCompared, drawDrills } from './drill-chart.js';
import { drillRows, measureOf, nameOfComparison, type DrillRow } from './drill-rows.js';
import { describeDrill, qualify, DRILL_TONES, formatDrillState, formatWithWorst, linkToRuns } from './words.js';

/** All drills at a glance: the chart, or in Markdown the table with bars. */
export function overviewSection(result: AuditResult): Section {
  const blocks: Block = [
    drawDrills(drillRows(result), result.rtoMs, nameOfComparison(result)),
    { only: ['markdown'], blocks: table(result, true) },
  ];
  return { id: 'overview', title: 'What each failure cost', blocks };
}

/** The numbers behind the chart. A terminal is too narrow for the table. */
export function tableSection(result: AuditResult): Section {
  const list = drillRows(result).map(({ drill }) =>
    coded(`${drill.name}: ${formatDrillState(drill.state)}, ${describeDrill(drill)}`),
  );
  const blocks: Block = [
    { only: ['html'], blocks: table(result, false) },
    { only: ['terminal'], blocks: { list } },
  ];
  return { id: 'drills', title: 'All drills', blocks };
}

/** The drills that were not planned, were refused, or are still to come. */
export function leftOutSection(result: AuditResult): Section {
  const unrun = result.state === 'static' ? [] : allDrills(result).filter(({ run }) => run === null);
  const all = [
    ...(result.record?.leftOut ?? []),
    ...unrun.map(({ name, reason = 'Not run yet.' }) => ({ name, reason })),
  ];
  return { id: 'left-out', title: 'Left out', blocks: { list: byReason(all) } };
}

/** One line for each reason, with the names that share it. */
export function byReason(all: readonly { name: string; reason: string }[]): Span[] {
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, same]) =>
    coded(`${same.map(({ name }) => name).join(', ')}: ${reason}`),
  );
}

const COLUMNS: readonly [title: string, cell: (drill: DrillOutcome) => Block][] = [
  ['writes down', (drill) => cellOf(drill, ['outage', 'hang', 'unanswered', 'misroutes', 'no-route'])],
  ['further outages', furtherOutages],
  ['reads down', reads],
  ['lost', (drill) => cellOf(drill, ['loss'])],
  ['on a second primary', (drill) => cellOf(drill, ['split-brain'])],
  ['the cluster afterwards', (drill) => cellOf(drill, ['stuck', 'no-cluster', 'no-lead', 'failover', 'failed-check'])],
];

function table(result: AuditResult, withBars: boolean): Block {
  const { rtoMs } = result;
  const rows = drillRows(result);
  const axisMs = axisMsOf(rows, rtoMs);
  const columns = [
    ...['drill', '', ''].map((title) => ({ title, whole: true })),
    ...COLUMNS.map(([title]) => title),
    nameOfComparison(result),
  ];
  const cells = rows.map((row): Block[] => [
    { text: [linkToRuns(row.drill), withBars ? [' ', small(row.drill.title)] : []] },
    { text: formatDrillState(row.drill.state), tone: DRILL_TONES[row.drill.state] ?? 'inconclusive' },
    withBars && textBar(row, axisMs, rtoMs),
    ...COLUMNS.map(([, cell]) => cell(row.drill)),
    row.compared ? describeCompared(row.compared) : false,
  ]);
  const open = rows.flatMap(({ drill: { name, reason } }) => (reason === undefined ? [] : { name, reason }));
  const legend =
    withBars && rtoMs !== null && rows.length > 0 && small('A bar is the write outage at its worst, and ┃ the RTO.');
  return [{ columns, cells }, legend, { list: byReason(open) }, listScenarios(rows)];
}

/** The names under which `run` has the failures of these drills. */
function listScenarios(rows: readonly DrillRow[]): Block {
  const cells = rows.flatMap(({ drill: { name } }) => {
    const scenario = SCENARIO_BY_DRILL.get(name);
    return scenario ? [[name, coded(`\`patroni-chaos run ${scenario}\``)]] : [];
  });
  return {
    title: 'The same failures as scenarios',
    foldedIn: ['html', 'markdown'],
    blocks: cells.length > 0 && { columns: ['drill', 'scenario'], cells },
  };
}

/** In characters. */
const BAR = 16;

function textBar({ drill }: DrillRow, axisMs: number, rtoMs: number | null): Block {
  const outage = measureOf(drill.measures, 'outage');
  if (!outage) return false;
  const cellsOf = (ms: number): number => Math.min(BAR, Math.ceil((ms / axisMs) * BAR));
  const limit = rtoMs === null ? BAR : Math.min(BAR - 1, cellsOf(rtoMs));
  // Rounding must not hide that an outage is beyond the mark.
  const filled = Math.max(cellsOf(outage.worstMs ?? outage.value), outage.misses && rtoMs !== null ? limit + 1 : 0);
  const bar = '█'.repeat(filled).padEnd(BAR, '░');
  return { text: rtoMs === null ? bar : `${bar.slice(0, limit)}┃${bar.slice(limit)}`, style: 'code' };
}

/** The measure of the first kind, and the harms of the others. */
function cellOf({ measures }: DrillOutcome, [main, ...others]: readonly [HarmKind, ...HarmKind[]]): Block {
  const own = measureOf(measures, main);
  const harms = [main, ...others].flatMap((kind) => measureOf(measures, kind) ?? []).filter(({ isHarm }) => isHarm);
  const tone = harms.some(({ misses }) => misses) ? 'fail' : 'inconclusive';
  if (harms.length > 0 && main === 'stuck') return { text: harms.map(({ text }) => text).join('; '), tone };
  if (harms.length > 0) {
    const texts = [own && describeAmount(own), ...harms.filter((one) => one !== own).map(({ text }) => text)];
    return { text: texts.filter(Boolean).join('; '), tone };
  }
  const all = measures.filter(({ kind }) => kind === main || others.includes(kind));
  if (all.some(({ doubt }) => doubt !== undefined)) return { text: 'unknown', tone };
  if (main !== 'stuck') return own ? describeAmount(own) : '';
  if (own?.node !== undefined) return `healthy, ${own.short}`;
  return all.length > 0 ? 'healthy' : '';
}

function describeAmount(measure: Measure): string {
  return [qualify(formatWithWorst(measure), measure), measure.isForced && 'forced', measure.erased]
    .filter(Boolean)
    .join(', ');
}

function furtherOutages({ measures }: DrillOutcome): Block {
  const further = measureOf(measures, 'outage')?.further;
  if (!further) return false;
  return `${further.count} (${formatDuration(further.totalMs)}${further.count > 1 ? ' in all' : ''})`;
}

function reads({ readOutage, measures }: DrillOutcome): Block {
  const lasting = measureOf(measures, 'read-outage');
  if (lasting?.isHarm) return { text: lasting.short, tone: 'inconclusive' };
  if (!readOutage) return false;
  const stale = measureOf(measures, 'stale-reads');
  const length =
    readOutage.ms === null ? 'never back' : `${readOutage.end ? 'at least ' : ''}${formatOutage(readOutage.ms)}`;
  if (stale?.isHarm) return { text: `${length}; ${stale.text}`, tone: 'inconclusive' };
  return { text: length, tone: readOutage.ms === null ? 'inconclusive' : undefined };
}
