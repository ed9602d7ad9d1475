import { formatStamp, type VersionStamp } from '../../../core/harness-version.js';
import { coded, numbers, small, soft, strong, verdictMark } from '../document/model.js';
import type { Block, Card, Document, Section, Span } from '../document/model.js';
import { plural } from '../../../core/units.js';
import { count, duration, formatVersions, VERDICT_LABELS } from '../format.js';
import { clusterSection } from '../cluster-section.js';
import { listServiceChecklists } from '../service-checklist.js';
import { TREND_STYLE } from '../trend/chart.js';
import { drawSeries, labelIndex, listNewestCampaigns } from '../trend/section.js';
import type { Cell } from './cells.js';
import { describeActions, listItems } from './checklist.js';
import { isCore } from './core-tag.js';
import { nameRow, tabulatePromises } from './promises.js';
import { runIndex, verdictOf, type Found, type FoundRun, type Group, type Row, type RunIndex } from './run-index.js';
import { describeSubject, formatLimits, isAcceptanceTest, listDifferences, nameConfiguration } from './subject.js';
import {
  describeEarlier,
  describeSpan,
  headlineOf,
  isPassAssumed,
  sumDurations,
  surroundings,
  totals,
} from './totals.js';
import { formatLength } from '../lower-bounds.js';
import { CHART_STYLE, drawChart, type Comparison } from './chart.js';
import { CALCULATED } from '../../explain/load-outages.js';
import { tabulateChanges } from './changes.js';

/** The tables of all groups have the same columns. */
const STYLE = `${TREND_STYLE}${CHART_STYLE}h2 .soft{font-weight:400;font-size:14px;margin-left:4px}#surroundings th,#campaigns :is(th,a){white-space:nowrap}
[id^=runs] table{table-layout:fixed}[id^=runs] th:nth-child(1){width:126px}[id^=runs] th:nth-child(2){width:26%}
td .rows{margin:0;gap:0 8px;grid-template-columns:72px 1fr;font-size:13px}
td:first-child>b{white-space:nowrap;font-size:13px}td>span{font-weight:600}td p,td .legend{margin:0}
td details{font-size:13px}td summary{color:var(--soft)}#open p{margin:4px 0 0}#open td:nth-child(2){min-width:180px}
@media screen and (max-width:720px){#open td:nth-child(2){min-width:0}
:is([id^=runs],#open) .stack td:nth-child(2)::before{display:none}}
@media print{.cards{grid-template-columns:repeat(5,1fr)}td details{display:none}[id^=runs] th:nth-child(1){width:84px}
:is([id^=runs],#differences) :is(td,th,dt,.rows,.legend,b){font-size:10px!important}td .rows{grid-template-columns:58px 1fr;gap:0 4px}}
`;

const LEGEND =
  'outage: how long writes were down. lost: acknowledged writes that no member has at the end; direct ' +
  'writes to a node are counted apart. stale: writes acknowledged by a second primary. rejoin: from the heal until the member that was hit streams again.';

/** What an audit or a game day puts on top of the index of its runs. */
interface Top {
  aboveChart: Block;
  belowChart: Block;
  comparison: Comparison;
}

/** index.html and index.md of many runs, with links to their reports. What did not pass comes first, and is not folded. */
export function indexPage(found: readonly Found[], stamp: VersionStamp = {}, top?: Top): Document {
  const index = runIndex(found);
  const { verdict, rows, groups, series, gaps } = index;
  const machines = {
    columns: ['versions', 'profile', 'machine', 'kept up', ...numbers('runs')],
    cells: surroundings(index).map((one) => [one.versions, one.profile, one.machine, one.keptUp, count(one.runs)]),
  };
  const badge = labelIndex(verdict, series);
  const results = rows.map(({ result }) => result);
  const scopes = new Set(results.flatMap(({ scope }) => (scope === undefined ? [] : `a copy of ${scope}`)));
  const name = isAcceptanceTest(results) ? `Patroni acceptance test, ${plural(rows.length, 'run')}` : '';
  return {
    title: `${badge.label} ${name || nameContents(index)}`,
    verdict: badge,
    subject: [
      name && [strong(name), ' '],
      soft([...scopes, describeSpan(index), ...formatStamp(stamp)].filter(Boolean).join(' · ')),
    ],
    headline: [headlineOf(index), !top && describeFirstMiss(index)].filter(Boolean).join(' '),
    blocks: [
      tabulateChanges(index.changes),
      top ? top.aboveChart : rows.length > 0 && { cards: cards(index) },
      (top ?? name) !== '' && {
        id: 'overview',
        title: 'What each failure cost',
        blocks: drawChart(rows, top?.comparison),
      },
      top ? top.belowChart : listPromises(rows),
      describeSubject(results),
      listServiceChecklists(rows, (row) => linkToRun(row)),
      openRuns(index),
      listNewestCampaigns(series),
      series.map((one, place) => one.points.length > 1 && drawSeries(one, place, series)),
      gaps.map(({ path, why }) => small(`${path} is in no trend. Its ${why}`)),
      groups.map((one, place) => group(one, place, rows)),
      !top && clusterSection(results.map((result) => ({ name: nameConfiguration(result), table: result.understood }))),
      listDifferences(results),
      { id: 'surroundings', title: 'Versions and machine', foldedIn: ['html', 'markdown'], blocks: machines },
      rows.length > 0 && small(`${LEGEND} ${describeEarlier(index)}`),
    ],
    style: STYLE,
  };
}

function nameContents({ rows, series, changes }: RunIndex): string {
  if (rows.length > 0 || series.length + changes.length === 0) return plural(rows.length, 'run');
  return series.length > 0 ? 'campaigns' : plural(changes.length, 'change');
}

/** A heading is quoted alone, so it names the gravest miss, with its limit. It has told of retractions. */
function describeFirstMiss({ open }: RunIndex): string | undefined {
  const first = open.find(({ isPlanted, isRetracted }) => !isPlanted && !isRetracted)?.result;
  return first && `${first.scenario}: ${first.headline}`;
}

function listPromises(rows: readonly Row[]): Block {
  const link = (row: Row): Block => [linkToRun(row, nameRow(row)), small(describeVariant(row, rows))];
  return rows.filter(({ result }) => isCore(result)).length > 1 && tabulatePromises(rows, link);
}

function cards(index: RunIndex): Card[] {
  const { acknowledged, lost, lostBeyond, stale, staleBeyond, longest, ...more } = totals(index);
  const { erased, hasOpenOutage, unmeasured } = more;
  const { elapsedMs, totalMs } = sumDurations(index);
  const isSideBySide = duration(elapsedMs) !== duration(totalMs);
  const ofErased = erased > 0 ? `; ${plural(erased, 'direct write')} erased` : '';
  const runs = index.rows.filter(({ isPlanted }) => !isPlanted);
  const apart = runs.length < index.rows.length ? ', without the planted bugs' : '';
  const measured = formatLength(longest?.ms, hasOpenOutage);
  const tone = runs.every(({ isAsExpected }) => isAsExpected) ? undefined : 'fail';
  return [
    { name: 'passed', value: formatPassed(runs), note: 'runs', tone },
    {
      name: 'longest write outage',
      value: longest ? (longest.worst ?? measured) : unmeasured > 0 ? 'unknown' : 'none',
      note: [
        longest?.scenario,
        longest?.worst && `${CALCULATED}; ${measured} measured`,
        unmeasured > 0 && `not measured in ${plural(unmeasured, 'run')}`,
      ]
        .filter(Boolean)
        .join('; '),
      tone: longest?.isMissed ? 'fail' : undefined,
    },
    beyondCard('writes lost', lost, lostBeyond, `of ${count(acknowledged)} acknowledged${ofErased}${apart}`),
    beyondCard('stale writes', stale, staleBeyond, `acknowledged by a second primary${apart}`),
    {
      name: 'time',
      value: duration(elapsedMs),
      note: isSideBySide ? `side by side, for ${duration(totalMs)} of runs` : 'one run after another',
    },
  ];
}

function formatPassed(rows: readonly Row[]): string {
  return `${count(rows.filter(({ isAsExpected }) => isAsExpected).length)} of ${count(rows.length)}`;
}

/** A sum that is bad only if some runs are `beyond` what their scenarios allow. */
function beyondCard(name: string, value: number, beyond: number, note: string): Card {
  const bounds = beyond === 0 ? 'within bounds' : `beyond bounds in ${plural(beyond, 'run')}`;
  const tone = beyond > 0 ? 'fail' : undefined;
  return { name, value: count(value), note: value === 0 ? note : `${note}, ${bounds}`, tone };
}

/** Each run that is not as expected, with its cause and the action for on-call. */
function openRuns({ open, unreadable }: RunIndex): Section {
  const cause = ({ isPlanted, result }: Row): Block => [
    isPlanted ? 'This bug was planted and not found.' : (result.cause ?? result.headline),
    result.restart?.text,
    result.remedy !== undefined && soft([strong('Remedy.'), ' ', coded(result.remedy)]),
    result.act ? soft([strong('On call.'), ' ', coded(result.act)]) : false,
  ];
  const cells = [
    ...unreadable.map(({ path, why }) => [verdictMark('error'), path, coded(why)]),
    ...open.map((row) => [verdictMark(verdictOf(row)), linkToRun(row), cause(row)]),
  ];
  return { id: 'open', title: 'Did not pass', blocks: { columns: ['', 'scenario', 'cause'], cells } };
}

/** What tells a row from the other rows of its scenario; empty if there are none. */
function describeVariant({ result }: Row, all: readonly Row[]): string {
  const same = all.map((row) => row.result).filter(({ scenario }) => scenario === result.scenario);
  const parts: ((one: Row['result']) => string)[] = [
    nameConfiguration,
    (one) => formatLimits(one) || 'no limits',
    (one) => formatVersions(one.versions),
  ];
  return parts
    .filter((describe) => same.some((other) => describe(other) !== describe(result)))
    .map((describe) => describe(result))
    .join(' · ');
}

function group({ title, rows }: Group, place: number, all: readonly Row[]): Section {
  const cells = rows.map((row): Block[] => {
    const { result, isPlanted, isAsExpected } = row;
    const earlier = row.earlier.map((run) => [' ', linkToRun(run, VERDICT_LABELS[run.result.verdict])]);
    const onCall: Block = { title: 'on call', foldedIn: ['html'], blocks: coded(result.act ?? '') };
    const items = listItems(result);
    return [
      [
        isPlanted && isAsExpected ? verdictMark('pass', 'FOUND') : verdictMark(result.verdict),
        isPassAssumed(row) && small({ text: 'if restarted', tone: 'inconclusive' }),
      ],
      [
        linkToRun(row),
        result.title,
        small(describeVariant(row, all)),
        small(describeActions(result)),
        result.restart && small({ text: result.restart.text, tone: 'inconclusive' }),
        onCall,
        earlier.length > 0 && small(['earlier:', earlier]),
      ],
      { rows: items.map(({ label, expected }) => [label, coded(expected)]) },
      { rows: items.map(({ label, measured }) => [label, cellText(measured)]) },
    ];
  });
  return {
    id: `runs-${place + 1}`,
    title: [title, ' ', soft(`(${formatPassed(rows)})`)],
    foldedIn: ['markdown'],
    blocks: { columns: ['verdict', 'what was done', 'expected', 'measured'], cells },
  };
}

/** Plain text if the run has no report. */
export function linkToRun({ path, hasReport, result }: FoundRun, text = result.scenario): Span {
  return { text, href: hasReport ? `${path}/report.html` : undefined };
}

/** A value, coloured by its state, with its note. */
export function cellText({ value, note, state }: Cell): Span {
  const tone = ({ bad: 'fail', warn: 'inconclusive', '': undefined } as const)[state];
  return { text: [{ text: value, tone }, note && [' ', small(note)]] };
}
