import { findDcs, recordedDcs } from '../../cluster/components/dcs-models.js';
import type { Observer } from '../../cluster/components/observer.js';
import { restOf } from '../../cluster/components/patroni/client.js';
import { LastingTroubles } from '../../cluster/state/lasting-troubles.js';
import type { Clock } from '../../core/clock.js';
import { messageOf, type ChaosError } from '../../core/errors.js';
import type { HttpEndpoint } from '../../core/http.js';
import { sleep } from '../../core/wait.js';
import { forHistory, named, type NodeAnswer } from '../../commands/hatest/attempt.js';
import { openerFor, patient, withSession, type Open } from '../../commands/hatest/connect.js';
import { readMember, type WrittenRows } from '../../commands/hatest/final-read.js';
import type { HatestSettings } from '../../commands/hatest/hatest-settings.js';
import { RouteSession, type OnAttempt } from '../../commands/hatest/route-session.js';
import { deleteRows, isTableMissing } from '../../commands/hatest/table.js';
import { PollRate } from '../../history/poll-rate.js';
import type { NewEvent, RecordEvent } from '../../history/events.js';
import { reportDelay } from '../../history/loop-delay.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { codeOf } from '../../scenario/workload/classify.js';
import { OwnWal } from '../../scenario/workload/own-wal.js';
import type { ClusterState } from '../../rules/cluster-state.js';
import { unconfirmingReplicas } from '../../rules/confirmers.js';
import { reportFailover, type Reported } from './failover-report.js';
import { FailoverReports, type SeenFailover } from './failover-reports.js';
import type { FoundCluster } from './find-cluster.js';
import { describeForecast } from './forecast.js';
import { observeLeader } from '../../cluster/components/patroni/leader.js';
import { observeLeaderInDcs } from './leader-key.js';
import { lookAt } from './look.js';
import { IDLE_REST_MS, MemberWatch } from './member-watch.js';
import { routesInForce } from './route-records.js';
import { RouteAnswers } from './route-answers.js';
import { clocksOf, notesOf, warningsOf, type Warning } from './warnings.js';
import { notesOnUnread, readWal, withStreams } from './wal-watch.js';
import { WatchPace } from './watch-pace.js';
import { cancelWaitingCommits } from '../../commands/hatest/backend-limit.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { findMax, findMin } from '../../core/extremes.js';

export interface WatchOptions {
  cluster: FoundCluster;
  /** Looks for its members again, also by these REST APIs: the first address may be gone. */
  find: (known: readonly HttpEndpoint[]) => Promise<FoundCluster>;
  /** The members of its DCS; empty: Patroni is asked for its leader. */
  dcs: readonly StackNode[];
  /** The first is that of the load. */
  routes: readonly HatestSettings[];
  /** Whether the route is the list of all members, which join and move. */
  isToMembers: boolean;
  /** How to log in at a node by itself. */
  settingsOf: (node: StackNode) => HatestSettings;
  /** Versions that the user has stated. Each member tells that of its Patroni. */
  running?: Running | undefined;
  clock: Clock;
  /** Parent of the reports. */
  out: string;
  command: string;
  /** Called for each attempt of the route at `index`, after it was recorded. */
  attempt: (index: number, ...seen: Parameters<OnAttempt>) => void;
  /** Called for what waiting cannot solve. */
  fatal: (error: ChaosError) => void;
  reported: (report: Reported) => void;
  /** Called for a failover whose report could not be written. */
  notReported: (error: unknown) => void;
  note: (text: string) => void;
}

/** What a look found: a sentence, and what would make a failover worse. */
export interface Forecast {
  text: string;
  /** Known bugs that are no warning. */
  notes?: string[];
  warnings: Warning[];
  /** After this long, another look tells whether something that it saw is worth a warning. */
  dueInMs?: number;
}

/** No readers beside the writers: the probes of all members show which of them answers. */
function loadOf(first: HatestSettings | undefined): { writesPerSecond: number; readsPerSecond: number } {
  const rate = first?.rate ?? 1;
  return first?.readOnly
    ? { writesPerSecond: rate, readsPerSecond: rate }
    : { writesPerSecond: rate, readsPerSecond: 0 };
}

/** Rows are of use until the report of their failover is written. */
const KEEP_ROWS_MS = 60 * 60_000;
/** After this long the time at which an outage began is known, and its end is seen within a second. */
const FAST_FOR_MS = 2 * 60_000;
/** How long to poll fast after a sign of a failure: in an outage the next sign comes sooner. */
const SIGN_MS = 1500;
/** For the replicas to replay the last row that is read. */
const REPLAYED_MS = 1000;

/** Watches a cluster that is not ours, and writes a report for each failover. */
export class Watch {
  private readonly pollRate: PollRate;
  private readonly pace: WatchPace;
  private readonly reports: FailoverReports;
  private readonly members: MemberWatch;
  private readonly sessions: readonly RouteSession[];
  private readonly answers: readonly RouteAnswers[];
  private readonly troubles = new LastingTroubles();
  private readonly ownWal = new OwnWal();
  private readonly observers: Observer[] = [];
  /** Since when there has been a sign of a failure, without an acknowledged attempt after it; null: there is none. */
  private failingSinceMs: number | null = null;
  private state: ClusterState | null = null;
  /** False once the table has turned out not to be ours, or may not be created. */
  private hasTable = true;

  constructor(private readonly options: WatchOptions) {
    const { clock, routes, settingsOf, notReported } = options;
    const fatal = (error: ChaosError) => {
      this.hasTable = false;
      options.fatal(error);
    };
    this.pollRate = new PollRate(clock);
    this.reports = new FailoverReports({
      clock,
      members: () => this.members.nodes.map(({ name }) => name),
      isReadOnly: routes.every(({ readOnly }) => readOnly),
      isStandbyCluster: () => this.state?.isStandbyCluster === true,
      waiting: () => this.noteFailure(),
      write: (seen) => this.writeReport(seen),
      failed: notReported,
    });
    const pace = new WatchPace(clock, 1000 / (routes[0]?.rate ?? 1));
    this.pace = pace;
    this.members = new MemberWatch({
      settingsOf,
      clock,
      record: this.record,
      pollRate: this.pollRate,
      ownWal: this.ownWal,
      ticker: pace.ticker,
      leader: () => this.reports.leader,
      silent: () => this.speedUp(),
    });
    this.answers = routes.map((settings) => new RouteAnswers(settings));
    this.sessions = routes.map((settings, index) => {
      const attempt: OnAttempt = (seen, gap) => {
        this.record(named(seen, this.nameOf));
        this.answers[index]?.add(seen);
        options.attempt(index, seen, gap);
      };
      const open = this.noting(
        openerFor(settings, () => this.withHosts(settings).hosts),
        index,
      );
      return new RouteSession({ settings, index, open, clock, attempt, fatal, pace });
    });
  }

  /** @throws EnvironmentError when the DCS does not answer. */
  async start(): Promise<void> {
    const { cluster, dcs, clock, note } = this.options;
    const { record, pollRate } = this;
    this.members.start(cluster.members);
    this.observers.push({ stop: reportDelay('workload', clock, record, () => this.pace.lateness.take()) });
    const looking = { clock, record, pollRate, idleEveryMs: IDLE_REST_MS };
    const askPatroni = () => observeLeader(() => this.members.nodes, looking);
    if (dcs.length === 0) {
      this.observers.push(askPatroni());
    } else {
      // Its client takes 20 MB, which a session without it should not have to pay.
      const { dcsOf } = await import('../../cluster/components/dcs-registry.js');
      const keys = { nodes: dcs, scope: cluster.scope };
      const observeDcs = (recordKey: RecordEvent) => dcsOf(keys).observe(keys, clock, recordKey);
      const read = (node: StackNode, timeoutMs: number) => dcsOf(keys).read(node, keys, timeoutMs);
      this.observers.push(await observeLeaderInDcs({ nodes: dcs, read, observeDcs, askPatroni, record, note }));
    }
    for (const session of this.sessions) session.start();
  }

  /** Looks at everything that decides how a failover would go. @throws when no member answers. */
  async look(): Promise<Forecast> {
    const { routes, dcs, settingsOf, clock } = this.options;
    const { nodes, probes } = this.members;
    const [state, reading] = await Promise.all([lookAt(nodes, probes), readWal(nodes, settingsOf)]);
    const troubles = this.troubles.see(reading, clock.now(), state.members[0]?.version);
    this.state = withStreams(state, troubles);
    const find = async () => (await this.options.find(this.members.nodes.map(restOf))).members;
    await this.members.follow(this.state.members, find);
    await this.deleteRows(KEEP_ROWS_MS).catch(() => undefined);
    const [first] = routes;
    const config = { kind: 'config' as const, id: 0, t: 0, unc: 0, src: 'watch', ...this.configIn(this.state) };
    const surroundings = { config, dcs: findDcs(dcs) ?? recordedDcs(), writePacingMs: 1000 / (first?.rate ?? 1) };
    const routeStates = await Promise.all(this.answers.map((answers) => answers.take()));
    return {
      text: describeForecast(this.state, surroundings),
      warnings: warningsOf(this.state, routeStates, this.options, troubles.lasting),
      notes: [...notesOf(this.state, this.options), ...notesOnUnread(reading)],
      dueInMs: findMin(troubles.doubtful.map(({ dueInMs }) => dueInMs)),
    };
  }

  /** Ends everything. A report that is due is still written; then the rows of this session are deleted. */
  async stop(): Promise<void> {
    await Promise.all(this.sessions.map((session) => session.drain()));
    await this.reports.stop();
    for (const observer of [...this.observers, this.members]) await observer.stop();
    if (this.hasTable) await this.deleteRows(0).catch((error: unknown) => this.noteRowsLeft(error));
    await cancelWaitingCommits([...this.options.routes, ...this.members.nodes.map(this.options.settingsOf)]);
  }

  /** Notes when the other side closes a session: that of an idle one shows to the millisecond when its server died. */
  private noting(open: Open, writer: number): Open {
    return async (...opening) => {
      const session = await open(...opening);
      const lost = { kind: 'session-lost' as const, unc: 0, src: `writer-${writer}`, writer };
      session.onLost = () => this.record({ ...lost, t: this.options.clock.now() });
      return session;
    };
  }

  private readonly record = (event: NewEvent): void => {
    const { leader } = this.reports;
    this.reports.see(event);
    this.ownWal.follow(event);
    if (leader !== undefined && leader !== this.reports.leader) this.pace.newLeader();
    if (leader !== undefined && event.kind === 'leader-key' && event.holder !== leader) {
      void this.members.recordDcsContact(leader);
    }
    // With a new leader the end is near, however long there was none.
    if (isAnswer(event) || event.kind === 'leader-key') this.failingSinceMs = null;
    if (this.isSign(event)) this.noteFailure();
  };

  /** Only at the beginning of a failure: later it would cost five times the CPU, and show nothing new. */
  private noteFailure(): void {
    const nowMs = this.options.clock.now();
    this.failingSinceMs ??= nowMs;
    if (nowMs - this.failingSinceMs > FAST_FOR_MS) return;
    this.speedUp();
  }

  private speedUp(): void {
    this.pollRate.speedUp(SIGN_MS);
    this.members.speedUp(SIGN_MS);
  }

  /** Only what concerns the leader: a replica that stays away must not keep us busy for ever. */
  private isSign(event: NewEvent): boolean {
    if (event.kind === 'leader-key' || event.kind === 'session-lost') return true;
    if (event.kind === 'write') return event.route === undefined && event.outcome !== 'ok';
    if (event.kind === 'probe') return event.outcome !== 'ok' && event.target === this.reports.leader;
    return event.kind === 'member' && !event.reachable && event.node === this.reports.leader;
  }

  private readonly nameOf = (answer: NodeAnswer): string | undefined => this.members.nameOf(answer);

  private async writeReport({ events: seen, endMs }: SeenFailover): Promise<void> {
    const { clock, cluster, dcs, routes, settingsOf, reported } = this.options;
    await sleep(REPLAYED_MS);
    const events = seen.map((event) => forHistory(event, this.nameOf));
    // The settings may have changed since the last look.
    const state = await lookAt(this.members.nodes, this.members.probes).catch(() => this.state);
    if (!state) throw new Error('no member reports its settings');
    const written = this.writtenIn(events);
    const reads = this.members.nodes.map((node) => readMember(node.name, settingsOf(node), written, clock));
    const [first] = routes;
    const nodes = [...this.members.nodes, ...dcs].map(({ name, role, ip }) => ({ name, role, ip }));
    const { out, command } = this.options;
    reported(
      await reportFailover([...events, ...(written.length > 0 ? await Promise.all(reads) : [])], {
        scope: cluster.scope,
        out,
        command,
        endMs,
        nodes,
        versions: cluster.versions,
        config: { ...this.configIn(state), free: clocksOf(state) },
        load: loadOf(first),
        toWall: (ms) => clock.toWall(ms),
      }),
    );
  }

  private configIn(state: ClusterState) {
    const patroni = { ...state.patroni, unconfirmingReplicas: unconfirmingReplicas(state) };
    return { patroni, ...routesInForce(this.options.routes.map((settings) => this.withHosts(settings))) };
  }

  /** The settings of a route with the hosts that it has now. */
  private withHosts(settings: HatestSettings): HatestSettings {
    return this.options.isToMembers ? { ...settings, hosts: this.members.hosts } : settings;
  }

  /** The numbers of the rows that these events are about. */
  private writtenIn(events: readonly NewEvent[]): WrittenRows[] {
    return this.sessions.flatMap(({ run, settings }, writer) => {
      const own = events.flatMap((event) =>
        event.kind === 'write' && event.writer === writer && event.seq > 0 ? event.seq : [],
      );
      if (settings.readOnly || own.length === 0) return [];
      return [{ writer, run, fromSeq: findMin(own), toSeq: findMax(own) }];
    });
  }

  /** Deletes the rows of this session that are older than `ageMs`. */
  private async deleteRows(ageMs: number): Promise<void> {
    const { clock, routes } = this.options;
    const [first] = routes;
    if (!first || first.readOnly) return;
    const runs = [...this.sessions.map(({ run }) => run), ...this.members.runs];
    const beforeMs = clock.toWall(clock.now()) - ageMs;
    await withSession(patient(this.withHosts(first)), (session) => deleteRows(session, first.table, runs, beforeMs));
  }

  private noteRowsLeft(error: unknown): void {
    // Without the table there are no rows.
    if (!isTableMissing(codeOf(error))) {
      this.options.note(`the rows of this session could not be deleted: ${messageOf(error)}`);
    }
  }
}

/** Whether clients are served on the route of the load. Another one may be down for days. */
function isAnswer(event: NewEvent): boolean {
  return (event.kind === 'write' || event.kind === 'read') && event.route === undefined && event.outcome === 'ok';
}
