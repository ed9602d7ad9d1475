import { NotPossibleError } from '../../../core/errors.js';
import { formatDuration } from '../../../core/units.js';
import { compareMembers, type StateKind } from '../kind.js';

/** A run waits for every replica to replay its rows, which it can for a short delay. */
const LONGEST_DELAY_MS = 5000;

/** A replica turns to a new leader only once it has replayed all WAL of the old one. */
export const replicas: StateKind = {
  name: 'replicas',
  refuse: ({ members }, cluster) => {
    for (const { name, server } of members) {
      if (!server?.inRecovery || (!server.isReplayPaused && server.applyDelayMs <= LONGEST_DELAY_MS)) continue;
      const [what, remedy] = server.isReplayPaused
        ? ['has paused its replay', `\`SELECT pg_wal_replay_resume()\` on ${name} ends the pause.`]
        : [
            `is a delayed replica, ${formatDuration(server.applyDelayMs)} behind by recovery_min_apply_delay`,
            'Remove the delay for the game day, or use `audit`, which breaks a twin.',
          ];
      throw new NotPossibleError(
        `${name} ${what}: until it has caught up it would follow no new leader, and no run on ${cluster} could check its rows`,
        { code: 'REPLICA_DELAYED', hint: remedy },
      );
    }
  },
  compare: (before, after) =>
    compareMembers([before, after], 'receiver', (was, is, member) => {
      const isReplica = after.members.some(({ name, server }) => name === member && server?.inRecovery);
      const hadWal = was !== null || before.dcs?.leader === member;
      return isReplica && hadWal && is === null ? [`The replica ${member} receives no WAL.`] : [];
    }),
};
