import {
  patroniCluster,
  patroniStatus,
  rawPatroniConfig,
  type PatroniStatus,
  type PatroniMember,
} from '../../cluster/components/patroni/client.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { firstSuccess, retry } from '../../core/wait.js';
import { patroniInForce } from '../../run/config/in-force.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { asStored, type ClusterState, type MemberState } from '../../rules/cluster-state.js';
import { dcsUnseenMs } from './dcs-contact.js';
import type { MemberProbe } from './member-probe.js';

/** What the session with a member has found out. */
type Probed = Pick<MemberProbe, 'canRewind' | 'offset'>;

/** As long as the members wait for each other in the leader race (ha.py, fetch_node_status). */
const ANSWER_MS = 2000;

/** Asks for everything that decides how a failover would go. @throws EnvironmentError `NO_CLUSTER` if none tells. */
export async function lookAt(nodes: readonly StackNode[], probes: ReadonlyMap<string, Probed>): Promise<ClusterState> {
  const ask = async (node: StackNode) => ({
    node,
    ...(await patroniCluster(node)),
    stored: await rawPatroniConfig(node),
  });
  const asked = await firstSuccess(nodes.map(ask)).catch((error: unknown) => whyNoCluster(nodes, error));
  const { stored } = asked;
  const { patroni } = await retry(`the version of ${asked.node.name}`, () => patroniStatus(asked.node));
  const members = asked.members.map(async (member) => {
    const node = nodes.find(({ name }) => name === member.name);
    const status = node && (await patroniStatus(node, ANSWER_MS).catch(() => undefined));
    return { ...stateOf(member, status, probes.get(member.name)), version: (status?.patroni ?? patroni).version };
  });
  const config = readDynamicConfig(stored);
  const inForce = patroniInForce(config, patroni.version);
  const { storedTimes, misread } = asStored(stored);
  const ignoresBackoff = config.primary_race_backoff > 0 && !config.standby_cluster && !inForce.raceBackoffMs;
  return {
    members: await Promise.all(members),
    patroni: inForce,
    isPaused: asked.pause ?? config.pause,
    isStandbyCluster: config.standby_cluster !== undefined,
    usesRewind: config.postgresql.use_pg_rewind,
    checksTimeline: config.check_timeline,
    synchronousNodeCount: config.synchronous_node_count,
    storedTimes,
    misread: [
      ...misread,
      ...(ignoresBackoff ? [`Patroni ${patroni.version} does not know primary_race_backoff`] : []),
      ...(config.synchronous_mode && !inForce.synchronousMode
        ? [`Patroni ${patroni.version} takes synchronous_mode quorum as off`]
        : []),
    ],
    scheduledSwitchover: asked.scheduled_switchover ?? null,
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

/** What a member tells of itself is newer than its entry in the DCS. */
function stateOf(
  listed: PatroniMember,
  status: PatroniStatus | undefined,
  probe: Probed | undefined,
): Omit<MemberState, 'version'> {
  const { name, role, state, lag, tags = {}, host = '', port, api_url: api = '' } = listed;
  return {
    name,
    role,
    state: status && status.state !== 'running' ? status.state : state,
    tags,
    address: `${host}:${port ?? ''} ${api}`,
    lagBytes: typeof lag === 'number' ? lag : null,
    backlogBytes: backlogOf(listed, status),
    isReplayPaused: status?.xlog?.paused === true,
    timeline: status?.timeline ?? listed.timeline ?? null,
    dcsUnseenMs: status ? dcsUnseenMs(status, probe?.offset) : null,
    answers: Boolean(status),
    watchdogFailed: status?.watchdog_failed === true,
    isInFailsafe: status?.failsafe_mode_is_active === true,
    canRewind: probe?.canRewind ?? null,
    clock: probe?.offset ?? null,
  };
}

/** Patroni's `lag` follows the larger of the received and the replayed position, so it hides this. */
function backlogOf({ lag, replay_lag: replayLag = 0 }: PatroniMember, status: PatroniStatus | undefined): number {
  const { received_location: received, replayed_location: replayed } = status?.xlog ?? {};
  if (received != null && replayed != null) return Math.max(0, received - replayed);
  return typeof lag === 'number' ? Math.max(0, replayLag - lag) : 0;
}
