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
import { duration, formatProfile, formatVersions, range, VERDICT_LABELS } from '../../../verdict/report/format.js';
import { MEASURES, type CampaignResult } from '../campaign.js';
import {
  describeCause,
  formatBounds,
  formatCounts,
  formatInterval,
  formatP,
  formatRoundOutages,
  MEASURE_LABELS,
  signed,
} from '../format-measures.js';
import { asCounted } from '../hosts.js';
import { conditionsOfRounds } from '../round.js';
import { clientTable } from './clients.js';
import { commandOf } from './command.js';
import { describeCampaignData } from './data.js';
import { campaignRoutes } from './routes.js';
import { STRIP_LEGEND, STRIP_STYLE, stripPlot } from './strip.js';
import { differencesSection } from '../../../verdict/report/differences.js';

const STYLE = `${STRIP_STYLE}li{margin:0 0 6px}
#rounds th,#rounds td:not(:last-child){overflow-wrap:normal;white-space:nowrap}#rounds th{white-space:normal}
`;

/** report.html and report.md. `scenario` is the scenario's argument on the command line. */
export function campaignPage(all: CampaignResult, scenario = all.scenario): Document {
  const result = asCounted(all);
  const { verdict, counts, versions, seed, cores, state, hosts } = result;
  const programs = versions ? formatVersions(versions) : 'versions unknown';
  const startedAt = result.startedAt.replace('T', ' ').replace(/(\.\d+)?Z$/, ' UTC');
  const unfinished = `${state === 'running' ? 'Still running' : 'Interrupted'}: this page shows what there is.`;
  const outage = stripPlot(result, 'writeOutage');
  return {
    title: `${VERDICT_LABELS[verdict]} ${result.scenario}, ${counts.done} rounds`,
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: [strong(result.scenario), ' ', soft(result.title)],
    headline: result.headline,
    notes: [
      state !== 'complete' && { text: unfinished, tone: 'inconclusive' },
      soft(`${programs} · ${formatProfile(result)} · seed ${seed} · ${cores} cores · ${startedAt}`),
      { code: [commandOf(result, scenario)] },
    ],
    blocks: [
      { cards: cards(result) },
      differencesSection(result),
      { id: 'comparison', title: 'Against the baseline', blocks: comparisonOf(result) },
      { id: 'outage', title: 'Write outage', blocks: outage ? [outage, STRIP_LEGEND] : soft('No round measured one.') },
      { id: 'clients', title: 'Clients', blocks: clientTable(result) },
      { id: 'routes', title: 'Routes', blocks: campaignRoutes(result) },
      { id: 'data', title: 'Data and recovery work', blocks: describeCampaignData(result) },
      { id: 'effects', title: 'Which setting buys what', blocks: effectsOf(result) },
      { id: 'hosts', title: 'Hosts', blocks: { list: hosts.map(({ sentence }) => sentence) } },
      { only: ['html'], blocks: { id: 'phases', title: 'Where the time went', blocks: phases(result) } },
      { id: 'distributions', title: 'In numbers', blocks: distributions(result) },
      conditionsSection({ conditions: conditionsOfRounds(result) }),
      { id: 'rounds', title: 'Rounds', foldedIn: ['markdown'], blocks: rounds(result) },
    ],
    style: STYLE,
  };
}

function cards({ counts, analysis }: CampaignResult): Card[] {
  const tone = counts.fail + counts.error > 0 ? 'fail' : undefined;
  const passed: Card = { name: 'rounds', value: `${counts.pass} of ${counts.asked}`, note: formatCounts(counts), tone };
  const outage = analysis[0]?.distributions.find(({ measure }) => measure === 'writeOutage');
  if (!outage || analysis.length > 1) return [passed];
  const { p50Ms, p50Interval, p95Ms, p95Interval, maxMs, predicted } = outage;
  return [
    { name: 'median write outage', value: duration(p50Ms), note: `95 % CI ${formatBounds(p50Interval)}` },
    { name: '95th percentile', value: duration(p95Ms), note: `95 % CI ${formatBounds(p95Interval)}` },
    { name: 'longest', value: duration(maxMs), note: `predicted ${range(predicted?.minMs, predicted?.maxMs)}` },
    passed,
  ];
}

function phases(result: CampaignResult): Block {
  const plots = MEASURES.filter((measure) => measure !== 'writeOutage').map((measure) => {
    const plot = stripPlot(result, measure);
    return plot && result.cells.length > 1 ? { title: MEASURE_LABELS[measure], blocks: plot } : plot;
  });
  return plots.some(Boolean) && [plots, small('Each phase has an axis of its own.')];
}

function effectsOf({ effects }: CampaignResult): Block {
  if (effects.length === 0) return false;
  const cells = effects.flatMap(({ setting, from, to, changes }) =>
    MEASURES.flatMap((measure) => {
      const change = changes[measure];
      const name = measure === 'writeOutage' ? `${setting} ${from} → ${to}` : '';
      return change ? [[name, MEASURE_LABELS[measure], signed(change.estimate), formatInterval(change.interval)]] : [];
    }),
  );
  const note =
    'Change: the median of all differences between two rounds that differ in this setting only (Hodges–Lehmann); ' +
    'its interval comes from the exact distribution of the rank-sum statistic.';
  const columns = ['setting', 'of', ...numbers('change', '95 % CI')];
  return [{ list: effects.map(({ sentence }) => sentence) }, { columns, cells }, small(note)];
}

function comparisonOf({ comparison, analysis }: CampaignResult): Block {
  if (!comparison) return false;
  const { cells, warnings, baseline, baselineStartedAt, maxRegression, outcome } = comparison;
  const rows = cells.flatMap(({ cell, changes }) =>
    MEASURES.flatMap((measure) => {
      const change = changes[measure];
      if (!change) return [];
      const now = analysis.find((one) => one.cell === cell)?.distributions.find((one) => one.measure === measure);
      const shift = [signed(change.estimate), formatInterval(change.interval), formatP(change.p).replace('= ', '')];
      return [[cells.length > 1 && cell, MEASURE_LABELS[measure], duration(now?.p50Ms), ...shift]];
    }),
  );
  const tone = ({ regression: 'fail', none: 'pass', inconclusive: 'inconclusive' } as const)[outcome];
  const note =
    `Baseline ${baseline} of ${baselineStartedAt}; allowed: ${maxRegression}. The write outage alone decides; the ` +
    'phases show where a change comes from. Change by Hodges and Lehmann, p two-sided by Mann and Whitney.';
  return [
    cells.map(({ sentence }) => strong(sentence, tone)),
    warnings.map((text) => ({ text: `Note: ${text}.`, tone: 'inconclusive' })),
    { columns: ['settings', 'of', ...numbers('median now', 'change', '95 % CI', 'p')], cells: rows },
    small(note),
  ];
}

function distributions({ analysis }: CampaignResult): Block {
  const cells = analysis.flatMap(({ cell, distributions: all }) =>
    all.map((d, index) => [
      analysis.length > 1 && index === 0 && cell,
      MEASURE_LABELS[d.measure],
      String(d.n),
      duration(d.minMs),
      duration(d.p50Ms),
      formatBounds(d.p50Interval),
      duration(d.p95Ms),
      formatBounds(d.p95Interval),
      duration(d.maxMs),
      range(d.predicted?.minMs, d.predicted?.maxMs),
    ]),
  );
  const measured = numbers('rounds', 'least', 'p50', '95 % CI', 'p95', '95 % CI', 'most', 'predicted');
  const note =
    'Confidence intervals are those of order statistics: they assume nothing of the distribution. The median needs 6 ' +
    'rounds for one, the 95th percentile 72 for its upper end; with fewer only its lower end is known.';
  if (cells.length === 0) return soft('Nothing was measured.');
  return [{ columns: ['settings', '', ...measured], cells }, small(note)];
}

function rounds(result: CampaignResult): Block {
  const cells = result.cells.flatMap(({ name, rounds: all }) =>
    all.map((round) => [
      result.cells.length > 1 && name,
      // A relative link leads nowhere in a pull request.
      { text: String(round.round), href: `${round.directory}/report.html`, markdownHref: null },
      verdictMark(round.verdict),
      formatRoundOutages(round),
      `${round.leader.before ?? '–'} → ${round.leader.after ?? '–'}`,
      `${Math.round(round.loopShare * 100)} %`,
      duration(round.sinceLoopMs),
      String(round.seed),
      describeCause(round),
    ]),
  );
  const injection = numbers('share of loop_wait', 'after the last HA cycle', 'seed');
  const columns = ['settings', 'round', 'verdict', ...numbers('write outage'), 'leader', ...injection, ''];
  return cells.length === 0 ? soft('None was made.') : { columns, cells };
}
