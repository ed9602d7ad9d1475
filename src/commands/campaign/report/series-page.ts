import { formatList } from '../../../verdict/judge/checks/check.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { conditionsSection } from '../../../verdict/report/conditions.js';
import {
  small,
  soft,
  strong,
  verdictMark,
  type Block,
  type Document,
  type Limit,
  type Table,
} from '../../../verdict/report/document/model.js';
import { formatProfile, formatVersions, VERDICT_LABELS } from '../../../verdict/report/format.js';
import type { CampaignResult, Effect } from '../campaign.js';
import {
  describeChange,
  formatChange,
  formatStatistic,
  MEASURE_LABELS,
  hasFurtherOutages,
} from '../format-measures.js';
import { asCounted } from '../hosts.js';
import { foldLimits, listBaselineLimits } from '../limits.js';
import { formatDate } from './head.js';
import { chooseMain } from '../measures.js';
import { conditionsOfRounds } from '../round.js';
import type { SeriesResult } from '../series.js';
import {
  describeAllLosses,
  formatTimers,
  SHORT_TIMERS_TITLE,
  TIMERS_TITLE,
  warnOfShortTimers,
} from './configurations.js';
import { describeMethod, listCaveats } from './notes.js';
import { drawLegend, STRIP_STYLE, stripPlot } from './strip.js';

type Member = SeriesResult['campaigns'][number];

/** The answer: what each other configuration changes in which failure, or else the range of the outages. */
export function describeSeries(campaigns: readonly CampaignResult[]): Pick<SeriesResult, 'headline' | 'details'> {
  const effects = campaigns.flatMap(({ scenario, effects: all }) => all.map((effect) => ({ ...effect, scenario })));
  const answers = [...grouped(effects, ({ setting, to }) => `${setting} ${to}`).values()].map(describeEffects);
  const regressed = campaigns.filter(({ comparison }) => comparison?.outcome === 'regression');
  const lacksRounds = (one: CampaignResult): boolean =>
    one.verdict === 'inconclusive' && one.effects.some(({ isDifferent }) => isDifferent === null);
  const open = campaigns.filter((one) => one.verdict !== 'pass' && !regressed.includes(one) && !lacksRounds(one));
  const name = (some: readonly CampaignResult[]): string => formatList(some.map(({ scenario }) => scenario));
  const [headline = '', ...details] = [
    ...(regressed.length > 0 ? [`There is a regression in ${name(regressed)}.`] : []),
    ...(open.length > 0
      ? [`${open.length === 1 ? 'The campaign' : 'The campaigns'} of ${name(open)} did not pass.`]
      : []),
    ...(answers.length > 0 ? answers : [describeRange(campaigns)]),
  ];
  return { headline, details: details.join(' ') };
}

function describeEffects(effects: readonly (Effect & { scenario: string })[]): string {
  const name = (isDifferent: boolean | null): string =>
    formatList(effects.filter((one) => one.isDifferent === isDifferent).map(({ scenario }) => scenario));
  const found = effects.filter(({ isDifferent }) => isDifferent);
  const changes = found
    .filter(({ measure }) => measure !== 'harmlessCut')
    .map(
      ({ scenario, measure, changes: all }) =>
        `${formatChange(all[measure]?.estimate ?? 0, all[measure]?.hasLowerBounds)} in ${scenario}`,
    );
  const clauses = [
    changes.length > 0 && `writes were down ${formatList(changes)}`,
    ...found.map(({ changes: { harmlessCut } }) => harmlessCut && describeChange('harmlessCut', harmlessCut)),
    name(false) !== '' && `no difference was found in ${name(false)}`,
    name(null) !== '' && `there is no answer in ${name(null)}`,
  ];
  const [{ setting, from, to }] = effects as [Effect & { scenario: string }];
  return `With ${setting} ${to} instead of ${from}, ${clauses.filter(Boolean).join('; ')}.`;
}

function describeRange(campaigns: readonly CampaignResult[]): string {
  const medians = campaigns
    .flatMap(({ scenario, analysis }) =>
      analysis.flatMap(({ distributions }) =>
        distributions.filter(({ measure }) => measure === 'writeOutage').map((one) => ({ scenario, ...one })),
      ),
    )
    .sort((a, b) => a.p50Ms - b.p50Ms);
  const ends = new Set(
    [medians[0], medians.at(-1)].flatMap((one) => (one ? `${formatStatistic(one, 'p50Ms')} in ${one.scenario}` : [])),
  );
  if (ends.size === 0) return 'No round measured a write outage.';
  return `Writes were down for ${[...ends].join(' and ')}, in the median.`;
}

/** One page, with failures as rows and configurations as columns. */
export function drawSeriesPage({ verdict, headline, details, campaigns: all }: SeriesResult): Document {
  const campaigns = all.map((one): Member => ({ ...one, ...asCounted(one) }));
  const warnings = new Set(campaigns.flatMap((one) => [warnOfShortTimers(one), ...listCaveats(one)]));
  const versions = new Set(campaigns.flatMap(({ versions: one }) => (one ? formatVersions(one) : [])));
  const joined = joinCells(campaigns);
  const outages = joinCells(campaigns.filter(({ cells }) => chooseMain(cells) === 'writeOutage'));
  const chart = stripPlot(outages, 'writeOutage');
  const sentences = campaigns.flatMap(({ scenario, effects, comparison }) =>
    [...effects, ...(comparison?.cells ?? [])].map(({ sentence }) => [strong(scenario), ' ', sentence]),
  );
  return {
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: soft(`Timing report of ${campaigns.length} failures`),
    headline,
    notes: [
      soft(
        [formatDate(campaigns[0]?.startedAt ?? ''), ...new Set(campaigns.map(formatProfile)), ...versions].join(' · '),
      ),
      { limits: campaigns.flatMap(listMainLimits) },
      details,
      [...warnings].map((text): Block => ({ text, tone: 'inconclusive' })),
    ],
    blocks: [
      { only: ['html', 'markdown'], blocks: tabulateSeries(campaigns, true) },
      // A terminal would cut off the last configurations.
      { only: ['terminal'], blocks: [tabulateSeries(campaigns, false), { list: listRemarks(campaigns) }] },
      {
        only: ['html'],
        blocks: { id: 'outage', title: 'Write outage', blocks: chart && [chart, drawLegend(outages)] },
      },
      {
        id: 'comparisons',
        title: 'Comparisons',
        blocks: sentences.length > 0 && [{ list: sentences }, small(describeMethod(campaigns))],
      },
      {
        id: 'campaigns',
        title: 'Each campaign',
        foldedIn: ['terminal'],
        blocks: { list: campaigns.map((one) => [verdictMark(one.verdict), ' ', link(one), ' ', one.headline]) },
      },
      { only: ['html', 'markdown'], blocks: conditionsSection({ conditions: conditionsOfRounds(joined) }) },
    ],
    style: `${STRIP_STYLE}li{margin:0 0 6px}`,
  };
}

/** Whatever was not met, the comparison with the baseline, and the limit on the outage. */
function listMainLimits({ scenario, cells, comparison }: Member): Limit[] {
  const limits = foldLimits(cells).filter(({ verdict, check }) => verdict !== 'pass' || check === 'write-outage');
  return [...listBaselineLimits(comparison), ...limits].map((limit) => ({
    ...limit,
    name: `${scenario}: ${limit.name}`,
  }));
}

function link({ scenario, directory }: Member): Block & { text: string } {
  return { text: scenario, href: `${directory}/report.html`, markdownHref: null };
}

/** The median outage and the lost writes of each failure, and last the timers. */
function tabulateSeries(campaigns: readonly Member[], withRemarks: boolean): Table {
  const names = campaigns[0]?.cells.map(({ name }) => name) ?? [];
  const rows = campaigns.map((campaign) => [
    {
      text: [link(campaign), ' ', soft(chooseMain(campaign.cells) === 'harmlessCut' ? MEASURE_LABELS.harmlessCut : '')],
    },
    ...names.map((_name, index): Block => {
      const { median, remarks } = describeCell(campaign, index);
      return { text: [strong(median), ' ', soft(withRemarks ? remarks : '')] };
    }),
  ]);
  const timers = names.map((_name, index) =>
    [...new Set(campaigns.flatMap(({ cells }) => (cells[index] ? formatTimers(cells[index]) : [])))].join(', '),
  );
  const columns = ['median write outage', ...names.map((name) => name || 'measured')];
  return { columns, cells: [...rows, [soft(withRemarks ? TIMERS_TITLE : SHORT_TIMERS_TITLE), ...timers.map(soft)]] };
}

function listRemarks(campaigns: readonly Member[]): string[] {
  return campaigns.flatMap((campaign) =>
    campaign.cells.map(
      ({ name }, index) => `${`${campaign.scenario} ${name}`.trim()}, ${describeCell(campaign, index).remarks}`,
    ),
  );
}

function describeCell({ cells, analysis }: CampaignResult, index: number): Record<'median' | 'remarks', string> {
  const { counts, distributions = [] } = analysis[index] ?? {};
  const find = (name: string) => distributions.find(({ measure }) => measure === name);
  const [outage, downtime] = [find(chooseMain(cells)), find('downtime')];
  const remarks = [
    hasFurtherOutages(analysis) && `${formatStatistic(downtime, 'p50Ms')} with all outages`,
    counts?.neverBack ? `writes never came back in ${counts.neverBack}` : '',
    cells[index] && `lost writes: ${describeAllLosses(cells[index])}`,
    counts?.busy ? `${counts.busy} busy` : '',
  ];
  return { median: formatStatistic(outage, 'p50Ms'), remarks: remarks.filter(Boolean).join('; ') };
}

/** The cells of all campaigns as those of one, with paths from the directory of the series. */
function joinCells(campaigns: readonly Member[]): Pick<CampaignResult, 'cells' | 'analysis'> {
  const cells = campaigns.flatMap(({ scenario, directory, cells: own }) =>
    own.map((cell) => ({
      ...cell,
      name: `${scenario} ${cell.name}`.trim(),
      rounds: cell.rounds.map((round) => ({ ...round, directory: `${directory}/${round.directory}` })),
    })),
  );
  return { cells, analysis: campaigns.flatMap(({ analysis }) => analysis) };
}
