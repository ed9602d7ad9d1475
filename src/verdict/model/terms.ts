import type { ProgramSetting } from '../../cluster/components/bound.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { PhaseName } from './phases.js';

/** What an outage's timers have in common, and how they add up. `timers.ts` lists them. */

/**
 * Timers run one after another, with two exceptions. Once the key is taken, those of the `node` and those of the `router`
 * run side by side. One that runs `alongside` begins with the fault, whatever the others do.
 */
type Track = 'node' | 'router' | 'alongside';

/** One term of the sum that gives an outage's worst case. */
export interface Term {
  name: string;
  /** As a noun: "HAProxy's checks". */
  of: string;
  /** When it takes that long, as a clause: "if the leader fails right after renewing its key". */
  when?: string | undefined;
  phase: Exclude<PhaseName, 'rejoin'>;
  /** The settings that decide its length, the main one first. Empty if that is hard-coded. */
  settings: readonly ProgramSetting[];
  /** The longest that it runs with these settings. Negative for a time in which the old leader still takes writes. */
  longestMs: (config: EffectiveConfig) => number;
  track?: Track | undefined;
  /** No setting gives its length, or it runs only now and then. A limit allows for it, and an estimate leaves it out. */
  isAllowance?: true | undefined;
  /** A client that connects to the nodes themselves does not wait for it. */
  isOfRouter?: true | undefined;
  /** At worst it never ends, whatever the timers. `longestMs` is its length where it does. */
  isEndless?: true | undefined;
}

/** Returns what each term adds to an outage, if each takes `lengthOf`. Of terms that run side by side, the longer counts. */
export function listShares<T extends Term>(terms: readonly T[], lengthOf: (term: T) => number): [T, number][] {
  const totalMs = (track?: Track): number =>
    terms.reduce((sum, term) => sum + (term.track === track ? lengthOf(term) : 0), 0);
  const hiddenMs = {
    node: 0,
    router: totalMs('node'),
    alongside: totalMs() + Math.max(totalMs('node'), totalMs('router')),
  };
  return terms.map((term) => {
    const [ms, { track }] = [lengthOf(term), term];
    if (!track) return [term, ms];
    const lostMs = Math.min(ms, Math.max(0, hiddenMs[track]));
    hiddenMs[track] = track === 'alongside' ? Math.max(hiddenMs[track], ms) : hiddenMs[track] - lostMs;
    return [term, ms - lostMs];
  });
}

/** How long writes are down if each of these timers runs for as long as the settings allow. */
export function sumTerms(terms: readonly Term[], config: EffectiveConfig): number {
  return listShares(terms, ({ longestMs }) => longestMs(config)).reduce((sum, [, ms]) => sum + ms, 0);
}
