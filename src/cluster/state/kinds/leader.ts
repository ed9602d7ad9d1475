import type { Difference } from '../../../history/cluster-state.js';
import type { StateKind } from '../kind.js';

export const leader: StateKind = {
  name: 'leader',
  compare: ({ dcs: was }, { dcs: is }) =>
    was?.leader && is && was.leader !== is.leader ? [leaderDifference(was.leader, is.leader).text] : [],
};

/** `is`: null where no leader was found. */
export function leaderDifference(was: string, is: string | null): Difference {
  return { kind: leader.name, text: `The leader was ${was}, and ${is === null ? 'none was found' : `is ${is}`}.` };
}
