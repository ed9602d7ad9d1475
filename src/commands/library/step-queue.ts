import { EventEmitter, on } from 'node:events';
import { stringify } from 'yaml';
import { z } from 'zod';
import { Duration } from '../../core/duration.js';
import { UsageError } from '../../core/errors.js';
import { requireCapabilities } from '../../scenario/faults/capabilities.js';
import { COMMIT_LOOP, type CommitLoop } from '../../scenario/faults/commits/lose-each.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunState } from '../../run/run-state.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import { type StackContext, checkScenario, type Issue } from '../../scenario/file/check.js';
import { type Step, scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { isFault, singleSteps } from '../../scenario/file/steps.js';
import type { StepInput } from './cluster.js';
import { explain } from '../../core/yaml/explain.js';
import { YamlSource } from '../../core/yaml/source.js';
import { versionIssues } from '../../scenario/file/checks/versions.js';
import { withImpliedAddOns } from '../../scenario/file/implied-add-ons.js';
import { stepVariant } from '../../scenario/file/step-variant.js';
import { nameTargets } from '../../scenario/file/node-names.js';
import { maskScenario } from '../../scenario/file/mask.js';

interface Request {
  /** Called when it is the request's turn. Null: there is nothing to do. */
  prepare: () => Promise<Step | null> | Step | null;
  resolve: (events: HistoryEvent[]) => void;
  reject: (error: unknown) => void;
}

const waitOf = (seconds: number): Step => ({ wait: new Duration(seconds * 1000, `${seconds}s`) });

const schema = z.object({ steps: scenarioSchema.shape.steps });

/** Hands the caller's steps to a run, and stores each in the run's scenario before it begins. */
export class StepQueue implements AsyncIterable<Step> {
  private readonly emitter = new EventEmitter();
  private readonly requests: AsyncIterable<[Request | null]>;
  private open = 0;
  private isInLoop = false;

  constructor(
    private readonly run: RunState,
    private readonly context: StackContext,
  ) {
    this.requests = on(this.emitter, 'request', { signal: run.signal }) as AsyncIterable<[Request | null]>;
  }

  /** Whether a step is running or waits for its turn. */
  get hasOpenStep(): boolean {
    return this.open > 0;
  }

  /** Resolves with what was recorded during the step. Stays pending if the run ends before the step does. */
  add(input: StepInput, loop?: CommitLoop): Promise<HistoryEvent[]> {
    const { options } = this.run;
    return this.request(async () => {
      const step = nextStep(input, options.scenario, this.context);
      const { engine, images } = options;
      if (engine && images) await requireCapabilities({ engine, images }, singleSteps([step]).filter(isFault));
      return loop ? { ...step, [COMMIT_LOOP]: loop } : step;
    });
  }

  /** Loses the answers of a loop's commits, and resolves when the loop is over. */
  async runLoop(loop: CommitLoop): Promise<HistoryEvent[]> {
    await this.add({ fault: 'commit-answer-lost', target: 'leader' }, loop);
    // Any step waits for an armed fault.
    const over = this.request(() => waitOf(0));
    this.isInLoop = true;
    return over.finally(() => (this.isInLoop = false));
  }

  /** Unlike the step `heal: all`, it is no mistake when nothing is in force. */
  healAll(): Promise<HistoryEvent[]> {
    const { scenario } = this.run.options;
    const step = { heal: 'all' };
    return this.request(() => (issuesOfNext(step, scenario, this.context).length === 0 ? step : null));
  }

  /** Runs `task` after the steps that are queued, and before later ones. */
  async runBetweenSteps(task: () => Promise<unknown>): Promise<void> {
    await this.request(() => task().then(() => null));
  }

  /** Lets the run go on to its end, after the steps that are queued, those that `addLast` queues, and a heal. */
  close(addLast?: () => Promise<void>): void {
    this.isInLoop = false;
    addLast?.().catch(this.run.crash);
    this.healAll().catch(this.run.crash);
    this.emitter.emit('request', null);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Step> {
    const { clock, recorder } = this.run;
    let idleSinceMs: number | undefined;
    for await (const [request] of this.requests) {
      if (!request) return;
      const idleMs = idleSinceMs === undefined ? 0 : clock.now() - idleSinceMs;
      const step = await Promise.resolve().then(request.prepare).catch(request.reject);
      const from = recorder.events.length;
      if (step) {
        yield* await this.store(step, Math.round(idleMs / 1000));
        idleSinceMs = clock.now();
      }
      request.resolve(recorder.events.slice(from));
    }
  }

  /**
   * Returns the steps to run. The caller's time since the last step is stored as a wait, so that a run of the stored
   * scenario holds its faults as long. In this run the wait is already over, and only takes its number.
   */
  private async store(step: Step, idleSeconds: number): Promise<Step[]> {
    const { options, directory, signal } = this.run;
    signal.throwIfAborted();
    if (idleSeconds > 0) options.scenario.steps.push(waitOf(idleSeconds));
    options.scenario.steps.push(step);
    await writeScenario(directory, options.scenario);
    return idleSeconds > 0 ? [waitOf(0), step] : [step];
  }

  private request(prepare: Request['prepare']): Promise<HistoryEvent[]> {
    if (this.isInLoop)
      return Promise.reject(
        new UsageError('no step can run until loseEachCommitAnswer() is over', { code: 'STEP_INVALID' }),
      );
    this.open += 1;
    return new Promise<HistoryEvent[]>((resolve, reject) => {
      this.emitter.emit('request', { prepare, resolve, reject } satisfies Request);
    }).finally(() => (this.open -= 1));
  }
}

/** Parses a step, and checks it as the next one of a running scenario. @throws UsageError `STEP_INVALID` */
function nextStep(input: StepInput, scenario: Scenario, context: StackContext): Step {
  const source = new YamlSource('step', stringify({ steps: [input] }));
  const { data, error } = schema.safeParse(source.value);
  const step = data?.steps[0];
  if (step) nameTargets({ ...scenario, steps: [step] }, true);
  const problems = step
    ? issuesOfNext(step, scenario, context)
    : explain(error?.issues ?? [], source, { schema, variantOf: stepVariant });
  if (step && problems.length === 0) return step;
  // A test's error is stored with its run.
  const [shown] = maskScenario({ steps: [input] }).steps;
  const lines = problems.map(({ message }) => `${JSON.stringify(shown)}: ${message}`);
  throw new UsageError(lines.join('\n'), { code: 'STEP_INVALID' });
}

/** Why a step cannot come next. Expectations are left out, since later steps may still meet them. */
function issuesOfNext(step: Step, scenario: Scenario, context: StackContext): Issue[] {
  const longer = { ...scenario, steps: [...scenario.steps, step] };
  const missing = missingAddOns(longer);
  if (missing.length > 0) return missing;
  const issues = [...checkScenario(longer, context), ...versionIssues(longer, context, true)];
  return issues.filter(({ path }) => path[0] !== 'expect');
}

/**
 * A scenario gets the add-ons of its faults by itself. A stack that is already up cannot. Without `dynamicDefaults`
 * most changes work all the same, and `configure` names those that do not.
 */
function missingAddOns(scenario: Scenario): Issue[] {
  return Object.entries(withImpliedAddOns(scenario))
    .filter(([key]) => !(key in scenario.stack) && key !== 'dynamicDefaults')
    .map(([key, value]) => ({
      path: ['stack', key],
      message: `expected a cluster that was started with ${key}: ${JSON.stringify(value)} in its stack, got none`,
    }));
}
