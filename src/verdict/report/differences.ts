import type { Difference } from '../../history/cluster-state.js';
import type { Block } from './document/model.js';
import { toLines, type Screen } from './document/terminal.js';

/** What is different on a user's cluster afterwards. Nothing where its state was not compared. */
export function differencesSection({ differences }: { differences?: readonly Difference[] | undefined }): Block {
  if (!differences) return false;
  const blocks =
    differences.length > 0 ? { list: differences.map(({ text }) => text) } : 'Nothing in the state that was read.';
  return {
    id: 'differences',
    title: 'What is different afterwards',
    foldedIn: differences.length > 0 ? [] : ['terminal'],
    blocks,
  };
}

/** On a terminal, where no difference takes no room. */
export function differenceLines(result: Parameters<typeof differencesSection>[0], screen: Screen): string[] {
  return toLines(differencesSection(result), screen);
}
