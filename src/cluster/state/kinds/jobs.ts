import { compareMembers, consentName, type StateKind } from '../kind.js';
import type { Job } from '../reading.js';

/** Backups and concurrent index builds, which end with their session. */
export const jobs: StateKind = {
  name: 'jobs',
  stakes: ({ members }, { disconnects }) =>
    members
      .filter(({ name }) => disconnects.includes(name))
      .flatMap(({ name, jobs: running = [] }) =>
        running.map((job) => ({
          consent: consentName(job.kind, job.name),
          text: `${titleOf(job)} is running on ${name}. If its connection ends, it ${job.kind === 'index' ? 'leaves an invalid index' : 'fails'}.`,
        })),
      ),
  compare: (before, after) =>
    compareMembers([before, after], 'jobs', (was, is, member) =>
      was
        .map(titleOf)
        .filter((title) => !is.map(titleOf).includes(title))
        .map((title) => `${title} on ${member} has ended, perhaps unfinished.`),
    ),
};

function titleOf({ kind, name }: Job): string {
  return kind === 'backup' ? `A backup by ${name}` : `A concurrent index build in the database ${name}`;
}
