import { shownPath } from '../../core/shown-path.js';
import type { Verdict } from '../../verdict/checks/result.js';
import { summarizeWrites } from '../../verdict/report/format.js';
import type { LiveSuite } from '../../verdict/report/live.js';
import type { Job, JobListener, RunView } from '../../run/jobs/job.js';
import { describeForegone } from './foregone.js';
import { livePlan, suitePlace } from './live-plan.js';
import { Progress } from '../progress.js';
import { openScreen, printMessage, terminalWidth, useColor } from './screen.js';
import type { SpreadOptions } from '../../commands/request/parts.js';
import { summarizeConfig } from './config-summary.js';

const MOST_FOREGONE = 2;

export function log(line: string): void {
  printMessage(line);
}

/** Shows a run of this process on stderr. `suite` is its place among several. */
export async function openRunView(
  { scenario, out }: Job,
  suite: LiveSuite | null = null,
  verbose = false,
): Promise<RunView> {
  // Among several, a run has only the line at its end. A user's own cluster is broken in plain sight.
  const printsEvents = !suite || verbose || scenario.stack.project !== undefined;
  const screen = openScreen(await livePlan(scenario, out, suite), printsEvents, verbose);
  if (printsEvents)
    screen.line(`${suite ? `run ${suite.number} of ${suite.of}, ` : ''}${scenario.name}: ${scenario.title}`);
  return screen;
}

/** Shows the runs of this process while they last, and a line for each job that ends. */
export function progressOf(
  jobs: readonly Job[],
  options: SpreadOptions,
  verbose = false,
  nameJob = ({ scenario }: Job): string => scenario.name,
): JobListener<Job> {
  const ended = new Map<Job, Verdict>();
  const progress = new Progress(jobs.length, options);
  return {
    openView: async (job) => {
      const scenarios = [...new Set([...ended.keys(), job, ...jobs])].map(({ scenario }) => scenario);
      return openRunView(job, await suitePlace(scenarios, ended.size, [...ended.values()], job.out), verbose);
    },
    onEnd: (job, { result, directory, events, repeatedAfter }) => {
      ended.set(job, result.verdict);
      // Its summary follows at once.
      if (events && jobs.length === 1) return;
      const verdict = `${result.verdict}${repeatedAfter === undefined ? '' : ' (repeated)'}`;
      const outcome = `${verdict}, ${summarizeWrites(result)}${verbose ? `, in ${shownPath(directory)}` : ''}`;
      log(progress.add({ name: nameJob(job), outcome, cause: verbose ? result.cause : null }, result));
    },
  };
}

/**
 * Says once for each configuration of the user's what is tested and assumed, and then what the files decide already.
 * `isBrief`: the command ends with each run's result, which has the advice.
 */
export async function logWhatFilesSay(
  jobs: readonly (Pick<Job, 'scenario' | 'topology' | 'settings'> & { file?: string })[],
  { chosenRoutes, isBrief }: { chosenRoutes?: string | undefined; isBrief?: boolean } = {},
): Promise<void> {
  const own = jobs.filter(({ scenario: { stack, filesSay } }) =>
    stack.project ? stack.changes?.some(({ routine }) => !routine) : stack.changes?.length && filesSay?.cluster,
  );
  const byFile = new Map(own.toReversed().map((job) => [job.scenario.stack.file, job]));
  for (const job of [...byFile.values()].toReversed())
    log(summarizeConfig(job.scenario, job.scenario.filesSay?.cluster, job));
  const screen = { width: terminalWidth(process.stderr), color: useColor(process.stderr) };
  const texts = await Promise.all(jobs.map((job) => describeForegone(job, screen, chosenRoutes, isBrief)));
  const decided = [...new Set(texts)].filter((text) => text !== undefined);
  for (const text of decided.slice(0, MOST_FOREGONE)) process.stderr.write(`\n${text}\n`);
  if (decided.length > MOST_FOREGONE)
    log(`\n\`patroni-chaos validate\` says what the files decide about ${decided.length - MOST_FOREGONE} more.`);
  const advice = isBrief ? '\nIts result says what to do, and so does `patroni-chaos validate` at once.' : '';
  if (decided.length > 0) log(`\nThe run starts anyway, and measures the failure. Ctrl-C stops it.${advice}\n`);
}
