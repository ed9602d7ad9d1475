import { endpointsOf, type ClusterRoute } from '../../cluster/components/routers.js';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { sleep } from '../../core/wait.js';
import { write } from '../../core/output.js';
import { CLIENT_LOAD } from '../../scenario/clients/drivers.js';
import type { Client } from '../../scenario/clients/schema.js';
import { ServiceLog } from '../../scenario/clients/service/log.js';
import { startsLocally } from '../../scenario/clients/service/options.js';
import type { StartedService } from '../../scenario/clients/service/process.js';
import {
  buildRequest,
  chooseMethod,
  sendRequest,
  takeId,
  type Answer,
} from '../../scenario/clients/service/request.js';
import { rememberServiceSecrets } from '../../scenario/clients/service/secrets.js';
import type { TimedRequest } from '../../verdict/measure/outage/find-outages.js';
import { PROOF_REQUESTS, THROTTLED } from '../../verdict/measure/outage/recovery.js';
import { oneLine } from '../../verdict/report/terminal/text.js';
import type { Targets } from '../load/targets.js';
import type { ReadyStack } from '../parts/part.js';
import { stamp, type RunState } from '../run-state.js';
import { checkService } from './check-service.js';
import { DatabaseUse } from './database-use.js';
import { describeOtherDatabase } from './other-database.js';
import type { ClientProgram, ProgramListener } from './program.js';
import { startService } from './start-service.js';
import { readStoredIds, StoredRows, type StoredIds } from './stored-rows.js';
import { maskOutput, rememberSecret } from '../../core/secrets/mask.js';
import { maskUrl } from '../../core/secrets/places.js';
import { maskServerMessage } from '../../cluster/components/patroni/mask-message.js';

const REQUEST_TIMEOUT_MS = 30_000;
const POLL_MS = 200;
const LONGEST_PAUSE_MS = 3000;
/** A server may answer 404 while it starts. After this long, such an answer means a wrong request. */
const WRONG_REQUEST_MS = 10_000;

/** An HTTP service, which gets requests at a steady rate whether or not it has answered the earlier ones. */
export class Service implements ClientProgram {
  private readonly log: ServiceLog;
  private readonly sentIds: number[] = [];
  /** The requests under way, with the time at which each began. */
  private readonly pending = new Map<Promise<void>, number>();
  private readonly rows: StoredRows;
  private readonly requests = new AbortController();
  private members: Targets['direct'] = {};
  private started: StartedService | undefined;
  private timer: NodeJS.Timeout | undefined;
  private followingRows: Promise<void> | undefined;
  /** Until when rows may still arrive. Set when the requests end. */
  private rowsDueMs: number | undefined;
  private databasePort: number | undefined;
  /** It has failed, or the harness is stopping it. */
  private isOver = false;
  private hasExited = false;
  private lastAcknowledgedId = 0;
  private lastError = 'no answer';
  private usedDatabase: boolean | undefined;
  /** The requests that may have reached it. */
  private deliveredCount = 0;
  /** It answers, and nothing shows that it does so from the test cluster. */
  private mayUseOtherDatabase = false;
  private wasThrottled = false;
  private hasHostList = false;

  constructor(
    private readonly run: RunState,
    private readonly client: Client,
    private readonly listener: ProgramListener,
  ) {
    this.log = new ServiceLog(run.clock);
    this.rows = new StoredRows(run.clock, (ids) => this.readStored(ids));
  }

  describeStart({ route }: ClusterRoute): ReturnType<ClientProgram['describeStart']> {
    const { client } = this;
    const runsOn = client.image === undefined ? 'machine' : 'container';
    const service = {
      request: `${chooseMethod(client)} ${maskUrl(client.url ?? '')}`,
      checksData: client.stored !== undefined,
      proofRequests: PROOF_REQUESTS,
      isCached: client.cached,
      usedDatabase: this.usedDatabase,
    };
    return { service: this.started ? { ...service, runsOn, proxy: route.service } : service };
  }

  describeEnd(): ReturnType<ClientProgram['describeEnd']> {
    const quoted = this.log.quote();
    return this.hasExited ? { ...quoted, loggedError: this.log.findFatalLine() } : quoted;
  }

  check(): Promise<void> {
    return checkService(this.client, process.env);
  }

  async launch(stack: ReadyStack, route: ClusterRoute): Promise<void> {
    const { run, client, log } = this;
    // Another service of this run may have taken the port since.
    await this.check();
    this.members = stack.targets.direct;
    const { hosts } = endpointsOf(route).write;
    this.databasePort = hosts[0]?.port;
    this.hasHostList = hosts.length > 1;
    rememberServiceSecrets(client, process.env);
    rememberSecret(stack.cluster.credentials.app);
    run.cleanup.add('the log of a service', () => this.writeLog());
    const use = client.stored === undefined && !client.cached ? await this.watchDatabaseUse() : undefined;
    const createOutput = (): ReturnType<ServiceLog['createWriter']> => log.createWriter();
    this.started = await startService(run, { service: client, stack, route, createOutput });
    run.cleanup.add('the requests to a service', () => {
      this.isOver = true;
      return this.stopRequests();
    });
    void this.started?.ended.then((how) => {
      this.hasExited = true;
      this.fail(how);
    });
    let problem = await this.awaitFirstSuccess();
    if (problem === undefined) {
      problem = use ? await this.awaitUse(use) : await this.awaitStored();
      this.mayUseOtherDatabase = problem !== undefined;
    }
    use?.close();
    if (problem !== undefined) this.fail(problem);
  }

  start(): void {
    if (!this.requests.signal.aborted) this.sendAfter(this.run.clock.now());
  }

  listUnanswered(): TimedRequest[] {
    return [...this.pending.values()].map((startMs) => ({ startMs, t: Infinity, outcome: 'unanswered' }));
  }

  /** A service may answer first and store later, so its rows are awaited until `wait` after its last request. */
  onHealthy(): void {
    if (this.client.stored === undefined) return;
    const { clock, signal } = this.run;
    const isDone = (isMissing: boolean): boolean =>
      this.isOver || (this.rowsDueMs !== undefined && (!isMissing || clock.now() > this.rowsDueMs));
    // Only an interruption rejects it, and the run reports that.
    this.followingRows = this.rows.follow(isDone, signal).catch(() => undefined);
  }

  giveUp(count: number, waited: string): void {
    this.fail(`had no ${count} successes in a row within ${waited} (${this.lastError})`);
  }

  explain(problem: string, lastLines: readonly string[]): Error {
    const { name, image } = this.client;
    const lines = [`the service ${name} ${problem}`, ...lastLines.map((line) => `  ${oneLine(line)}`)];
    const hints = [
      'No fault was injected.',
      this.mayUseOtherDatabase && describeOtherDatabase(this.client, this.deliveredCount),
      this.log.lines.length > 0 && `The service's output is in the run's logs/client-${name}.log.`,
      this.mayMissDatabase() &&
        'DATABASE_URL names this machine, which a container of your own cannot reach as 127.0.0.1. Give the service as `image` in a file of clients, or start its container with `network_mode: host`.',
      this.hasHostList &&
        this.lastAcknowledgedId === 0 &&
        'DATABASE_URL lists several hosts, which some drivers, such as node-postgres, cannot read. Such a driver needs a route through a proxy.',
      this.wasThrottled && 'It answered with HTTP 429: lower its key `rate`, or raise its rate limit for the test.',
      image !== undefined && "An image has to listen on 0.0.0.0, at the URL's port.",
      'docs/reference/services.md says what a service needs.',
    ];
    return new EnvironmentError(lines.join('\n'), { code: 'CLIENT_FAILED', hint: hints.filter(Boolean).join(' ') });
  }

  async stop(): Promise<void> {
    await this.stopRequests();
    this.rowsDueMs = this.run.clock.now() + this.client.waitMs;
    await this.followingRows;
    this.isOver = true;
    await this.started?.stop();
  }

  async readWrites(): Promise<void> {
    const { run, client } = this;
    if (client.stored === undefined) return;
    const found = { ...(await this.readStored(this.sentIds)), lateMs: this.rows.lateMs };
    run.record({ kind: 'client-read', ...stamp(run, client.name), client: client.name, ...found });
  }

  /** Whether a command that never worked starts a container, or has complained of the database's port. */
  private mayMissDatabase(): boolean {
    if (!startsLocally(this.client) || this.lastAcknowledgedId !== 0) return false;
    const isRefused = (line: string): boolean => line.includes(String(this.databasePort)) && /refused/i.test(line);
    return /docker|podman|nerdctl/.test(String(this.client.command)) || this.log.lines.some(isRefused);
  }

  /** Returns the problem, if there is no success in time. */
  private async awaitFirstSuccess(): Promise<string | undefined> {
    const { clock, signal } = this.run;
    const { startTimeout, url } = this.client;
    const startMs = clock.now();
    let deadlineMs = startMs + this.startTimeoutMs;
    while (clock.now() < deadlineMs) {
      // Even a request that fails may write somewhere, so a service that answers is asked less and less often.
      await sleep(Math.min(POLL_MS * (1 + this.deliveredCount), LONGEST_PAUSE_MS), signal);
      if (this.requests.signal.aborted) break;
      const { outcome, status = 500 } = await this.send(takeId());
      if (outcome === 'ok') return undefined;
      if (status < 500 && !startTimeout) deadlineMs = Math.min(deadlineMs, clock.now() + WRONG_REQUEST_MS);
    }
    return `had no success at ${url} within ${formatDuration(clock.now() - startMs)} (${this.lastError})`;
  }

  private async watchDatabaseUse(): Promise<DatabaseUse> {
    const use = await DatabaseUse.open(Object.values(this.members));
    this.run.cleanup.add('the sessions that watch a service', () => use.close());
    return use;
  }

  /** Returns the problem, if the cluster shows no use by the service in time. */
  private async awaitUse(use: DatabaseUse): Promise<string | undefined> {
    const { clock, signal } = this.run;
    const startMs = clock.now();
    // A service that exits has failed already, and ends the wait.
    const pace = { waitMs: this.startTimeoutMs / 2, intervalMs: this.intervalMs, signal, isOver: () => this.isOver };
    this.usedDatabase = await use.observe(() => this.send(takeId()), pace);
    if (this.usedDatabase) return undefined;
    return `does not use the test cluster: no statement there followed its requests within ${formatDuration(clock.now() - startMs)}`;
  }

  /** Returns the problem, if its query does not list the last acknowledged write in time. */
  private async awaitStored(): Promise<string | undefined> {
    if (this.client.stored === undefined) return undefined;
    const { clock, signal } = this.run;
    const deadlineMs = clock.now() + this.client.waitMs;
    while (clock.now() < deadlineMs) {
      const { present, message } = await this.readStored([this.lastAcknowledgedId]);
      if (!present) return `has a \`stored\` query that failed: ${message}`;
      if (present.length > 0) return undefined;
      await sleep(POLL_MS, signal);
    }
    return `acknowledged the id ${this.lastAcknowledgedId}, but its \`stored\` query does not list it`;
  }

  private async readStored(ids: readonly number[]): Promise<StoredIds> {
    const leader = this.members[this.run.view.leader ?? ''];
    // Before the load, nothing observes the cluster.
    const { message, ...found } = await readStoredIds(
      this.client,
      leader ? [leader] : Object.values(this.members),
      ids,
    );
    return message === undefined ? found : { message: maskOutput(maskServerMessage('ERROR', message)) };
  }

  private get intervalMs(): number {
    const { rate } = this.client;
    return rate ? 1000 / rate : CLIENT_LOAD.intervalMs;
  }

  private get startTimeoutMs(): number {
    return this.client.startTimeout?.ms ?? timeout(this.started ? 'clientStart' : 'answer');
  }

  /** Unlike with setInterval, a late timer does not delay all further requests. */
  private sendAfter(lastDueMs: number): void {
    const nowMs = this.run.clock.now();
    const dueMs = Math.max(nowMs, lastDueMs + this.intervalMs);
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
      if (answer.outcome === 'ok') this.rows.expect(seq);
      this.listener.onWrite({ kind: 'client-write', ...stamp(this.run, name), client: name, seq, startMs, ...answer });
    });
    this.pending.set(recorded, startMs);
  }

  private async send(id: number): Promise<Answer> {
    const { client } = this;
    const answer = await sendRequest(buildRequest(client, process.env, id), {
      via: this.started?.via,
      status: client.status,
      answer: client.answer,
      timeoutMs: client.timeout?.ms ?? REQUEST_TIMEOUT_MS,
      signals: [this.requests.signal, this.run.signal],
    });
    if (answer.outcome !== 'rejected') this.deliveredCount++;
    if (answer.outcome === 'ok') this.lastAcknowledgedId = id;
    if (answer.code === THROTTLED) this.wasThrottled = true;
    this.lastError = answer.message ?? this.lastError;
    return answer;
  }

  private async stopRequests(): Promise<void> {
    clearTimeout(this.timer);
    this.requests.abort();
    await Promise.all(this.pending.keys());
  }

  private fail(problem: string): void {
    if (this.isOver) return;
    this.isOver = true;
    void this.stopRequests();
    this.listener.onProblem(problem, this.log.quote().lastLines);
  }

  private async writeLog(): Promise<void> {
    const text = this.log.lines.map((line) => `${line}\n`).join('');
    if (this.started) await write(this.run.directory.file(`logs/client-${this.client.name}.log`), text);
  }
}
