import { formatRoundOutages } from '../../campaign/format-measures.js';
import { valuesOf } from '../../campaign/measures.js';
import { missingRounds, type CampaignReporter } from '../../campaign/run-campaign.js';
import { quantile } from '../../campaign/stats/quantile.js';
import type { Campaign, Round } from '../../campaign/campaign.js';
import { noPlan } from '../../report/live.js';
import { duration, formatCount } from '../../report/format.js';
import type { CheckedCampaign } from '../../campaign/check-campaign.js';
import { formatLeft, paceOfRounds } from './pace.js';
import { log, notifyOfChanges } from '../run/run-progress.js';
import { openScreen } from '../run/screen.js';

/** Reports progress on stderr: a line per round, and on a terminal the live view of the current one. */
export function campaignReporter({ campaign, cells }: CheckedCampaign): CampaignReporter {
  const paceAfter = paceOfRounds();
  notifyOfChanges(cells);
  log(`${campaign.scenario}: ${campaign.title}, ${describePlan(campaign)}`);
  return {
    openView: ({ cell, plan }) => {
      const title = [campaign.scenario, cell.name, `round ${plan.round}/${campaign.runs}`];
      return openScreen(noPlan(title.filter((part) => part !== '').join(' ')), false);
    },
    roundEnds: (cell, round) => log(roundLine(campaign, cell, round, paceAfter(round))),
  };
}

function describePlan({ runs, cells }: Campaign): string {
  const done = cells.reduce((sum, { rounds }) => sum + rounds.length, 0);
  const each =
    cells.length > 1
      ? `${cells.length} combinations of settings, ${formatCount(runs, 'round')} each`
      : formatCount(runs, 'round');
  return done > 0 ? `${each}, ${done} of them made before` : each;
}

/**
 * `[ 3/20]  round  5  pass          22.9 s   p50 22.8 s  about 12 min left`. Rounds of workers do not end in the order
 * of their numbers. `everyMs`: how often a round ends.
 */
export function roundLine(campaign: Campaign, cell: string, round: Round, everyMs: number): string {
  const own = campaign.cells.find(({ name }) => name === cell);
  const p50 = own ? quantile(valuesOf(own, 'writeOutage'), 0.5) : null;
  const outages = formatRoundOutages(round);
  const [asked, missing] = [campaign.runs * campaign.cells.length, countMissing(campaign)];
  const padded = (value: number, most: number) => String(value).padStart(String(most).length);
  return [
    `[${padded(asked - missing, asked)}/${asked}]`,
    `${cell === '' ? '' : `${cell}  `}round ${padded(round.round, campaign.runs)}`,
    round.verdict.padEnd(12),
    (round.leftOut === null ? ` ${outages} ` : `(${outages})`).padStart(10),
    `p50 ${duration(p50)}`,
    formatLeft(missing * everyMs),
    ...(round.verdict === 'pass' ? [] : [round.cause ?? '']),
  ].join('  ');
}

function countMissing({ cells, runs }: Campaign): number {
  return cells.reduce((sum, { rounds }) => sum + missingRounds(rounds, runs).length, 0);
}
