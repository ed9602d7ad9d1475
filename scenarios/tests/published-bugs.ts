import type { Bug } from '../../src/bench/track-record/record.js';
import { SUITES, type Suite } from '../../src/images/packages.js';
import { loadScenarios } from '../../src/scenario/find.js';

/** A scenario of the track record. */
interface PublishedBug {
  name: string;
  bug: Bug;
  /** The Debian release that has the bug and the one that has not, the older one first. */
  suites: Suite[];
}

/** Those that reproduce in every run, and take the shortest. `test:all` runs all of them. */
const QUICKEST = ['postmaster-kill-timeline', 'sync-patroni-restart'];
const isWhole = process.env['PATRONI_CHAOS_ALL'] !== undefined;

/** The published bugs that this run of the suite looks for. */
export async function publishedBugs(): Promise<PublishedBug[]> {
  return (await loadScenarios()).flatMap(({ scenario: { name, bug } }) => {
    if (!bug || !(isWhole || QUICKEST.includes(name))) return [];
    return [{ name, bug, suites: SUITES.filter((suite) => suite === bug.presentIn || suite === bug.absentIn) }];
  });
}
