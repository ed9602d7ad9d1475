import { setDynamic } from '../edit.js';
import type { Fix, Rule, Subject } from '../rule.js';

const HARM = 'an old leader that crashed may not stream again before `patronictl reinit`, a new copy of all data';

export const noRewind: Rule = (subject) => {
  const { configuration, promises } = subject;
  if (promises.rejoins) return [];
  const hints = setDynamic('postgresql.parameters.wal_log_hints', 'on');
  const fix: Fix =
    configuration.rewind === 'no-hints'
      ? {
          edits: [hints],
          preconditions: ['You can restart PostgreSQL.'],
          cost: 'PostgreSQL writes more WAL, and needs a restart.',
        }
      : {
          edits: [setDynamic('postgresql.use_pg_rewind', true)],
          preconditions: ['The rewind user can log in.'],
          cost:
            'pg_rewind discards the writes that only the old leader has, so you cannot rescue them by hand. ' +
            'It needs wal_log_hints or data checksums.',
        };
  return [
    {
      about: 'no-rewind',
      text: `${describeLack(subject)} ${HARM}`,
      isGuess: promises.rejoins === undefined,
      symptoms: [{ harm: 'stuck', drills: ['diverged-leader-returns'] }],
      fix,
    },
  ];
};

function describeLack({ configuration: { rewind }, live }: Subject): string {
  const unable = live?.cluster.members.filter(({ canRewind }) => canRewind === false).map(({ name }) => name);
  if (rewind === 'no-hints')
    return `pg_rewind cannot work on ${unable?.join(', ') ?? 'any node'}: it needs wal_log_hints=on or data checksums; without it`;
  return live
    ? 'use_pg_rewind is not in the dynamic configuration: unless patroni.yml has it,'
    : 'use_pg_rewind is off:';
}
