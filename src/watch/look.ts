import {
  patroniMembers,
  patroniStatus,
  rawPatroniConfig,
  patroniConfig,
  type PatroniMember,
} from '../components/patroni/client.js';
import { EnvironmentError, messageOf } from '../core/errors.js';
import { firstSuccess, retry } from '../core/wait.js';
import { patroniInForce } from '../run/in-force.js';
import type { StackNode } from '../components/cluster.js';
import type { ClusterState, MemberState } from './cluster-state.js';
import type { MemberProbe } from './member-probe.js';

interface RawConfig {
  pause?: unknown;
  standby_cluster?: unknown;
  postgresql?: { use_pg_rewind?: unknown };
}

/** Asks for everything that decides how a failover would go. @throws EnvironmentError `NO_CLUSTER` if none tells. */
export async function lookAt(
  nodes: readonly StackNode[],
  probes: ReadonlyMap<string, MemberProbe>,
): Promise<ClusterState> {
  const ask = async (node: StackNode) => ({ node, listed: await patroniMembers(node) });
  const asked = await firstSuccess(nodes.map(ask)).catch((error: unknown) => whyNoCluster(nodes, error));
  const [status, config, raw, members] = await Promise.all([
    retry(`the version of ${asked.node.name}`, () => patroniStatus(asked.node)),
    patroniConfig(asked.node),
    rawPatroniConfig(asked.node) as Promise<RawConfig>,
    Promise.all(asked.listed.map((member) => stateOf(member, nodes, probes))),
  ]);
  return {
    members,
    patroni: patroniInForce(config, status.patroni.version),
    isPaused: raw.pause === true,
    isStandbyCluster: Boolean(raw.standby_cluster),
    usesRewind: raw.postgresql?.use_pg_rewind === true,
  };
}

/** Patroni reads the list of members from the DCS at each request, but tells of itself without it. @throws always */
async function whyNoCluster(nodes: readonly StackNode[], error: unknown): Promise<never> {
  const isAlive = await firstSuccess(nodes.map((node) => patroniStatus(node))).then(
    () => true,
    () => false,
  );
  const what = isAlive ? 'Patroni answers, but cannot read its DCS' : 'no Patroni answers';
  throw new EnvironmentError(`${what}: ${messageOf(error)}`, { code: 'NO_CLUSTER', cause: error });
}

async function stateOf(
  { name, role, state, lag, tags = {}, host = '', port, api_url: api = '' }: PatroniMember,
  nodes: readonly StackNode[],
  probes: ReadonlyMap<string, MemberProbe>,
): Promise<MemberState> {
  const node = nodes.find((known) => known.name === name);
  const status = node && (await patroniStatus(node).catch(() => null));
  const probe = probes.get(name);
  return {
    name,
    role,
    state,
    tags,
    address: `${host}:${port ?? ''} ${api}`,
    lagBytes: typeof lag === 'number' ? lag : null,
    answers: Boolean(status),
    watchdogFailed: status?.watchdog_failed === true,
    isInFailsafe: status?.failsafe_mode_is_active === true,
    canRewind: probe?.canRewind ?? null,
    clock: probe?.offset ?? null,
  };
}
