import { distinctBy } from '../../../core/distinct-by.js';
import { coded, soft, strong, type Block, type Row } from '../../../verdict/report/document/model.js';
import type { ResultContext } from '../../../verdict/report/result/context.js';
import { command, label } from '../../../verdict/report/result/lines.js';
import type { Round } from '../campaign.js';
import { describeCause } from '../format-measures.js';
import type { Told } from '../headline.js';
import { listOtherAttempts } from '../load-delay.js';
import { resumeCommand } from '../resume.js';
import { LEAST_FOR_COMPARISON } from '../sample-size.js';
import { isUndecided } from '../undecided.js';
import { listAdviceRows } from './advice.js';
import { formatComparison } from './command.js';
import { warnOfShortTimers } from './configurations.js';
import { listDeltaRows } from './delta-rows.js';
import type { Entry, Member } from './entries.js';
import { listMeasurements } from './measurements.js';
import { describeTally, listCaveats } from './notes.js';
import { describeContext, listSetupRows } from './setup-rows.js';
import { drawSizeAndLoad } from './size-and-load.js';
import { isOpenForLightLoad } from '../light-rounds.js';
import { FOR_LIGHT_LOAD } from '../../../verdict/report/result/causes.js';
import { lacksCluster } from '../round.js';
import { firstLine } from '../../../core/errors.js';
import { capitalize } from '../../../core/words.js';

export interface CampaignContext extends Pick<ResultContext, 'packageFolder'> {
  /** The directory that `--resume` takes, as the reader would type it. */
  directory?: string | undefined;
}

/** What follows the headline of one campaign or of several, in a terminal, in Markdown and on the page. */
export interface DrawnCampaign {
  measurements: Block;
  /** The data, the user's load and the recovery. */
  sizes: Block;
  /** The labelled lines about the result. */
  rows: Row[];
  /** Those about what was measured. */
  setup: Row[];
  /** The date and the versions. */
  context: Block;
}

function describeState(campaign: Entry['campaign']): string | false {
  if (campaign.state === 'complete' || lacksCluster(campaign)) return false;
  if (campaign.stoppedBy !== undefined)
    return `Stopped by an error: ${firstLine(campaign.stoppedBy).replace(/\.?$/, '.')}`;
  return `${campaign.state === 'running' ? 'Still running' : 'Interrupted'}: these are the rounds finished so far.`;
}

export function drawCampaign(
  entries: readonly Entry[],
  { told, notes }: { told: Told; notes: readonly string[] },
  context: CampaignContext,
): DrawnCampaign {
  const campaigns = [...new Set(entries.map(({ campaign }) => campaign))];
  const warnings = campaigns.flatMap((campaign) => [
    describeState(campaign),
    ...(campaign.comparison?.warnings ?? []).map((text) => `${capitalize(text)}.`),
    ...listCaveats(campaign),
    warnOfShortTimers(campaign),
  ]);
  return {
    measurements: { measurements: listMeasurements(entries, told) },
    sizes: drawSizeAndLoad(entries),
    rows: [
      ...listDeltaRows(campaigns),
      ...listAdviceRows(
        entries.map(({ cell }) => cell),
        context.packageFolder,
      ),
      label('Note', ...new Set([...notes, describeTally(campaigns), ...warnings])),
      ['Next', suggestNextStep(campaigns, context.directory ?? 'DIR')],
    ],
    setup: listSetupRows(entries),
    context: soft(describeContext(entries)),
  };
}

/** How to get the answer that a finished campaign lacks. */
function suggestNextStep(campaigns: readonly Member[], directory: string): Block {
  const open = campaigns.filter(({ verdict, state }) => verdict === 'inconclusive' && state === 'complete');
  const [first] = open;
  if (!first || first.projectOptions !== undefined) return false;
  if (open.some(({ cells }) => cells.some(({ rounds }) => rounds.some(isOpenForLightLoad))))
    return coded(FOR_LIGHT_LOAD);
  // The baselines of a series are given as their folder.
  const baseline = first.comparison?.baseline.replace(first.among === undefined ? /$^/ : /[/\\][^/\\]*$/, '');
  const resume = (options: string[]): Block => command(resumeCommand('campaign', directory, options.join(' ')));
  const against = baseline === undefined ? [] : [formatComparison(first, baseline)];
  const undecided = open.flatMap(({ cells }) => cells.flatMap(({ rounds }) => rounds.filter(isUndecided)));
  if (undecided.length > 0)
    return [
      `When the machine is less busy, repeat the undecided ${undecided.length > 1 ? 'rounds' : 'round'}:`,
      resume(against),
    ];
  const lacksRounds = open.some(({ effects }) => effects.some(({ noAnswer }) => noAnswer === 'too-few-rounds'));
  const runs = Math.max(
    LEAST_FOR_COMPARISON,
    first.runs + 1,
    2 * first.runs - (first.analysis[0]?.counts.counted ?? 0),
  );
  return lacksRounds && ['Add rounds:', resume([`--runs ${runs}`, ...against])];
}

const MOST_LISTED = 3;

/** Why the first rounds did not pass or do not count, the failed ones first. The table of rounds has all. */
export function listOpenRounds(entries: readonly Entry[]): Block[] {
  // The labelled lines already have these causes.
  const isExplained = (round: Round): boolean => {
    const { advice, verdict, leftOut } = round;
    const hasMissed = [round, ...listOtherAttempts(round)].some(({ doubts }) => doubts?.some(({ miss }) => miss));
    const isAdvised = Boolean(advice?.mistakes?.length || advice?.questions);
    return leftOut === null && (isAdvised || (verdict === 'inconclusive' && hasMissed));
  };
  const open = entries
    .flatMap((entry) => entry.cell.rounds.map((round) => ({ ...entry, round })))
    .filter(({ round }) => (round.verdict !== 'pass' || round.leftOut !== null) && !isExplained(round))
    .sort((a, b) => Number(b.round.verdict === 'fail') - Number(a.round.verdict === 'fail'));
  // Rounds that missed the same checks tell the same story.
  const kinds = distinctBy(open, ({ name, round: { verdict, leftOut, limits = [] } }) =>
    JSON.stringify([name, verdict, leftOut, limits.flatMap((one) => (one.verdict === 'pass' ? [] : one.name))]),
  );
  const listed = kinds.slice(0, MOST_LISTED);
  const lines = listed.map(({ name, round, campaign }): Block => {
    const href = [campaign.directory, round.directory, 'report.html'].filter(Boolean).join('/');
    const title = { text: `Round ${round.round}${name && ` of ${name}`}`, href, markdownHref: null };
    return { text: [strong(title), ` (${round.verdict}): `, describeCause(round)] };
  });
  const more = open.length - lines.length;
  return [...lines, ...(more > 0 ? [soft(`The table of rounds in the report has ${more} more.`)] : [])];
}
