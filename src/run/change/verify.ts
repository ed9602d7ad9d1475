import { isDeepStrictEqual } from 'node:util';
import type Docker from 'dockerode';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import {
  isLeader,
  isStreaming,
  patroniConfig,
  patroniStatus,
  rawPatroniConfig,
  type PatroniStatus,
} from '../../cluster/components/patroni/client.js';
import { differences } from '../../cluster/components/patroni/dynamic-settings.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { runCommand } from '../../infra/docker/exec.js';
import type { Side } from '../../scenario/steps/operations.js';
import { WATCHDOG_DEVICE } from '../../cluster/topology/add-ons/watchdog.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { confirmPassThrough } from '../config/pass-through-settings.js';
import { targetsOf } from '../load/targets.js';
import { containerIdOf } from '../../infra/remote/docker.js';

/** A running stack that is being changed. */
export interface Changing {
  docker: Docker;
  cluster: Cluster;
  stacks: Record<Side, ResolvedStack>;
  signal: AbortSignal;
}

/** Waits until `look` finds no problem. @throws EnvironmentError `WAIT_TIMEOUT` with those that remain. */
export async function verify(what: string, twin: Changing, look: () => Promise<string[]>): Promise<void> {
  const check = async (): Promise<Seen<null>> => {
    const problems = await look();
    return problems.length === 0 ? { done: true, value: null } : { done: false, saw: problems.join('; ') };
  };
  const timeoutMs = 2 * timeout('step') + 2 * loopWaitMs(twin);
  await waitFor(check, { what, timeoutMs, intervalMs: 500, signal: twin.signal });
}

/** The longer one of the two stacks. */
export function loopWaitMs({ stacks: { before, after } }: Changing): number {
  return 1000 * Math.max(before.settings.loopWait, after.settings.loopWait);
}

/** @throws if a member does not answer. */
export function membersOf({ cluster }: Changing): Promise<{ node: StackNode; status: PatroniStatus }[]> {
  return Promise.all(
    patroniNodes(cluster).map(async (node) => ({ node, status: await patroniStatus(node, timeout('answer')) })),
  );
}

/** One member holds the leader key, and all others stream. */
export function verifyMembers(twin: Changing): Promise<void> {
  return verify('one leader and streaming replicas', twin, async () => {
    const members = await membersOf(twin);
    const all = members.map(({ status }) => status);
    const leaders = all.filter((status) => isLeader(status) && !status.cluster_unlocked);
    if (leaders.length !== 1) return [`${leaders.length} leaders`];
    return members
      .filter(({ node, status }) => !leaders.includes(status) && !isStreaming(node.name, status, ...all))
      .map(({ node }) => `${node.name} does not stream`);
  });
}

/** `patronictl pause --wait` ends with 0 also where a member has not followed. */
export function verifyPause(twin: Changing, isPaused: boolean): Promise<void> {
  return verify(`every member to ${isPaused ? 'pause' : 'resume'}`, twin, async () =>
    (await membersOf(twin)).flatMap(({ node, status: { pause = false } }) =>
      pause === isPaused ? [] : `${node.name} has not`,
    ),
  );
}

/** Every member has read these arguments of `patronictl edit-config -s`. */
export function verifyRead(twin: Changing, pairs: readonly string[]): Promise<void> {
  const unread = async (node: StackNode): Promise<string[]> => {
    const config = await rawPatroniConfig(node);
    return pairs.flatMap((pair) => {
      const [key = '', value = ''] = pair.split(/=(.*)/s);
      const wanted = valueAt(tryPyYaml(`value: ${value}`)?.value, ['value']);
      return isDeepStrictEqual(valueAt(config, key.split('.')) ?? null, wanted ?? null)
        ? []
        : `${node.name} lacks ${pair}`;
    });
  };
  return verify('the new configuration', twin, async () =>
    (await Promise.all(patroniNodes(twin.cluster).map(unread))).flat(),
  );
}

const HOLDS_DEVICE = 'for file in /proc/[0-9]*/fd/*; do [ "$file" -ef "$0" ] && exit; done';

/** Whether a process of Patroni's user has the device open. The stand-in for the kernel's side of it runs as root. */
async function holdsDevice(node: StackNode, { docker }: Changing): Promise<boolean> {
  const options = { user: 'postgres', timeoutMs: timeout('answer') };
  const command = ['sh', '-c', HOLDS_DEVICE, WATCHDOG_DEVICE];
  return (await runCommand(docker, containerIdOf(node), command, options)).exitCode === 0;
}

function failedWatchdogs(members: Awaited<ReturnType<typeof membersOf>>): string[] {
  return members.flatMap(({ node, status }) => (status.watchdog_failed ? `${node.name} reports watchdog_failed` : []));
}

/** In a paused cluster: no member reports `watchdog_failed`, and the devices of these nodes are free. */
export function verifyDevice(twin: Changing, nodes: readonly StackNode[]): Promise<void> {
  return verify('a usable watchdog device', twin, async () => {
    const held = nodes.map(async (node) => ((await holdsDevice(node, twin)) ? `${node.name} has its device open` : []));
    return [...(await Promise.all(held)).flat(), ...failedWatchdogs(await membersOf(twin))];
  });
}

/** No member reports `watchdog_failed`, and the leader's Patroni has the device open. */
export function verifyWatchdog(twin: Changing): Promise<void> {
  return verify('a working watchdog', twin, async () => {
    const members = await membersOf(twin);
    const failed = failedWatchdogs(members);
    if (failed.length > 0) return failed;
    const leader = members.find(({ status }) => isLeader(status))?.node;
    if (!leader) return ['no leader'];
    return (await holdsDevice(leader, twin)) ? [] : [`${leader.name} has not opened the device`];
  });
}

/** Every member runs with the timers, parameters and tags of that stack, and waits for no restart. */
export function verifySettings(twin: Changing, side: Side): Promise<void> {
  const { cluster } = twin;
  const { settings } = twin.stacks[side];
  return verify('the settings in force', twin, async () => {
    // A twin spells out Patroni's defaults, and the way back removes such a key.
    const free = settings.passThrough && { ...settings.passThrough, ...(side === 'before' && { patroni: {} }) };
    if (free) await confirmPassThrough(cluster, targetsOf(cluster, undefined).direct, free);
    const each = (await membersOf(twin)).map(async ({ node, status }) => [
      ...differences(await patroniConfig(node), settings).map((name) => `${node.name} has another ${name}`),
      ...(status.pending_restart ? [`${node.name} waits for a restart`] : []),
    ]);
    return (await Promise.all(each)).flat();
  });
}
