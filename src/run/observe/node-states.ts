import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { Clock } from '../../core/clock.js';
import { sleep } from '../../core/wait.js';
import type { RecordEvent } from '../../history/events.js';
import { isSameRef, type NodeState, type RemoteOf } from '../../infra/remote/remote.js';
import type { ContainerObserver } from './containers.js';

const EVERY_MS = 1000;

interface PollContext {
  clock: Clock;
  record: RecordEvent;
  everyMs?: number;
}

/**
 * Asks each host for its state, where no engine reports events, and records the same events. A host that does not
 * answer may be running, so its death is recorded only once it is known: by `down`, or by another boot id.
 * The listeners of `onStart` are called whenever a host answers, since its log may have been lost without a restart.
 */
export async function pollNodeStates(
  remoteOf: RemoteOf,
  { nodes }: Pick<Cluster, 'nodes'>,
  { clock, record, everyMs = EVERY_MS }: PollContext,
): Promise<ContainerObserver> {
  const over = new AbortController();
  const listeners: ((node: string) => void)[] = [];
  const start = async (host: StackNode): Promise<void> => {
    const changes = new StateChanges(host.name, record);
    const look = async (): Promise<void> => {
      const askedMs = clock.now();
      const state = await remoteOf(host.ref)
        .state()
        .catch((): NodeState => ({ is: 'unknown' }));
      if (over.signal.aborted) return;
      changes.see(state, askedMs, clock.now());
      if (state.is !== 'up') return;
      host.ip = state.ip ?? host.ip;
      for (const { name } of nodes.filter(({ ref }) => isSameRef(ref, host.ref))) listeners.forEach((one) => one(name));
    };
    const keepLooking = async (): Promise<void> => {
      while (!over.signal.aborted) await sleep(everyMs, over.signal).then(look, () => undefined);
    };
    // The boot id has to be known before the first fault.
    await look();
    void keepLooking();
  };
  // As with containers, the events go by the first node of a host.
  await Promise.all(nodes.filter((node) => nodes.find(({ ref }) => isSameRef(ref, node.ref)) === node).map(start));
  return { onStart: (listener) => void listeners.push(listener), stop: () => over.abort() };
}

/** Turns the states of one host into events. Each is dated between the two looks that enclose it. */
class StateChanges {
  private known: { state: NodeState; askedMs: number } | null = null;
  /** The looks without an answer since `known`: when the first ended, and when the last began. */
  private silence: { fromMs: number; lastAskedMs: number } | null = null;

  constructor(
    private readonly node: string,
    private readonly record: RecordEvent,
  ) {}

  see(state: NodeState, askedMs: number, answeredMs: number): void {
    const { known, silence } = this;
    if (state.is === 'unknown') {
      this.silence = { fromMs: silence?.fromMs ?? answeredMs, lastAskedMs: askedMs };
      return;
    }
    this.known = { state, askedMs };
    this.silence = null;
    if (!known) return;
    const [was, { is, bootId }] = [known.state.is, state];
    const hasBooted = bootId !== undefined && known.state.bootId !== undefined && bootId !== known.state.bootId;
    const hasDied = was !== 'down' && (is === 'down' || hasBooted);
    const diedMs = hasDied ? this.add('die', known.askedMs, silence?.fromMs ?? answeredMs) : known.askedMs;
    const sinceMs = Math.max(diedMs, silence?.lastAskedMs ?? 0);
    if (is !== 'down' && (hasDied || was === 'down')) this.add('start', sinceMs, answeredMs);
    else if (is === 'frozen' && was === 'up') this.add('pause', known.askedMs, answeredMs);
    else if (is === 'up' && was === 'frozen') this.add('unpause', known.askedMs, answeredMs);
  }

  private add(action: string, fromMs: number, toMs: number): number {
    const t = (fromMs + toMs) / 2;
    this.record({ kind: 'container', t, unc: (toMs - fromMs) / 2, src: 'node-state', node: this.node, action });
    return t;
  }
}
