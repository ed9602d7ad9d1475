import { formatBytes } from '../../judge/lsn.js';
import { isBehindInReplay, tagsOf } from '../cluster-state.js';
import type { Rule } from '../rule.js';

export const replayBacklog: Rule = ({ live }) =>
  (live?.cluster.members ?? [])
    .filter((member) => isBehindInReplay(member) && !tagsOf(member).nofailover)
    .map(({ name, backlogBytes, isReplayPaused }) => ({
      about: `replay ${name}`,
      text:
        `${name} has ${formatBytes(backlogBytes)} of WAL to replay before it could take writes, which Patroni does not count as lag: ` +
        (isReplayPaused
          ? 'replay is paused, call pg_wal_replay_resume()'
          : 'tag it nofailover if it is delayed on purpose'),
    }));
