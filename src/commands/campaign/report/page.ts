import { formatDuration } from '../../../core/units.js';
import { PHASES } from '../../../verdict/judge/run-result.js';
import { conditionsSection } from '../../../verdict/report/conditions.js';
import {
  numbers,
  small,
  soft,
  strong,
  verdictMark,
  type Block,
  type Card,
  type Document,
} from '../../../verdict/report/document/model.js';
import { duration, formatCount, range, VERDICT_LABELS } from '../../../verdict/report/format.js';
import {
  MEASURES,
  type Attempt,
  type CampaignResult,
  type CellComparison,
  type Measure,
  type Round,
} from '../campaign.js';
import {
  describeCause,
  formatBounds,
  formatShift,
  formatShiftInterval,
  formatStatistic,
  formatP,
  formatRoundOutages,
  MEASURE_LABELS,
} from '../format-measures.js';
import { asCounted } from '../hosts.js';
import { findOutageLimitMs, foldLimits } from '../limits.js';
import { chooseMain } from '../measures.js';
import { conditionsOfRounds, isBusy, wasJudged } from '../round.js';
import { describeShortfall, supportsP95 } from '../sample-size.js';
import { excludesZero } from '../stats/quantile.js';
import type { Shift } from '../stats/shift.js';
import { clientTable } from './clients.js';
import { commandOf } from './command.js';
import { describeCampaignData } from './data.js';
import { describeHead, formatDate } from './head.js';
import { tabulateConfigurations } from './configurations.js';
import { describeMethod } from './notes.js';
import { omitModel } from './omit-model.js';
import { campaignRoutes } from './routes.js';
import { drawLegend, STRIP_STYLE, stripPlot } from './strip.js';
import { differencesSection } from '../../../verdict/report/differences.js';

const STYLE = `${STRIP_STYLE}li{margin:0 0 6px}
#rounds th,#rounds td{overflow-wrap:normal;white-space:nowrap}#rounds th{white-space:normal}
`;

/** report.html and report.md. `scenario` is the scenario's argument on the command line. */
export function campaignPage(all: CampaignResult, scenario = all.scenario): Document {
  const result = omitModel(asCounted(all));
  const { verdict, counts, hosts } = result;
  const main = chooseMain(result.cells);
  const outage = stripPlot(result, main);
  return {
    title: `${VERDICT_LABELS[verdict]} ${result.scenario}, ${counts.done} rounds`,
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: [strong(result.scenario), ' ', soft(result.title)],
    headline: result.headline,
    notes: describeHead(result),
    blocks: [
      result.cells.length === 1 ? { cards: cards(result) } : tabulateConfigurations(result),
      differencesSection(result),
      { id: 'comparison', title: 'Against the baseline', blocks: comparisonOf(result) },
      {
        id: 'outage',
        title: main === 'harmlessCut' ? 'Longest harmless cut' : 'Write outage',
        blocks: outage ? [outage, drawLegend(result)] : soft('No round measured one.'),
      },
      { id: 'effects', title: 'Effect of each setting', blocks: effectsOf(result) },
      { id: 'clients', title: 'Clients', blocks: clientTable(result) },
      { id: 'routes', title: 'Routes', blocks: campaignRoutes(result) },
      { id: 'data', title: 'Data and recovery work', blocks: describeCampaignData(result) },
      { id: 'hosts', title: 'Hosts', blocks: { list: hosts.map(({ sentence }) => sentence) } },
      { only: ['html'], blocks: { id: 'phases', title: 'Where the time went', blocks: phases(result) } },
      { id: 'distributions', title: 'In numbers', blocks: [distributions(result), soft(describeShortfall(result))] },
      conditionsSection({ conditions: conditionsOfRounds(result) }),
      { id: 'rounds', title: 'Rounds', foldedIn: ['markdown'], blocks: rounds(result) },
      { id: 'repeat', title: 'To repeat it', blocks: { code: [commandOf(result, scenario)] } },
    ],
    style: STYLE,
  };
}

/** The tiles of a campaign with one configuration. A tile whose limit was missed is red. */
function cards({ counts, analysis, cells }: CampaignResult): Card[] {
  const limits = foldLimits(cells);
  const findLimit = (name: string) => limits.find((limit) => limit.name === name);
  const toneOf = (name: string) => (findLimit(name)?.verdict === 'fail' ? 'fail' : undefined);
  const passed: Card = {
    name: 'rounds passed',
    value: `${counts.pass} of ${counts.asked}`,
    note: counts.busy > 0 ? `${counts.busy} on a busy machine` : '',
    tone: counts.fail + counts.error > 0 ? 'fail' : undefined,
  };
  const judged = cells.flatMap((cell) => cell.rounds).filter(wasJudged);
  const lostByClients = judged
    .flatMap(({ clients = [] }) => clients.map(({ lost }) => lost ?? 0))
    .reduce((a, b) => a + b, 0);
  const lostLimit = findLimit('lost-writes');
  const lost: Card = {
    name: 'lost writes, all rounds',
    value:
      judged.length === 0 ? 'unknown' : String(judged.reduce((sum, { lostWrites }) => sum + lostWrites, lostByClients)),
    note: [lostByClients > 0 && `${lostByClients} of them by clients`, lostLimit && `limit: ${lostLimit.expected}`]
      .filter(Boolean)
      .join('; '),
    tone: toneOf('lost-writes'),
  };
  const outage = analysis[0]?.distributions.find(({ measure }) => measure === 'writeOutage');
  if (!outage) return [lost, passed];
  const { n, p50Interval, p95Interval, predicted } = outage;
  const note = p50Interval.low === null ? `of ${formatCount(n, 'round')}` : `95 % CI ${formatBounds(p50Interval)}`;
  const limitMs = findOutageLimitMs(cells);
  const bound =
    limitMs === undefined
      ? `predicted ${range(predicted?.minMs, predicted?.maxMs)}`
      : `limit: ${formatDuration(limitMs)}`;
  return [
    { name: 'median write outage', value: formatStatistic(outage, 'p50Ms'), note },
    ...(supportsP95(outage)
      ? [
          {
            name: '95th percentile',
            value: formatStatistic(outage, 'p95Ms'),
            note: `95 % CI ${formatBounds(p95Interval)}`,
          },
        ]
      : []),
    {
      name: 'longest write outage',
      value: formatStatistic(outage, 'maxMs'),
      note: bound,
      tone: toneOf('write-outage'),
    },
    lost,
    passed,
  ];
}

function phases(result: CampaignResult): Block {
  if (chooseMain(result.cells) !== 'writeOutage') return false;
  const plots = PHASES.map((measure) => {
    const plot = stripPlot(result, measure);
    return plot && result.cells.length > 1 ? { title: MEASURE_LABELS[measure], blocks: plot } : plot;
  });
  return plots.some(Boolean) && [plots, small('Each phase has an axis of its own.')];
}

/**
 * The changes that have an interval. The phases of the write outage are listed only to explain a change of it: among so
 * many intervals, one often excludes zero by chance.
 */
function listChanges({
  changes,
  measure: total,
}: Pick<CellComparison, 'changes' | 'measure'>): (Shift & { measure: Measure })[] {
  const hasChanged = changes[total] !== undefined && excludesZero(changes[total].interval);
  const measures: readonly Measure[] = hasChanged ? MEASURES : ['harmlessCut', 'writeOutage', 'downtime', 'rejoin'];
  return measures.flatMap((measure) => {
    const change = changes[measure];
    return change?.interval.low == null ? [] : [{ ...change, measure }];
  });
}

function effectsOf(result: CampaignResult): Block {
  const { effects } = result;
  const cells = effects.flatMap(({ setting, from, to, ...effect }) =>
    listChanges(effect).map(({ measure, ...change }) => [
      measure === chooseMain(result.cells) ? `${setting} ${from} → ${to}` : '',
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

function distributions({ analysis }: CampaignResult): Block {
  const cells = analysis.flatMap(({ cell, distributions: all }) =>
    all.map((d, index) => [
      analysis.length > 1 && index === 0 && cell,
      MEASURE_LABELS[d.measure],
      String(d.n),
      formatStatistic(d, 'minMs'),
      formatStatistic(d, 'p50Ms'),
      d.p50Interval.low !== null && formatBounds(d.p50Interval),
      supportsP95(d) && formatStatistic(d, 'p95Ms'),
      supportsP95(d) && formatBounds(d.p95Interval),
      formatStatistic(d, 'maxMs'),
      d.predicted !== null && range(d.predicted.minMs, d.predicted.maxMs),
    ]),
  );
  const measured = numbers('rounds', 'min', 'median', '95 % CI', 'p95', '95 % CI', 'max', 'predicted');
  return { columns: ['settings', '', ...measured], cells };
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
      result.cells.length > 1 && name,
      // A relative link leads nowhere in a pull request.
      { text: label, href: `${round.directory}/report.html`, markdownHref: null },
      verdictMark(round.verdict),
      round.harmlessCut !== undefined && duration(round.harmlessCut.longestMs),
      formatRoundOutages(round),
      isBusy(round) && strong('busy', 'inconclusive'),
      `${round.leader.before ?? '–'} → ${round.leader.after ?? '–'}`,
      `${Math.round(round.loopShare * 100)} %`,
      duration(round.sinceLoopMs),
      String(round.seed),
    ]),
  );
  const injection = numbers('share of loop_wait', 'after the last HA cycle', 'seed');
  const columns = [
    'settings',
    'round',
    'verdict',
    ...numbers('harmless cut', 'write outage'),
    'machine',
    'leader',
    ...injection,
  ];
  // Below the table, since a column of sentences would be too narrow on paper.
  const causes = result.cells.flatMap(({ name, rounds: all }) =>
    listRuns(all)
      .filter(({ round }) => describeCause(round) !== '')
      .map(({ round, label }) => ({ text: [strong(`${name} round ${label}:`.trim()), ' ', describeCause(round)] })),
  );
  return cells.length === 0 ? soft('None was made.') : [{ columns, cells }, { list: causes }];
}
