import type { Base } from './events.js';

/** A difference between two readings of the state of a user's cluster. */
export interface Difference {
  /** Stable, for scripts: `leader`, `slots`, `unlogged` … `unread` says what could not be compared. */
  kind: string;
  text: string;
}

/** The state of a user's cluster was read again, after all else of the run had ended. */
export interface StateCompared extends Base {
  kind: 'state-compared';
  differences: Difference[];
}
