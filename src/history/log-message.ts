import type { Base } from './events.js';

/**
 * A message in the log of any node, at any level, except for Patroni's decisions (decision.ts). Repeats within a second
 * are one event, with the time of the first. Absent in older histories.
 */
export interface LogMessage extends Base {
  kind: 'log-message';
  node: string;
  /** `other` is the program of a node without PostgreSQL, or anything else that writes to a database node's log. */
  program: 'postgresql' | 'patroni' | 'other';
  /** DEBUG, NOTICE and LOG count as `info`, and so does a line without a level. */
  level: 'info' | 'warning' | 'error';
  /** The program's words, without the log's prefix and without secrets. */
  message: string;
  count: number;
  /** The number of its first line in the run's copy of the log, from 1. */
  lineNumber: number;
}

/** The log of a node has had as many different messages as the history keeps. From now on, new ones are left out. */
export interface LogOverflow extends Base {
  kind: 'log-overflow';
  node: string;
}
