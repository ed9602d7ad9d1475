import { conditionsSection } from '../../../verdict/report/conditions.js';
import {
  fold,
  numbers,
  small,
  soft,
  strong,
  verdictMark,
  type Block,
  type Document,
  type Section,
  type Text,
} from '../../../verdict/report/document/model.js';
import { duration, formatDate, range, VERDICT_LABELS } from '../../../verdict/report/format.js';
import { type Attempt, type CampaignResult, type Distribution, type Measure, type Round } from '../campaign.js';
import {
  describeCause,
  findJudgedChange,
  type Compared,
  formatBounds,
  formatShift,
  formatShiftInterval,
  formatStatistic,
  formatP,
  formatRoundOutages,
  MEASURE_LABELS,
} from '../format-measures.js';
import { summarizeCampaign } from '../headline.js';
import { nameCell, nameValue } from '../names.js';
import { asCounted } from '../hosts.js';
import { findOutageLimitMs } from '../limits.js';
import { conditionsOfRounds, isBusy } from '../round.js';
import { describeShortfall, supportsP95 } from '../sample-size.js';
import { excludesZero } from '../stats/quantile.js';
import type { Summary } from '../stats/summary.js';
import type { Shift } from '../stats/shift.js';
import { clientTable } from './clients.js';
import { commandOf } from './command.js';
import { describeCampaignData } from './data.js';
import { CHART_STYLE, drawChart } from './chart.js';
import { PART_LABELS, summarizeParts } from './bars.js';
import { tabulateChanges } from './delta-rows.js';
import { listEntries, type Entry } from './entries.js';
import { drawCampaign, listOpenRounds } from './result.js';
import { drawClusters, tabulateDifferences } from './setup-rows.js';
import { describeMethod } from './notes.js';
import { campaignRoutes } from './routes.js';
import { STRIP_STYLE } from './strip.js';
import { differencesSection } from '../../../verdict/report/differences.js';
import { PHASES } from '../../../verdict/model/phases.js';
import { ROLE_NAMES } from '../../../verdict/report/hit-hosts.js';

export const CAMPAIGN_STYLE = `${CHART_STYLE}${STRIP_STYLE}li{margin:0 0 6px}
#rounds th,#rounds td{overflow-wrap:normal;white-space:nowrap}#rounds th{white-space:normal}
@media print{#rounds td{white-space:normal;font-size:12px}}
@media screen and (max-width:720px){#rounds td{white-space:normal;overflow-wrap:anywhere}#rounds a{display:inline-block;padding:4px 0}
:is(#rounds,#distributions,#effects,#comparison) .stack td:not(:empty){display:inline-block;margin-right:14px}}
`;

/** report.html and report.md. `scenario` is the scenario's argument on the command line. */
export function campaignPage(all: CampaignResult, scenario = all.scenario, directory?: string): Document {
  const result = asCounted(all);
  const { verdict, counts, hosts } = result;
  const entries = listEntries([result]);
  const summary = summarizeCampaign(result);
  const { measurements, sizes, rows, setup, context } = drawCampaign(entries, summary, { directory });
  // On a narrow screen, the changed lines would stand below all rows that passed.
  const { changed = [], others = [] } = Object.groupBy(rows, ([name]) => (name === 'Changed' ? 'changed' : 'others'));
  const details: Section[] = [
    { id: 'comparison', title: 'Against the baseline', blocks: comparisonOf(result) },
    { id: 'effects', title: 'Effect of each setting', blocks: effectsOf(result) },
    { id: 'distributions', title: 'Statistics and predictions', blocks: distributions(result, entries) },
    { id: 'rounds', title: 'Rounds', blocks: rounds(result) },
    { id: 'data', title: 'Data and recovery work', blocks: describeCampaignData(result) },
    { id: 'hosts', title: 'Hosts', blocks: { list: hosts.map(({ sentence }) => sentence) } },
    tabulateDifferences(entries),
    conditionsSection({ conditions: conditionsOfRounds(result) }),
    { id: 'repeat', title: 'To repeat it', blocks: { code: [commandOf(result, scenario)] } },
  ];
  return {
    title: `${VERDICT_LABELS[verdict]} ${result.scenario}, ${counts.done} rounds`,
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: [strong(result.scenario), ' ', soft(result.title)],
    headline: summary.headline,
    notes: [drawChart(entries), { rows: changed }, measurements, sizes, { rows: [...others, ...setup] }],
    blocks: [
      context,
      differencesSection(result),
      openRoundsSection(entries),
      drawClusters(entries),
      { id: 'clients', title: 'Clients', blocks: clientTable(result) },
      { id: 'routes', title: 'Routes', blocks: campaignRoutes(result) },
      tabulateChanges([result]),
      details.map(fold),
    ],
    style: CAMPAIGN_STYLE,
  };
}

/** The first rounds that did not pass. */
export function openRoundsSection(entries: readonly Entry[]): Section {
  return { id: 'open', title: 'Rounds that did not pass or count', blocks: listOpenRounds(entries) };
}

/**
 * The changes that have an interval. The phases of the write outage are listed only to explain a change of it: among so
 * many intervals, one often excludes zero by chance.
 */
function listChanges(compared: Compared): (Shift & { measure: Measure })[] {
  const total = findJudgedChange(compared);
  const parts = total && excludesZero(total.interval) ? PHASES : (['rejoin'] as const);
  const all = [
    { change: total, measure: compared.medians?.measure ?? compared.measure },
    ...parts.map((measure) => ({ change: compared.changes[measure], measure })),
  ];
  return all.flatMap(({ change, measure }) => (change?.interval.low == null ? [] : { ...change, measure }));
}

function effectsOf(result: CampaignResult): Block {
  const { effects } = result;
  const cells = effects.flatMap(({ setting, from, to, ...effect }) =>
    (effect.noAnswer ? [] : listChanges(effect)).map(({ measure, ...change }) => [
      `${nameValue(setting, from)} → ${to}`,
      MEASURE_LABELS[measure],
      formatShift(change),
      formatShiftInterval(change),
    ]),
  );
  const columns = ['setting', 'of', ...numbers('difference', '95 % CI')];
  return [
    { list: effects.map(({ sentence }) => sentence) },
    cells.length > 0 && [{ columns, cells }, small(describeMethod([result]))],
  ];
}

function comparisonOf(result: CampaignResult): Block {
  const { comparison, analysis } = result;
  if (!comparison) return false;
  const { cells, baseline, baselineStartedAt, maxRegression, outcome } = comparison;
  const rows = cells.flatMap(({ cell, ...compared }) =>
    listChanges(compared).map(({ measure, ...change }) => {
      const now = analysis.find((one) => one.cell === cell)?.distributions.find((one) => one.measure === measure);
      const shift = [formatShift(change), formatShiftInterval(change), formatP(change.p).replace('= ', '')];
      return [cells.length > 1 && cell, MEASURE_LABELS[measure], formatStatistic(now, 'p50Ms'), ...shift];
    }),
  );
  const tone = ({ regression: 'fail', none: 'pass', inconclusive: 'inconclusive' } as const)[outcome];
  const note =
    `The baseline is ${baseline}, measured on ${formatDate(baselineStartedAt)}. The allowed increase is ${maxRegression}. ` +
    `The total outage and the lost writes decide the verdict. The phases only show where a change comes from. ${describeMethod([result])} p is two-sided.`;
  return [
    cells.map(({ sentence }) => strong(sentence, tone)),
    {
      list: cells.flatMap(({ cell, clients = [] }) =>
        clients.map(({ sentence }) => `${cell && `${cell}: `}${sentence}`),
      ),
    },
    { columns: ['settings', 'of', ...numbers('median now', 'difference', '95 % CI', 'p')], cells: rows },
    small(note),
  ];
}

const OF_PARTS: Text = [
  'A part counts only while writes were down, and the medians of the parts need not add up to that of the outage. ',
  { text: 'rounds.csv', href: 'rounds.csv', markdownHref: null },
  ' has the whole of each phase, from the fault on.',
];

/** The totals, the parts of the outage as the chart has them, and the rejoin. */
function listStatistics(
  entry: Entry,
  all: readonly Distribution[],
): (Summary & Pick<Distribution, 'predicted'> & { name: string })[] {
  const select = (...measures: Measure[]) =>
    all
      .filter(({ measure }) => measures.includes(measure))
      .map((one) => ({ ...one, name: MEASURE_LABELS[one.measure] }));
  const parts = summarizeParts(entry).map(({ name, summary }) => ({
    ...summary,
    name: PART_LABELS[name],
    predicted: null,
  }));
  return [...select('harmlessCut', 'writeOutage', 'downtime'), ...parts, ...select('rejoin')];
}

function distributions(result: CampaignResult, entries: readonly Entry[]): Block {
  // Beside a limit, a predicted maximum would read as a second, larger worst case.
  const hasLimit = findOutageLimitMs(result.cells) !== undefined;
  const cells = entries.flatMap((entry, index) =>
    listStatistics(entry, result.analysis[index]?.distributions ?? []).map((d) => [
      entries.length > 1 && entry.name,
      d.name,
      String(d.n),
      formatStatistic(d, 'minMs'),
      formatStatistic(d, 'p50Ms'),
      d.p50Interval.low !== null && formatBounds(d.p50Interval),
      supportsP95(d) && formatStatistic(d, 'p95Ms'),
      supportsP95(d) && formatBounds(d.p95Interval),
      formatStatistic(d, 'maxMs'),
      !hasLimit && d.predicted !== null && range(d.predicted.minMs, d.predicted.maxMs),
    ]),
  );
  const measured = numbers('rounds', 'min', 'median', '95 % CI', 'p95', '95 % CI', 'max', 'predicted');
  return [
    { columns: ['settings', '', ...measured], cells },
    entries.some((entry) => summarizeParts(entry).length > 1) && small(OF_PARTS),
    soft(describeShortfall(result)),
  ];
}

/** Each round, followed by the other runs with its seed. */
function listRuns(all: readonly Round[]): { round: Attempt; label: string }[] {
  return all.flatMap(({ replaced = [], confirmations = [], ...round }) => [
    { round, label: String(round.round) },
    ...replaced.map((run) => ({ round: run, label: `${round.round}, replaced` })),
    ...confirmations.map((run) => ({ round: run, label: `${round.round}, repeat` })),
  ]);
}

function rounds(result: CampaignResult): Block {
  const cells = result.cells.flatMap(({ name, rounds: all }) =>
    listRuns(all).map(({ round, label }) => [
      result.cells.length > 1 && nameCell({ name }),
      // A relative link leads nowhere in a pull request.
      { text: `round ${label}`, href: `${round.directory}/report.html`, markdownHref: null },
      verdictMark(round.verdict),
      round.harmlessCut !== undefined && duration(round.harmlessCut.longestMs),
      formatRoundOutages(round),
      isBusy(round) && strong('busy', 'inconclusive'),
      `${round.leader.before ?? '–'} → ${round.leader.after ?? '–'}`,
      (round.hitHosts ?? []).flatMap(({ roles }) => roles.map((role) => ROLE_NAMES[role])).join(', '),
      `${Math.round(round.loopShare * 100)} %`,
      duration(round.sinceLoopMs),
      String(round.seed),
    ]),
  );
  const injection = numbers('share of loop_wait', 'after the last HA cycle', 'seed');
  const columns = [
    'settings',
    '',
    'verdict',
    ...numbers('harmless cut', 'write outage'),
    'machine',
    'leader',
    'the fault also hit',
    ...injection,
  ];
  // Below the table, since a column of sentences would be too narrow on paper.
  const causes = result.cells.flatMap(({ name, rounds: all }) =>
    listRuns(all)
      .filter(({ round }) => describeCause(round) !== '')
      .map(({ round, label }) => ({
        text: [strong(`${nameCell({ name })} round ${label}:`.trim()), ' ', describeCause(round)],
      })),
  );
  return cells.length === 0 ? soft('None was made.') : [{ columns, cells }, { list: causes }];
}
