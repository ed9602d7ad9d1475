/** A line of a file that a person edits. */
export interface SourceLine {
  path: string;
  line: number;
}

/** What settles a doubt: an option to add, or a whole command where the source takes no such option. */
export interface NextStep {
  option?: string | undefined;
  command?: string | undefined;
  /** The command is a drill on the user's own cluster. */
  breaksCluster?: true | undefined;
}

/** Something that no source tells, and that the audit takes for granted. */
export interface Assumption extends NextStep {
  /** A noun phrase: "the release of etcd". */
  subject: string;
  /** What is assumed: "3.5". */
  assumed: string;
  /** The option that settles it: "--running etcd=VERSION". */
  option: string;
}

/** Where a value comes from. `stated`: an option, an image's tag or a running program has told it. `answer`: the user's answers. */
export type Origin =
  | ({ kind: 'line' } & SourceLine)
  | { kind: 'stated' }
  | { kind: 'answer' }
  | { kind: 'default' }
  | ({ kind: 'assumption' } & Assumption);

/** A value with its origin. */
export interface Sourced<T> {
  value: T;
  origin: Origin;
}
