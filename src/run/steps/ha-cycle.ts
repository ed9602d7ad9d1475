import type { Clock } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { firstSuccess, sleep, within } from '../../core/wait.js';
import { nodeOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import type { LogSource } from '../../cluster/components/log-source.js';
import { followLog } from '../../targets/inspect/logs/follow.js';
import type { LogLine, RemoteOf, Remote } from '../../infra/remote/remote.js';
import { outputLogOf } from '../../targets/inspect/logs/sources.js';
import { patroniStatus } from '../../cluster/components/patroni/client.js';
import type { HaLoop } from './lengthen-fault.js';

/**
 * Patroni's log line at the end of each HA cycle of a leader (process_healthy_cluster). Patroni 2.0 does not give
 * its name there.
 */
export const HA_CYCLE = /no action\. +I am (?:\(\S+\), )?the leader with the lock/i;

/**
 * The same line of a replica. With etcd3 and Consul, it renews its member key only if loop_wait has passed since the
 * last time. The judge adds what a fault has left unused of that key.
 */
const REPLICA_CYCLE = /no action\. +I am (?:\(\S+\), )?a secondary/i;

const STATUS_EVERY_MS = 200;

export interface HaCycleContext {
  remoteOf: RemoteOf;
  cluster: Cluster;
  clock: Clock;
  /** The timers in force. */
  loopWaitMs: number;
  retryTimeoutMs: number;
  ttlMs: number;
  signal: AbortSignal;
}

/** The leader's HA loop, for steps. A fault may hold up a cycle until the leader key expires. */
export function followHaLoop(context: HaCycleContext): HaLoop {
  const { cluster, loopWaitMs, retryTimeoutMs, ttlMs } = context;
  const awaitCycle: HaLoop['awaitCycle'] = (leader, signal) =>
    endOfHaCycle(nodeOf(cluster, leader), { ...context, signal }, ttlMs);
  return { loopWaitMs, retryTimeoutMs, ttlMs, awaitCycle };
}

/**
 * Waits for a phase of the leader's HA loop: `share` (0 to 1) of loop_wait after the end of a cycle. Returns that delay
 * in ms; undefined if no phase is asked for.
 * @throws EnvironmentError as endOfHaCycle on stacks of ours, and if there is no leader.
 */
export async function awaitLoopPhase(
  leader: string | null,
  share: number | undefined,
  context: HaCycleContext,
): Promise<number | undefined> {
  if (share === undefined) return undefined;
  if (leader === null)
    throw new EnvironmentError('there is no leader at the end of the steady time', { code: 'STACK_UNFIT' });
  const { clock, signal } = context;
  const endedMs = (await awaitCycleEnd(leader, context)) ?? clock.now();
  const offsetMs = Math.round(share * context.loopWaitMs);
  await sleep(Math.max(0, endedMs + offsetMs - clock.now()), signal);
  return offsetMs;
}

/**
 * Waits for the end of a node's next HA cycle, and returns its time. Returns undefined if none has ended after `mostMs`,
 * or if a user's Patroni does not show its cycles.
 * @throws EnvironmentError as endOfHaCycle on stacks of ours, unless `mostMs` is given.
 */
export async function awaitCycleEnd(
  node: string,
  context: HaCycleContext,
  mostMs?: number,
): Promise<number | undefined> {
  const { cluster, signal } = context;
  const until = mostMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(mostMs))]);
  try {
    return await endOfHaCycle(nodeOf(cluster, node), { ...context, signal: until }, 0, [HA_CYCLE, REPLICA_CYCLE]);
  } catch (error) {
    if (signal.aborted || (mostMs === undefined && !cluster.isUserProject)) throw error;
    return undefined;
  }
}

/**
 * Waits for the end of an HA cycle in the leader's log. Returns its time in ms on the clock of the run, by the line's
 * time stamp.
 * @throws EnvironmentError `TIMEOUT` when none ends, Error when the log ends before.
 */
async function endOfHaCycle(
  leader: StackNode,
  context: HaCycleContext,
  heldUpMs = 0,
  lines = [HA_CYCLE],
): Promise<number> {
  const isEnd = (text: string): boolean => lines.some((line) => line.test(text));
  const { remoteOf, clock, loopWaitMs, signal } = context;
  const remote = remoteOf(leader.ref);
  const { offset } = await remote.clock();
  const over = new AbortController();
  const hostNow = (): number => clock.toWall(clock.now()) + offset;
  const until = AbortSignal.any([signal, over.signal]);
  const inSource = (source: LogSource): Promise<number> =>
    new Promise((resolve, reject) => {
      const onLine = ({ wallMs, text }: LogLine): void => {
        if (isEnd(text)) resolve(clock.fromWall(wallMs - offset));
      };
      const following = followLog(remote, source, { sinceWallMs: hostNow(), hostNow, signal: until, onLine });
      void following.then(() => reject(until.reason as Error));
    });
  const cycle = async (follow: NonNullable<Remote['logs']>) => {
    for await (const { wallMs, text } of await follow(hostNow(), until)) {
      if (isEnd(text)) return clock.fromWall(wallMs - offset);
    }
    signal.throwIfAborted();
    throw new Error(`the log of ${leader.name} ended`);
  };
  // It works at any log level: each cycle begins by reading the DCS.
  const byStatus = async (): Promise<number> => {
    let before: number | undefined;
    for (;;) {
      // One bad answer must not end the wait.
      const seen = (await patroniStatus(leader).catch(() => undefined))?.dcs_last_seen;
      before ??= seen;
      if (seen !== undefined && seen !== before) break;
      await sleep(STATUS_EVERY_MS, until);
    }
    // By then it has renewed its key.
    return clock.now() + STATUS_EVERY_MS;
  };
  try {
    const output = outputLogOf(leader, remote);
    const seen = [...(leader.logs ?? []).map(inSource), ...(output ? [cycle(output)] : [])];
    if (context.cluster.isUserProject) seen.push(byStatus());
    return await within(
      firstSuccess(seen),
      `an HA cycle of ${leader.name}`,
      2 * loopWaitMs + heldUpMs + timeout('answer'),
    );
  } finally {
    over.abort();
  }
}
