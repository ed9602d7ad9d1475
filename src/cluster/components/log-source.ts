/** Where a program on a host writes its log. */
export type LogSource =
  | { kind: 'journal'; unit: string }
  /** A script that follows a log from the time `$1` on, and prints each line after its time in RFC 3339. */
  | { kind: 'script'; title: string; script: string }
  | { kind: 'file'; path: string }
  /** The files of PostgreSQL's logging collector, one after another. */
  | { kind: 'collector'; dataDirectory: string };
