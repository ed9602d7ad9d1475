/** The shortest and the longest time that a phase can take, and why. */
export interface Bound {
  minMs: number;
  maxMs: number;
  /** The rule in words, with its numbers. */
  rule: string;
}

/** A setting, by the name that it has in its program's own files. */
export interface ProgramSetting {
  program: string;
  name: string;
}
