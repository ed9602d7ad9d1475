import { join } from 'node:path';
import { packageVersion } from '../../core/paths.js';
import { asChaosError, type ChaosError } from '../../core/errors.js';
import type { Suite } from '../../core/packages.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { matrixPage } from '../../verdict/report/suite-matrix/page.js';
import { suiteMatrix, type SuiteMatrix, type SuiteRuns } from '../../verdict/report/suite-matrix/matrix.js';
import { conclusiveRuns, foundRun } from '../../run/output/find-runs.js';
import type { Job, JobContext, JobListener, JobOutcome } from '../../run/jobs/job.js';
import { refuseForeignIndex, writeIndexFiles } from '../../run/output/index-files.js';
import { writeIndex } from '../../run/output/write-index.js';
import { withExecutor, type ExecutorRequest } from './executor.js';

export interface MatrixOptions extends ExecutorRequest {
  /** Has a folder for each release. */
  out: string;
  /** Keep the runs in `out` that passed or failed, and run only the rest. */
  resume: boolean;
}

/** Runs the jobs of each Debian release, and writes the pages that compare them. It ends at the first error. */
export async function runMatrix(
  releases: readonly { suite: Suite; jobs: readonly Job[] }[],
  options: MatrixOptions,
  { signal, log, progressOf }: JobContext & { progressOf: (jobs: readonly Job[]) => JobListener<Job> },
): Promise<{ matrix: SuiteMatrix; outcomes: JobOutcome[]; failure: ChaosError | null }> {
  const { out, resume } = options;
  for (const folder of [out, ...releases.map(({ suite }) => join(out, suite))]) refuseForeignIndex(folder);
  const columns: SuiteRuns[] = [];
  const outcomes: JobOutcome[] = [];
  let failure: ChaosError | null = null;
  for (const { suite, jobs } of releases) {
    const folder = join(out, suite);
    const kept = resume ? await conclusiveRuns(folder, jobs, out) : [];
    const done = kept.map(({ result, path }): JobOutcome => ({ result, failure: null, directory: join(out, path) }));
    const left = jobs.filter(({ scenario }) => !kept.some(({ result }) => result.scenario === scenario.name));
    if (left.length > 0 && !signal.aborted && !failure) {
      log(`${suite}:${resume ? ` ${left.length} of ${jobs.length} are left to run` : ''}`);
      const progress = progressOf(left);
      const onEnd: JobListener<Job>['onEnd'] = (job, { events: _events, ...outcome }) => {
        done.push(outcome);
        return progress.onEnd(job, outcome);
      };
      failure = await withExecutor(options, { jobs: left, signal, log }, (executor) =>
        executor.runAll(left, { ...progress, onEnd }),
      ).then(() => null, asChaosError);
    }
    if (done.length === 0) continue;
    const order = jobs.map(({ scenario }) => scenario.name);
    done.sort((a, b) => order.indexOf(a.result.scenario) - order.indexOf(b.result.scenario));
    const runsFrom = (base: string) => done.map(({ result, directory }) => foundRun(result, directory, base));
    outcomes.push(...done);
    columns.push({ suite, runs: runsFrom(out) });
    // After each release, so that an interrupted matrix shows what there is.
    await writeIndex(folder, runsFrom(folder));
    const page = matrixPage(suiteMatrix(columns, packageVersion()));
    await writeIndexFiles(out, { html: toHtml(page), markdown: toMarkdown(page) });
  }
  return {
    matrix: suiteMatrix(columns, packageVersion()),
    outcomes,
    failure: signal.aborted ? asChaosError(signal.reason) : failure,
  };
}
