import { join, relative, resolve } from 'node:path';
import { mapTexts } from '../../core/secrets/map-texts.js';
import type { Job, JobOutcome } from '../../run/jobs/job.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import type { MaxRegression } from '../campaign/regression.js';
import { showInBase } from './base.js';
import { compareRuns, pickRun, type ComparedFailure } from './compare.js';
import type { ChangePlan, Pair } from './plan.js';
import type { ChangeResult, JudgedFailure } from './result.js';

/** The jobs of both sides of a change, and their runs so far. */
export class ChangeRuns {
  private readonly outcomes = new Map<Job, JobOutcome[]>();
  private readonly pairs: readonly Pair[];

  /** `directory` is that of the change's result, to which each run links. */
  constructor(
    private readonly plan: ChangePlan,
    private readonly most: MaxRegression,
    directory: string,
  ) {
    const { against, command } = plan.facts;
    const markSide = (job: FileJob, isBase: boolean): FileJob => {
      const change = relative(join(job.out, job.scenario.name, 'latest'), directory);
      return {
        ...job,
        scenario: { ...job.scenario, sideOf: { change, against, isBase, command: `${command} --seed ${job.seed}` } },
      };
    };
    this.pairs = plan.pairs.map(({ now, before }) => ({
      now: markSide(now, false),
      before: typeof before === 'object' ? markSide(this.nameFiles(before), true) : before,
    }));
  }

  /** The two sides of a failure follow each other, so that they meet the same machine. */
  listJobs(pairs = this.pairs): FileJob[] {
    return pairs.flatMap(({ now, before }) => (typeof before === 'object' ? [now, before] : [now]));
  }

  nameJob({ scenario: { name, sideOf } }: Job): string {
    return sideOf?.isBase ? `${name} on ${sideOf.against}` : name;
  }

  add(job: Job, outcome: JobOutcome): void {
    this.outcomes.set(job, [...this.listRuns(job), outcome]);
  }

  listRepeats(): { jobs: FileJob[]; isMachineBusy: boolean } {
    const jobs = this.listJobs(this.pairs.filter((pair) => this.compare(pair)?.needsRepeat));
    const runs = jobs.flatMap((job) => this.listRuns(job));
    return { jobs, isMachineBusy: runs.some(({ result }) => result.timings.isMachineBusy) };
  }

  /** A failure does not pass before its base has had its turn. */
  judge(): Pick<ChangeResult, 'failures' | 'unrun'> {
    const [failures, unrun]: [JudgedFailure[], string[]] = [[], []];
    const { base } = this.plan;
    for (const pair of this.pairs) {
      const compared = this.compare(pair);
      const [run, ofBase] = [pair.now, pair.before].map((job) => pickRun(this.listRuns(job)));
      if (!compared || !run) {
        unrun.push(pair.now.scenario.name);
        continue;
      }
      const { needsRepeat: _needsRepeat, ...failure } = compared;
      const isCutShort = typeof pair.before === 'object' && (!ofBase || ofBase.result.interrupted);
      const unmeasured =
        ofBase && !compared.before && `The run on ${base.name} has no figure. ${ofBase.result.headline}`;
      failures.push({
        ...failure,
        ...(isCutShort && { isCutShort, verdict: failure.verdict === 'pass' ? 'inconclusive' : failure.verdict }),
        whyNoBase: typeof pair.before === 'string' ? pair.before : (!isCutShort && unmeasured) || undefined,
        run: resolve(run.directory),
        runOfBase: ofBase && resolve(ofBase.directory),
      });
    }
    return { failures, unrun };
  }

  /** The folder of a revision is gone when its run's report is read. */
  private nameFiles(job: FileJob): FileJob {
    const { filesSay, userOptions, stack } = job.scenario;
    const show = <Data>(data: Data): Data => mapTexts(data, (_path, text) => showInBase(this.plan.base, text));
    const shown = { ...stack, ...show({ file: stack.file, places: stack.places, changes: stack.changes }) };
    return { ...job, scenario: { ...job.scenario, ...show({ filesSay, userOptions }), stack: shown } };
  }

  private listRuns(job: Job | string | undefined): JobOutcome[] {
    return (typeof job === 'object' && this.outcomes.get(job)) || [];
  }

  private compare({ now, before }: Pair): ComparedFailure | undefined {
    const [ofBase = [], [first, ...others] = []] = [before, now].map((job) =>
      this.listRuns(job).map(({ result }) => result),
    );
    return first && compareRuns(ofBase, [first, ...others], this.most, this.plan.canInherit);
  }
}
