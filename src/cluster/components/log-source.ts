/** Where a program on a host writes its log. */
export type LogSource =
  | { kind: 'journal'; unit: string }
  | { kind: 'file'; path: string }
  /** The files of PostgreSQL's logging collector, one after another. */
  | { kind: 'collector'; dataDirectory: string };
