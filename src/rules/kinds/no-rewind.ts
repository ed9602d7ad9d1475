import { setDynamic } from '../../cluster/source/edit.js';
import { caveat, type Fix } from '../../deployment/fix.js';
import { needsStandby } from '../../verdict/hazards/promises.js';
import { inAnyDrill, judgeLackOfRewind, STAYS_DIVERGED, type Problem, type Subject } from '../rule.js';

const HARM = 'an old leader that crashed may not stream again before `patronictl reinit`, a new copy of all data';
const OF_STRICT_MODE = '. With synchronous_mode_strict, writes stop if no other standby can follow either';

export const noRewind: Problem = {
  name: 'no-rewind',
  warn: (subject) => {
    const { configuration, promises } = subject;
    if (promises.rejoins) return undefined;
    const hints = setDynamic('postgresql.parameters.wal_log_hints', 'on');
    const fix: Fix =
      configuration.rewind === 'no-hints'
        ? {
            edits: [hints],
            preconditions: [caveat('`SHOW data_checksums` says off, and you can restart every PostgreSQL.')],
            isTrade: true,
            cost: 'PostgreSQL writes more WAL, and needs a restart.',
          }
        : {
            edits: [setDynamic('postgresql.use_pg_rewind', true)],
            preconditions: [
              caveat(
                'pg_hba lets the rewind user, or else the superuser, log in from each node to the database postgres of the others.',
              ),
              caveat('A rewind user of your own exists, and may execute the functions that pg_rewind calls.'),
              caveat('wal_log_hints or data checksums are on, and so is full_page_writes.'),
            ],
            isTrade: true,
            cost: 'pg_rewind discards the writes that only the old leader has, so you cannot rescue them by hand.',
          };
    const text = `${describeLack(subject)} ${HARM}`;
    const ruling = judgeLackOfRewind(subject, text);
    return {
      title: 'A diverged leader cannot come back',
      severity: 'outage',
      text: `${text}${needsStandby(configuration) ? OF_STRICT_MODE : ''}`,
      ...(ruling.rulesOut && promises.rejoins === false && ruling),
      isGuess: promises.rejoins === undefined,
      logged: /wal_log_hints|forked off current database system timeline|not in this server's history/,
      symptoms: [STAYS_DIVERGED, ...inAnyDrill('stuck')],
      fix,
    };
  },
};

function describeLack({ configuration: { rewind }, live, files }: Subject): string {
  const unable = live?.cluster.members.filter(({ canRewind }) => canRewind === false).map(({ name }) => name);
  if (rewind === 'no-hints')
    return `pg_rewind cannot work on ${unable?.join(', ') ?? 'any node'}: it needs wal_log_hints=on or data checksums; without it`;
  const lacksFiles = files && Object.keys(files.dynamic).length > 0 && !files.nodes.some(({ written }) => written);
  return live || lacksFiles
    ? 'use_pg_rewind is not in the dynamic configuration: unless patroni.yml has it,'
    : 'use_pg_rewind is off:';
}
