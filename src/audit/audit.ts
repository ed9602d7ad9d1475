import { basename, join, resolve } from 'node:path';
import { stampVersion } from '../core/harness-version.js';
import { packageVersion } from '../core/paths.js';
import { withExecutor, type ExecutorRequest } from '../commands/campaign/executor.js';
import { isSpread } from '../commands/campaign/queue/spread-options.js';
import { UsageError } from '../core/errors.js';
import type { Executor, JobContext } from '../run/jobs/job.js';
import { unmatchedIn, withAcceptances } from './input/acceptance.js';
import { describeCluster } from './cluster/describe.js';
import { prepareDrill, type Additions, type Runnable } from './twin/drill-job.js';
import { Knowledge, NO_CLUSTER } from './findings/knowledge.js';
import { limitsOf } from './findings/limits.js';
import { chooseStep, listQuestions } from '../rules/weigh/next-steps.js';
import { listNextSteps } from './findings/objectives.js';
import { outcomeOf } from './findings/outcomes.js';
import { drillTrials, type Drill, type Plan, type Trial } from './plan/plan.js';
import { headlineOf } from './report/headline.js';
import { describeRehearsal } from './report/runbook.js';
import type { AuditRequest } from './input/request.js';
import type { AuditResult } from './result.js';
import type { UntestedPart } from '../rules/weigh/standard.js';
import { changedTrial, keyWith, prepareChanged, prepareRehearsal, type Change } from './runbook/change.js';
import { jobOf, runStage, type StageContext, type StageListener, type Task } from './twin/stage.js';
import type { AuditStore } from './twin/store.js';
import { listUntestedParts } from '../rules/weigh/untested.js';
import { assumedWayOf } from './plan/assumed-way.js';
import { DEFAULT_SUBJECT, verdictOf } from './findings/verdict.js';
import { namesOfPlace } from '../targets/place.js';
import { estimateRoundMs } from '../commands/campaign/estimate.js';
import { addForecast, sortByWarnings } from './plan/forecast.js';
import type { FoundRun } from '../verdict/report/run-index/run-index.js';
import { describeRun } from '../verdict/report/several-runs.js';
import { identifyCluster } from './input/identity.js';
import { UNKNOWN_SCOPE } from '../run/rehearsal/script/site.js';
import { shownPath } from '../core/shown-path.js';
import { RESTART } from '../cluster/source/facts.js';

export interface AuditListener extends StageListener {
  /** What the files alone show. */
  onPlan: (result: AuditResult) => void;
  /** The drills are over, and the runbook is about to be rehearsed. */
  onFindings?: (result: AuditResult) => void;
}

/** Beside its failover, a drill brings a twin up, waits for a point of the HA loop, and for the rejoin. */
const AROUND_FAILOVER_MS = 50_000;
/** After so many twins that form no cluster, no further one is started. */
const MOST_UNFORMED = 2;

/** One audit: the rules, the drills, the runbook on a running twin, and there the drills that it bears on. */
export class Audit {
  protected readonly known: Knowledge;
  protected state: AuditResult['state'] = 'static';

  constructor(
    plan: Plan,
    protected readonly request: AuditRequest,
    protected readonly store: AuditStore,
    private readonly open = withExecutor,
  ) {
    this.known = new Knowledge(withAcceptances(plan, request.accepted));
  }

  /** The runs on the unchanged cluster, as far as they are known. */
  get runs(): FoundRun[] {
    return this.known.runs;
  }

  private get additions(): Additions {
    return { ...this.request, twinFile: shownPath(join(this.store.path, 'stack.yaml')) };
  }

  /** Runs what is missing. @throws as withExecutor; `write` then has what was measured. */
  async run(
    { isStatic, execution }: Pick<ExecutorRequest, 'execution'> & { isStatic: boolean },
    openContext: () => JobContext,
    listener: AuditListener,
  ): Promise<void> {
    const { store, request } = this;
    await store.storeTwin(this.known.plan.input.stack);
    if (isStatic) return;
    await this.recall();
    listener.onPlan(await this.write());
    this.state = 'incomplete';
    await this.write();
    const jobs = (await this.drillTasks()).map((task) => jobOf(task, { store, seed: request.seed }));
    await this.open({ execution }, { ...openContext(), jobs }, async (executor) => {
      await this.runStages(executor, listener, isSpread(execution));
      this.state = 'complete';
    });
  }

  /** Stores the page as far as it is known. */
  async write(error?: string): Promise<AuditResult> {
    const { known, request, state } = this;
    const { plan, drills } = known;
    const isStatic = state === 'static' && !plan.usersStack;
    const { patch, runbookPatch, ...concluded } = await known.conclude(this.store.patchPath, isStatic);
    if (!plan.usersStack) concluded.objectives = concluded.objectives.map((one) => addForecast(one, plan));
    const { input } = plan;
    const limits = plan.standard.objectives;
    const untestedParts = plan.usersStack ? undefined : listUntestedParts(input).map((part) => addStep(part, plan));
    const steps = plan.usersStack ? [] : listNextSteps(plan, concluded.objectives, drills);
    const unmatchedAcceptances = unmatchedIn({ ...concluded, untestedParts }, request.accepted).filter(
      // Where a file tells what restarts Patroni, this answer is merely no longer needed.
      (name) => name !== RESTART,
    );
    const { scope } = identifyCluster(input);
    const judged = {
      state,
      subject: subjectOf(request),
      clusterName: scope === UNKNOWN_SCOPE ? undefined : scope,
      files: plan.input.files,
      assumedWay: plan.usersStack ? undefined : assumedWayOf(plan.input),
      ...concluded,
      untestedParts,
      questions: listQuestions(steps, input, limits),
      unmatchedAcceptances,
      drills,
      leftOut: plan.whyLeftOut,
      error,
    };
    const result: AuditResult = {
      schemaVersion: 1,
      ...stampVersion(packageVersion(), known.results),
      verdict: verdictOf(judged),
      headline: headlineOf(judged, this.runs),
      startedAt: request.startedAt,
      durationMs: this.store.durationMs,
      seed: request.seed,
      versions: known.versions,
      rtoMs: request.rtoMs ?? null,
      ...judged,
      cluster: describeCluster(plan.input, plan.warnings),
      limits: limitsOf(plan, known.endings),
    };
    const whole = this.completed(result);
    await this.store.write(whole, this.runs, patch, runbookPatch);
    return whole;
  }

  /** Notes the stored runs, also those of drills that are not planned this time. */
  protected async recall(further: readonly Drill[] = []): Promise<void> {
    const { plan, endings } = this.known;
    for (const trial of drillTrials(plan, [...plan.drills, ...plan.leftOut, ...further])) {
      const runs = await this.store.keptRuns(trial.key);
      if (runs.length > 0) endings.set(trial.key, { trial, runs });
    }
  }

  protected completed(result: AuditResult): AuditResult {
    return result;
  }

  private async runStages(executor: Executor, listener: AuditListener, isParallel: boolean): Promise<void> {
    const { known, store } = this;
    const context: StageContext = {
      executor,
      store,
      listener,
      seed: this.request.seed,
      usualMs: (known.plan.standard.configuration.failoverMs ?? 0) + AROUND_FAILOVER_MS,
      afterRun: () => this.write(),
      isFutile: () => known.unformed >= MOST_UNFORMED,
    };
    // Most fixes are known from the rules, so their rehearsal need not wait for the drills.
    const foreseen = await known.change();
    const early = isParallel && known.hasTwinFor(foreseen) ? await this.rehearsalTask(foreseen) : [];
    const repeats = known.hasTwinFor(foreseen) ? [known.drillsToRepeat(foreseen).length] : [];
    const later = known.hasTwinFor(foreseen) && !isParallel ? [1, ...repeats] : repeats;
    const tasks = await this.drillTasks();
    const lengthsMs = new Map(tasks.map((task) => [task.key, estimateRoundMs(task, true)]));
    const order = sortByWarnings(known.plan.drills, known.plan.warnings, lengthsMs);
    const drills = order.flatMap(({ name }) => tasks.filter(({ key }) => key === name));
    await runStage('drills', [...drills, ...early], { ...context, later });
    for (const { name, state } of context.isFutile() ? known.drills : []) {
      if (state === 'not-run') known.endings.set(name, { refusal: NO_CLUSTER });
    }
    let change = await known.change();
    if (known.obstacleTo(change) === undefined) listener.onFindings?.(await this.write());
    // The runbook that is printed is one that has run, so it runs again without the fixes that did not help.
    while (known.obstacleTo(change) === undefined) {
      const beforeRepeats = { ...context, later: [known.drillsToRepeat(change).length] };
      if (!known.rehearsals.has(change.id))
        await runStage('rehearsal', await this.rehearsalTask(change), beforeRepeats);
      if (known.outcomeOf(change).status !== 'rehearsed') return;
      await runStage('fixes', await this.changedTasks(change), context);
      if (!known.rejectUnhelpful(change)) return;
      change = await known.change();
    }
  }

  /** @throws UsageError if no drill can be made: then the options are to blame. */
  protected async drillTasks(drills?: Drill[], request = this.additions): Promise<Task[]> {
    const trials = drillTrials(this.known.plan, drills);
    const prepare = (trial: Trial): Promise<Runnable> => prepareDrill(trial, request);
    const tasks = await this.tasksOf(trials, prepare);
    if (tasks.length === 0) await Promise.all(trials.map(prepare));
    return tasks;
  }

  private async changedTasks(change: Change): Promise<Task[]> {
    const { plan } = this.known;
    const trials = this.known.drillsToRepeat(change).map((drill) => changedTrial(change, drill));
    return this.tasksOf(trials, (trial) => prepareChanged(plan, change, trial, this.additions));
  }

  private async tasksOf(trials: readonly Trial[], prepare: (trial: Trial) => Promise<Runnable>): Promise<Task[]> {
    const { endings } = this.known;
    const tasks = trials.map((trial) => {
      const take: Task['take'] = (runs, { result }) => {
        endings.set(trial.key, { trial, runs });
        const { state, measures } = outcomeOf(trial.drill, { trial, runs });
        // A failure stands, but the other objectives need a run that came to its end. No repeat answers a question.
        const isCutShort = result.aborted !== undefined && !result.noCluster && state !== 'skipped';
        const isInDoubt =
          state !== 'harm' && !result.questions?.length && measures.some(({ doubt }) => doubt !== undefined);
        return {
          isOpen: isCutShort || isInDoubt || state === 'error' || result.isRetracted === true,
          text: describeRun(result),
        };
      };
      return unlessRefused(prepare(trial), { key: trial.key, take }, (refusal) => {
        if (!endings.has(trial.key)) endings.set(trial.key, { refusal });
      });
    });
    return (await Promise.all(tasks)).flat();
  }

  private rehearsalTask(change: Change): Promise<Task[]> {
    const { plan, rehearsals } = this.known;
    const take: Task['take'] = (_runs, last) => {
      rehearsals.set(change.id, last);
      const outcome = this.known.judgeRehearsal(last.result);
      return {
        isOpen: outcome.status === 'not-tried' || outcome.isInDoubt === true,
        text: describeRehearsal(outcome, null),
      };
    };
    const task = { key: keyWith(change, 'rehearsal'), take, isRehearsal: true };
    return unlessRefused(prepareRehearsal(plan, change, this.additions), task, (refusal) =>
      rehearsals.set(change.id, { refusal }),
    );
  }
}

/** A part keeps its option only if the source takes that. */
function addStep({ option, ...part }: UntestedPart, { input, standard }: Plan): UntestedPart {
  return { ...part, ...chooseStep({ option, kind: part.kind }, input, standard.objectives) };
}

async function unlessRefused(
  runnable: Promise<Runnable>,
  task: Pick<Task, 'key' | 'take' | 'isRehearsal'>,
  refused: (why: string) => void,
): Promise<Task[]> {
  try {
    return [{ ...(await runnable), ...task }];
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    refused(error.message);
    return [];
  }
}

function subjectOf(request: AuditRequest): string {
  const { url, paths, patroni, showConfig, haproxy, pgbouncer, etcd, keepalived, vipManager, stack } = request;
  const files = [
    paths?.map((path) => resolve(path)),
    patroni,
    showConfig,
    haproxy,
    pgbouncer,
    etcd,
    keepalived,
    vipManager,
    stack,
    request.runningProject,
  ].flatMap((path) => path ?? []);
  const sources = [...namesOfPlace(request), url ?? [], files.map((path) => basename(path))].flat();
  return sources.length === 0 ? DEFAULT_SUBJECT : [...new Set(sources)].join(', ');
}
