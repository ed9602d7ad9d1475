import { z } from 'zod';
import { isSince } from './versions.js';
import { readDynamicConfig, type DynamicConfig } from './dynamic-config.js';
import { readTags } from './tags.js';
import { endpointOf, type StackNode } from '../cluster.js';
import { get, getOnce, patch, type HttpEndpoint, type HttpResponse } from '../../../core/http.js';
import { parseAnswer } from '../../../core/json.js';

export const statusSchema = z.object({
  state: z.string(),
  role: z.string(),
  server_version: z.number().optional(),
  // Null on a replica whose pg_hba.conf lets no replication connection in from its own host, as in Spilo.
  timeline: z.number().nullish(),
  // Since 3.0.4. Before, only the leader says which replicas stream.
  replication_state: z.string().optional(),
  // The connections of a leader to its replicas.
  replication: z.array(z.looseObject({ application_name: z.string(), state: z.string().nullish() })).optional(),
  cluster_unlocked: z.boolean().optional(),
  dcs_last_seen: z.number().optional(),
  pending_restart: z.boolean().optional(),
  patroni: z.object({ version: z.string(), scope: z.string(), name: z.string().optional() }),
  pause: z.boolean().optional(),
  failsafe_mode_is_active: z.boolean().optional(),
  watchdog_failed: z.boolean().optional(),
  database_system_identifier: z.string().optional(),
  tags: z.record(z.string(), z.unknown()).optional(),
  // In bytes. A leader reports its own position, a replica what it has received and replayed.
  xlog: z
    .object({
      location: z.number().nullish(),
      received_location: z.number().nullish(),
      replayed_location: z.number().nullish(),
      paused: z.boolean().nullish(),
    })
    .optional()
    .catch(undefined),
});

/** The address of a node's REST API. */
export function restOf(node: StackNode): HttpEndpoint {
  return endpointOf(node, 'rest');
}

/** The answer to GET /patroni (docs/rest_api.rst). */
export type PatroniStatus = z.infer<typeof statusSchema>;

/** The dynamic configuration in the DCS (GET /config), as Patroni understands it. */
export type PatroniConfig = DynamicConfig;

/** The status of a member. A member that is not running answers too, with HTTP status 503. */
export async function patroniStatus(node: StackNode, timeoutMs = 1000): Promise<PatroniStatus> {
  const answer = await getOnce(restOf(node), '/patroni', timeoutMs);
  return statusSchema.parse(parseAnswer(answer.body, `the REST API of ${node.name}`));
}

export async function patroniConfig(node: StackNode, timeoutMs = 2000): Promise<PatroniConfig> {
  return readDynamicConfig(await rawPatroniConfig(node, timeoutMs));
}

/** The dynamic configuration exactly as it is in the DCS. */
export async function rawPatroniConfig(node: StackNode, timeoutMs = 2000): Promise<unknown> {
  return parseAnswer((await get(restOf(node), '/config', timeoutMs)).body, `the REST API of ${node.name}`);
}

/** Changes the dynamic configuration of the whole cluster (PATCH /config). null removes a key; other keys stay. */
export function changePatroniConfig(rest: HttpEndpoint, change: object, timeoutMs = 5000): Promise<HttpResponse> {
  return patch(rest, '/config', JSON.stringify(change), timeoutMs);
}

/**
 * Makes a member start its next HA cycle now. Patroni does not write a PATCH that changes nothing, but it wakes up
 * (patroni/api.py, do_PATCH_config).
 */
export async function wakePatroni(node: StackNode): Promise<void> {
  const { ttl } = await patroniConfig(node);
  await changePatroniConfig(restOf(node), { ttl });
}

const memberSchema = z.object({
  name: z.string(),
  role: z.string(),
  state: z.string(),
  // Bytes of WAL; a string where the lag is unknown.
  lag: z.union([z.number(), z.string()]).optional(),
  // Since 4.1.
  replay_lag: z.number().optional().catch(undefined),
  timeline: z.number().optional().catch(undefined),
  // Since 5.0.
  site: z.string().optional().catch(undefined),
  tags: z.record(z.string(), z.unknown()).optional(),
  pending_restart: z.boolean().optional().catch(undefined),
  // Since 3.3, by the name of each parameter.
  pending_restart_reason: z.record(z.string(), z.unknown()).optional().catch(undefined),
  // Where others reach its REST API and its PostgreSQL.
  api_url: z.string().optional().catch(undefined),
  host: z.string().optional(),
  port: z.number().optional(),
});
export const clusterSchema = z.object({
  members: z.array(memberSchema),
  pause: z.boolean().optional(),
  scheduled_switchover: z.object({ to: z.string().optional() }).optional(),
});

/** A member as the DCS lists it; its role is `leader`, `replica`, `sync_standby` … */
export type PatroniMember = z.infer<typeof memberSchema>;

/** The roles of the member that holds the leader key; `standby_leader`: of a cluster that follows another one. */
export const LEADER_ROLES: readonly string[] = ['leader', 'standby_leader'];

/** The roles of a replica that commits wait for. */
export const SYNCHRONOUS_ROLES: readonly string[] = ['sync_standby', 'quorum_standby'];

/** How many synchronous standbys Patroni names, and how many replicas it never names. */
export function synchronousStandbys(members: readonly PatroniMember[]): { named: number; never: number } {
  const replicas = members.filter(({ role }) => !LEADER_ROLES.includes(role));
  // Only a replica that streams from the leader itself can be named (postgresql/sync.py).
  const isNever = ({ name, role, tags }: PatroniMember): boolean => {
    const { nosync, nostream, replicatefrom } = readTags(tags);
    const cascades = replicatefrom !== name && replicas.some((other) => other.name === replicatefrom);
    return !SYNCHRONOUS_ROLES.includes(role) && (nosync || nostream || cascades);
  };
  return {
    named: members.filter(({ role }) => SYNCHRONOUS_ROLES.includes(role)).length,
    never: replicas.filter(isNever).length,
  };
}

/** The cluster as one member reads it from the DCS (GET /cluster). */
export async function patroniCluster(node: StackNode, timeoutMs = 2000): Promise<z.infer<typeof clusterSchema>> {
  return clusterSchema.parse(
    parseAnswer((await getOnce(restOf(node), '/cluster', timeoutMs)).body, `the REST API of ${node.name}`),
  );
}

/** The members of the cluster, as one of them reports them (GET /cluster). */
export async function patroniMembers(node: StackNode, timeoutMs = 2000): Promise<PatroniMember[]> {
  return (await patroniCluster(node, timeoutMs)).members;
}

/**
 * Returns how many synchronous standbys Patroni has still to name. The target is what the settings in force ask for,
 * limited by the number of replicas.
 */
export async function missingSynchronous(leader: StackNode, replicas: number): Promise<number> {
  const { synchronous_mode: mode, synchronous_node_count: count } = await patroniConfig(leader);
  if (mode === false) return 0;
  const { named, never } = synchronousStandbys(await patroniMembers(leader));
  return Math.min(count, replicas - never) - named;
}

export function isLeader(status: PatroniStatus): boolean {
  // Patroni reports `master` before version 4, `primary` since.
  return (status.role === 'primary' || status.role === 'master') && status.state === 'running';
}

/** Whether a replica restores its WAL from the archive because its tag `nostream` says so. */
export function followsArchive({ replication_state: state, tags, patroni }: PatroniStatus): boolean {
  return state === 'in archive recovery' && readTags(tags, patroni.version).nostream;
}

/**
 * Whether the replica `name` streams, by its own status or, before Patroni 3.0.4, by that of its sender. The archive
 * counts as the stream of a `nostream` node.
 */
export function isStreaming(
  name: string,
  status: PatroniStatus,
  ...senders: (PatroniStatus | null | undefined)[]
): boolean {
  if (status.role !== 'replica' && status.role !== 'standby_leader') return false;
  if (followsArchive(status)) return true;
  if (status.replication_state !== undefined) return status.replication_state === 'streaming';
  // The sender for a replica whose host has died says `streaming` until wal_sender_timeout.
  if (status.state !== 'running' || isSince(status.patroni.version, '3.0.4')) return false;
  const connections = senders.flatMap((sender) => sender?.replication ?? []);
  return connections.some(({ application_name, state }) => application_name === name && state === 'streaming');
}
