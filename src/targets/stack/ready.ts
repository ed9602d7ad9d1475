import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { retry, sleep, waitFor, type Seen, type WaitOptions } from '../../core/wait.js';
import { consumerOf, consumersOf } from '../../cluster/components/consumers.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import {
  isLeader,
  isStreaming,
  patroniStatus,
  wakePatroni,
  type PatroniStatus,
} from '../../cluster/components/patroni/client.js';
import { awaitPoolerUpstream } from '../../cluster/components/pgbouncer/upstream.js';
import { loadEndpoints, routerPrograms, settleRouters } from '../../cluster/components/routers.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import type { RouteEndpoint } from '../../core/route-endpoint.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import type { Engine } from '../../infra/docker/engine.js';
import { patroniNodes, endpointOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { awaitNoCluster, noClusterOf, type Member } from './no-cluster.js';
import { FailedCheck } from './failed-check.js';
import { DcsLooks } from './no-dcs.js';
import { Refusals } from './refusals.js';
import { wayPatienceMs } from './no-way.js';
import { awaitReachable } from './unreachable.js';
import { runAsApplication, WRITE } from './as-application.js';
import { queryOnce } from '../../core/postgres.js';
import { observerTls } from '../../cluster/components/tls.js';

const EVERY_MS = 500;

/** Makes the leader start its next HA cycle, and these replicas ask for WAL again. Never throws. */
type Wake = (leader: StackNode, replicas: readonly StackNode[]) => Promise<void>;

/** When bring-up reached each stage, in ms since it began. */
export interface ReadyTimes {
  /** All containers have started. */
  composeMs: number;
  leaderMs: number;
  /** The first write through the read-write port was acknowledged. */
  firstWriteMs: number;
  streamingMs: number;
}

export interface ReadyOptions {
  startedAt: number;
  composeMs: number;
  settings: StackSettings;
  signal: AbortSignal;
  /** Resolves with an error once it is certain that the cluster will not form. Its signal ends it. */
  awaitFailure?: ((cluster: Unversioned, signal: AbortSignal) => Promise<Error>) | undefined;
}

type Unversioned = Omit<Cluster, 'versions'>;

const LOG_LINES = 12;
/** Lines of etcd's log can have a thousand. */
const LOG_COLUMNS = 200;
const ASK_EVERY_MS = 100;
const LOOK_EVERY_MS = 50;
/** Each look opens a session at every member. */
const LOOK_AT_CONSUMERS_EVERY_MS = 300;
const READ = 'SELECT 1';

/**
 * Waits for a leader, the first acknowledged write and read of a client, and until all replicas stream, the
 * consumers of the topology follow, and the routers know the roles of the servers.
 * @throws NoClusterError if the user's configuration prevents that; as awaitReachable and `awaitFailure`.
 */
export async function awaitReady(
  engine: Engine,
  cluster: Unversioned,
  options: ReadyOptions,
): Promise<Pick<Cluster, 'versions' | 'ignoredLines'> & { times: ReadyTimes }> {
  const elapsed = () => performance.now() - options.startedAt;
  const { settings } = options;
  const members = patroniNodes(cluster);
  const over = new AbortController();
  const signal = AbortSignal.any([options.signal, over.signal]);
  const onTimeout = () => describeUnreadyNodes(engine, cluster);
  const endpoints = loadEndpoints(cluster);
  const watch = watchMembers(members);
  const end = (reason?: unknown): void => over.abort(reason);
  const refusals = new Refusals(engine.docker, cluster);
  const dcs = new DcsLooks(engine.docker, cluster);
  if (members[0]) void awaitReachable(engine, members[0], signal).catch(end);
  if (cluster.topology.twin)
    void awaitNoCluster(engine.docker, cluster, { ...watch, refusals, dcs, settings }, signal).then(end, end);
  void options.awaitFailure?.(cluster, signal).then(end, end);
  try {
    const leader = await waitFor(() => findLeader(watch.seen()), {
      what: 'a leader',
      timeoutMs: timeout('firstLeader'),
      intervalMs: LOOK_EVERY_MS,
      signal,
      onTimeout,
    });
    const leaderMs = elapsed();
    await awaitPoolerUpstream(cluster, { signal, onTimeout });
    const through = (use: 'write' | 'read', statement: string) => {
      const check = new FailedCheck(cluster, settings, use);
      const explain = async (error: unknown): Promise<Seen<null>> => {
        const problem = await check.look(listNotStreaming(watch.seen()).length === 1);
        if (problem) end(noClusterOf([], [problem], refusals));
        return { done: false, saw: messageOf(error) + check.describe() };
      };
      return waitFor(() => once(cluster, endpoints[use], statement).catch(explain), {
        what: `the first ${use} through the route`,
        timeoutMs: firstWriteTimeoutMs(cluster),
        intervalMs: LOOK_EVERY_MS,
        signal,
        onTimeout,
      }).then(elapsed);
    };
    const firstWrite = through('write', WRITE);
    const firstRead = through('read', READ);
    // They may fail while the consumers are awaited; the errors are thrown below.
    void Promise.allSettled([firstWrite, firstRead]);
    const wake = wakeNowAndThen(cluster);
    await awaitConsumers(cluster, wake, { signal, onTimeout, members: watch.seen });
    const streaming = waitFor(() => allStreaming(watch.seen(), wake), {
      what: 'all replicas to stream',
      timeoutMs: timeout('replicasStreaming'),
      intervalMs: LOOK_EVERY_MS,
      signal,
      onTimeout,
    }).then(elapsed);
    const [firstWriteMs, streamingMs] = await Promise.all([firstWrite, streaming, firstRead]);
    await settleRouters(cluster, signal);
    const refused = [...(await dcs.awaitAll({ signal, onTimeout })), ...(await refusals.lastLook(signal))];
    if (refused.length > 0) throw noClusterOf([], refused, refusals);
    const versions = await retry('the versions', () => versionsOf(cluster, leader), signal);
    const ignored = refusals.ignored.length > 0 && { ignoredLines: refusals.ignored };
    return { versions, ...ignored, times: { composeMs: options.composeMs, leaderMs, firstWriteMs, streamingMs } };
  } finally {
    watch.end();
    end();
  }
}

/** Only a whole cluster shows that the user's programs make no way, so that has to come first. */
function firstWriteTimeoutMs(cluster: Unversioned): number {
  const patienceMs = wayPatienceMs(cluster);
  return timeout('firstWrite') + (patienceMs === 0 ? 0 : timeout('replicasStreaming') + patienceMs);
}

/** Before the wait for streaming replicas: Patroni restarts a replica to copy a logical slot to it. */
async function awaitConsumers(
  cluster: Unversioned,
  wake: Wake,
  { members, ...options }: Pick<WaitOptions, 'signal' | 'onTimeout'> & { members: () => Member[] },
): Promise<void> {
  const each = consumersOf(cluster.nodes).map(({ node, consumer }) => {
    const look = async () => {
      const seen = await consumer.ready(node, cluster);
      const leader = seen.done ? undefined : leaderIn(members());
      if (leader) await wake(leader, []);
      return seen;
    };
    const limits = { timeoutMs: timeout('replicasStreaming'), intervalMs: LOOK_AT_CONSUMERS_EVERY_MS };
    return waitFor(look, { what: `${node.name} to follow`, ...limits, ...options });
  });
  await Promise.all(each);
}

/** Polls every member independently: while its PostgreSQL starts, a member can take a second to answer. */
function watchMembers(nodes: StackNode[]): { seen: () => Member[]; end: () => void } {
  const members: Member[] = nodes.map((node) => ({ node, status: null }));
  let over = false;
  const follow = async (member: Member) => {
    while (!over) {
      member.status = await patroniStatus(member.node, timeout('attempt')).catch(() => null);
      await sleep(ASK_EVERY_MS);
    }
  };
  for (const member of members) void follow(member);
  return { seen: () => members, end: () => void (over = true) };
}

function describe(seen: Member[]): string {
  return seen
    .map(({ node, status }) => `${node.name} ${status ? `${status.role}/${status.state}` : 'silent'}`)
    .join(', ');
}

function findLeader(seen: Member[]): Seen<PatroniStatus> {
  const leader = seen.find(({ status }) => status && isLeader(status))?.status;
  return leader ? { done: true, value: leader } : { done: false, saw: describe(seen) };
}

async function allStreaming(seen: Member[], wake: Wake): Promise<Seen<null>> {
  const leader = leaderIn(seen);
  const others = listNotStreaming(seen);
  if (others.length === 1) return { done: true, value: null };
  const waiting = others.flatMap(({ node, status }) => (node !== leader && status?.state === 'running' ? [node] : []));
  if (leader) await wake(leader, waiting);
  return { done: false, saw: describe(seen) };
}

/** In a healthy cluster, that is the leader alone. */
function listNotStreaming(seen: Member[]): Member[] {
  const senders = seen.map(({ status }) => status);
  return seen.filter(({ node, status }) => !status || !isStreaming(node.name, status, ...senders));
}

function leaderIn(seen: Member[]): StackNode | undefined {
  return seen.find(({ status }) => status && isLeader(status))?.node;
}

/** Runs a statement on the first host that takes it. A replica refuses the write. */
async function once(cluster: Unversioned, { hosts }: RouteEndpoint, statement: string): Promise<Seen<null>> {
  const limitMs = timeout('attempt');
  let failure: unknown;
  for (const host of hosts) {
    try {
      await runAsApplication(cluster, host, statement, {
        connectionTimeoutMillis: limitMs,
        query_timeout: 2 * limitMs,
      });
      return { done: true, value: null };
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** What runs there, by the versions that it reports. */
export async function versionsOf(cluster: Unversioned, leader: PatroniStatus): Promise<Cluster['versions']> {
  const [member] = dcsNodes(cluster);
  const dcs = member && dcsOf(cluster);
  const routers = routerPrograms(cluster).map(async ({ program, nodes: [node] }) => [
    program.component,
    node ? await program.version(node, cluster) : 'none',
  ]);
  const number = leader.server_version ?? 0;
  return {
    patroni: leader.patroni.version,
    postgresql: `${Math.floor(number / 10_000)}.${number % 10_000}`,
    ...(dcs ? { [dcs.model.name]: await dcs.version(member) } : {}),
    haproxy: 'none',
    ...(Object.fromEntries(await Promise.all(routers)) as Record<string, string>),
  };
}

/** The last log lines of every node that is not ready. */
async function describeUnreadyNodes(engine: Engine, cluster: Unversioned): Promise<string> {
  const suspects: string[] = [];
  const members = await Promise.all(patroniNodes(cluster).map((node) => patroniStatus(node).catch(() => null)));
  const leader = members.find((status) => status && isLeader(status));
  for (const node of cluster.nodes) {
    const { State } = await engine.docker.getContainer(containerIdOf(node)).inspect();
    const well = State.Running && (await isReady(node, cluster, leader).catch(() => false));
    if (well) continue;
    const state = State.Running ? 'is up but not ready' : `exited with code ${State.ExitCode}`;
    const lines = await lastLogLines(engine.docker, containerIdOf(node), LOG_LINES).catch((error: unknown) => [
      messageOf(error),
    ]);
    const shown = lines.map((line) => `  ${line.slice(0, LOG_COLUMNS)}`);
    suspects.push(`${node.name} ${state}; its last log lines:`, ...shown);
  }
  return suspects.join('\n');
}

/** Whether the node does its work. @throws when it does not answer. */
async function isReady(
  node: StackNode,
  cluster: Unversioned,
  leader: PatroniStatus | null | undefined,
): Promise<boolean> {
  if (node.role === 'patroni') {
    const status = await patroniStatus(node);
    return isLeader(status) || isStreaming(node.name, status, leader);
  }
  if (isDcs(node.role)) await dcsOf(cluster).read(node, cluster, 1000);
  return (await consumerOf(node)?.consumer.ready(node, cluster))?.done ?? true;
}

/**
 * Shortens two waits of a bring-up, and does so at most every EVERY_MS. A leader creates the slots of new members only
 * in its HA cycle. A replica that asked before that waits for wal_retrieve_retry_interval (5 s), or until a reload.
 */
function wakeNowAndThen(cluster: Pick<Cluster, 'topology' | 'credentials' | 'needsTls'>): Wake {
  const { user } = cluster.topology.accounts.superuser;
  const login = { user, database: 'postgres', password: cluster.credentials.superuser };
  const limits = { connectionTimeoutMillis: 1000, query_timeout: 1000 };
  const reload = (node: StackNode) => {
    const { host, port } = endpointOf(node, 'postgres');
    return queryOnce({ host, port, ssl: observerTls(cluster), ...login, ...limits }, 'SELECT pg_reload_conf()');
  };
  let lastMs = Number.NEGATIVE_INFINITY;
  return async (leader, replicas) => {
    if (performance.now() - lastMs < EVERY_MS) return;
    lastMs = performance.now();
    await Promise.allSettled([wakePatroni(leader), ...replicas.map(reload)]);
  };
}
