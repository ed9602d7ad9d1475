import { NumberRanges, type NumberRange } from '../../../core/number-ranges.js';
import type { FinalRead, Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { filtered } from '../../../core/filtered.js';
import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import { wasAbandoned } from '../outage/outage.js';
import type { WriteCounts } from '../results.js';
import type { Present } from './row-difference.js';

/** The outcome of every write. */
export interface Ledger {
  counts: WriteCounts;
  /** The last read of the final leader; null: it could not be read. */
  truth: FinalRead | null;
  /** No member has any data left, so all acknowledged writes are lost although none could be read. */
  isWiped: boolean;
  lost: Write[];
  /** Indeterminate but present at the end. */
  recovered: Write[];
  /** Rejected but present at the end. */
  rejectedButPresent: Write[];
  /** How many rows are present at the end that were never attempted. */
  neverAttempted: number;
}

/** Before any write. */
export const NO_WRITES: Readonly<WriteCounts> = {
  attempted: 0,
  acknowledged: 0,
  rejected: 0,
  indeterminate: 0,
  lost: 0,
  recovered: 0,
  unexpected: 0,
  duplicated: 0,
};

/**
 * Whether the client may rely on the write. An acknowledgement with the warning that the wait for the synchronous
 * standby was cancelled does not count: the write may be on one node only (docs/replication_modes.rst).
 */
export function isAcknowledged(write: Pick<Write, 'outcome' | 'localOnly'>): boolean {
  return write.outcome === 'ok' && write.localOnly !== true;
}

/** What one writer was told of its rows. It keeps ranges of numbers, so `hatest` can add to it for days. */
export class WriterLedger {
  readonly acknowledged = new NumberRanges();
  /** Sent, and not acknowledged for certain: the row may be present or not. */
  readonly indeterminate = new NumberRanges();

  add(write: Pick<Write, 'seq' | 'outcome' | 'localOnly' | 'code'>): void {
    if (isAcknowledged(write)) this.acknowledged.add(write.seq);
    else if (write.outcome !== 'rejected' && !wasAbandoned(write)) this.indeterminate.add(write.seq);
  }

  /** Compares it with the writer's rows in a final read. `unexpected` rows were rejected, or never attempted. */
  against(present: readonly NumberRange[] = []): Record<'lost' | 'recovered' | 'unexpected', NumberRanges> {
    const { acknowledged, indeterminate } = this;
    const rows = new NumberRanges(present);
    return {
      lost: acknowledged.without(rows),
      recovered: indeterminate.without(indeterminate.without(rows)),
      unexpected: rows.without(acknowledged).without(indeterminate),
    };
  }
}

/**
 * The ledger of all writes through the routes, in the vocabulary of Jepsen's `set` checker. Without the final leader's
 * read, nothing is known of lost, recovered, unexpected and duplicated writes: their counts are 0, and `truth` is null.
 * Attempts that the harness itself called off are left out: they never got a session.
 */
export function ledgerOf(facts: Facts, leader: string | null): Ledger {
  const truth = finalReadOf(facts, leader);
  const { writes, acks, unacknowledged } = facts.allWrites;
  // The rows of clients are judged in clients.ts.
  const isOwn = (writer: number) => !facts.clients.starts.some((client) => client.writer === writer);
  const rows = Object.entries(truth?.present ?? {}).filter(([writer]) => isOwn(Number(writer)));
  const isWiped = !truth && hasLostAllData(facts);
  const fates = fatesOf(truth || isWiped ? writes : [], Object.fromEntries(rows));
  const failed = unacknowledged.filter((write) => !wasAbandoned(write));
  const rejected = failed.filter(({ outcome }) => outcome === 'rejected');
  const lost = filtered(acks, ({ writer, seq }) => fates.get(writer)?.lost.has(seq) === true);
  const recovered = failed.filter(({ writer, seq }) => fates.get(writer)?.recovered.has(seq));
  const rejectedButPresent = rejected.filter(({ writer, seq }) => fates.get(writer)?.unexpected.has(seq));
  const unexpected = [...fates.values()].reduce((sum, fate) => sum + fate.unexpected.size, 0);
  const counts = {
    attempted: acks.length + failed.length,
    acknowledged: acks.length,
    rejected: rejected.length,
    indeterminate: failed.length - rejected.length,
    lost: lost.length,
    recovered: recovered.length,
    unexpected,
    duplicated: (truth?.duplicated ?? []).filter(({ writer }) => isOwn(writer)).length,
  };
  const neverAttempted = unexpected - rejectedButPresent.length;
  return { counts, truth, isWiped, lost, recovered, rejectedButPresent, neverAttempted };
}

/** By writer, also for those that have rows and no write. */
function fatesOf(writes: readonly Write[], present: Present): Map<number, ReturnType<WriterLedger['against']>> {
  const ledgers = new Map(Object.keys(present).map((writer) => [Number(writer), new WriterLedger()]));
  for (const write of writes) {
    if (!ledgers.has(write.writer)) ledgers.set(write.writer, new WriterLedger());
    ledgers.get(write.writer)?.add(write);
  }
  return new Map([...ledgers].map(([writer, ledger]) => [writer, ledger.against(present[writer])]));
}

/** The last successful final read of a node. */
export function finalReadOf(facts: Facts, node: string | null): FinalRead | null {
  return facts.finalReads.findLast((read) => read.node === node && read.ok) ?? null;
}

/** Whether every member said in the end that its data directory is empty, and none has answered a query since. */
function hasLostAllData({ patroniNodes, logs, probesByNode, acks }: Facts): boolean {
  const isEmpty = (node: string): boolean => {
    const said = logs.findLast((log) => log.node === node && HOLDUP_LINES['empty-data'].test(log.line));
    if (!said || said.t < (acks.at(-1)?.t ?? 0)) return false;
    return !probesByNode.get(node)?.some(({ t, outcome }) => t > said.t && outcome === 'ok');
  };
  return patroniNodes.length > 0 && patroniNodes.every(isEmpty);
}
