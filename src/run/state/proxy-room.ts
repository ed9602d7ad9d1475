import { describeSlots, FREE_SLOTS, type ProxySlots, type SlotLimit } from '../../cluster/components/haproxy/slots.js';
import { takenIn } from '../../cluster/state/kinds/proxy.js';
import { EnvironmentError } from '../../core/errors.js';
import type { Job } from '../jobs/job.js';

const PROXY_FULL = 'PROXY_FULL';

/** Whether a run has not begun for the sake of a proxy. */
export function isProxyFull(error: unknown): boolean {
  return error instanceof EnvironmentError && error.code === PROXY_FULL;
}

/** Attempts that wait in the proxy during an outage, beside the pool. HAProxy 3.0.11 has kept 16 after a switchover. */
const ATTEMPTS = 20;

/** Keeps the runs of one command from filling a user's HAProxy, which would then serve no client. */
export class ProxyRoom {
  private last: readonly ProxySlots[] = [];
  /** By the proxy's name: the most connections that one run has left in it. */
  private readonly mostLeft = new Map<string, number>();

  /** Called before each run. @throws EnvironmentError `PROXY_FULL` */
  require(proxies: readonly ProxySlots[], { scenario, leavesRoom }: Pick<Job, 'scenario' | 'leavesRoom'>): void {
    const { name: run, load } = scenario;
    const refusals = proxies.flatMap((proxy) => {
      const before = this.last.find(({ name }) => name === proxy.name);
      // A full HAProxy no longer serves its statistics page.
      if (proxy.whyUnknown !== undefined && before?.limits.length)
        return `HAProxy on ${proxy.name} no longer reports its connection count (${proxy.whyUnknown})`;
      const left = this.noteGrowth(proxy, before);
      const needOf = ({ of }: SlotLimit): number =>
        of === 'server'
          ? Math.max(load.writers, load.readers)
          : load.writers + load.readers + Math.max(ATTEMPTS, left) + (leavesRoom ? left : 0);
      const full = proxy.limits.find((one) => one.taken + needOf(one) > one.limit);
      return full ? `${describeSlots(proxy.name, full)}, and ${needOf(full)} more have to be free` : [];
    });
    if (refusals.length > 0) {
      throw new EnvironmentError(`${run} has not begun, since it could fill a proxy: ${refusals.join('; ')}`, {
        code: PROXY_FULL,
        hint: `${FREE_SLOTS} If your applications hold the slots, raise maxconn.`,
      });
    }
    this.last = proxies;
  }

  /** Returns how many connections the next run may leave. */
  private noteGrowth(proxy: ProxySlots, before: ProxySlots | undefined): number {
    const growth = proxy.limits.map((one) =>
      one.of === 'server' ? 0 : one.taken - (takenIn(before, one) ?? one.taken),
    );
    const most = Math.max(proxy.mayLeak ? ATTEMPTS : 0, this.mostLeft.get(proxy.name) ?? 0, ...growth);
    this.mostLeft.set(proxy.name, most);
    return most;
  }
}
