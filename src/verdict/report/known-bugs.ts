import { formatList } from '../../core/words.js';
import type { BugOfRun } from '../explain/known-bugs.js';
import type { RunResult } from '../explain/run-result.js';
import { coded, type Section } from './document/model.js';

type Result = Pick<RunResult, 'knownBugs'>;

function isTelling({ isShown, mayExplain }: BugOfRun): boolean {
  return isShown || mayExplain.length > 0;
}

/** The bugs that the run has shown, or that may explain its failure; a paragraph each. */
export function tellingBugs({ knownBugs }: Result): string[] {
  return knownBugs
    .filter(isTelling)
    .map(({ isShown, mayExplain, text, remedy }) =>
      isShown
        ? `${text} ${remedy}`
        : `${text} It fits the faults and the failure of ${formatList(mayExplain)}, which is not proof. ${remedy}`,
    );
}

export function otherBugsSection({ knownBugs }: Result): Section {
  const list = knownBugs.filter((bug) => !isTelling(bug)).map(({ text, remedy }) => coded(`${text} ${remedy}`));
  const title = 'Known bugs that this run did not show';
  return { id: 'known-bugs', title, foldedIn: ['markdown', 'terminal'], blocks: { list } };
}
