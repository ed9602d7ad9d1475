import { details, escape, table } from '../../report/document/markdown.js';
import { conditionsDetails } from '../../report/markdown.js';
import { duration, range, VERDICT_LABELS, formatProfile, formatVersions } from '../../report/format.js';
import { MEASURES, type CampaignResult } from '../campaign.js';
import {
  describeCause,
  formatBounds,
  formatInterval,
  formatRoundOutages,
  MEASURE_LABELS,
  signed,
} from '../format-measures.js';
import { asCounted } from '../hosts.js';
import { conditionsOfRounds } from '../round.js';
import { commandOf } from './command.js';
import { CAMPAIGN_ROUTE_COLUMNS, campaignRouteRows } from './routes.js';
import { CAMPAIGN_CLIENT_COLUMNS, campaignClientRows } from './clients.js';
import { describeCampaignData } from './data.js';

const SIGN = { pass: '✅', fail: '❌', inconclusive: '❔', skipped: '⏭️', error: '💥' } as const;

/** Renders the campaign as a pull request comment. `scenario` is the scenario's argument on the command line. */
export function renderCampaignMarkdown(all: CampaignResult, scenario = all.scenario): string {
  const result = asCounted(all);
  const { comparison, effects, hosts, versions } = result;
  const sections = [
    `### ${SIGN[result.verdict]} ${VERDICT_LABELS[result.verdict]}: ${escape(result.scenario)}, ` +
      `${result.counts.done} rounds`,
    escape(result.headline),
    result.state === 'complete'
      ? ''
      : `_${result.state === 'running' ? 'Still running' : 'Interrupted'}: this is what there is._`,
    ...(comparison?.warnings ?? []).map((text) => `**Note:** ${escape(text)}.`),
    (comparison?.cells ?? []).map(({ sentence }) => `- ${escape(sentence)}`).join('\n'),
    [...effects, ...hosts].map(({ sentence }) => `- ${escape(sentence)}`).join('\n'),
    distributions(result),
    ...describeCampaignData(result).map(escape),
    table(
      CAMPAIGN_CLIENT_COLUMNS,
      campaignClientRows(result).map((cells) => cells.map(escape)),
    ),
    ...result.analysis.map(({ cell, routes = [] }) =>
      titled(cell, table(CAMPAIGN_ROUTE_COLUMNS, campaignRouteRows(routes))),
    ),
    details('Change against the baseline', changes(result)),
    conditionsDetails({ conditions: conditionsOfRounds(result) }),
    details('Rounds', rounds(result)),
    `\`${commandOf(result, scenario)}\``,
    `<sub>${escape(versions ? formatVersions(versions) : 'versions unknown')} · ` +
      `${escape(formatProfile(result))} · ${result.cores} cores · ${escape(result.startedAt)} · ` +
      'confidence intervals: order statistics for p50 and p95, Hodges–Lehmann for changes</sub>',
  ];
  return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

/** A table below the name of its cell, if there are several. */
function titled(cell: string, body: string): string {
  return cell === '' || body === '' ? body : `**${escape(cell)}**\n\n${body}`;
}

function distributions({ analysis }: CampaignResult): string {
  const rows = analysis.flatMap(({ cell, distributions: all }) =>
    all.map((d) => [
      escape(cell),
      MEASURE_LABELS[d.measure],
      String(d.n),
      duration(d.p50Ms),
      formatBounds(d.p50Interval),
      duration(d.p95Ms),
      formatBounds(d.p95Interval),
      duration(d.maxMs),
      range(d.predicted?.minMs, d.predicted?.maxMs),
    ]),
  );
  return table(['', 'of', 'rounds', 'p50', '95 % CI', 'p95', '95 % CI', 'max', 'predicted'], rows);
}

function changes({ comparison }: CampaignResult): string {
  const rows = (comparison?.cells ?? []).flatMap(({ cell, changes: all }) =>
    MEASURES.flatMap((measure) => {
      const change = all[measure];
      return change
        ? [[escape(cell), MEASURE_LABELS[measure], signed(change.estimate), formatInterval(change.interval)]]
        : [];
    }),
  );
  return table(['', 'of', 'change', '95 % CI'], rows);
}

function rounds({ cells }: CampaignResult): string {
  const rows = cells.flatMap(({ name, rounds: all }) =>
    all.map((round) => [
      escape(name),
      String(round.round),
      `${SIGN[round.verdict]} ${VERDICT_LABELS[round.verdict]}`,
      formatRoundOutages(round),
      `${round.leader.before ?? '–'} → ${round.leader.after ?? '–'}`,
      String(round.seed),
      escape(describeCause(round)),
    ]),
  );
  return table(['', 'round', 'verdict', 'write outage', 'leader', 'seed', ''], rows);
}
