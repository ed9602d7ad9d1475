import { formatList } from '../../core/words.js';
import type { BugOfRun } from '../explain/known-bugs.js';
import type { RunResult } from '../explain/run-result.js';
import { coded, type Section } from './document/model.js';

type Result = Pick<RunResult, 'knownBugs' | 'stackFile' | 'projectOptions'>;

function isTelling({ isShown, mayExplain }: BugOfRun): boolean {
  return isShown || mayExplain.length > 0;
}

/** The bugs that the run has shown, or that may explain its failure; a paragraph each. */
export function tellingBugs({ knownBugs, stackFile, projectOptions }: Result): string[] {
  // A copy of the user's cluster may run other releases than that cluster.
  const where = stackFile !== undefined && projectOptions === undefined ? 'In the test cluster, ' : '';
  return knownBugs
    .filter(isTelling)
    .map(({ isShown, mayExplain, text, remedy }) =>
      isShown
        ? `${where}${text} ${remedy}`
        : `${where}${text} It fits the faults and the failure of ${formatList(mayExplain)}, which is not proof. ${remedy}`,
    );
}

export function otherBugsSection({ knownBugs }: Result): Section {
  const list = knownBugs.filter((bug) => !isTelling(bug)).map(({ text, remedy }) => coded(`${text} ${remedy}`));
  const title = 'Known bugs that this run did not show';
  return { id: 'known-bugs', title, foldedIn: ['markdown', 'terminal'], blocks: { list } };
}
