import { sleep } from '../../core/wait.js';
import { readDynamicConfig } from '../components/patroni/dynamic-config.js';
import type { Commits } from '../topology/commits.js';
import { summarizeCommits } from './commits.js';
import type { PartName, Slot, StateReading, Unread } from './reading.js';
import { walTroublesIn, type WalTrouble } from './wal-troubles.js';

/** Beside a cycle of Patroni, in which it points a replica to a new leader: PostgreSQL connects again every 5 s. */
const RECONNECT_MS = 10_000;
const POLL_MS = 2000;

const PART_OF: Readonly<Record<WalTrouble['kind'], PartName>> = {
  replica: 'receiver',
  slot: 'slots',
  archive: 'archiver',
};

export interface SeenTroubles {
  /** Those that have stood still for longer than a restart or a failover explains. */
  lasting: WalTrouble[];
  /** The others, each with the time after which another reading decides. */
  doubtful: (WalTrouble & { dueInMs: number })[];
}

interface Known {
  trouble: WalTrouble;
  sinceMs: number;
  isLasting: boolean;
}

/** Follows the troubles of a cluster from one reading to the next. */
export class LastingTroubles {
  private known = new Map<string, Known>();

  /** `version`: as in walTroublesIn. */
  see(reading: StateReading, nowMs: number, version?: string): SeenTroubles {
    const graceMs = readDynamicConfig(reading.dcs?.config).loop_wait * 1000 + RECONNECT_MS;
    const seen = walTroublesIn(reading, version).map((trouble): [string, Known] => {
      const before = this.known.get(keyOf(trouble));
      const stands = before && !((trouble.progress ?? -Infinity) > (before.trouble.progress ?? Infinity));
      const sinceMs = stands ? before.sinceMs : nowMs;
      // A replica that moves only by the archive does not stream again with each file.
      const isLasting = nowMs - sinceMs >= graceMs || (before?.isLasting === true && trouble.kind === 'replica');
      return [keyOf(trouble), { trouble, sinceMs, isLasting }];
    });
    // What cannot be read now has not ended for that.
    const hidden = [...this.known].filter(
      ([, { trouble, isLasting }]) => isLasting && trouble.kind !== 'replica' && reading.unread.some(hides(trouble)),
    );
    this.known = new Map([...hidden, ...seen]);
    const all = [...this.known.values()];
    return {
      lasting: all.filter(({ isLasting }) => isLasting).map(({ trouble }) => trouble),
      doubtful: all.flatMap(({ trouble, sinceMs, isLasting }) =>
        isLasting ? [] : { ...trouble, dueInMs: sinceMs + graceMs - nowMs },
      ),
    };
  }
}

function keyOf(trouble: WalTrouble): string {
  return JSON.stringify([trouble.kind, trouble.member, trouble.kind === 'slot' && trouble.slot.name]);
}

function hides({ kind, member }: WalTrouble): (unread: Unread) => boolean {
  return (unread) => unread.part === 'dcs' || (unread.member === member && unread.part === PART_OF[kind]);
}

/** What a command that looks only once knows of the WAL. */
export interface WalReport {
  troubles: WalTrouble[];
  unread: Unread[];
  /** The primary's lasting ones; undefined if they were not read. */
  logicalSlots?: Slot[] | undefined;
  commits?: Commits | undefined;
}

/** A subscription makes a slot pg_<oid>_sync_… only while it copies a table. */
function listLogicalSlots({ members }: StateReading): Slot[] | undefined {
  return members
    .find(({ server }) => server?.inRecovery === false)
    ?.slots?.filter(
      ({ type, name, isTemporary, isInvalid }) =>
        type === 'logical' && !isTemporary && !isInvalid && !/^pg_\d+_sync_/.test(name),
    )
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Reads until each trouble of the first reading has moved, gone or lasted. A healthy cluster is read once. */
export async function awaitWalReport(read: () => Promise<StateReading>, version?: string): Promise<WalReport> {
  const troubles = new LastingTroubles();
  let firstDueMs: number | undefined;
  for (;;) {
    const reading = await read();
    const nowMs = performance.now();
    const { lasting, doubtful } = troubles.see(reading, nowMs, version);
    const dueMs = nowMs + Math.min(...doubtful.map(({ dueInMs }) => dueInMs));
    firstDueMs ??= dueMs;
    if (doubtful.length === 0 || nowMs >= firstDueMs || dueMs > firstDueMs + POLL_MS / 2)
      return {
        troubles: lasting,
        unread: reading.unread,
        logicalSlots: listLogicalSlots(reading),
        commits: summarizeCommits(reading),
      };
    await sleep(POLL_MS);
  }
}
