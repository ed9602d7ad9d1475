import { formatList } from '../../../core/words.js';
import type { Verdict } from '../../checks/result.js';
import { coded, footnote, numbers, small, soft, verdictMark } from '../document/model.js';
import type { Block, Section, Span, Table } from '../document/model.js';
import { plural } from '../../../core/units.js';
import { count, formatVersions, VERDICT_LABELS } from '../format.js';
import { Markup } from '../html/escape.js';
import { inReport } from '../result/lines.js';
import { askToRepeat } from '../retracted.js';
import { drawTrend } from './chart.js';
import type { Point, Series } from './series.js';
import {
  chooseTone,
  describeWorsening,
  formatStep,
  formatChanges,
  formatFigure,
  formatStart,
  labelVerdict,
  MOST_IN_HEADING,
  nameWorse,
} from './words.js';

/** A page folds the older rows, and a terminal leaves them out. */
const OPEN_ROWS = 7;

const STARTED = { title: 'started (UTC)', whole: true };
const VERDICT = { title: 'verdict', whole: true };
const BASELINE = { title: 'baseline', whole: true };
const BASELINE_TONES = { met: 'pass', missed: 'fail', undecided: 'inconclusive' } as const;
const RETRACTED = 'RETRACTED: it passed, but a later release of patroni-chaos found that such a pass could be wrong.';

/** The campaigns that count, each with its result. */
export function listNewestCampaigns(all: readonly Series[]): Section {
  const hasOlder = all.some(({ points }) => points.length > 1);
  // The headline and the trend have those of a single series.
  const hasFigures = all.length > 1 || !hasOlder;
  const cells = all.map(({ scenario, configuration, newest }, index) => {
    const {
      campaign: { headline },
      retraction,
    } = newest;
    // The configurations of one campaign share its result.
    const isTold = all.slice(0, index).some((other) => other.newest.path === newest.path);
    const result = retraction === undefined ? coded(headline) : `Repeat this campaign. ${retraction}`;
    return [
      verdictMark(chooseTone(newest), labelVerdict(newest)),
      [link(newest, scenario), small(configuration)],
      hasFigures && formatFigure(newest, 'p50Ms'),
      hasFigures && formatFigure(newest, 'maxMs'),
      isTold ? soft('From the same campaign as above.') : result,
      formatStart(newest),
    ];
  });
  const columns = [VERDICT, 'scenario', ...numbers('median', 'maximum'), 'result', STARTED];
  return {
    id: 'campaigns',
    title: hasOlder ? `Newest campaign${all.length > 1 ? 's' : ''}` : 'Campaigns',
    blocks: { columns, cells },
  };
}

/** The chart of a series, and a row for each of its campaigns, newest first. */
export function drawSeries(
  { scenario, configuration, points, newest, worsened }: Series,
  place: number,
  all: readonly Series[],
): Section {
  const isInHeadline = all.filter((one) => one.worsened).length === 1;
  const rows = points.toReversed();
  const older = rows.slice(OPEN_ROWS);
  // A terminal's table has no room for them.
  const changes = rows
    .slice(0, OPEN_ROWS)
    .filter((point) =>
      point === worsened ? point.changes.length > MOST_IN_HEADING : point.changes.length > 0 || point.step,
    )
    .map((point) => `${formatStart(point)}: ${describeNews(point).join('. ')}`);
  const measure = newest.isOfCuts ? 'longest harmless cut' : 'write outage';
  return {
    id: `trend-${place + 1}`,
    title: [scenario, ' ', soft(`on ${configuration}: ${measure}`)],
    blocks: [
      worsened && !isInHeadline && { text: describeWorsening(worsened), style: 'callout', tone: 'inconclusive' },
      points.length > 1 && new Markup(() => drawTrend(points)),
      tabulate(rows.slice(0, OPEN_ROWS)),
      {
        title: plural(older.length, 'older campaign'),
        foldedIn: ['html', 'markdown', 'terminal'],
        blocks: tabulate(older),
      },
      points.some(({ retraction }) => retraction !== undefined) && footnote(RETRACTED),
      { only: ['terminal'], blocks: [changes, older.length > 0 && soft(`The page has ${count(older.length)} more.`)] },
    ],
  };
}

function tabulate(points: readonly Point[]): Table {
  const cells = points.map((point): Block[] => [
    link(point, formatStart(point)),
    verdictMark(chooseTone(point), labelVerdict(point)),
    formatFigure(point, 'p50Ms'),
    formatFigure(point, 'maxMs'),
    `${count(point.rounds)}${point.busyRounds > 0 ? ` (${count(point.busyRounds)} busy)` : ''}`,
    point.baseline ? { text: point.baseline, tone: BASELINE_TONES[point.baseline] } : soft('none'),
    inReport([
      describeNews(point).map((text) => ({ text, tone: point.step?.isWorse ? 'inconclusive' : undefined })),
      point.campaign.versions ? small(formatVersions(point.campaign.versions)) : false,
    ]),
  ]);
  const columns = [STARTED, VERDICT, ...numbers('median', 'maximum', 'rounds'), BASELINE, 'changes and versions'];
  return { columns, cells };
}

function describeNews(point: Point): string[] {
  return [
    ...(point.step ? [`Median ${formatStep(point)} than before`] : []),
    ...(point.changes.length > 0 ? [`Changed: ${formatChanges(point)}`] : []),
  ];
}

function link({ path, hasReport }: Point, text: string): Span {
  return { text, href: hasReport ? `${path}/report.html` : undefined };
}

/** How the campaigns went, for the headline of an index. What has got worse comes first. */
export function describeCampaigns(all: readonly Series[]): string {
  const [only, ...others] = all;
  if (!only) return '';
  const worsened = all.flatMap((series) => series.worsened ?? []);
  const retracted = all.filter(({ newest }) => newest.retraction !== undefined).length;
  const passed = count(all.filter(({ newest }) => newest.verdict === 'pass').length);
  const names = formatList(worsened.map(({ campaign }) => campaign.scenario));
  return [
    worsened.length > 1
      ? `${count(worsened.length)} series got worse, of ${names}.`
      : worsened.map(describeWorsening).join(),
    others.length > 0
      ? `The newest campaign passed in ${passed} of ${count(all.length)} series.`
      : describeNewest(only),
    retracted > 0 && askToRepeat(retracted, 'campaign'),
  ]
    .filter(Boolean)
    .join(' ');
}

function describeNewest({ points, newest, worsened }: Series): string {
  const { verdict, baseline, figures, isOfCuts } = newest;
  const before = points.at(-2);
  if (!before) return `${verdict === 'pass' ? 1 : 0} of 1 campaign passed.`;
  const outcome = {
    pass: baseline === 'met' ? 'met its baseline' : 'passed, without a baseline',
    fail: baseline === 'missed' ? 'missed its baseline' : 'failed',
    error: 'ended with an error',
  }[verdict as string];
  const what = isOfCuts ? 'The longest harmless cut was' : 'Writes were down for';
  const medians =
    figures && before.figures && !worsened
      ? ` ${what} ${formatFigure(newest, 'p50Ms')}, after ${formatFigure(before, 'p50Ms')} in the one before.`
      : '';
  return `The newest of ${count(points.length)} campaigns ${outcome ?? 'is inconclusive'}.${medians}`;
}

/** The verdict of an index, unless it is a pass that would hide a series which has got worse. */
export function labelIndex(verdict: Verdict, all: readonly Series[]): { label: string; tone: Verdict } {
  const worsened = all.flatMap((series) => series.worsened ?? []);
  if (verdict !== 'pass' || worsened.length === 0) return { label: VERDICT_LABELS[verdict], tone: verdict };
  return { label: nameWorse(worsened.some(({ isOfCuts }) => isOfCuts)), tone: 'inconclusive' };
}
