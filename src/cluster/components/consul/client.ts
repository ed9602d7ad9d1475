import { z } from 'zod';
import { get } from '../../../core/http.js';
import { endpointOf, type StackNode } from '../cluster.js';
import { folderOf, type KeyPlace } from '../dcs.js';
import type { CreatedSnapshot } from '../change-recorder.js';
import { timeout } from '../../../core/timeouts.js';
import { formatServiceName } from './service.js';
import { parseAnswer } from '../../../core/json.js';

/** The name of its port in a topology. */
export const CONSUL_HTTP_PORT = 'client';

/** The prefix of a cluster's keys in Consul, without a `/` first. */
export function keyPrefix(cluster: KeyPlace): string {
  return `${folderOf(cluster)}/`;
}

/** A read that Consul answers when a key has another revision than `index`, and after `waitMs` in any case. */
export interface Blocking {
  index: number;
  waitMs: number;
}

const base64 = z
  .string()
  .nullable()
  .transform((text) => Buffer.from(text ?? '', 'base64').toString());
const keysSchema = z.array(
  z.object({ Key: z.string(), Value: base64, ModifyIndex: z.number(), CreateIndex: z.number() }),
);

/**
 * Reads the keys with a prefix from one server; returns them without the prefix. The read is consistent: a server that
 * is cut off from the majority does not answer, rather than answer with stale data.
 * @throws when no answer comes in time.
 */
export async function readConsul(
  node: StackNode,
  prefix: string,
  timeoutMs: number,
  blocking?: Blocking,
): Promise<CreatedSnapshot> {
  const wait = blocking ? `&index=${blocking.index}&wait=${blocking.waitMs}ms` : '';
  const path = `/v1/kv/${prefix}?recurse&consistent${wait}`;
  const { status, headers, body } = await get(endpointOf(node, CONSUL_HTTP_PORT), path, timeoutMs);
  // 404: there is no such key.
  if (status !== 200 && status !== 404) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
  const keys = status === 404 ? [] : keysSchema.parse(parseAnswer(body, 'Consul'));
  return {
    clusterId: '',
    revision: Number(headers['x-consul-index'] ?? 0),
    keys: keys.map(({ Key, Value, ModifyIndex, CreateIndex }) => ({
      key: Key.slice(prefix.length),
      value: Value,
      revision: ModifyIndex,
      created: CreateIndex,
    })),
  };
}

/** The names of the keys that the token may read. @throws when it does not tell. */
export async function allConsulKeys(node: StackNode): Promise<string[]> {
  return z.array(z.string()).parse(await askConsul(node, '/v1/kv/?keys', timeout('answer')));
}

/**
 * With ACLs, Consul leaves out the keys that a token may not read. The header that says so is missing before 1.11, and
 * for anonymous requests. The clients of its catalog need no keys at all.
 * @throws when it does not tell.
 */
export async function explainHiddenUsers(node: StackNode, { scope }: KeyPlace): Promise<string | undefined> {
  const { status, body } = await get(endpointOf(node, CONSUL_HTTP_PORT), '/v1/acl/replication', timeout('answer'));
  if (status !== 401 || !body.includes('ACL support disabled')) return 'its ACLs can hide their keys and services';
  const catalog = await askConsul(node, '/v1/catalog/services', timeout('answer'));
  const services = Object.keys(z.record(z.string(), z.unknown()).parse(catalog));
  const others = services.filter((name) => name !== 'consul' && name !== formatServiceName(scope));
  return others.length > 0 ? `its catalog also has ${others.join(', ')}` : undefined;
}

async function askConsul(node: StackNode, path: string, timeoutMs: number): Promise<unknown> {
  const { status, body } = await get(endpointOf(node, CONSUL_HTTP_PORT), path, timeoutMs);
  if (status !== 200) throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
  return parseAnswer(body, 'Consul');
}

const selfSchema = z.object({
  Config: z.object({ Version: z.string() }),
  // Consul writes this flag as text.
  Stats: z.object({ consul: z.object({ leader: z.string().optional() }) }),
});

/** Undefined where the token lacks `agent:read`, which Patroni does not need. */
async function askSelf(node: StackNode, timeoutMs: number): Promise<z.infer<typeof selfSchema> | undefined> {
  const { status, body } = await get(endpointOf(node, CONSUL_HTTP_PORT), '/v1/agent/self', timeoutMs);
  return status === 403 ? undefined : selfSchema.parse(parseAnswer(body, 'Consul'));
}

export async function consulVersion(node: StackNode): Promise<string> {
  return (await askSelf(node, 2000))?.Config.Version ?? 'unknown';
}

/** Whether this server considers itself the leader; false when it does not answer. */
export async function isConsulLeader(node: StackNode): Promise<boolean> {
  try {
    const self = await askSelf(node, 1000);
    if (self) return self.Stats.consul.leader === 'true';
    const leader = z.string().parse(await askConsul(node, '/v1/status/leader', 1000));
    return (node.addresses ?? [node.ip]).includes(leader.replace(/^\[|]?:\d+$/g, ''));
  } catch {
    return false;
  }
}
