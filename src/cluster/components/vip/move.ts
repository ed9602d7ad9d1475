import { timeout } from '../../../core/timeouts.js';
import { sleep, waitFor, type Seen } from '../../../core/wait.js';
import { execute, type RemoteOf } from '../../../infra/remote/remote.js';
import type { Cluster, StackNode } from '../cluster.js';
import { holdersOf, type MovingAddress } from './holders.js';
import { LONGEST_SETTLE_MS } from './preemption.js';

const SERVICE = '/run/service/keepalived';
const LOOK_MS = 1000;

/**
 * Moves a twin's virtual IP to one of the `wanted` nodes as an administrator would: keepalived is stopped on the others,
 * and started again. Its file stays as it is, so a higher priority takes the address back.
 * @throws Error with the reason why the address does not go there, or does not stay.
 */
export async function moveAddress(
  moving: MovingAddress,
  wanted: readonly StackNode[],
  { cluster, remoteOf, signal }: { cluster: Pick<Cluster, 'topology'>; remoteOf: RemoteOf; signal: AbortSignal },
): Promise<void> {
  const { twin, proxySupervisor } = cluster.topology;
  const settleMs = twin?.patienceMs;
  if (settleMs === undefined || !proxySupervisor?.['keepalived']) throw new Error('no keepalived of a twin moves it');
  if (settleMs > LONGEST_SETTLE_MS) throw new Error('keepalived may move it back much later');
  const others = moving.nodes.filter((node) => !wanted.includes(node));
  const control = (...flags: string[]): Promise<unknown> =>
    Promise.all(
      others.map(({ ref }) => execute(remoteOf(ref), ['s6-svc', ...flags, SERVICE], { timeoutMs: timeout('step') })),
    );
  const awaitHolder = (among: readonly StackNode[]): Promise<StackNode> => {
    const look = async (): Promise<Seen<StackNode>> => {
      const { holders } = await holdersOf(remoteOf, moving);
      const [only] = holders.length === 1 ? holders : [];
      if (only && among.includes(only)) return { done: true, value: only };
      return { done: false, saw: `it is on ${holders.map(({ name }) => name).join(' and ') || 'no host'}` };
    };
    const timeoutMs = settleMs + timeout('answer');
    return waitFor(look, { what: 'the virtual IP to move', timeoutMs, intervalMs: LOOK_MS, signal });
  };
  // A restart could hide the mistake that gives the address to two hosts, or to none.
  if (wanted.includes(await awaitHolder(moving.nodes))) return;
  try {
    await control('-wd', '-d');
    await awaitHolder(wanted);
  } finally {
    await control('-wu', '-u');
    // A keepalived that starts gives no sign of whether it will preempt.
    await sleep(settleMs, signal);
  }
  if (!wanted.includes(await awaitHolder(moving.nodes))) throw new Error('keepalived moves it back');
}
