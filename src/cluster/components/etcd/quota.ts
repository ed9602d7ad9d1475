import { z } from 'zod';
import { timeout } from '../../../core/timeouts.js';
import type { StackNode } from '../cluster.js';
import { postV3 } from './gateway.js';

/** Outside Patroni's namespace. */
const key = btoa('patroni-chaos-filler');
const PUTS_PER_MEGABYTE = 2;

const alarmsSchema = z.object({ alarms: z.array(z.object({ memberID: z.string(), alarm: z.string() })).default([]) });
const revisionSchema = z.object({ header: z.object({ revision: z.string() }) });

/**
 * Rewrites one key until its history has filled the quota, and etcd refuses even an empty value.
 * @throws if etcd takes far more than `megabytes`.
 */
export async function fillQuota(node: StackNode, megabytes: number): Promise<void> {
  const large = Buffer.alloc(2 ** 20 / PUTS_PER_MEGABYTE).toString('base64');
  const isRefused = async (value: string): Promise<boolean> =>
    (await ask(node, '/kv/put', { key, value }, /database space exceeded/)) === null;
  // etcd counts only what its backend has committed, which it does every 100 ms.
  const most = 2 * megabytes + 32;
  for (let put = 0; put < most * PUTS_PER_MEGABYTE; put++) {
    if ((await isRefused(large)) && (await isRefused(''))) return;
  }
  throw new Error(`etcd still takes writes after ${most} MB`);
}

/** Compacts, defragments each member and disarms the alarms. @throws unless etcd then takes a write. */
export async function freeQuota(members: readonly StackNode[]): Promise<void> {
  const [node] = members;
  if (!node) throw new Error('expected a member of etcd, got none');
  const { revision } = revisionSchema.parse(await ask(node, '/kv/deleterange', { key })).header;
  await ask(node, '/kv/compaction', { revision, physical: true }, /has been compacted/);
  for (const member of members) await ask(member, '/maintenance/defragment', {});
  const { alarms } = alarmsSchema.parse(await ask(node, '/maintenance/alarm', { action: 'GET' }));
  for (const alarm of alarms) await ask(node, '/maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
  // Each member checks its own size.
  for (const member of members) await ask(member, '/kv/put', { key });
  await ask(node, '/kv/deleterange', { key });
}

/** Returns etcd's answer; null for the `expected` error. */
async function ask(node: StackNode, path: string, request: object, expected?: RegExp): Promise<unknown> {
  const { status, body } = await postV3(node, path, JSON.stringify(request), timeout('answer'));
  if (status === 200) return JSON.parse(body);
  if (expected?.test(body)) return null;
  throw new Error(`${node.name} answers ${status}: ${body.slice(0, 200)}`);
}
