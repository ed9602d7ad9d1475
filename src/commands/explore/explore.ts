import { basename, join } from 'node:path';
import { stampVersion } from '../../core/harness-version.js';
import { packageVersion } from '../../core/paths.js';
import { withExecutor } from '../campaign/executor.js';
import type { JobContext } from '../../run/jobs/job.js';
import type { Cell } from './coverage.js';
import { describeSteps } from './describe.js';
import { Series } from './draw.js';
import { readFailedRun, type FailedRun } from './failed-run.js';
import { prepareGround } from './ground.js';
import { renderBugReport } from './report/bug-report.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { explorePage } from './report/page.js';
import { renderScenario } from './report/scenario-file.js';
import { failuresIn, summarise, suspectsOf, verdictOf, type ExploreResult, type Failure } from './result.js';
import { commandOf, jobOf, Runner, type RunnerOptions } from './runner.js';
import { isConclusive, search, searched } from './search.js';
import { shrinkFailure } from './shrink-failure.js';
import type { ExploreRequest, ExploreStore } from './store.js';
import { faultsIn, type Written } from './written.js';
import type { SpreadOptions } from '../request/parts.js';
import { prepareToStore } from '../../scenario/file/stored.js';

/** What a command is about: a search, or one failed run. */
export type Subject = { series: Series; sample: Written } | { failure: FailedRun };

/** @throws UsageError for bad input */
export async function subjectOf(request: ExploreRequest): Promise<Subject> {
  if (request.shrink !== undefined) return { failure: await readFailedRun(request.shrink) };
  const ground = await prepareGround(request);
  return { series: new Series(ground, request.seed), sample: new Series(ground, request.seed).next().scenario };
}

export interface ExploreOptions extends SpreadOptions, Pick<RunnerOptions, 'openView' | 'onRun'> {
  /** How many runs go at a time. */
  width: number;
}

/** One search, and then the shrinking of each failure. */
export class Exploration {
  /** By the name of a failure's first run. */
  private readonly shrunk = new Map<string, Pick<Failure, 'cause' | 'shrunk'>>();
  private readonly possible: readonly Cell[];
  private isComplete = false;

  constructor(
    private readonly subject: Subject,
    private readonly store: ExploreStore,
  ) {
    this.possible = 'series' in subject ? subject.series.possible : [];
  }

  /** Runs what is missing. @throws as withExecutor and search; `write` then has what was found. */
  async run({ width, openView, onRun, ...options }: ExploreOptions, context: JobContext): Promise<void> {
    const { subject, store } = this;
    const scenario = 'series' in subject ? subject.sample : subject.failure.scenario;
    const jobs = [await jobOf({ key: 'sample', scenario, seed: 0 }, store)];
    await withExecutor({ execution: { ...options, reuseStacks: true } }, { ...context, jobs }, async (executor) => {
      const runner = new Runner(executor, store, {
        keepAll: options.keepAll === true,
        openView,
        onRun: async (record) => {
          await onRun(record);
          await this.write();
        },
      });
      if ('series' in subject) await search(subject.series, runner, store, width);
      for (const [index, failure] of this.ungrouped().entries())
        await this.shrink(failure, index + 1, runner, { width, log: context.log });
      this.isComplete = true;
    });
  }

  /** Stores the summary as far as it is known. */
  async write(error?: string): Promise<ExploreResult> {
    const { subject, store, isComplete } = this;
    const { seed, startedAt } = store.request;
    const records = searched(store);
    const versions =
      'failure' in subject ? subject.failure.result.versions : (records.find(isConclusive)?.versions ?? null);
    const found = {
      isComplete,
      error,
      seed,
      startedAt,
      versions,
      ...('series' in subject
        ? summarise(records, this.possible)
        : { search: null, hazards: [], repeats: 0, unclear: [] }),
      failures: merged(this.ungrouped().map((one) => ({ ...one, ...this.shrunk.get(one.runs[0]?.name ?? '') }))),
    };
    const runs = [...('failure' in subject ? [subject.failure.result] : []), ...store.records.values()];
    const stamp = stampVersion(packageVersion(), runs);
    const result: ExploreResult = { schemaVersion: 1, ...stamp, verdict: verdictOf(found), ...found };
    await store.write('explore.json', `${JSON.stringify(result, null, 2)}\n`);
    await store.write('report.html', toHtml(explorePage(result)));
    await store.write('report.md', toMarkdown(explorePage(result)));
    return result;
  }

  private ungrouped(): Failure[] {
    if ('series' in this.subject) return failuresIn(searched(this.store));
    const { check, directory, result } = this.subject.failure;
    const { title, replication = '', cause } = result;
    return [
      {
        check,
        cause: cause ?? '',
        suspects: suspectsOf([result], check),
        runs: [{ name: basename(directory), title, replication, isKept: false }],
      },
    ];
  }

  private async shrink(
    { runs, check }: Failure,
    number: number,
    runner: Runner,
    { width, log }: { width: number; log: JobContext['log'] },
  ): Promise<void> {
    const { subject, store } = this;
    if (store.request.shrinkForMs === 0) return;
    const kept = runs.filter(({ isKept }) => isKept).map(({ name }) => readFailedRun(store.directoryOf(name)));
    const read = 'failure' in subject ? [subject.failure] : await Promise.all(kept);
    const [failure] = read.sort((a, b) => faultsOf(a.scenario) - faultsOf(b.scenario));
    if (!failure) return;
    log(`Shrinking failure ${number}, ${check}: ${describeSteps(failure.scenario.steps)}`);
    const onSmaller = ({ steps }: Written): void => log(`  it still fails with: ${describeSteps(steps)}`);
    const { smallest, tally, end, spentMs, directory } = await shrinkFailure(failure, runner, store, {
      width,
      onSmaller,
    });
    const folder = `failures/${number}-${check}`;
    const [scenario, page] = [`${folder}/scenario.yaml`, `${folder}/bug-report.md`];
    const { result } = await readFailedRun(directory);
    const text = renderScenario(prepareToStore(smallest), { check, tally, result });
    await store.write(scenario, text);
    await store.write(page, await renderBugReport({ directory, result, check, tally, text }));
    const command = commandOf(join(store.path, scenario), result.seed);
    const steps = describeSteps(smallest.steps);
    const cause = result.checks.find(({ name }) => name === check)?.reason ?? result.cause ?? '';
    const shrunk = { steps, faults: faultsOf(smallest), ...tally, end, spentMs, scenario, page, command };
    this.shrunk.set(runs[0]?.name ?? '', { cause, shrunk });
    await this.write();
  }
}

function faultsOf({ steps }: Written): number {
  return steps.flatMap(faultsIn).length;
}

/** Failures that shrink to the same steps are one. */
function merged(failures: readonly Failure[]): Failure[] {
  const keyOf = ({ check, shrunk }: Failure, index: number): string => `${check} ${shrunk?.steps ?? index}`;
  const byKey = new Map<string, Failure>();
  for (const [index, failure] of failures.entries()) {
    const first = byKey.get(keyOf(failure, index));
    byKey.set(keyOf(failure, index), first ? { ...first, runs: [...first.runs, ...failure.runs] } : failure);
  }
  return [...byKey.values()];
}
