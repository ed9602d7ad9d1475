import type { NewEvent } from '../../history/events.js';

/** The server that answered, as it describes itself. */
export interface NodeAnswer {
  /** The server's own address (the node's, not the proxy's). Null for a Unix socket. */
  address: string | null;
  port: number | null;
  /** The value of the setting chaos.node, where the node has it. */
  node?: string;
  inRecovery: boolean;
  /** When the server started, in µs since the epoch: no two servers have the same, whatever is in front of them. */
  postmasterStart?: string;
  /** The timeline that a primary writes; absent for a replica. */
  timeline?: number;
  /** The position at which a row was written. */
  lsn?: string;
}

/** How fresh a replica's data is, as far as a read can tell. */
export interface Freshness {
  /** Age of the WAL that was received but not yet replayed; null on a primary. */
  replayLagMs: number | null;
  /** Whether a walreceiver is running; null on a primary. */
  receiving: boolean | null;
  /** Age of the newest row of a writing hatest; null without a table or a row. */
  newestRowMs: number | null;
}

/** The event of a write or a read, with what the screen shows beyond it. A history gets it through `forHistory`. */
export type StatementAttempt = Extract<NewEvent, { kind: 'write' | 'read' }> & {
  answer?: NodeAnswer;
  freshness?: Freshness;
};

/** The name of the member that gave an answer; undefined: not known yet. */
type NameOf = (answer: NodeAnswer) => string | undefined;

/** Names the node of an attempt if that is known. An address in its place would look like a second primary. */
export function named(attempt: StatementAttempt, nameOf: NameOf): StatementAttempt {
  const node = attempt.node ?? attempt.answer?.node ?? (attempt.answer && nameOf(attempt.answer));
  return node === undefined ? attempt : { ...attempt, node };
}

/** An event as a history stores it. The name of its node may have become known since it was recorded. */
export function forHistory(event: NewEvent, nameOf: NameOf): NewEvent {
  if (event.kind !== 'write' && event.kind !== 'read') return event;
  const stored = { ...named(event, nameOf) };
  delete stored.answer;
  delete stored.freshness;
  return stored;
}

/** Whether two answers come from the same node in the same role. */
export function isSameNode(a: NodeAnswer, b: NodeAnswer): boolean {
  return a.address === b.address && a.port === b.port && a.inRecovery === b.inRecovery && a.node === b.node;
}
