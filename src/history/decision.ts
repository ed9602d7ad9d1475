import type { Base } from './events.js';

/** What Patroni logged at the level INFO, where it says what it has decided. Repeats within a second are one event. */
export interface Decision extends Base {
  kind: 'decision';
  node: string;
  /** Patroni's words, without the log's prefix and without secrets. */
  message: string;
  count: number;
  /** The number of its first line in the run's copy of the log, from 1. */
  lineNumber: number;
}

/** The log of a node had no line of Patroni at the level INFO. Histories that lack decisions also lack this event. */
export interface NoDecisions extends Base {
  kind: 'no-decisions';
  node: string;
}

/** A change of the synchronous standbys that GET /cluster lists. Recorded only where the DCS cannot be watched. */
export interface ListedStandbys extends Base {
  kind: 'listed-standbys';
  standbys: string[];
}

/** WAL positions, WAL files and numbers of several digits. A digit of a member's name, or an exit code, is none. */
const VARYING = /\b[\dA-F]+\/[\dA-F]+\b|\b[\dA-F]{24}\b|(?:(?<![\w.-])|(?<=[a-z]\.))\d+\.?\d+(?![\w-]|\.\d)/g;

/** Returns what the repeats of a decision share. */
export function fingerprintDecision(message: string): string {
  return message.replaceAll(VARYING, '#');
}
