import { coded, footnote, numbers, small, soft, verdictMark } from '../document/model.js';
import type { Block, Section, Span, Table } from '../document/model.js';
import { count, formatCount, formatVersions } from '../format.js';
import { Markup } from '../html/escape.js';
import { inReport } from '../result/lines.js';
import { askToRepeat } from '../retracted.js';
import { drawTrend } from './chart.js';
import type { Point, Series } from './series.js';
import { formatChanges, formatFigure, formatStart, labelVerdict } from './words.js';

/** A page folds the older rows, and a terminal leaves them out. */
const OPEN_ROWS = 7;

const STARTED = { title: 'started (UTC)', whole: true };
const VERDICT = { title: 'verdict', whole: true };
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
      verdictMark(newest.verdict, labelVerdict(newest)),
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
export function drawSeries({ scenario, configuration, points, newest }: Series, place: number): Section {
  const rows = points.toReversed();
  const older = rows.slice(OPEN_ROWS);
  // A terminal's table has no room for them.
  const changes = rows
    .slice(0, OPEN_ROWS)
    .map((point) => point.changes.length > 0 && `Changed on ${formatStart(point)}: ${formatChanges(point)}`);
  const measure = newest.isOfCuts ? 'longest harmless cut' : 'write outage';
  return {
    id: `trend-${place + 1}`,
    title: [scenario, ' ', soft(`on ${configuration}: ${measure}`)],
    blocks: [
      points.length > 1 && new Markup(() => drawTrend(points)),
      tabulate(rows.slice(0, OPEN_ROWS)),
      {
        title: formatCount(older.length, 'older campaign'),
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
    verdictMark(point.verdict, labelVerdict(point)),
    formatFigure(point, 'p50Ms'),
    formatFigure(point, 'maxMs'),
    `${count(point.rounds)}${point.busyRounds > 0 ? ` (${count(point.busyRounds)} busy)` : ''}`,
    inReport([
      point.changes.length > 0 && { text: `Changed: ${formatChanges(point)}`, tone: 'inconclusive' },
      point.campaign.versions ? small(formatVersions(point.campaign.versions)) : false,
    ]),
  ]);
  const columns = [STARTED, VERDICT, ...numbers('median', 'maximum', 'rounds'), 'versions'];
  return { columns, cells };
}

function link({ path, hasReport }: Point, text: string): Span {
  return { text, href: hasReport ? `${path}/report.html` : undefined };
}

/** How the campaigns went, for the headline of an index. */
export function describeCampaigns(all: readonly Series[]): string {
  const [only, ...others] = all;
  if (!only) return '';
  const passed = count(all.filter(({ newest }) => newest.verdict === 'pass').length);
  const retracted = all.filter(({ newest }) => newest.retraction !== undefined).length;
  const repeat = retracted === 0 ? '' : ` ${askToRepeat(retracted, 'campaign')}`;
  if (others.length > 0) return `The newest campaign passed in ${passed} of ${count(all.length)} series.${repeat}`;
  const { points, newest } = only;
  const before = points.at(-2);
  if (!before) return `${passed} of 1 campaign passed.${repeat}`;
  const outcome = { pass: 'passed', fail: 'failed', error: 'ended with an error' }[newest.verdict as string];
  const medians =
    newest.figures && before.figures
      ? ` Its median is ${formatFigure(newest, 'p50Ms')}, after ${formatFigure(before, 'p50Ms')} in the one before.`
      : '';
  return `The newest of ${count(points.length)} campaigns ${outcome ?? 'is inconclusive'}.${medians}${repeat}`;
}
