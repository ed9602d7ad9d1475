import { fixAfter, PROGRAM_TITLES, type KnownBug } from '../../../cluster/components/known-bugs/bug.js';
import { describeBug, describeRemedy, findBug, findBugs } from '../../../cluster/components/known-bugs/find.js';
import { byHand } from '../edit.js';
import type { Configuration } from '../promises.js';
import { rule, type Found, type Problem, type Subject } from '../rule.js';

/** A row of the table of known bugs: a problem whose condition names releases. `refine` adds what a row cannot say. */
export function knownBug(bug: KnownBug, refine?: (fixedIn: string, subject: Subject) => Partial<Found>): Problem {
  const program = PROGRAM_TITLES[bug.program];
  return rule(`known-bug-${bug.id}`, (subject) => {
    const { software, patroni } = subject.configuration;
    const found = software && findBug(bug, { ...software, patroni });
    const fixedIn = found?.presence === 'present' && fixAfter(bug, found.release);
    if (!found || !fixedIn) return undefined;
    return {
      severity: bug.fails.includes('lost-writes') ? 'data-loss' : 'outage',
      text: describeBug(found),
      fix: {
        edits: [byHand(`upgrade ${program} to ${fixedIn} or later`)],
        preconditions: ['Your package has no backport of the fix.'],
        cost: [`Each ${program} has to restart.`, bug.workaround].filter(Boolean).join(' '),
      },
      ...refine?.(fixedIn, subject),
    };
  });
}

/** The bugs that are no warning: no release fixes them, or it is not established that this one has them. */
export function notesOnBugs({ software, patroni }: Configuration): string[] {
  return (software ? findBugs({ ...software, patroni }) : [])
    .filter(({ bug, release, presence }) => presence !== 'present' || !fixAfter(bug, release))
    .map((found) => `${describeBug(found)}. ${describeRemedy(found)}`);
}
