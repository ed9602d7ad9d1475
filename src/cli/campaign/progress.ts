import type { CampaignCommandOptions, CheckedCampaign } from '../../commands/campaign/check-campaign.js';
import { estimateCampaignMs } from '../../commands/campaign/estimate.js';
import { formatRoundOutages } from '../../commands/campaign/format-measures.js';
import type { Round } from '../../commands/campaign/campaign.js';
import type { Repeat } from '../../commands/campaign/repeats.js';
import { isBusy } from '../../commands/campaign/round.js';
import type { CampaignReporter } from '../../commands/campaign/run-campaign.js';
import { missingRounds } from '../../commands/campaign/schedule.js';
import { shellQuoted } from '../../core/shell.js';
import { formatList } from '../../core/words.js';
import { plural } from '../../core/units.js';
import { duration, roughly } from '../../verdict/report/format.js';
import { noPlan } from '../../verdict/report/live.js';
import { fitMessage } from '../messages.js';
import { Progress, progressLine } from '../progress.js';
import { log, logWhatFilesSay } from '../run/run-progress.js';
import { openScreen } from '../run/screen.js';
import { nameCell } from '../../commands/campaign/names.js';

/** Says how long the missing rounds will take. Workers of a queue come and go, so for them it gives machine time. */
export function announceLength(
  all: readonly CheckedCampaign[],
  { workers = 1, queue, swarm }: CampaignCommandOptions,
): void {
  const ms = all.reduce((sum, { campaign, cells }) => sum + estimateCampaignMs(campaign, cells), 0);
  if (ms === 0) return;
  const isShared = queue !== undefined || swarm === true;
  log(`This takes about ${isShared ? `${roughly(ms)}, divided among the workers` : roughly(ms / workers)}.`);
}

/** A campaign stores neither its baselines nor the permission to harm a compose project. */
export function listOptionsToRepeat(ofTarget: string | undefined, options: CampaignCommandOptions): string {
  const { baseline, maxRegression, saveBaseline, junit } = options;
  const given = Object.entries({ baseline, 'max-regression': maxRegression, 'save-baseline': saveBaseline, junit });
  const flags = given.map(
    ([flag, value]) => value && (value === true ? `--${flag}` : `--${flag} ${shellQuoted(value)}`),
  );
  // After --resume, the command of --app comes from a file.
  const needsConsent = (options.app ?? options.allowCommands) && !ofTarget?.includes('--allow-commands');
  return [ofTarget, needsConsent && '--allow-commands', ...flags].filter(Boolean).join(' ');
}

/** Reports progress on stderr: a line per round, and on a terminal the live view of the current one. */
export async function makeReporter(
  options: CampaignCommandOptions,
  { campaign, cells }: CheckedCampaign,
): Promise<CampaignReporter> {
  const { scenario, title, runs } = campaign;
  const done = campaign.cells.reduce((sum, { rounds }) => sum + runs - missingRounds(rounds, runs).length, 0);
  const progress = new Progress(runs * cells.length, options, done);
  const each = plural(runs, 'round');
  const all = cells.length > 1 ? `${cells.length} combinations of settings, ${each} each` : each;
  await logWhatFilesSay(cells, { isBrief: true });
  log(`${scenario}: ${title}, ${all}${done > 0 ? `, ${done} of them made before` : ''}`);
  return {
    openView: ({ cell, plan }) =>
      openScreen(noPlan([scenario, cell.name, `round ${plan.round}/${runs}`].filter(Boolean).join(' ')), false),
    roundEnds: (cell, round) => log(progress.add(describeRound(cell, round), round)),
    repeatsBegin: (repeats) => {
      for (const [reason, some] of Map.groupBy(repeats, explainRepeat)) {
        const names = some.map(
          ({ cell, round }) =>
            `${round.round}${cells.length > 1 ? ` (${nameCell({ name: cells[cell]?.name ?? '' })})` : ''}`,
        );
        log(fitMessage(`Repeating ${some.length === 1 ? 'round' : 'rounds'} ${formatList(names)}${reason}`));
      }
    },
    repeatEnds: (cell, result) => log(progressLine('repeat', describeRound(cell, result))),
  };
}

function explainRepeat({ purpose, round }: Repeat): string {
  if (round.isToReplace) return ', which could not be decided.';
  if (purpose === 'replace') return `, which the busy machine disturbed: ${round.leftOut}`;
  return ` to see whether the busy machine caused the ${purpose === 'miss' ? 'result' : 'regression'}.`;
}

function describeRound(cell: string, round: Round): { name: string; outcome: string; cause: string | null } {
  const { verdict, harmlessCut, leftOut, doubts = [] } = round;
  const cut = harmlessCut && `longest harmless cut ${duration(harmlessCut.longestMs)}`;
  const measured = cut ?? `writes down ${formatRoundOutages(round)}`;
  const outcome = [verdict, measured, isBusy(round) && 'busy', leftOut !== null && 'not counted'];
  const cause = doubts.find(({ miss }) => miss)?.miss ?? round.cause;
  return {
    name: `${nameCell({ name: cell })} round ${round.round}`.trim(),
    outcome: outcome.filter(Boolean).join(', '),
    cause,
  };
}
