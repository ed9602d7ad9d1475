import { loadRoute, type ClusterRoute } from '../../cluster/components/routers.js';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { sleep } from '../../core/wait.js';
import type { ClientEnd, ClientWrite, StatementError } from '../../history/client.js';
import { hasImage } from '../../infra/images/images.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { Client } from '../../scenario/clients/schema.js';
import {
  assessRecovery,
  FIRST_SUCCESSES,
  PROOF_REQUESTS,
  type Recovery,
} from '../../verdict/measure/outage/recovery.js';
import type { ReadyStack } from '../parts/part.js';
import { stamp, type RunState } from '../run-state.js';
import type { ClientProgram, ProgramListener } from './program.js';

/** The times of a run against which a client has to recover, and what the nodes have logged of its statements. */
export interface RecoveryContext {
  faultMs: number;
  healthyMs: number;
  listErrors: () => StatementError[];
}

const POLL_MS = 200;
/** A service's errors and latency after the fault are compared with those of this time before it. */
const BASELINE_MS = 8000;
/** The last requests of a proof may still be under way. */
const LAST_ANSWERS_MS = 5000;

/** One client of a run, from its start to the proof that it has recovered. */
export class RunningClient {
  readonly writes: Omit<ClientWrite, 'id'>[] = [];
  readonly program: ClientProgram;
  private failure: Error | null = null;
  private proofRequests: number | undefined;

  constructor(
    private readonly run: RunState,
    readonly client: Client,
    createProgram: (listener: ProgramListener) => ClientProgram,
  ) {
    this.program = createProgram({
      onWrite: (write) => {
        this.writes.push(write);
        run.record(write);
      },
      onProblem: (problem, lastLines) => this.fail(problem, lastLines),
    });
  }

  async requireImage(): Promise<void> {
    const { image, name } = this.client;
    if (image === undefined || (await hasImage(requireDocker(this.run.options.engine, `the client ${name}`), image)))
      return;
    throw new EnvironmentError(`the engine has no image ${image} for the client ${name}`, {
      code: 'CLIENT_IMAGE_MISSING',
      hint: 'Build or pull it first.',
    });
  }

  /** @throws EnvironmentError `CLIENT_FAILED` */
  async launch(stack: ReadyStack): Promise<void> {
    await this.program.launch?.(stack, this.findRoute(stack));
    if (this.failure) throw this.failure;
  }

  async start(stack: ReadyStack, writer: number): Promise<void> {
    const { run, client } = this;
    const { name, settings } = client;
    const route = this.findRoute(stack);
    const start = { client: name, writer, route: route.name, settings, ...this.program.describeStart(route) };
    this.proofRequests = start.service?.proofRequests;
    run.record({ kind: 'client-start', ...stamp(run, name), ...start });
    await this.program.start(stack, route, writer);
  }

  /** @throws EnvironmentError `CLIENT_FAILED` if it cannot write even without a fault. */
  async awaitWorking(): Promise<void> {
    const limitMs = timeout('clientStart');
    const works = () => this.writes.slice(-FIRST_SUCCESSES).filter(({ outcome }) => outcome === 'ok').length;
    await this.waitUntil(() => works() === FIRST_SUCCESSES, limitMs);
    if (!this.failure && works() < FIRST_SUCCESSES) this.program.giveUp(FIRST_SUCCESSES, formatDuration(limitMs));
    if (this.failure) throw this.failure;
  }

  /** Watches a service before the fault. One that fails now and then is watched for longer, to learn how often. */
  async awaitBaseline(): Promise<void> {
    if (this.proofRequests === undefined) return;
    const firstMs = this.writes[0]?.startMs ?? 0;
    await this.waitUntil((nowMs) => nowMs - firstMs >= BASELINE_MS, BASELINE_MS);
    if (this.writes.some(({ outcome }) => outcome !== 'ok'))
      await this.waitUntil(() => this.writes.length >= PROOF_REQUESTS, this.client.waitMs);
    if (this.failure) throw this.failure;
  }

  /** Stops it once it has proved its recovery, or when it can no longer do so within its `wait`. The judge tells which. */
  async stopWhenRecovered({ faultMs, healthyMs, listErrors }: RecoveryContext): Promise<void> {
    const { program, proofRequests } = this;
    const deadlineMs = this.run.clock.now() + this.client.waitMs;
    const assess = (endMs: number): Recovery => {
      const requests = [...this.writes, ...program.listUnanswered()];
      return assessRecovery({ requests, statementErrors: listErrors(), faultMs, healthyMs, endMs, proofRequests });
    };
    const isDecided = (nowMs: number): boolean => {
      const { flaw, goodSinceMs, proofMs } = assess(nowMs);
      // A series of good requests that began before the deadline may be completed after it.
      return flaw === null || goodSinceMs > deadlineMs || nowMs > deadlineMs + proofMs + LAST_ANSWERS_MS;
    };
    program.onHealthy?.();
    const t = await this.waitUntil(isDecided, Infinity);
    if (!this.failure) this.recordEnd({ t, healthyMs });
    await program.stop();
  }

  private findRoute({ cluster }: ReadyStack): ClusterRoute {
    const { route } = this.client;
    return loadRoute(cluster, route === undefined ? this.run.options.scenario.stack.routes : [route]);
  }

  /** Returns the time of its last look. */
  private async waitUntil(holds: (nowMs: number) => boolean, limitMs: number): Promise<number> {
    const { clock, signal } = this.run;
    const deadlineMs = clock.now() + limitMs;
    for (;;) {
      const nowMs = clock.now();
      if (this.failure || holds(nowMs) || nowMs >= deadlineMs) return nowMs;
      await sleep(POLL_MS, signal);
    }
  }

  private fail(problem: string, lastLines: string[]): void {
    this.failure = this.program.explain(problem, lastLines);
    this.recordEnd({ problem, lastLines });
  }

  private recordEnd(end: Partial<Pick<ClientEnd, 't' | 'healthyMs' | 'problem' | 'lastLines'>>): void {
    const { name } = this.client;
    this.run.record({
      kind: 'client-end',
      ...stamp(this.run, name),
      client: name,
      ...this.program.describeEnd(),
      ...end,
    });
  }
}
