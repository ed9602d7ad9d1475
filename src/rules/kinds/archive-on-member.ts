import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { beforeTakeover, walkRule, type Member } from '../walk.js';

interface LostArchive {
  /** Whose command fails. */
  node: Member;
  use: 'push' | 'restore';
  host: Member;
}

const HARMS = {
  push: 'archive_command fails, so WAL piles up on the leader, and the archive is gone when you may need it',
  restore: 'restore_command gets no WAL',
  fatal:
    'restore_command exits with the 255 of ssh, and an exit code above 125 is fatal: PostgreSQL stops on each replica that calls it',
};

/** A replica calls restore_command whenever its stream ends, so also before it is promoted. */
export const archiveOnMember = walkRule<LostArchive>('archive-on-member', {
  breaksIn: ({ leader, replicas, dead }) => {
    if (!dead) return [];
    const needing = (use: LostArchive['use'], nodes: readonly Member[]): LostArchive[] =>
      nodes
        .filter(({ archive }) => archive?.[use]?.members.includes(dead.name))
        .map((node) => ({ node, use, host: dead }));
    return [...needing('restore', [leader, ...replicas]), ...needing('push', dead.mayLead ? [leader, dead] : [leader])];
  },
  warn: (breaks, _files, subject) => {
    const isFatal = ({ node, use }: LostArchive): boolean => node.archive?.[use]?.isFatal === true;
    const stopsSuccessor = breaks.find(
      (one) => isFatal(one) && one.node === one.leader && beforeTakeover(one, subject),
    );
    const worst = stopsSuccessor ?? breaks.find(isFatal) ?? breaks[0];
    const harms = breaks.map((one) => HARMS[isFatal(one) ? 'fatal' : one.use]).toSorted();
    const guard = isFatal(worst) ? '; until then, end `restore_command` with `|| exit 1`' : '';
    return {
      title: "The WAL archive fails with a member's host",
      severity: stopsSuccessor ? 'no-failover' : 'outage',
      text: `the WAL archive lies on ${formatNodes(breaks.map(({ host }) => host))}, and fails with that member: ${[...new Set(harms)].join('; ')}${stopsSuccessor ? ', and such a replica cannot take over' : ''}`,
      cause: inLayout(worst.node, `archive.${worst.use}`),
      rulesOut: stopsSuccessor && 'rto',
      rulesOutIn: ['leader-gone'],
      fix: {
        edits: [byHand(`move the archive to a host or an object store outside the cluster${guard}`)],
        preconditions: [
          requirement('Every node reaches the new place, and it has your base backups with all WAL since the oldest.'),
        ],
        cost: 'The archive needs storage of its own. A restore from before the move needs the copied files.',
      },
    };
  },
});
