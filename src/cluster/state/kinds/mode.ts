import { EnvironmentError, NotPossibleError } from '../../../core/errors.js';
import type { StateKind } from '../kind.js';

/** A pause and a standby cluster. */
export const mode: StateKind = {
  name: 'mode',
  refuse: ({ dcs }, cluster) => refuseModeOf(cluster, dcs?.isPaused ?? false, dcs?.members ?? []),
  compare: ({ dcs: was }, { dcs: is }) => (was?.isPaused === false && is?.isPaused ? ['The cluster is paused.'] : []),
};

/**
 * The targets ask this as soon as they have the list of members, or they would take such a cluster for an unhealthy one.
 * @throws EnvironmentError `CLUSTER_PAUSED`; NotPossibleError `STANDBY_CLUSTER`
 */
export function refuseModeOf(cluster: string, isPaused: boolean, members: readonly { role: string }[]): void {
  if (isPaused) {
    throw new EnvironmentError(`${cluster} is paused, so it would not fail over`, {
      code: 'CLUSTER_PAUSED',
      hint: 'Someone may be working on it. `patronictl resume` ends the pause.',
    });
  }
  if (members.some(({ role }) => role === 'standby_leader')) {
    throw new NotPossibleError(
      `${cluster} is a standby cluster: it takes no writes, and a run needs writes to measure`,
      {
        code: 'STANDBY_CLUSTER',
        hint: 'Name the cluster that it follows instead.',
      },
    );
  }
}
