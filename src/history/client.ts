import type { Base, ConnectAttempt, Outcome } from './events.js';

/** Each client writes its rows of the ledger as one writer, from this number on. The loads of routes stay below it. */
export const FIRST_CLIENT_WRITER = 1_000_000;

/** A client that is an HTTP service. */
export interface ServiceRecord {
  /** Its method and its URL as written, without the values of variables. */
  request: string;
  /** It has a query for its stored ids. */
  checksData: boolean;
  /** How many good requests in a row prove that it has recovered. Absent in histories that ended without that proof. */
  proofRequests?: number;
  /** Its key `cached`: the user expects it to answer without the database. */
  isCached?: boolean | undefined;
  /** Whether the cluster got statements while it answered its first requests. Absent if that is not known. */
  usedDatabase?: boolean | undefined;
  /** Where the harness started it. Absent if it was already running. */
  runsOn?: 'machine' | 'container' | undefined;
  /** The node through which its route leads. Absent if it connects to the database nodes itself. */
  proxy?: string | undefined;
}

/** A client is about to start. */
export interface ClientStart extends Base {
  kind: 'client-start';
  client: string;
  writer: number;
  route: string;
  settings: Record<string, string | number | boolean>;
  service?: ServiceRecord;
  /** A function that a test measures. Nothing is known of its rows. */
  isFunction?: true;
  /** The option `readOnly` of a function: the test says that it writes nothing. */
  isReadOnly?: boolean | undefined;
  /** Of a function, as in `ServiceRecord`. */
  usedDatabase?: boolean | undefined;
}

/** One request of a client, from before it asks its pool for a connection. `t` is when it ended. */
export interface ClientWrite extends Base {
  kind: 'client-write';
  client: string;
  seq: number;
  startMs: number;
  /** `unanswered`: it was under way when the client ended. */
  outcome: Outcome | 'unanswered';
  code?: string;
  message?: string;
  /** The client reported the warning that the wait for the synchronous standby was cancelled. */
  localOnly?: boolean;
}

/** An attempt of a client's pool to open a session. A user's client need not report them. */
export interface ClientConnect extends ConnectAttempt {
  kind: 'client-connect';
  client: string;
}

/** A client was told to stop, or broke. */
export interface ClientEnd extends Base {
  kind: 'client-end';
  client: string;
  /** The driver and its version, as the client named them. */
  driver?: string | undefined;
  /** How it broke, as the rest of a sentence: "ended with exit code 1". */
  problem?: string;
  lastLines?: string[];
  /** The last line of a service's output that names an error. After a crash, the line that ended it. */
  loggedError?: string | undefined;
  /** From this time on the cluster was healthy, and the client had to prove that it had recovered. */
  healthyMs?: number;
}

/** The ids of a service's requests that the final leader has. Without `present`, `message` says why it is unknown. */
export interface ClientRead extends Base {
  kind: 'client-read';
  client: string;
  present?: number[];
  duplicated?: number[];
  message?: string;
  /** The longest that a row was seen to be missing after its write had been acknowledged, before it arrived. */
  lateMs?: number | undefined;
}

/** An error with which a node answered a statement that is not the harness's. Recorded only for a service or a function. */
export interface StatementError extends Base {
  kind: 'statement-error';
  node: string;
  message: string;
  /** The start of the statement, without values. Empty if the log is CSV or JSON. */
  statement: string;
  /** With the repeats since the last such event. There is at most one event a second, or ten for a read-only node. */
  count: number;
}

export type ClientEvent = ClientStart | ClientWrite | ClientConnect | ClientEnd | ClientRead | StatementError;
