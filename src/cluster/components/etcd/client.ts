import { Etcd3, type IOptions } from 'etcd3';
import { z } from 'zod';
import { folderOf, type KeyPlace } from '../dcs.js';
import type { DcsSnapshot } from '../dcs-keys.js';
import { endpointOf, portOf, type StackNode } from '../cluster.js';
import { get, isSocketPath } from '../../../core/http.js';
import { Api2Watcher, folderSchema, keysIn, readApi2 } from './api2.js';
import { ETCD_CLIENT_PORT, pairSchema, postV3, prefixRange } from './gateway.js';
import { GatewayWatcher } from './gateway-watcher.js';
import type { WatchClient } from './watch.js';
import { timeout } from '../../../core/timeouts.js';
import { parseAnswer } from '../../../core/json.js';

/** The prefix of a cluster's keys in etcd. */
export function keyPrefix(cluster: KeyPlace): string {
  return `/${folderOf(cluster)}/`;
}

/**
 * Back-off of a lost watch: 1 s each time. The client's own back-off grows to 30 s, for which a process goes on even
 * after `close()`.
 */
const AGAIN_SOON = { duration: 1000, next: () => AGAIN_SOON };

type HostPolicy = ReturnType<NonNullable<NonNullable<IOptions['faultHandling']>['host']>>;

/**
 * Replaces the client's circuit breaker. After three failed attempts it would keep the watch of a restarted member away
 * for 5 s.
 */
const NO_BREAKER: Omit<HostPolicy, '_altReturn'> = {
  onSuccess: () => ({ dispose: () => undefined }),
  onFailure: () => ({ dispose: () => undefined }),
  execute: async (attempt, signal = new AbortController().signal) => attempt({ signal }),
};

/** A client for a watch of one member; it connects to no other member. */
export function etcdClient(node: StackNode): WatchClient {
  const { host, port, tls, login, api } = portOf(node, ETCD_CLIENT_PORT);
  const Watcher = api === 2 ? Api2Watcher : GatewayWatcher;
  if (tls || login || api) return { watch: (prefix, from) => new Watcher(node, prefix, from), close: () => undefined };
  const client = new Etcd3({
    hosts: isSocketPath(host) ? `unix:${host}` : `${host}:${port}`,
    dialTimeout: 2000,
    // gRPC would send even a connection to loopback through `http_proxy`.
    grpcOptions: { 'grpc.enable_http_proxy': 0 },
    faultHandling: { host: () => NO_BREAKER as HostPolicy, watchBackoff: AGAIN_SOON },
  });
  return {
    watch: (prefix, from) => client.watch().prefix(prefix).startRevision(String(from)).watcher(),
    close: () => client.close(),
  };
}

const rangeSchema = z.object({
  header: z.object({ raft_term: z.coerce.number().optional(), cluster_id: z.string(), revision: z.coerce.number() }),
  kvs: z.array(pairSchema).default([]),
});

/**
 * Reads the keys with a prefix from one member; returns them without the prefix. The read is linearizable: a member
 * that is cut off from the majority does not answer, rather than answer with stale data.
 * @throws when no answer comes in time.
 */
export async function readEtcd(node: StackNode, prefix: string, timeoutMs: number): Promise<DcsSnapshot> {
  if (portOf(node, ETCD_CLIENT_PORT).api === 2) return readApi2(node, prefix, timeoutMs);
  const range = JSON.stringify({ ...prefixRange(prefix), serializable: false });
  const { status, body } = await postV3(node, '/kv/range', range, timeoutMs);
  if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
  const { header, kvs } = rangeSchema.parse(parseAnswer(body, 'etcd'));
  return {
    clusterId: header.cluster_id,
    revision: header.revision,
    term: header.raft_term,
    keys: kvs.map(({ key, value, mod_revision: revision }) => ({ key: key.slice(prefix.length), value, revision })),
  };
}

/** `/health` makes a linearizable read, and is served where both APIs are off. */
export async function etcdClusterId(node: StackNode): Promise<string> {
  const { status, body } = await get(endpointOf(node, ETCD_CLIENT_PORT), '/health', 1000);
  if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
  return readEtcd(node, '/none/', timeout('answer')).then(
    ({ clusterId }) => clusterId,
    () => '',
  );
}

const MOST_KEYS = 10_000;

/** The names of all keys, of both APIs. @throws when the account may not read them all, or there are too many. */
export async function allEtcdKeys(node: StackNode): Promise<string[]> {
  const range = JSON.stringify({ key: btoa('\0'), range_end: btoa('\0'), keys_only: true, limit: MOST_KEYS });
  const { status, body } = await postV3(node, '/kv/range', range, timeout('answer'));
  if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
  const { kvs } = rangeSchema.parse(parseAnswer(body, 'etcd'));
  if (kvs.length >= MOST_KEYS) throw new Error(`${node.name} has over ${MOST_KEYS} keys`);
  return [...kvs.map(({ key }) => key), ...(await keysOfApi2(node))];
}

/** Where API 2 is off, the answer is 404. */
async function keysOfApi2(node: StackNode): Promise<string[]> {
  const { login } = portOf(node, ETCD_CLIENT_PORT);
  const basic = login && {
    authorization: `Basic ${Buffer.from(`${login.user}:${login.password}`).toString('base64')}`,
  };
  const endpoint = { ...endpointOf(node, ETCD_CLIENT_PORT), ...basic };
  const { status, body } = await get(endpoint, '/v2/keys/?recursive=true', timeout('answer'));
  if (status === 404) return [];
  if (status !== 200) throw new Error(`${node.name} answers ${status} in the v2 API: ${body.slice(0, 200)}`);
  return keysIn(z.object({ node: folderSchema }).parse(parseAnswer(body, 'etcd')).node).map(({ key }) => key);
}

/** Sets a key; null deletes it. */
export async function writeEtcd(node: StackNode, key: string, value: string | null): Promise<void> {
  const request = { key: btoa(key), ...(value === null ? {} : { value: Buffer.from(value).toString('base64') }) };
  const path = value === null ? '/kv/deleterange' : '/kv/put';
  const { status, body } = await postV3(node, path, JSON.stringify(request), timeout('answer'));
  if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
}

export async function etcdVersion(node: StackNode): Promise<string> {
  const { body } = await get(endpointOf(node, ETCD_CLIENT_PORT), '/version', 2000);
  return z.object({ etcdserver: z.string() }).parse(parseAnswer(body, 'etcd')).etcdserver;
}

const IS_LEADER = /^etcd_server_is_leader 1$/m;
const statusSchema = z.object({ header: z.object({ member_id: z.string() }), leader: z.string().optional() });

/** Whether this member considers itself the leader; false when it does not answer. */
export async function isEtcdLeader(node: StackNode): Promise<boolean> {
  try {
    const { status: code, body } = await postV3(node, '/maintenance/status', '{}', 1000);
    // From 3.6.0 to 3.6.11 only root gets the status. The metrics need no login.
    if (code !== 200) return IS_LEADER.test((await get(endpointOf(node, ETCD_CLIENT_PORT), '/metrics', 2000)).body);
    const status = statusSchema.parse(parseAnswer(body, 'etcd'));
    return status.leader === status.header.member_id;
  } catch {
    return false;
  }
}

/** As `etcdctl move-leader`. It needs no election timeout. @throws when a member refuses, or does not answer. */
export async function moveEtcdLeader(leader: StackNode, successor: StackNode): Promise<void> {
  const ask = async (node: StackNode, path: string, request: object): Promise<unknown> => {
    const { status, body } = await postV3(node, path, JSON.stringify(request), timeout('answer'));
    if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
    return parseAnswer(body, 'etcd');
  };
  const { header } = statusSchema.parse(await ask(successor, '/maintenance/status', {}));
  await ask(leader, '/maintenance/transfer-leadership', { targetID: header.member_id });
}
