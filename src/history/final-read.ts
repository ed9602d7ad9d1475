import type { Base } from './events.js';

/** All rows that a member holds after the heal. */
export interface FinalRead extends Base {
  kind: 'final-read';
  node: string;
  /** False: the member could not be read, and its rows are unknown. */
  ok: boolean;
  inRecovery?: boolean;
  timeline?: number;
  rows?: number;
  /** Sequence numbers by writer, as inclusive runs: `{"0": [[1, 500], [502, 510]]}`. */
  present?: { [writer: string]: [number, number][] };
  /** Rows that exist more than once. */
  duplicated?: { writer: number; seq: number; times: number }[];
  /** Rows of direct writes. Not judged as lost; reported as what a client of that node would have lost. */
  directRows?: number;
  /**
   * The parameters of PostgreSQL that the scenario sets, as the member runs them: named and written as in `free` of the
   * configuration, and empty where it has none. Absent where the scenario sets none, and in older histories.
   */
  settings?: { [name: string]: string };
  message?: string;
  /** PostgreSQL has refused the login, with `message`. */
  isRefused?: true;
}
