import { stampVersion } from '../../core/harness-version.js';
import { packageVersion } from '../../core/paths.js';
import { effectsOf } from './effects.js';
import { compareHosts, withoutOddHosts } from './hosts.js';
import { listMeasures, measured, type Measured } from './measures.js';
import { summarize } from './stats/summary.js';
import { isBusy, isUnended, neverCameBack } from './round.js';
import { routeDistributionsOf } from './route-analysis.js';
import { summarizeCampaign } from './headline.js';
import { commonVersions } from './versions.js';
import { markIncomparableRounds } from './comparable-rounds.js';
import {
  type Campaign,
  type CampaignResult,
  type Comparison,
  type Counts,
  type Distribution,
  type Measure,
  type Round,
} from './campaign.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';

/** Derives all results from a campaign's rounds. Pure: the same rounds always give the same result. */
export function analyse(
  campaign: Campaign,
  comparison: Comparison | null = null,
  ending: Pick<CampaignResult, 'stoppedBy' | 'baselineNotSaved'> = {},
): CampaignResult {
  const known = markIncomparableRounds(campaign);
  const hosts = compareHosts(known);
  const cells = withoutOddHosts(known, hosts);
  const analysis = cells.map((cell) => ({
    cell: cell.name,
    counts: countsOf(cell.rounds, campaign.runs),
    distributions: listMeasures(cells).flatMap((measure) => distributionOf(cell.rounds, measure) ?? []),
    ...(campaign.routes ? { routes: routeDistributionsOf(cell) } : {}),
  }));
  const counts = countsOf(
    cells.flatMap(({ rounds }) => rounds),
    campaign.runs * campaign.cells.length,
  );
  const effects = effectsOf({ ...campaign, cells });
  const lacksAnswer =
    campaign.state === 'interrupted' ||
    ending.baselineNotSaved !== undefined ||
    analysis.some((cell) => cell.counts.counted === 0) ||
    effects.some(({ isDifferent }) => isDifferent === null);
  const stored = { ...campaign };
  // The rounds decide this list again.
  delete stored.recordedBy;
  const result = {
    ...stored,
    ...stampVersion(
      packageVersion(),
      campaign.cells.flatMap(({ rounds }) => rounds),
    ),
    versions: commonVersions(campaign),
    verdict: verdictOf(counts, comparison, lacksAnswer, ending.stoppedBy !== undefined),
    counts,
    analysis,
    effects,
    hosts,
    comparison,
    ...ending,
  };
  const { headline, details } = summarizeCampaign({ ...result, cells });
  return { ...result, headline, details };
}

/**
 * Missing rounds make the verdict inconclusive, and so
 * does a cell without a timing, a comparison without an interval, or a baseline that was not saved. The exit code
 * follows from this verdict alone.
 */
function verdictOf(
  counts: Counts,
  comparison: Comparison | null,
  lacksAnswer: boolean,
  wasStopped: boolean,
): CampaignResult['verdict'] {
  const open = counts.inconclusive > 0 || counts.done < counts.asked || comparison?.outcome === 'inconclusive';
  return foldVerdicts([
    counts.fail > 0 || comparison?.outcome === 'regression' ? 'fail' : 'pass',
    counts.error > 0 || wasStopped ? 'error' : 'pass',
    open || lacksAnswer ? 'inconclusive' : 'pass',
  ]);
}

function countsOf(rounds: readonly Round[], asked: number): Counts {
  const of = (...verdicts: Round['verdict'][]) => rounds.filter(({ verdict }) => verdicts.includes(verdict)).length;
  return {
    asked,
    done: rounds.length,
    pass: of('pass'),
    fail: of('fail'),
    inconclusive: of('inconclusive', 'skipped'),
    error: of('error'),
    counted: rounds.filter(({ leftOut }) => leftOut === null).length,
    busy: rounds.filter(isBusy).length,
    replaced: rounds.flatMap(({ replaced = [] }) => replaced).length,
    confirmations: rounds.flatMap(({ confirmations = [] }) => confirmations).length,
    neverBack: rounds.filter(neverCameBack).length,
    ...(rounds.some(isUnended) && { unended: rounds.filter(isUnended).length }),
  };
}

export function distributionOf(rounds: readonly Round[], measure: Measure): Distribution | null {
  const all = rounds.filter(({ leftOut }) => leftOut === null).flatMap((round) => measured(round, measure) ?? []);
  const summary = summarize(all.map(({ measuredMs: value, isLowerBound }) => ({ value, isLowerBound })));
  return summary && { measure, ...summary, predicted: predictedOf(all), outside: all.filter(isOutside).length };
}

/**
 * Returns the widest predicted range of all rounds. The rounds share one configuration, but a prediction may also
 * depend on a timeline or a lag.
 */
function predictedOf(all: readonly Measured[]): Distribution['predicted'] {
  const ranges = all.flatMap(({ predicted }) => predicted ?? []);
  if (ranges.length === 0) return null;
  return { minMs: Math.min(...ranges.map(({ minMs }) => minMs)), maxMs: Math.max(...ranges.map(({ maxMs }) => maxMs)) };
}

function isOutside({ measuredMs, predicted }: Measured): boolean {
  return measuredMs < (predicted?.minMs ?? 0) || measuredMs > (predicted?.maxMs ?? Infinity);
}
