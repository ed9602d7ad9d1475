import { asChaosError, BaselineError, ExitCode, type ChaosError } from '../../core/errors.js';
import type { RunView } from '../../run/jobs/job.js';
import type { LocalExecutor, LocalOutcome } from '../../run/jobs/local.js';
import { analyse } from './analyse.js';
import { addRepeat, listRepeats, type Repeat } from './repeats.js';
import { listLocalJobs, repeatJob, roundFrom, type RoundContext, type RoundJob } from './round-job.js';
import type { Campaign, CampaignResult, Comparison, Round } from './campaign.js';

/** `campaign` has the request and the results so far; rounds are added as they finish. */
export interface CampaignOptions extends RoundContext {
  signal: AbortSignal;
  /** Called after the last round, and after repeats. */
  compare: (campaign: Campaign) => Comparison | null;
  reporter: CampaignReporter;
}

/** Reports progress to the user. */
export interface CampaignReporter {
  openView: (job: RoundJob) => RunView;
  roundEnds: (cell: string, round: Round) => void;
  repeatsBegin: (repeats: readonly Repeat[]) => void;
  repeatEnds: (cell: string, result: Round) => void;
}

export interface CampaignOutcome {
  result: CampaignResult;
  /** Why the campaign ended early; null if it is complete. */
  failure: ChaosError | null;
}

/** After this many harness errors in a row, or one without a stack, the campaign stops: the next round would fail too. */
const MOST_ERRORS = 3;

/** Runs the missing rounds of a campaign in this process. Even after an error it writes the results so far. */
export function runCampaign(options: CampaignOptions, executor: LocalExecutor): Promise<CampaignOutcome> {
  const { campaign, store, signal, reporter } = options;
  const stacksBefore = Math.max(0, ...campaign.cells.flatMap(({ rounds }) => rounds.map(({ stack }) => stack)));
  const earlier = campaign.differences ?? [];
  let errors = 0;
  const onEnd = async (job: RoundJob, outcome: LocalOutcome) => {
    const { failure, result, events, directory, stack } = outcome;
    const differences = executor.state?.differences;
    if (differences) campaign.differences = [...earlier, ...differences];
    if (signal.aborted) store.putAside(directory);
    signal.throwIfAborted();
    const round = await roundFrom(job, { ...outcome, stack: stacksBefore + stack }, store);
    const hadStack = events.some(({ kind }) => kind === 'run-start');
    if (hadStack) campaign.versions ??= result.versions;
    if (hadStack && campaign.cells[job.cell.index]?.source !== undefined) round.versions = result.versions;
    if (job.repeat) {
      // Nothing is stored, so --resume asks for the same repeat.
      if (failure && !(failure instanceof BaselineError)) throw failure;
      addRepeat(campaign, job.repeat, round);
      await store.write(analyse(campaign));
      reporter.repeatEnds(job.cell.name, round);
      return;
    }
    campaign.cells[job.cell.index]?.rounds.push(round);
    await store.write(analyse(campaign));
    reporter.roundEnds(job.cell.name, round);
    // A busy machine makes rounds inconclusive, and may be idle again for the next one.
    errors = failure && !(failure instanceof BaselineError) ? errors + 1 : 0;
    if (failure && errors >= (hadStack ? MOST_ERRORS : 1)) throw failure;
  };
  const run = (jobs: RoundJob[]): Promise<void> => executor.runAll(jobs, { openView: reporter.openView, onEnd });
  return recordCampaign(options, {
    runRounds: () => run(listLocalJobs(options)),
    runRepeats: (repeats) => run(repeats.map((repeat) => repeatJob(options, repeat))),
  });
}

/** Adds results to the campaign, from this process or from workers. */
interface RoundRunner {
  runRounds: () => Promise<void>;
  runRepeats: (repeats: readonly Repeat[]) => Promise<void>;
}

/** Runs the missing rounds and then the repeats, and keeps the record. Without a runner, nothing is missing. */
export async function recordCampaign(options: CampaignOptions, runner?: RoundRunner): Promise<CampaignOutcome> {
  const { campaign, store, signal, compare, reporter } = options;
  let failure: ChaosError | null = null;
  await store.write(analyse(campaign));
  try {
    await runner?.runRounds();
    while (runner) {
      const repeats = listRepeats(campaign, compare(campaign));
      if (repeats.length === 0) break;
      reporter.repeatsBegin(repeats);
      await runner.runRepeats(repeats);
    }
  } catch (error) {
    failure = asChaosError(signal.aborted ? signal.reason : error);
  }
  campaign.state = failure ? 'interrupted' : 'complete';
  const result = analyse(campaign, failure ? null : compare(campaign), describeEnding(failure));
  await store.write(result);
  return { result, failure };
}

/** The error that decides the exit code, and therefore the verdict. Ctrl-C is none. */
export function describeEnding(failure: ChaosError | null): Pick<CampaignResult, 'stoppedBy'> {
  const isError = failure?.exitCode === ExitCode.environment || failure?.exitCode === ExitCode.usage;
  return isError ? { stoppedBy: failure.message } : {};
}
