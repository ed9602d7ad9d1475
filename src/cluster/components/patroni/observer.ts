import type { Clock } from '../../../core/clock.js';
import type { PollRate } from '../../../history/poll-rate.js';
import type { Member, RecordEvent } from '../../../history/events.js';
import { followsArchive, patroniStatus, type PatroniStatus } from './client.js';
import { TAG_NAMES } from './tags.js';
import { scalarText } from './values.js';
import type { StackNode } from '../cluster.js';
import { poll, type Observer } from '../observer.js';

const EVERY_MS = 500;
const IDLE_EVERY_MS = 2000;

interface MemberContext {
  clock: Clock;
  record: RecordEvent;
  pollRate?: PollRate | undefined;
  /** The interval in ms while nothing happens. */
  idleEveryMs?: number;
}

/** Records each change of what a member reports over REST, and each loss of its answer. */
export function observePatroni(
  node: StackNode,
  { clock, record, pollRate, idleEveryMs = IDLE_EVERY_MS }: MemberContext,
): Observer {
  let last = '';
  const change = (t: number, unc: number, fields: { reachable: boolean } & Record<string, unknown>) => {
    const now = JSON.stringify(fields);
    if (now === last) return;
    last = now;
    record({ kind: 'member', t, unc, src: 'patroni-rest', node: node.name, ...fields });
  };
  return poll({
    src: 'patroni-rest',
    everyMs: EVERY_MS,
    calm: pollRate && { everyMs: idleEveryMs, pollRate },
    clock,
    look: () => patroniStatus(node),
    seen: (status, t, unc) =>
      change(t, unc, {
        reachable: true,
        role: status.role,
        state: status.state,
        // Null on the replicas of older versions.
        ...(status.timeline == null ? {} : { timeline: status.timeline }),
        ...(status.replication_state === undefined ? {} : { replicationState: status.replication_state }),
        ...(followsArchive(status) && { followsArchive: true }),
        ...pickTags(status),
      }),
    failed: (_error, t, unc) => change(t, unc, { reachable: false }),
  });
}

/** Any other tag is the user's own label, and may hold anything. */
function pickTags({ tags = {} }: PatroniStatus): Pick<Member, 'tags'> {
  const names = TAG_NAMES.filter((name) => scalarText(tags[name]));
  return names.length > 0 ? { tags: Object.fromEntries(names.map((name) => [name, scalarText(tags[name])])) } : {};
}
