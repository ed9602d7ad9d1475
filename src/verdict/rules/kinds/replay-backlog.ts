import { formatBytes } from '../../../core/units.js';
import { isBehindInReplay, tagsOf } from '../cluster-state.js';
import { byHand } from '../edit.js';
import type { Fix, Rule } from '../rule.js';

const RESUME: Fix = {
  edits: [byHand('call pg_wal_replay_resume()')],
  preconditions: ['Replay was not paused for a dump, or to rescue data.'],
  cost: 'The replica leaves its present state for good.',
};

const KEEP_OUT: Fix = {
  edits: [byHand('tag it nofailover')],
  preconditions: ['It is delayed on purpose, and another replica may lead.'],
  cost: 'Fewer nodes can take over.',
};

export const replayBacklog: Rule = ({ live }) =>
  (live?.cluster.members ?? [])
    .filter((member) => isBehindInReplay(member) && !tagsOf(member).nofailover)
    .map(({ name, backlogBytes, isReplayPaused }) => ({
      about: `replay ${name}`,
      severity: 'outage',
      text:
        `${name} has ${formatBytes(backlogBytes)} of WAL to replay before it could take writes, which Patroni does not count as lag` +
        (isReplayPaused ? ': replay is paused' : ''),
      fix: isReplayPaused ? RESUME : KEEP_OUT,
    }));
