import { setTimeout as sleep } from 'node:timers/promises';
import type { RunResult } from '../../../src/judge/run-result.js';
import { Worker, type WorkerMessage } from './worker.js';
import { machineReader, wasDisturbed, type Reading } from './machine.js';
import { Pacer } from './pacer.js';
import { Queue, type Held, type Planned } from './queue.js';
import type { Tallied } from './suite.js';

const CALLED_OFF = 'called off, the machine had tipped over';
const DISTURBED = 'the machine was saturated';

/** The environment of a schedule. Tests provide their own. */
export interface ScheduleEnvironment {
  startWorker: (listen: (message: WorkerMessage) => void) => Pick<Worker, 'order' | 'interrupt' | 'ended' | 'story'>;
  readMachine: () => Reading;
  wasDisturbed: (result: RunResult) => boolean;
  lookEveryMs: number;
}

interface Running {
  worker: ReturnType<ScheduleEnvironment['startWorker']>;
  held: Held;
  /** Scenarios assigned to it that are not over. The first may have begun. */
  assigned: Planned[];
  isInterrupted: boolean;
  /** It was told to end, and may still be in its last run. */
  isEnding: boolean;
  /** It came up, and asked for work. */
  isReady: boolean;
}

/** Workers in a row that ended before they were ready: the next one would, too. */
const MOST_FAILED_STARTS = 3;

interface Outcome {
  result: Promise<RunResult>;
  resolve: (result: RunResult) => void;
  reject: (error: Error) => void;
}

/** Hands the scenarios out to as many workers as the machine can carry, and repeats runs that could not be measured. */
export class Schedule {
  readonly tally: Tallied[] = [];
  private readonly queue: Queue;
  private readonly outcomes: Map<string, Outcome>;
  private readonly running = new Set<Running>();
  private readonly pacer: Pacer;
  private allowed = 0;
  private failedStarts = 0;
  /** The shortest time that a run has measured for a new session. Until one has, sessions count as expensive. */
  private newSessionMs = Infinity;

  /** `most`: the maximum of workers where a new session takes that many ms. With `fixed`, always that many run. */
  constructor(
    private readonly plans: readonly Planned[],
    private readonly options: { most: (newSessionMs: number) => number; fixed: boolean },
    private readonly environment: ScheduleEnvironment = realEnvironment(),
  ) {
    this.queue = new Queue(plans);
    this.outcomes = new Map(plans.map(({ name }) => [name, newOutcome()]));
    this.pacer = new Pacer(options.most(0));
  }

  /** The result that counts. @throws Error with the output of a worker that ended without one. */
  resultOf(name: string): Promise<RunResult> {
    const outcome = this.outcomes.get(name);
    if (!outcome) throw new Error(`${name} is not planned`);
    return outcome.result;
  }

  /** Resolves when everything was run and every worker has ended. */
  async run(): Promise<void> {
    while ((!this.queue.isEmpty && this.failedStarts < MOST_FAILED_STARTS) || this.running.size > 0) {
      this.pace(this.environment.readMachine());
      const allowed = this.queue.mostWorkers(this.allowed);
      while (this.running.size < allowed && !this.queue.isEmpty && this.failedStarts < MOST_FAILED_STARTS) this.start();
      await sleep(this.environment.lookEveryMs);
    }
  }

  private pace(reading: Reading): void {
    const most = this.options.most(this.newSessionMs);
    const sample = { atMs: performance.now(), ...reading, running: this.running.size };
    const pace = this.options.fixed ? { workers: most, interrupt: false } : this.pacer.next(sample);
    const workers = Math.min(most, pace.workers);
    if (workers !== this.allowed) {
      const state = `pressure ${reading.pressure.toFixed(2)}, load ${reading.load.toFixed(1)} a core`;
      process.stdout.write(`stacks at a time: ${workers} (${state})\n`);
    }
    this.allowed = workers;
    if (pace.interrupt) for (const one of this.running) this.interrupt(one);
  }

  private interrupt(one: Running): void {
    if (one.assigned.some(({ name }) => this.queue.isLastRun(name))) return;
    one.isInterrupted = true;
    one.worker.interrupt();
  }

  private start(): void {
    const worker = this.environment.startWorker((message) => this.hear(one, message));
    const one: Running = { worker, held: null, assigned: [], isInterrupted: false, isEnding: false, isReady: false };
    this.running.add(one);
    void worker.ended.then(() => this.workerHasEnded(one));
  }

  private hear(one: Running, message: WorkerMessage): void {
    one.isReady = true;
    if (message.kind === 'done') {
      this.isOver(one, message.name, message.result);
      return;
    }
    this.noteSessionTime(one, message.newSessionMs);
    this.order(one);
  }

  /** Only runs on the most common stack count: behind PgBouncer, a new session starts no process. */
  private noteSessionTime({ assigned: [current] }: Running, newSessionMs = Infinity): void {
    if (current?.stack !== this.queue.common || newSessionMs >= this.newSessionMs) return;
    const isFirst = this.newSessionMs === Infinity;
    this.newSessionMs = newSessionMs;
    const most = this.options.most(newSessionMs);
    if (isFirst) process.stdout.write(`at most ${most} stacks at a time: ${newSessionMs.toFixed(0)} ms a session\n`);
  }

  private order(one: Running): void {
    const staying = [...this.running].filter(({ isEnding }) => !isEnding);
    const isTooMany = staying.length > this.allowed || one.isInterrupted;
    const chosen = isTooMany ? null : this.queue.take(one.held, this.running.size, this.allowed);
    if (!chosen) {
      one.isEnding = true;
      one.worker.order({ kind: 'end' });
      return;
    }
    // A bring-up takes every core, and would disturb a repeat once more.
    const mayBringUpAhead = !one.assigned.some(({ name }) => this.queue.isRepeat(name));
    one.assigned.push(chosen);
    one.held = chosen;
    one.worker.order({ kind: 'run', name: chosen.name, mayBringUpAhead });
  }

  private isOver(one: Running, name: string, result: RunResult): void {
    const scenario = this.plans.find((plan) => plan.name === name);
    if (!scenario) return;
    one.assigned = one.assigned.filter((other) => other !== scenario);
    // A verdict stands, also on a busy machine: the judge has made inconclusive what the machine may explain.
    const hasVerdict = result.verdict === 'pass' || result.verdict === 'fail';
    const why = hasVerdict ? '' : this.excuse(one, result);
    const again = why !== '' && this.queue.putBack(scenario, { wasDisturbed: why === DISTURBED });
    const { verdict, durationMs: ms, harness } = result;
    const { overheadMs, aheadMs = 0 } = harness;
    this.tally.push({ name, verdict, ms, overheadMs, aheadMs, workers: this.running.size, again: again ? why : '' });
    if (!again) this.outcomes.get(name)?.resolve(result);
  }

  private excuse(one: Running, result: RunResult): string {
    if (one.isInterrupted) return CALLED_OFF;
    return this.environment.wasDisturbed(result) ? DISTURBED : '';
  }

  private workerHasEnded(one: Running): void {
    this.running.delete(one);
    this.queue.leave(one.held);
    if (one.isReady) this.failedStarts = 0;
    else if (!one.isInterrupted) this.failedStarts += 1;
    // Workers that came up go on alone.
    if (this.failedStarts >= MOST_FAILED_STARTS && this.running.size === 0) {
      const error = new Error(`${this.failedStarts} workers in a row did not come up:\n${one.worker.story}`);
      for (const { reject } of this.outcomes.values()) reject(error);
    }
    const [begun, ...others] = one.assigned;
    for (const other of others) this.queue.giveBack(other);
    if (!begun) return;
    if (one.isInterrupted && this.queue.putBack(begun, { wasDisturbed: false })) return;
    this.outcomes.get(begun.name)?.reject(new Error(`no run of ${begun.name}:\n${one.worker.story}`));
  }
}

function realEnvironment(): ScheduleEnvironment {
  return {
    startWorker: (listen) => new Worker(listen),
    readMachine: machineReader(),
    wasDisturbed,
    lookEveryMs: 1000,
  };
}

function newOutcome(): Outcome {
  let resolve: Outcome['resolve'] = () => undefined;
  let reject: Outcome['reject'] = () => undefined;
  const result = new Promise<RunResult>((onResult, onError) => ([resolve, reject] = [onResult, onError]));
  // The test may not be waiting for it yet. Avoids an unhandled rejection.
  result.catch(() => undefined);
  return { result, resolve, reject };
}
