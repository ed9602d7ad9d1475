import { formatList } from '../../../core/words.js';
import { conditionsSection } from '../../../verdict/report/conditions.js';
import { fold, small, soft, strong, verdictMark, type Document } from '../../../verdict/report/document/model.js';
import { VERDICT_LABELS } from '../../../verdict/report/format.js';
import type { CampaignResult, Effect } from '../campaign.js';
import { formatStatistic } from '../format-measures.js';
import { summarizeCampaign, type Summary } from '../headline.js';
import { quoteValue } from '../names.js';
import { asCounted } from '../hosts.js';
import { conditionsOfRounds } from '../round.js';
import type { SeriesResult } from '../series.js';
import { describeNewRisks } from '../comparison-heading.js';
import { tabulateChanges } from './delta-rows.js';
import { listEntries } from './entries.js';
import { describeMethod } from './notes.js';
import { drawChart } from './chart.js';
import { CAMPAIGN_STYLE, openRoundsSection } from './page.js';
import { drawCampaign } from './result.js';
import { drawClusters, tabulateDifferences } from './setup-rows.js';

/** The answer: what each other configuration changes in which failure, or else the range of the outages. */
export function summarizeSeries(campaigns: readonly CampaignResult[]): Summary {
  const effects = campaigns.flatMap(({ scenario, effects: all }) => all.map((effect) => ({ effect, scenario })));
  const groups = [...Map.groupBy(effects, ({ effect }) => `${effect.setting} ${effect.to}`).values()];
  const regressed = campaigns.filter(({ comparison }) => comparison?.outcome === 'regression');
  const lacksAnswer = (one: CampaignResult): boolean =>
    one.verdict === 'inconclusive' && one.effects.some(({ isDifferent }) => isDifferent === null);
  const open = campaigns.filter((one) => one.verdict !== 'pass' && !regressed.includes(one) && !lacksAnswer(one));
  const name = (some: readonly CampaignResult[]): string => formatList(some.map(({ scenario }) => scenario));
  const problems = [
    ...(regressed.length > 0 ? [`There is a regression in ${name(regressed)}.`] : []),
    ...(open.length > 0
      ? [`${open.length === 1 ? 'The campaign' : 'The campaigns'} of ${name(open)} did not pass.`]
      : []),
  ];
  const [headline = '', ...details] = [
    ...problems,
    ...(groups.length > 0 ? groups.map(describeEffects) : [describeRange(campaigns)]),
  ];
  const ofEach = campaigns.flatMap((one) => {
    const own = summarizeCampaign(one);
    const isNews = one.verdict !== 'pass' && !own.told.outage;
    return [...(isNews ? [own.headline] : []), ...own.notes].map((text) => `${one.scenario}: ${text}`);
  });
  const text = [headline, describeNewRisks(campaigns)].filter(Boolean).join(' ');
  return { headline: text, details: details.join(' '), told: {}, notes: [...problems.slice(1), ...ofEach] };
}

function describeEffects(all: readonly { effect: Effect; scenario: string }[]): string {
  const effects = all.map(({ effect, scenario }) => ({ ...effect, scenario }));
  const name = (isDifferent: boolean | null): string =>
    formatList(effects.filter((one) => one.isDifferent === isDifferent).map(({ scenario }) => scenario));
  const found = effects.filter(({ isDifferent }) => isDifferent);
  const formatMedians = ({ medians: { before, after } }: Effect): string =>
    `${formatStatistic(after, 'p50Ms')} instead of ${formatStatistic(before, 'p50Ms')}`;
  const cuts = found.filter(({ measure }) => measure === 'harmlessCut');
  const changes = found.filter((one) => !cuts.includes(one)).map((one) => `${formatMedians(one)} in ${one.scenario}`);
  const clauses = [
    changes.length > 0 && `writes were down for ${formatList(changes)}`,
    ...cuts.map((one) => `the longest harmless cut was ${formatMedians(one)}`),
    name(false) !== '' && `no difference was found in ${name(false)}`,
    name(null) !== '' && `there is no answer in ${name(null)}`,
  ];
  const [{ setting, from, to }] = effects as [Effect & { scenario: string }];
  return `With ${quoteValue(setting, to)} instead of ${setting === 'stack' ? quoteValue(setting, from) : from}, ${clauses.filter(Boolean).join('; ')}.`;
}

function describeRange(campaigns: readonly CampaignResult[]): string {
  const medians = listEntries(campaigns)
    .flatMap(({ campaign, main, distribution }) =>
      main === 'writeOutage' && distribution ? { ...distribution, campaign } : [],
    )
    .sort((a, b) => a.p50Ms - b.p50Ms);
  const ends = new Set(
    [medians[0], medians.at(-1)].flatMap((one) =>
      one ? `${formatStatistic(one, 'p50Ms')} (${one.campaign.scenario})` : [],
    ),
  );
  if (ends.size === 0) return 'No round measured a write outage.';
  return `Writes were down for ${[...ends].join(' to ')}, in the median.`;
}

/** One page for several scenarios, with a bar for each of them on each configuration. */
export function drawSeriesPage({ verdict, campaigns: all }: SeriesResult, directory?: string): Document {
  const campaigns = all.map((one) => ({ ...one, ...asCounted(one) }));
  const entries = listEntries(campaigns);
  const summary = summarizeSeries(campaigns);
  const { measurements, sizes, rows, setup, context } = drawCampaign(entries, summary, { directory });
  const sentences = campaigns.flatMap(({ scenario, effects, comparison }) =>
    [...effects, ...(comparison?.cells ?? [])].map(({ sentence }) => ({ text: [strong(scenario), ' ', sentence] })),
  );
  const cells = campaigns.map(({ verdict: own, scenario, title, directory: path, headline }) => [
    verdictMark(own),
    { text: scenario, href: `${path}/report.html`, markdownHref: null },
    title,
    headline,
  ]);
  return {
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: soft(`Timing report of ${campaigns.length} failures`),
    headline: summary.headline,
    notes: [drawChart(entries), measurements, sizes, { rows: [...rows, ...setup] }],
    blocks: [
      context,
      openRoundsSection(entries),
      drawClusters(entries),
      { id: 'campaigns', title: 'Each failure', blocks: { columns: ['', 'scenario', 'failure', 'result'], cells } },
      fold({
        id: 'comparisons',
        title: 'Comparisons',
        blocks: sentences.length > 0 && [{ list: sentences }, small(describeMethod(campaigns))],
      }),
      tabulateChanges(campaigns),
      fold(tabulateDifferences(entries)),
      fold(conditionsSection({ conditions: conditionsOfRounds({ cells: entries.map(({ cell }) => cell) }) })),
    ],
    style: `${CAMPAIGN_STYLE}#campaigns td:nth-child(-n+2){white-space:nowrap}`,
  };
}
