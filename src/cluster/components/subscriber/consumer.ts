import { queryOnce } from '../../../core/postgres.js';
import type { Seen } from '../../../core/wait.js';
import { patroniNodes, type StackNode } from '../cluster.js';
import type { ConsumedCluster, Consumer } from '../consumer.js';
import { patroniStatus, rawPatroniConfig } from '../patroni/client.js';
import { valueAt } from '../patroni/node-config.js';
import { readTags } from '../patroni/tags.js';
import { superuserLogin, IS_CONNECTED } from './client.js';
import { subscriberModel } from './model.js';
import { observeSubscriber } from './observer.js';

/** Columns of newer versions are read from JSON: subfailover is there from 17 on, leader_pid from 16 on. */
const SUBSCRIPTION = `SELECT s.subslotname AS slot,
    COALESCE((to_jsonb(s) ->> 'subfailover')::boolean, false) AS failover,
    COALESCE(${IS_CONNECTED}, false) AS connected,
    pg_wal_lsn_diff(st.latest_end_lsn, '0/0')::float8 AS wal
  FROM pg_subscription s LEFT JOIN pg_stat_subscription st
    ON st.subid = s.oid AND st.relid IS NULL AND to_jsonb(st) ->> 'leader_pid' IS NULL`;

interface Subscription {
  slot: string;
  /** Whether PostgreSQL copies the slot to the replicas (sync_replication_slots). */
  failover: boolean;
  connected: boolean;
  /** The leader's position when it last said so; all before it is applied. Null before it has. */
  wal: number | null;
}

/** A slot that is being copied is temporary until it can be relied on. */
const SLOT = 'SELECT FROM pg_replication_slots WHERE slot_name = $1 AND NOT temporary';

const SYNCS_SLOTS = `SELECT WHERE current_setting('sync_replication_slots')::boolean
  AND current_setting('hot_standby_feedback')::boolean AND current_setting('primary_slot_name') <> ''`;

const TABLES = 'TRUNCATE patroni_chaos.ledger, patroni_chaos.direct';

async function subscriptionOf(node: StackNode, cluster: ConsumedCluster): Promise<Subscription | undefined> {
  return (await queryOnce<Subscription & Record<string, unknown>>(superuserLogin(node, cluster), SUBSCRIPTION))[0];
}

/** Whether Patroni keeps a slot of that name on a member (permanent slots, docs/dynamic_configuration.rst). */
async function isPermanentOn(member: StackNode, slot: string): Promise<boolean> {
  const [config, { tags }] = await Promise.all([rawPatroniConfig(member), patroniStatus(member)]);
  const { nofailover, nostream } = readTags(tags);
  const usesSlots = valueAt(config, ['postgresql', 'use_slots']) !== false;
  return usesSlots && valueAt(config, ['slots', slot]) !== undefined && !nofailover && !nostream;
}

/** Whether a member is set up to get a copy of the slot, and has none yet. */
async function awaitsSlot(
  member: StackNode,
  { slot, failover }: Subscription,
  cluster: ConsumedCluster,
): Promise<boolean> {
  const login = superuserLogin(member, cluster);
  const getsCopy = failover
    ? (await queryOnce(login, SYNCS_SLOTS)).length > 0 && !readTags((await patroniStatus(member)).tags).replicatefrom
    : await isPermanentOn(member, slot);
  return getsCopy && (await queryOnce(login, SLOT, [slot])).length === 0;
}

async function membersWithoutSlot(subscription: Subscription, cluster: ConsumedCluster): Promise<string[]> {
  const members = patroniNodes(cluster);
  const waits = await Promise.all(members.map((member) => awaitsSlot(member, subscription, cluster)));
  return members.filter((_, index) => waits[index]).map(({ name }) => name);
}

async function ready(node: StackNode, cluster: ConsumedCluster): Promise<Seen<string>> {
  const subscription = await subscriptionOf(node, cluster);
  if (!subscription) return { done: false, saw: `${node.name} has no subscription` };
  if (!subscription.connected) return { done: false, saw: `${node.name} is not connected to the leader` };
  const missing = await membersWithoutSlot(subscription, cluster);
  return missing.length === 0
    ? { done: true, value: `${node.name} follows the leader` }
    : { done: false, saw: `no slot ${subscription.slot} on ${missing.join(', ')}` };
}

async function has(node: StackNode, cluster: ConsumedCluster, wal: number): Promise<Seen<string>> {
  const subscription = await subscriptionOf(node, cluster);
  const connected = subscription?.connected === true;
  const at = subscription?.wal ?? 0;
  const saw = `${node.name} at ${at.toString(16)}${connected ? '' : ', not connected'}`;
  return connected && at >= wal ? { done: true, value: saw } : { done: false, saw };
}

/** A PostgreSQL without Patroni that subscribes to the tables of the load (compose/images/subscriber). */
export const subscriber: Consumer = {
  model: subscriberModel,
  ready,
  has,
  observe: observeSubscriber,
  empty: async (node, cluster) => {
    await queryOnce(superuserLogin(node, cluster), TABLES);
  },
};
