import { basename } from 'node:path';
import { withExecutor, type ExecutorOptions } from '../campaign/executor.js';
import { wallNow } from '../core/clock.js';
import { UsageError } from '../core/errors.js';
import { shellQuoted } from '../core/shell.js';
import { shownPath } from '../core/shown-path.js';
import type { Warning } from '../rules/rule.js';
import type { Executor, Job, JobContext, JobListener } from '../run/jobs/job.js';
import { diagnose } from './diagnose.js';
import { prepareDrill } from './drill-job.js';
import type { Drill } from './drills.js';
import { conclude } from './findings.js';
import { limitsOf } from './limits.js';
import { drillOutcomes, harmsOf, outcomeOf, type Ending } from './outcomes.js';
import { remediesFor } from './patch/remedies.js';
import { drillTrials, fixKey, fixTrial, planAudit, type Plan, type Trial } from './plan.js';
import type { AuditRequest } from './request.js';
import type { AuditResult, DrillOutcome } from './result.js';
import type { AuditStore } from './store.js';
import { headlineOf, objectivesOf, verdictOf } from './verdict.js';

export interface AuditListener extends Pick<JobListener<Job>, 'openView'> {
  /** What the files alone show. */
  onPlan: (result: AuditResult) => void;
  /** `later`: the number of fixes that are likely to follow these runs. */
  onStage: (stage: 'drills' | 'fixes', runs: { now: number; later: number; usualMs: number }) => void;
  onRun: (key: string, outcome: DrillOutcome, run: { startedAt: string; durationMs: number }) => void;
}

interface TrialJob extends Job {
  trial: Trial;
}

/** Beside its failover, a drill brings a twin up, waits for a point of the HA loop, and for the rejoin. */
const AROUND_FAILOVER_MS = 50_000;

/** One audit: the rules, then the drills, then each fix in the drill that has shown its harm. */
export class Audit {
  private readonly endings = new Map<string, Ending>();
  private state: AuditResult['state'] = 'static';

  constructor(
    private plan: Plan,
    private readonly request: AuditRequest,
    private readonly store: AuditStore,
  ) {}

  /** Runs what is missing. @throws as withExecutor; `write` then has what was measured. */
  async run(
    { isStatic, ...options }: ExecutorOptions & { isStatic: boolean },
    openContext: () => JobContext,
    listener: AuditListener,
  ): Promise<void> {
    const begin = async (): Promise<void> => {
      await this.store.storeTwin(this.plan.input.stack);
      if (isStatic) return;
      listener.onPlan(await this.write());
      this.state = 'incomplete';
      await this.write();
    };
    // Only the containers tell how a compose project is set up.
    if (options.compose === undefined) await begin();
    if (options.compose === undefined && isStatic) return;
    const jobs = await this.possibleJobs();
    await withExecutor(options, { ...openContext(), jobs }, async (executor) => {
      if (executor.userStack) {
        this.plan = await planAudit({ stack: executor.userStack }, this.plan.standard.objectives, this.request.drills);
        await begin();
      }
      if (isStatic) return;
      await this.runStage('drills', await this.drillJobs(), executor, listener);
      if (!executor.userStack) await this.runStage('fixes', await this.fixJobs(), executor, listener);
      this.state = 'complete';
    });
  }

  /** Stores the page as far as it is known. */
  async write(error?: string): Promise<AuditResult> {
    const { plan, endings, request, state } = this;
    const drills = drillOutcomes(plan, endings);
    const { findings, warnings, fixes } = conclude(plan, drills, endings);
    const where = { patchPath: this.store.patchPath, version: plan.standard.configuration.version };
    const { remedies, patch } = remediesFor(plan.input, fixes, where);
    const judged = { state, objectives: objectivesOf(plan, drills), findings, warnings, drills, error };
    const [versions = null] = [...endings.values()].flatMap((one) => ('result' in one ? one.result.versions : []));
    const result: AuditResult = {
      schemaVersion: 1,
      verdict: verdictOf(judged),
      headline: headlineOf(judged),
      subject: subjectOf(request),
      startedAt: request.startedAt,
      durationMs: wallNow().getTime() - Date.parse(request.startedAt),
      seed: request.seed,
      versions,
      rtoMs: request.rtoMs ?? null,
      ...judged,
      remedies,
      limits: limitsOf(plan, drills, endings),
    };
    await this.store.write(result, patch);
    return result;
  }

  /** All images are built before the first run: a build would disturb it. */
  private async possibleJobs(): Promise<Job[]> {
    const drills = await this.drillJobs();
    const [drill] = this.plan.drills;
    const fixes = drill && this.request.compose === undefined ? this.plan.warnings.filter(({ fix }) => fix) : [];
    const jobs = [
      ...drills,
      ...(await this.jobsOfFixes(fixes.flatMap((warning) => (drill ? { warning, drill } : [])))),
    ];
    this.endings.clear();
    return jobs;
  }

  /** @throws UsageError if no drill can be made: then the options are to blame. */
  private async drillJobs(): Promise<TrialJob[]> {
    const trials = drillTrials(this.plan);
    const jobs = (await Promise.all(trials.map((trial) => this.unlessRefused(trial.key, this.jobOf(trial))))).flat();
    return jobs.length > 0 ? jobs : Promise.all(trials.map((trial) => this.jobOf(trial)));
  }

  private fixJobs(): Promise<TrialJob[]> {
    const { plan, endings } = this;
    const diagnoses = diagnose(plan.warnings, harmsOf(drillOutcomes(plan, endings)));
    const fixes = diagnoses.flatMap(({ warning, harms: [harm] }) => {
      const drill = plan.drills.find(({ name }) => name === harm.drill);
      return warning.fix && drill ? { warning, drill } : [];
    });
    return this.jobsOfFixes(fixes);
  }

  private async jobsOfFixes(fixes: readonly { warning: Warning; drill: Drill }[]): Promise<TrialJob[]> {
    const jobs = fixes.map(({ warning, drill }) => {
      const job = fixTrial(this.plan, warning, drill).then((trial) => this.jobOf(trial));
      return this.unlessRefused(fixKey(warning, drill.name), job);
    });
    return (await Promise.all(jobs)).flat();
  }

  private async unlessRefused(key: string, job: Promise<TrialJob>): Promise<TrialJob[]> {
    try {
      return [await job];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.endings.set(key, { refusal: error.message });
      return [];
    }
  }

  private async jobOf(trial: Trial): Promise<TrialJob> {
    const { store, request } = this;
    const file = shownPath(`${store.path}/${store.runOf(trial.key)}/scenario.yaml`);
    const options = [trial.stack.project?.options, `--seed ${request.seed}`].filter(Boolean).join(' ');
    return {
      ...(await prepareDrill(trial.drill, trial.stack, trial.standard, request)),
      trial,
      seed: request.seed,
      out: store.path,
      reproduce: `npx patroni-chaos run ${shellQuoted(file)} ${options}`,
      createDirectory: () => store.createRun(trial.key),
    };
  }

  private async runStage(
    stage: 'drills' | 'fixes',
    jobs: readonly TrialJob[],
    executor: Executor,
    { openView, onStage, onRun }: AuditListener,
  ): Promise<void> {
    const { store, endings, plan } = this;
    for (const { trial } of jobs) {
      const result = store.finishedRun(trial.key);
      if (result) endings.set(trial.key, { trial, result, run: store.runOf(trial.key) });
    }
    const missing = jobs.filter(({ trial }) => !endings.has(trial.key));
    if (missing.length === 0) return;
    const likely = plan.warnings.filter(({ fix, isGuess }) => fix && !isGuess);
    onStage(stage, {
      now: missing.length,
      later: stage === 'drills' && !executor.userStack ? likely.length : 0,
      usualMs: (plan.standard.configuration.failoverMs ?? 0) + AROUND_FAILOVER_MS,
    });
    await executor.runAll(missing, {
      openView,
      onEnd: async ({ trial }, { result, failure }) => {
        if (result.interrupted && failure) throw failure;
        const ending = { trial, result, run: store.runOf(trial.key) };
        endings.set(trial.key, ending);
        onRun(trial.key, outcomeOf(trial.drill, ending), result);
        await this.write();
      },
    });
  }
}

function subjectOf({ url, patroni = [], showConfig, haproxy, pgbouncer, stack, compose }: AuditRequest): string {
  const files = [...patroni, showConfig, haproxy, pgbouncer, stack, compose].flatMap((path) => path ?? []);
  const sources = [...(url === undefined ? [] : [new URL(url).origin]), ...files.map((path) => basename(path))];
  return sources.length === 0 ? "Patroni's defaults" : [...new Set(sources)].join(', ');
}
