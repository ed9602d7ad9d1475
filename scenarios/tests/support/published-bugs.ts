import type { Bug } from '../../../src/dev/tables/track-record/record.js';
import { SUITES, type Suite } from '../../../src/core/packages.js';
import { loadScenarios } from '../../../src/scenario/file/find.js';
import { ofShard } from './suite.js';

/** A scenario of the track record. */
interface PublishedBug {
  name: string;
  bug: Bug;
  /** The Debian release that has the bug and the one that has not (the control), the older one first. */
  suites: Suite[];
}

/** The published bugs that this shard looks for. */
export async function publishedBugs(): Promise<PublishedBug[]> {
  const all = (await loadScenarios()).flatMap(({ scenario: { name, bug } }) => {
    if (!bug) return [];
    const suites = SUITES.filter((suite) => suite === bug.presentIn || suite === bug.absentIn);
    return [{ name, bug, suites }];
  });
  return ofShard(all);
}
