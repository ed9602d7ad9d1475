import type { ClusterRoute } from '../../cluster/components/routers.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { sleep } from '../../core/wait.js';
import type { ClientRead } from '../../history/client.js';
import { CLIENT_LOAD } from '../../scenario/clients/drivers.js';
import type { Client } from '../../scenario/clients/schema.js';
import { ServiceLog } from '../../scenario/clients/service/log.js';
import type { StartedService } from '../../scenario/clients/service/process.js';
import {
  buildRequest,
  chooseMethod,
  sendRequest,
  takeId,
  type Answer,
} from '../../scenario/clients/service/request.js';
import { createMask, type Mask } from '../../scenario/clients/service/secrets.js';
import { oneLine } from '../../verdict/report/terminal/text.js';
import type { Targets } from '../load/targets.js';
import { write } from '../output/write-file.js';
import type { ReadyStack } from '../parts/part.js';
import { stamp, type RunState } from '../run-state.js';
import { checkService } from './check-service.js';
import type { ClientProgram, ProgramListener } from './program.js';
import { startService } from './start-service.js';
import { countStoredIds } from './stored-ids.js';

const REQUEST_TIMEOUT_MS = 30_000;
const POLL_MS = 200;
/** A server may answer 404 while it starts. After this long, such an answer means a wrong request. */
const WRONG_REQUEST_MS = 10_000;

/** An HTTP service, which gets requests at a steady rate whether or not it has answered the earlier ones. */
export class Service implements ClientProgram {
  private readonly log = new ServiceLog();
  private readonly sentIds: number[] = [];
  private readonly pending = new Set<Promise<void>>();
  private readonly requests = new AbortController();
  private mask: Mask = String;
  private members: Targets['direct'] = {};
  private started: StartedService | undefined;
  private timer: NodeJS.Timeout | undefined;
  private lastAcknowledgedId = 0;
  private lastError = 'no answer';

  constructor(
    private readonly run: RunState,
    private readonly client: Client,
    private readonly listener: ProgramListener,
  ) {}

  describeStart(): ReturnType<ClientProgram['describeStart']> {
    const { url, stored } = this.client;
    return { service: { request: `${chooseMethod(this.client)} ${url}`, checksData: stored !== undefined } };
  }

  describeEnd(): ReturnType<ClientProgram['describeEnd']> {
    return this.log.quote();
  }

  check(): Promise<void> {
    return checkService(this.client, process.env);
  }

  async launch(stack: ReadyStack, route: ClusterRoute): Promise<void> {
    const { run, client, log } = this;
    // Another service of this run may have taken the port since.
    await this.check();
    this.members = stack.targets.direct;
    this.mask = createMask(client, { ...process.env, PGPASSWORD: stack.cluster.credentials.app });
    run.cleanup.add('the log of a service', () => this.writeLog());
    const createOutput = (): ReturnType<ServiceLog['createWriter']> => log.createWriter(this.mask);
    this.started = await startService(run, { service: client, stack, route, createOutput });
    run.cleanup.add('the requests to a service', () => this.stopRequests());
    void this.started?.ended.then((how) => this.fail(how));
    const problem = (await this.awaitFirstSuccess()) ?? (await this.awaitStored());
    if (problem !== undefined) this.fail(problem);
  }

  start(): void {
    if (!this.requests.signal.aborted) this.sendAfter(this.run.clock.now());
  }

  giveUp(count: number, waited: string): void {
    this.fail(`had no ${count} successes in a row within ${waited} (${this.lastError})`);
  }

  explain(problem: string, lastLines: readonly string[]): Error {
    const { name, image } = this.client;
    const lines = [`the service ${name} ${problem}`, ...lastLines.map((line) => `  ${oneLine(line)}`)];
    const hints = [
      'No fault was injected.',
      this.log.lines.length > 0 && `The service's output is in the run's logs/client-${name}.log.`,
      image !== undefined && "An image has to listen on 0.0.0.0, at the URL's port.",
      'docs/guides/application.md says what a service needs.',
    ];
    return new EnvironmentError(lines.join('\n'), { code: 'CLIENT_FAILED', hint: hints.filter(Boolean).join(' ') });
  }

  async stop(): Promise<void> {
    const hasEnded = this.requests.signal.aborted;
    await this.stopRequests();
    // A service may answer first and store later. The last read shows what it never stores.
    if (!hasEnded) await this.awaitStored();
    await this.started?.stop();
  }

  async readWrites(): Promise<void> {
    const { run, client } = this;
    if (client.stored === undefined) return;
    const found = await this.readStored(this.sentIds);
    run.record({ kind: 'client-read', ...stamp(run, client.name), client: client.name, ...found });
  }

  /** Returns the problem, if there is no success in time. */
  private async awaitFirstSuccess(): Promise<string | undefined> {
    const { clock, signal } = this.run;
    const { startTimeout, url } = this.client;
    const startMs = clock.now();
    let deadlineMs = startMs + (startTimeout?.ms ?? timeout(this.started ? 'clientStart' : 'answer'));
    while (clock.now() < deadlineMs) {
      await sleep(POLL_MS, signal);
      if (this.requests.signal.aborted) break;
      const { outcome, status = 500 } = await this.send(takeId());
      if (outcome === 'ok') return undefined;
      if (status < 500 && !startTimeout) deadlineMs = Math.min(deadlineMs, clock.now() + WRONG_REQUEST_MS);
    }
    return `had no success at ${url} within ${formatDuration(clock.now() - startMs)} (${this.lastError})`;
  }

  /** Returns the problem, if its query does not list the last acknowledged write in time. */
  private async awaitStored(): Promise<string | undefined> {
    if (this.client.stored === undefined) return undefined;
    const { clock, signal } = this.run;
    const deadlineMs = clock.now() + timeout('answer');
    while (clock.now() < deadlineMs) {
      const { present, message } = await this.readStored([this.lastAcknowledgedId]);
      if (!present) return `has a \`stored\` query that failed: ${message}`;
      if (present.length > 0) return undefined;
      await sleep(POLL_MS, signal);
    }
    return `acknowledged the id ${this.lastAcknowledgedId}, but its \`stored\` query does not list it`;
  }

  private async readStored(ids: readonly number[]): Promise<Pick<ClientRead, 'present' | 'duplicated' | 'message'>> {
    const leader = this.members[this.run.view.leader ?? ''];
    // Before the load, nothing observes the cluster.
    const [first, ...others] = leader ? [leader] : Object.values(this.members);
    if (!first) return { message: 'the cluster has no member' };
    try {
      const rows = await countStoredIds(this.client, [first, ...others], ids);
      const duplicated = rows.filter(({ times }) => times > 1);
      return { present: rows.map(({ id }) => id), duplicated: duplicated.map(({ id }) => id) };
    } catch (error) {
      return { message: this.mask(messageOf(error)) };
    }
  }

  /** Unlike with setInterval, a late timer does not delay all further requests. */
  private sendAfter(lastDueMs: number): void {
    const { rate } = this.client;
    const nowMs = this.run.clock.now();
    const dueMs = Math.max(nowMs, lastDueMs + (rate ? 1000 / rate : CLIENT_LOAD.intervalMs));
    this.timer = setTimeout(() => {
      this.sendAndRecord();
      this.sendAfter(dueMs);
    }, dueMs - nowMs);
  }

  private sendAndRecord(): void {
    const { name } = this.client;
    const seq = takeId();
    const startMs = this.run.clock.now();
    this.sentIds.push(seq);
    const recorded = this.send(seq).then(({ status: _status, ...answer }) => {
      this.pending.delete(recorded);
      this.listener.onWrite({ kind: 'client-write', ...stamp(this.run, name), client: name, seq, startMs, ...answer });
    });
    this.pending.add(recorded);
  }

  private async send(id: number): Promise<Answer> {
    const { client, mask } = this;
    const answer = await sendRequest(buildRequest(client, process.env, id), {
      via: this.started?.via,
      status: client.status,
      timeoutMs: client.timeout?.ms ?? REQUEST_TIMEOUT_MS,
      signals: [this.requests.signal, this.run.signal],
      mask,
    });
    if (answer.outcome === 'ok') this.lastAcknowledgedId = id;
    this.lastError = answer.message ?? this.lastError;
    return answer;
  }

  private async stopRequests(): Promise<void> {
    clearTimeout(this.timer);
    this.requests.abort();
    await Promise.all(this.pending);
  }

  private fail(problem: string): void {
    if (this.requests.signal.aborted) return;
    void this.stopRequests();
    this.listener.onProblem(problem, this.log.quote().lastLines);
  }

  private async writeLog(): Promise<void> {
    const text = this.log.lines.map((line) => `${line}\n`).join('');
    if (this.started) await write(this.run.directory.file(`logs/client-${this.client.name}.log`), text);
  }
}
