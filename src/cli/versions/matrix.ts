import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { resumeRequest, storeRequest, resumeCommand } from '../../commands/campaign/resume.js';
import { runMatrix, type MatrixOptions } from '../../commands/campaign/suite-matrix.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { shownPath } from '../../core/shown-path.js';
import { SUITES, type Suite } from '../../core/packages.js';
import { orRefuse } from '../../core/output.js';
import { matrixJson } from '../../verdict/report/suite-matrix/matrix.js';
import { renderMatrixText } from '../../verdict/report/suite-matrix/terminal.js';
import type { Job } from '../../run/jobs/job.js';
import { prepareJobs } from '../../run/jobs/prepare.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import { selectScenarios } from '../../scenario/file/select.js';
import { endWith, type SummaryScreen } from '../ending.js';
import { exitCodeOf } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { log, logWhatFilesSay, progressOf } from '../run/run-progress.js';
import type { RunCommandOptions } from '../run/run.js';
import { parseRequest } from '../../commands/request/request.js';
import { resolveChoices } from '../../commands/request/choices.js';

export interface MatrixCommandOptions extends Omit<RunCommandOptions, 'suite' | 'keep'>, Pick<MatrixOptions, 'resume'> {
  /** Debian releases with commas between them. */
  suites?: string | undefined;
}

const storedSchema = z.looseObject({ names: z.array(z.string()), suites: z.string() });

/**
 * Runs scenarios on several Debian releases, and shows them side by side. The runs of each are in a folder of its own.
 * Without `suites` it resumes the matrix that is stored in `out`.
 * @throws UsageError for a bad release or scenario, before the first run; EnvironmentError if no run could start.
 */
export async function matrixCommand(named: readonly string[], given: MatrixCommandOptions): Promise<CommandResult> {
  const { out, suites: list, all, tag, only, seed } = given;
  const kept = { ...(await parseRequest(given)).stored, all, tag, only, seed };
  const request =
    list === undefined ? await resumeRequest('matrix', out, storedSchema) : { ...kept, names: named, suites: list };
  const options = { ...given, ...request };
  const { stack, execution } = await parseRequest(options);
  const suites = parseSuites(request.suites);
  const selection = {
    names: request.names,
    selected: await selectScenarios({ ...options, all: options.all ?? false }),
  };
  const choices = await resolveChoices(stack, { log });
  const jobsOf = (suite: Suite) =>
    prepareJobs(selection, { ...choices, suite, seed: options.seed, out: join(out, suite) }, log);
  const releases = await Promise.all(suites.map(async (suite) => ({ suite, jobs: await jobsOf(suite) })));
  await logWhatFilesSay(releases.flatMap(({ jobs }) => jobs));
  await orRefuse(out, () => mkdir(out, { recursive: true }));
  await storeRequest(out, request);
  const context = {
    signal: interruptible(log),
    log,
    progressOf: (jobs: readonly Job[]) => progressOf(jobs, execution),
  };
  const { matrix, outcomes, failure } = await runMatrix(releases, { execution, out, resume: given.resume }, context);
  if (failure && outcomes.length === 0 && !context.signal.aborted) throw failure;
  describeRepeats(outcomes).forEach(log);
  const resume = resumeCommand('matrix', shownPath(out));
  const summary = (screen: SummaryScreen) =>
    `${renderMatrixText(matrix, screen)}\nmatrix  ${join(shownPath(out), 'index.html')}\n`;
  return endWith(
    { exitCode: exitCodeOf(outcomes), failure, resume, document: matrixJson(matrix), summary },
    given.json,
  );
}

/** @throws UsageError `SUITE_UNKNOWN` */
function parseSuites(list: string): Suite[] {
  const names = [...new Set(list.split(',').map((name) => name.trim()))];
  return names.map((name) => {
    const suite = SUITES.find((known) => known === name);
    if (suite) return suite;
    throw new UsageError(`expected --suites of ${SUITES.join(',')}, got ${name}${didYouMean(name, SUITES)}`, {
      code: 'SUITE_UNKNOWN',
    });
  });
}
