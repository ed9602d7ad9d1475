import { BACKENDS, backendOf } from './backends.js';
import { haproxyState, type ServerRow } from './client.js';
import { HAPROXY_PROCESS } from './model.js';
import type { StackNode } from '../cluster.js';
import { GapKeeper, poll, type Observer } from '../observer.js';
import type { ObserveContext } from '../router.js';

const EVERY_MS = 200;
const IDLE_EVERY_MS = 1000;
const BLIND_AFTER_MS = 1000;
const SOURCE = HAPROXY_PROCESS.observer;

/**
 * Records each change of a server's state from HAProxy's statistics, in HAProxy's own words. `reportAccepted` is called
 * on each poll with the number of connections accepted so far.
 */
export function observeHaproxy(node: StackNode, { clock, record, reportAccepted, pollRate }: ObserveContext): Observer {
  const last = new Map<string, ServerRow>();
  const gap = new GapKeeper(SOURCE, BLIND_AFTER_MS, clock, record, node.name);
  const change = (row: ServerRow, t: number, unc: number) => {
    const backend = BACKENDS.find((name) => name === row.backend);
    if (!backend) return;
    const up = row.status.startsWith('UP');
    const detail = [row.status, row.check].filter(Boolean).join(' ');
    const key = `${backend}/${row.server}`;
    const before = last.get(key);
    // The result of a check has no code while the next check is under way, which is no change.
    if (before?.status === row.status && (row.isBeingChecked || before.check === row.check)) return;
    last.set(key, row);
    const base = { kind: 'proxy-server' as const, t, unc, src: SOURCE, ...backendOf(node, backend) };
    record({ ...base, server: row.server, up, detail });
  };
  const observer = poll({
    src: SOURCE,
    everyMs: EVERY_MS,
    calm: pollRate && { everyMs: IDLE_EVERY_MS, pollRate },
    clock,
    look: async () => ({ askedMs: clock.now(), ...(await haproxyState(node, BLIND_AFTER_MS)) }),
    seen: ({ servers, accepted, askedMs }, t, unc) => {
      gap.good();
      for (const row of servers) change(row, t, unc);
      reportAccepted({ accepted, askedMs, atMs: t });
    },
    failed: (error) => gap.bad(error),
  });
  return {
    stop: async () => {
      await observer.stop();
      gap.close();
    },
  };
}
