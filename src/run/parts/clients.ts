import { ClientContainer } from '../../scenario/clients/container.js';
import { clientWriteOf } from '../../scenario/clients/events.js';
import { clientOutages } from '../../scenario/clients/outages.js';
import { clientsOf, type Client } from '../../scenario/clients/schema.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { loadRoute } from '../../cluster/components/routers.js';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { sleep } from '../../core/wait.js';
import { FIRST_CLIENT_WRITER, type ClientEnd, type ClientWrite } from '../../history/client.js';
import { hasImage } from '../../infra/images/images.js';
import { clientRouteIssues } from '../../scenario/file/checks/clients.js';
import { stamp, type RunState } from '../run-state.js';
import { clientError, startClient } from '../load/start-client.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { RunPart } from './part.js';

/** Successful writes in a row that show that a client works, and at which pace. */
const PROOF_WRITES = 3;
const POLL_MS = 200;

/** Real drivers and users' images that write through the faults, beside the load. */
export const clients: RunPart = (run) => {
  const all = clientsOf(run.options.scenario.clients).map((client) => new RunningClient(run, client));
  if (all.length === 0) return null;
  return {
    beforeStack: async () => {
      const [issue] = clientRouteIssues(run.options.scenario, run.options);
      if (issue) throw new UsageError(`--clients: ${issue.message}`, { code: 'CLIENTS' });
      for (const one of all) await one.requireImage();
    },
    loadStarted: async ({ cluster }) => {
      // One at a time: pools that fill at once can keep a slow leader from answering any login in time.
      for (const [index, one] of all.entries()) {
        await one.start(cluster, FIRST_CLIENT_WRITER + index);
        await one.awaitWorking();
      }
    },
    beforeDrain: async () => {
      const { events } = run.recorder;
      const faultMs = events.find(
        (event) => event.kind === 'fault' || (event.kind === 'step' && event.effect === 'change'),
      )?.t;
      const steadyMs = events.findLast((event) => event.kind === 'phase' && event.phase === 'steady')?.t;
      await Promise.all(all.map((one) => one.stopWhenRecovered(faultMs ?? steadyMs ?? 0)));
    },
  };
};

class RunningClient {
  private readonly writes: Omit<ClientWrite, 'id'>[] = [];
  private readonly container: ClientContainer;
  private failure: Error | null = null;

  constructor(
    private readonly run: RunState,
    private readonly client: Client,
  ) {
    this.container = new ClientContainer(run, {
      onRequest: (request) => {
        const write = clientWriteOf(request, client.name);
        this.writes.push(write);
        run.record(write);
      },
      onConnect: (attempt) =>
        run.record({ kind: 'client-connect', unc: 0, src: client.name, client: client.name, ...attempt }),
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

  async start(cluster: Cluster, writer: number): Promise<void> {
    const { run, client } = this;
    const { name, settings } = client;
    const route = loadRoute(cluster, client.route === undefined ? run.options.scenario.stack.routes : [client.route]);
    run.record({ kind: 'client-start', ...stamp(run, name), client: name, writer, route: route.name, settings });
    // With sent_us 0, the readers of the load never take such a row for the newest.
    const sql = `INSERT INTO patroni_chaos.ledger (writer, seq, sent_us) VALUES (${writer}, $1, 0)`;
    await startClient(run, this.container, { client, cluster, route, writer, sql });
  }

  /** @throws EnvironmentError `CLIENT_FAILED` if it cannot write even without a fault. */
  async awaitWorking(): Promise<void> {
    const limitMs = timeout('clientStart');
    const works = () => this.writes.slice(-PROOF_WRITES).filter(({ outcome }) => outcome === 'ok').length;
    await this.waitUntil(() => works() === PROOF_WRITES, limitMs);
    if (!this.failure && works() < PROOF_WRITES) {
      const lack = this.container.hello ? `had no ${PROOF_WRITES} successful writes in a row` : 'flushed no hello';
      this.fail(`${lack} within ${formatDuration(limitMs)}`, [...this.container.lastLines]);
    }
    if (this.failure) throw this.failure;
  }

  /** Stops it once it writes steadily, or when its wait is over. The judge tells which. */
  async stopWhenRecovered(sinceMs: number): Promise<void> {
    const isBack = (nowMs: number) => !clientOutages(this.writes, sinceMs, nowMs).at(-1)?.isOpen;
    const t = await this.waitUntil(isBack, this.client.waitMs);
    if (!this.failure) this.recordEnd({ t });
    await this.container.stop();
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
    this.failure = clientError(this.client.name, problem, lastLines);
    this.recordEnd({ problem, lastLines });
  }

  private recordEnd(end: Partial<Pick<ClientEnd, 't' | 'problem' | 'lastLines'>>): void {
    const { name } = this.client;
    const driver = this.container.hello?.driver;
    this.run.record({ kind: 'client-end', ...stamp(this.run, name), client: name, driver, ...end });
  }
}
