import { join, resolve } from 'node:path';
import { firstLine, UsageError } from '../../core/errors.js';
import { sentence } from '../../core/words.js';
import type { Job, JobOutcome } from '../../run/jobs/job.js';
import { prepareJob, type FileJob, type JobChoices } from '../../run/jobs/prepare.js';
import type { MaxRegression } from '../campaign/regression.js';
import { resolveChoices } from '../request/choices.js';
import type { StackOptions } from '../request/parts.js';
import { showInBase, type Base, type FilePair } from './base.js';
import { compareRuns, pickRun, type ComparedFailure } from './compare.js';
import { isWithin } from './edits.js';
import { findChangeDelta, NO_DELTA, type ChangeDelta, type JudgedFailure } from './result.js';

/** One failure on both sides. */
interface Pair {
  now: FileJob;
  /** Or else why the base cannot run it. */
  before: FileJob | string | undefined;
}

/** The jobs of both sides of a change, and their runs so far. */
export class ChangeRuns {
  private readonly outcomes = new Map<Job, JobOutcome[]>();

  private constructor(
    private readonly base: Base,
    private readonly pairs: readonly Pair[],
    readonly delta: ChangeDelta,
    /** Why the base has no runs at all. */
    readonly whyNoBase?: string,
  ) {}

  /** Gives the base the same scenarios and seeds as the change. A base that cannot be read is no error. */
  static async prepare(
    base: Base,
    now: { choices: JobChoices; jobs: readonly FileJob[] },
    options: StackOptions,
    edited: readonly FilePair[],
  ): Promise<ChangeRuns> {
    const alone = (why: string): ChangeRuns =>
      new ChangeRuns(
        base,
        now.jobs.map((job) => ({ now: job, before: undefined })),
        NO_DELTA,
        why,
      );
    const { config: paths = [] } = options;
    if (base.paths.length === 0) return alone(`${base.name} does not have ${paths.join(', ')}.`);
    await base.complete();
    const explain = (error: unknown): string => {
      if (!(error instanceof UsageError)) throw error;
      return sentence(`The files of ${base.name} are not valid: ${showInBase(base, firstLine(error.message))}`);
    };
    const choices = await resolveChoices({ ...options, config: base.paths }).catch(explain);
    if (typeof choices === 'string') return alone(choices);
    const out = join(now.choices.out, 'base');
    const pairs: Pair[] = [];
    for (const job of now.jobs)
      pairs.push({ now: job, before: await prepareJob(job.file, { ...choices, out, seed: job.seed }).catch(explain) });
    const first = pairs.find(({ before }) => typeof before === 'object');
    const [why = ''] = pairs.flatMap(({ before }) => (typeof before === 'string' ? before : []));
    if (!first || typeof first.before !== 'object') return alone(why);
    const describe = async ({ recordConfiguration }: Partial<JobChoices>, { scenario }: FileJob) => ({
      configuration: await recordConfiguration?.(scenario),
      stack: scenario.stack,
    });
    const sides = [await describe(choices, first.before), await describe(now.choices, first.now)] as const;
    const own = edited.filter((pair) => isWithin(pair.now, paths));
    return new ChangeRuns(base, pairs, findChangeDelta(base, sides, own));
  }

  /** The two sides of a failure follow each other, so that they meet the same machine. */
  listJobs(pairs = this.pairs): FileJob[] {
    return pairs.flatMap(({ now, before }) => (typeof before === 'object' ? [now, before] : [now]));
  }

  nameJob(job: Job): string {
    const { name } = job.scenario;
    return this.pairs.some(({ before }) => before === job) ? `${name} on ${this.base.name}` : name;
  }

  add(job: Job, outcome: JobOutcome): void {
    this.outcomes.set(job, [...this.listRuns(job), outcome]);
  }

  listRepeats(most: MaxRegression): { jobs: FileJob[]; isMachineBusy: boolean } {
    const jobs = this.listJobs(this.pairs.filter((pair) => this.compare(pair, most)?.needsRepeat));
    const runs = jobs.flatMap((job) => this.listRuns(job));
    return { jobs, isMachineBusy: runs.some(({ result }) => result.timings.isMachineBusy) };
  }

  /** `counted` has the change's run of each failure. A failure whose base has not had its turn is among `unrun`. */
  judge(most: MaxRegression): { failures: JudgedFailure[]; counted: JobOutcome[]; unrun: string[] } {
    const [failures, counted, unrun]: [JudgedFailure[], JobOutcome[], string[]] = [[], [], []];
    for (const pair of this.pairs) {
      const [compared, run, ofBase] = [
        this.compare(pair, most),
        ...[pair.now, pair.before].map((job) => pickRun(this.listRuns(job))),
      ];
      const isCutShort = typeof pair.before === 'object' && (!ofBase || ofBase.result.interrupted);
      if (!compared || !run || (isCutShort && compared.verdict === 'pass')) {
        unrun.push(pair.now.scenario.name);
        continue;
      }
      const { needsRepeat: _needsRepeat, ...failure } = compared;
      const unmeasured =
        ofBase && !compared.before
          ? `The run on ${this.base.name} has no figure. ${ofBase.result.headline}`
          : undefined;
      const whyNoBase = typeof pair.before === 'string' ? pair.before : unmeasured && showInBase(this.base, unmeasured);
      failures.push({
        ...failure,
        whyNoBase,
        run: resolve(run.directory),
        runOfBase: ofBase && resolve(ofBase.directory),
      });
      counted.push(run);
    }
    return { failures, counted, unrun };
  }

  private listRuns(job: Job | string | undefined): JobOutcome[] {
    return (typeof job === 'object' && this.outcomes.get(job)) || [];
  }

  private compare({ now, before }: Pair, most: MaxRegression): ComparedFailure | undefined {
    const [ofBase = [], [first, ...others] = []] = [before, now].map((job) =>
      this.listRuns(job).map(({ result }) => result),
    );
    return first && compareRuns(ofBase, [first, ...others], most);
  }
}
