import { z } from 'zod';
import { duration } from '../../core/duration.js';
import { UsageError } from '../../core/errors.js';
import { oneOf } from '../../core/nearest.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { FIRST_CLIENT_WRITER } from '../../history/client.js';
import { FunctionClient, type CalledFunction } from '../../run/clients/function.js';
import type { RunningClient } from '../../run/clients/running-client.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import type { ReadyStack } from '../../run/parts/part.js';
import type { RunState } from '../../run/run-state.js';
import { APP, clientNameSchema, clientsOf, DEFAULT_WAIT_MS } from '../../scenario/clients/schema.js';
import { parseMethodOptions } from './parse-options.js';
import type { StepQueue } from './step-queue.js';

const OPTIONS = {
  name: clientNameSchema.default(APP),
  rate: z.number().min(1).max(1000).default(10),
  route: z.string().optional(),
  wait: duration('How long it may take to recover once the cluster has.').optional(),
  readOnly: z.boolean().optional(),
};

/** A function that hands its work to a queue gets this long to show a use of the cluster. */
const USE_WITHIN_MS = 2000;

type Options = z.infer<z.ZodObject<typeof OPTIONS>>;

/** One call of `measure`. `client` is absent until its turn in the queue, and if it could not start. */
export interface Measured {
  client?: RunningClient;
  workingMs?: number;
}

/** The functions that a test measures. They start and stop in the order of its steps. */
export class MeasuredFunctions {
  private readonly open = new Set<Measured>();

  constructor(
    private readonly run: RunState,
    private readonly stack: ReadyStack,
    private readonly queue: StepQueue,
  ) {}

  /** Resolves when the function works. @throws what its first call has thrown; UsageError `OPTIONS_INVALID` */
  async start(call: (id: number) => unknown, given: unknown): Promise<Measured> {
    if (typeof call !== 'function')
      throw new UsageError('measure: expected a function, such as () => pool.query(…)', { code: 'OPTIONS_INVALID' });
    const options = parseMethodOptions('measure', OPTIONS, given);
    const measured: Measured = {};
    this.open.add(measured);
    try {
      await this.queue.runBetweenSteps(async () => {
        measured.client = await this.startClient(call, options);
        measured.workingMs = this.run.clock.now();
      });
    } catch (error) {
      this.open.delete(measured);
      throw error;
    }
    return measured;
  }

  /** Heals, waits for the cluster, and stops each function once it has proved its recovery, or has failed to. */
  async stop(some: readonly Measured[] = [...this.open]): Promise<void> {
    if (!some.some((one) => this.open.has(one))) return;
    const { queue } = this;
    // The judge tells of a cluster that has not recovered.
    await Promise.all([
      queue.healAll(),
      queue.add({ wait: 'until-recovered' }),
      queue.runBetweenSteps(() => Promise.all(some.map((one) => this.stopClient(one)))),
    ]);
  }

  private async startClient(call: (id: number) => unknown, options: Options): Promise<RunningClient> {
    const { run } = this;
    const { scenario } = run.options;
    const { name, rate, route, wait, readOnly } = options;
    const earlier = [...clientsOf(scenario.clients).map((one) => one.name), ...(scenario.testFunctions ?? [])];
    this.requireFit(options, earlier);
    const first = await this.makeFirstCalls(call, options);
    scenario.testFunctions = [...(scenario.testFunctions ?? []), name];
    await writeScenario(run.directory, scenario);
    // It would load the engine's client with the library.
    const { RunningClient } = await import('../../run/clients/running-client.js');
    run.signal.throwIfAborted();
    const place = earlier.length;
    const client = new RunningClient(
      run,
      { name, route, settings: { rate }, waitMs: wait?.ms ?? DEFAULT_WAIT_MS, place },
      (listener) => new FunctionClient(run, { name, call, rate, isReadOnly: readOnly, ...first }, listener),
    );
    await client.start(this.stack, FIRST_CLIENT_WRITER + place);
    await client.awaitWorking();
    return client;
  }

  /** Calls the function until the cluster shows a use by it, which is usually once. The first call also opens its pool. */
  private async makeFirstCalls(
    call: (id: number) => unknown,
    { name, readOnly }: Options,
  ): Promise<Pick<CalledFunction, 'firstId' | 'usedDatabase'>> {
    const { view, signal } = this.run;
    let calls = 0;
    // A mistake in the function is the test's own error, with its stack trace.
    const callOnce = (): Promise<unknown> =>
      within(Promise.resolve(++calls).then(call), `the first call of the function ${name}`, timeout('clientStart'));
    if (readOnly) {
      await callOnce();
      return { firstId: calls + 1 };
    }
    const { DatabaseUse } = await import('../../run/clients/database-use.js');
    const members = Object.entries(this.stack.targets.direct).filter(([node]) => !view.silentNodes.has(node));
    const use = await DatabaseUse.open(members.map(([, target]) => target));
    try {
      const pace = { waitMs: USE_WITHIN_MS, intervalMs: 0, signal, isOver: () => false };
      const usedDatabase = await use.observe(callOnce, pace);
      return { firstId: calls + 1, usedDatabase };
    } finally {
      use.close();
    }
  }

  private requireFit({ name, route }: Options, earlier: readonly string[]): void {
    const code = 'OPTIONS_INVALID';
    if (earlier.includes(name))
      throw new UsageError(`measure: there is a client ${name} already: give this one another \`name\``, { code });
    const routes = Object.keys(this.stack.cluster.topology.routes);
    if (route !== undefined && !routes.includes(route))
      throw new UsageError(`measure: option route: expected ${oneOf(routes)}, got ${route}`, { code });
  }

  private async stopClient(measured: Measured): Promise<void> {
    const { client, workingMs = 0 } = measured;
    if (!this.open.delete(measured) || !client) return;
    const { recorder, clock } = this.run;
    const fault = recorder.events.find(
      (event) => event.t > workingMs && (event.kind === 'fault' || (event.kind === 'step' && event.effect !== 'none')),
    );
    // The judge needs to see whether those that may be its own come to an end.
    const listErrors = () => recorder.events.filter((event) => event.kind === 'statement-error');
    await client.stopWhenRecovered({ faultMs: fault?.t ?? workingMs, healthyMs: clock.now(), listErrors });
  }
}
