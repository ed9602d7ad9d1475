import type { Clock } from '../../../core/clock.js';
import { firstSuccess } from '../../../core/wait.js';
import type { PollRate } from '../../../history/poll-rate.js';
import type { RecordEvent } from '../../../history/events.js';
import type { StackNode } from '../cluster.js';
import { GapKeeper, poll, type Observer } from '../observer.js';
import { LEADER_ROLES, patroniMembers, SYNCHRONOUS_ROLES } from './client.js';

const SRC = 'patroni-cluster';
const EVERY_MS = 50;
const IDLE_EVERY_MS = 1000;
/** A silent member must not keep us from asking again. */
const TIMEOUT_MS = 500;
const BLIND_AFTER_MS = 3000;

interface LeaderContext {
  clock: Clock;
  record: RecordEvent;
  /** How often to look. If absent, always as often as possible. */
  pollRate?: PollRate | undefined;
  /** The interval in ms while nothing happens. */
  idleEveryMs?: number;
}

/**
 * Records which member holds the leader key, where the DCS itself cannot be asked: a member reads it anew for
 * GET /cluster (patroni/api.py). One member is asked until it does not answer: another may know of a change a moment
 * earlier or later.
 */
export function observeLeader(
  members: () => readonly StackNode[],
  { clock, record, pollRate, idleEveryMs = IDLE_EVERY_MS }: LeaderContext,
): Observer {
  let holder: string | null | undefined;
  let standbys: string[] = [];
  let last: StackNode | undefined;
  let answeredMs = clock.now();
  const gap = new GapKeeper(SRC, BLIND_AFTER_MS, clock, record);
  const ask = async (node: StackNode) => ({ node, listed: await patroniMembers(node, TIMEOUT_MS) });
  const unseen = (error: unknown) => {
    last = undefined;
    gap.bad(error);
    return null;
  };
  const observer = poll({
    src: SRC,
    everyMs: EVERY_MS,
    calm: pollRate && { everyMs: idleEveryMs, pollRate },
    clock,
    // A failure is not thrown: it would keep everything under a close watch for as long as no Patroni answers.
    look: () => firstSuccess((last ? [last] : members()).map(ask)).catch(unseen),
    seen: (found, t) => {
      if (!found) return;
      const { node, listed } = found;
      gap.good();
      last = node;
      // The key has changed since the last answer; the middle is off by at most half of that time.
      const unc = (t - answeredMs) / 2;
      answeredMs = t;
      const named = listed.filter(({ role }) => SYNCHRONOUS_ROLES.includes(role)).map(({ name }) => name);
      if (named.join() !== standbys.join())
        record({ kind: 'listed-standbys', t, unc: 2 * unc, src: SRC, standbys: named });
      standbys = named;
      const now = listed.find(({ role }) => LEADER_ROLES.includes(role))?.name ?? null;
      if (now === holder) return;
      const isFirst = holder === undefined;
      holder = now;
      const base = { kind: 'leader-key' as const, ...(isFirst ? { t, unc: 0 } : { t: t - unc, unc }), src: SRC };
      if (now !== null) record({ ...base, op: 'put', holder: now });
      else if (!isFirst) record({ ...base, op: 'delete' });
    },
  });
  return {
    stop: async () => {
      await observer.stop();
      gap.close();
    },
  };
}
