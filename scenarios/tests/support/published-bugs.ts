import type { Bug } from '../../../src/dev/tables/track-record/record.js';
import { SUITES, type Suite } from '../../../src/images/packages.js';
import { loadScenarios } from '../../../src/scenario/find.js';

/** A scenario of the track record. */
interface PublishedBug {
  name: string;
  bug: Bug;
  /** The Debian release that has the bug and the one that has not (the control), the older one first. */
  suites: Suite[];
}

/** Those that reproduce in every run, and take the shortest. `test:all` runs all of them. */
const QUICKEST = ['postmaster-kill-timeline', 'sync-patroni-restart'];
/** A busy machine never excuses a lost write. So this bug needs no control, which `npm test` leaves to `test:all`. */
const WITHOUT_CONTROL = 'sync-patroni-restart';
const isWhole = process.env['PATRONI_CHAOS_ALL'] !== undefined;

/** The published bugs that this run of the suite looks for. */
export async function publishedBugs(): Promise<PublishedBug[]> {
  return (await loadScenarios()).flatMap(({ scenario: { name, bug } }) => {
    if (!bug || !(isWhole || QUICKEST.includes(name))) return [];
    const hasControl = isWhole || name !== WITHOUT_CONTROL;
    const suites = SUITES.filter((suite) => suite === bug.presentIn || (hasControl && suite === bug.absentIn));
    return [{ name, bug, suites }];
  });
}
