import { NumberRanges } from '../../core/number-ranges.js';
import type { FinalRead, Write } from '../../history/events.js';
import type { Facts } from '../events/facts.js';
import { filtered } from '../events/filtered.js';
import { countAttempts, wasAbandoned } from '../outage/outage.js';
import type { WriteCounts } from '../run-result.js';

/** The outcome of every write. */
export interface Ledger {
  counts: WriteCounts;
  /** The last read of the final leader; null: it could not be read. */
  truth: FinalRead | null;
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
 * The ledger of all writes through the routes, in the vocabulary of Jepsen's `set` checker. Without the final leader's
 * read, nothing is known of lost, recovered, unexpected and duplicated writes: their counts are 0, and `truth` is null.
 * Attempts that the harness itself called off are left out: they never got a session.
 */
export function ledgerOf(facts: Facts, leader: string | null): Ledger {
  const truth = finalReadOf(facts, leader);
  const { writes, acks, unacknowledged } = facts.allWrites;
  // The rows of clients are judged in clients.ts.
  const isOwn = (writer: number) => !facts.clients.starts.some((client) => client.writer === writer);
  const own = Object.entries(truth?.present ?? {}).filter(([writer]) => isOwn(Number(writer)));
  const presence = truth ? new Presence(Object.fromEntries(own)) : null;
  const lost = presence ? filtered(acks, (write) => !presence.attempt(write)) : [];
  const ledger: Ledger = {
    counts: { ...NO_WRITES, attempted: countAttempts(writes), acknowledged: acks.length, lost: lost.length },
    truth,
    lost,
    recovered: [],
    rejectedButPresent: [],
    neverAttempted: 0,
  };
  for (const write of unacknowledged) {
    if (!wasAbandoned(write)) countUnacknowledged(ledger, write, presence?.attempt(write) ?? null);
  }
  if (truth && presence) {
    ledger.neverAttempted = presence.neverAttempted();
    ledger.counts.unexpected = ledger.rejectedButPresent.length + ledger.neverAttempted;
    ledger.counts.duplicated = (truth.duplicated ?? []).filter(({ writer }) => isOwn(writer)).length;
  }
  return ledger;
}

/** The last successful final read of a node. */
export function finalReadOf(facts: Facts, node: string | null): FinalRead | null {
  return facts.finalReads.findLast((read) => read.node === node && read.ok) ?? null;
}

/** An acknowledgement with a warning counts as indeterminate: the write may be present or not. */
function countUnacknowledged(ledger: Ledger, write: Write, there: boolean | null): void {
  const { counts } = ledger;
  if (write.outcome === 'rejected') {
    counts.rejected++;
    if (there === true) ledger.rejectedButPresent.push(write);
  } else {
    counts.indeterminate++;
    if (there !== true) return;
    counts.recovered++;
    ledger.recovered.push(write);
  }
}

/** The rows of one writer. */
class WriterRows {
  /** The attempts whose row is present. */
  private readonly attempted = new NumberRanges();

  constructor(readonly rows: NumberRanges) {}

  attempt(seq: number): boolean {
    if (!this.rows.has(seq)) return false;
    this.attempted.add(seq);
    return true;
  }

  get neverAttempted(): number {
    return this.rows.size - this.attempted.size;
  }
}

const NO_ROWS = new NumberRanges();

/** The rows of a final read, by writer. */
export class Presence {
  private readonly writers: ReadonlyMap<number, WriterRows>;

  constructor(present: NonNullable<FinalRead['present']>) {
    const rows = Object.entries(present).map(
      ([writer, ranges]) => [Number(writer), new WriterRows(new NumberRanges(ranges))] as const,
    );
    this.writers = new Map(rows);
  }

  get total(): number {
    return this.sum(({ rows }) => rows.size);
  }

  /** Whether the row of an attempted write is there. */
  attempt({ writer, seq }: Pick<Write, 'writer' | 'seq'>): boolean {
    return this.writers.get(writer)?.attempt(seq) ?? false;
  }

  /** How many rows have not been attempted. */
  neverAttempted(): number {
    return this.sum((writer) => writer.neverAttempted);
  }

  /** Whether both hold the same rows. */
  equals(other: Presence): boolean {
    const writers = new Set([...this.writers.keys(), ...other.writers.keys()]);
    return [...writers].every((writer) => this.rowsOf(writer).equals(other.rowsOf(writer)));
  }

  private rowsOf(writer: number): NumberRanges {
    return this.writers.get(writer)?.rows ?? NO_ROWS;
  }

  private sum(of: (writer: WriterRows) => number): number {
    return [...this.writers.values()].reduce((sum, writer) => sum + of(writer), 0);
  }
}
