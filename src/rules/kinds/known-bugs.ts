import {
  fixAfter,
  presenceIn,
  PROGRAM_TITLES,
  type KnownBug,
  type Setup,
} from '../../cluster/components/known-bugs/bug.js';
import { describeBug, describeRemedy, findBug, findBugs } from '../../cluster/components/known-bugs/find.js';
import { byHand } from '../../cluster/source/edit.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { rule, type Found, type Problem, type Subject } from '../rule.js';

type Refinement = Pick<Found, 'cause' | 'symptoms'> & { fix?: Fix };

/** A row of the table of known bugs: a problem whose condition names releases. `refine` adds what a row cannot say. */
export function knownBug(bug: KnownBug, refine?: (fixedIn: string, subject: Subject) => Refinement): Problem {
  const program = PROGRAM_TITLES[bug.program];
  return rule(`known-bug-${bug.id}`, (subject) => {
    const { software, patroni } = subject.configuration;
    const found = software && findBug(bug, { ...software, patroni });
    const fixedIn = found?.presence === 'present' && fixAfter(bug, found.release);
    if (!found || !fixedIn) return undefined;
    return {
      title: `${program} ${found.release} has a known bug`,
      severity: bug.fails.includes('lost-writes') ? 'data-loss' : 'outage',
      text: describeBug(found),
      isMilderThanWithout: bug.isMilderThanWithout,
      fix: {
        edits: [
          byHand(`upgrade ${program} to ${releaseWithAllFixes({ ...software, patroni }, bug, fixedIn)} or later`),
        ],
        preconditions: [requirement('Your package has no backport of the fix.')],
        cost: [`Each ${program} has to restart.`, bug.workaround].filter(Boolean).join(' '),
      },
      ...refine?.(fixedIn, subject),
    };
  });
}

/** The first release from `least` on that has none of the program's fixable bugs, so that one upgrade mends them all. */
function releaseWithAllFixes(setup: Setup, bug: KnownBug, least: string): string {
  const later = findBugs(setup)
    .filter((found) => found.bug.program === bug.program && found.presence === 'present')
    .flatMap((found) => (presenceIn(found.bug, least) === 'present' ? (fixAfter(found.bug, least) ?? []) : []))
    .find((release) => release !== least);
  return later === undefined ? least : releaseWithAllFixes(setup, bug, later);
}

/** The bugs that are no warning: no release fixes them, or it is not established that this one has them. */
export function notesOnBugs({ software, patroni }: Configuration): string[] {
  return (software ? findBugs({ ...software, patroni }) : [])
    .filter(({ bug, release, presence }) => presence !== 'present' || !fixAfter(bug, release))
    .map((found) => `${describeBug(found)}. ${describeRemedy(found)}`);
}
