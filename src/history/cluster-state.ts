import type { Base } from './events.js';

/** A difference between two readings of the state of a user's cluster. */
export interface Difference {
  /** Stable, for scripts: `leader`, `slots`, `unlogged` … `unread` says what could not be compared. */
  kind: string;
  text: string;
}

/** The kind of the difference that names the routes which a run has left dead. */
export const ROUTES_KIND = 'routes';

/** Returns who is still cut off and how to end that, which every verdict begins with; undefined if nobody is. */
export function describeCutOff(differences: readonly Difference[] = []): string | undefined {
  return differences.find(({ kind }) => kind === ROUTES_KIND)?.text;
}

/** The state of a user's cluster was read again, after all else of the run had ended. */
export interface StateCompared extends Base {
  kind: 'state-compared';
  differences: Difference[];
}

/** What the archiver of a leader has shown. `off`: archive_mode is off there, unlike on the first leader. */
export type ArchiverOutcome =
  | { outcome: 'works' | 'off' }
  | { outcome: 'fails'; failedWal: string | null; waitingFiles?: number | undefined }
  | { outcome: 'unread'; reason: string };

/** A member of a user's cluster has become the leader, and its archiver was read until it had shown that. */
export type ArchiverRead = Base & ArchiverOutcome & { kind: 'archiver-read'; node: string };
