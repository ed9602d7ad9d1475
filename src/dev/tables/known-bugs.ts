import { commandOf, PROGRAM_TITLES, referencesOf, type KnownBug } from '../../cluster/components/known-bugs/bug.js';
import { KNOWN_BUGS } from '../../cluster/components/known-bugs/table.js';
import { markdownTable } from './readme-sections.js';

export function knownBugsTable(): string {
  return markdownTable(['bug', 'since', 'fixed in', 'unknown for', 'upstream', 'command'], KNOWN_BUGS.map(rowOf));
}

function rowOf(bug: KnownBug): string[] {
  const { since, fixedIn, unestablished = [] } = bug.releases;
  return [
    `${PROGRAM_TITLES[bug.program]}${bug.exposedBy ? ` with ${bug.exposedBy.text}` : ''}: ${bug.effect}`,
    since.join(', '),
    fixedIn.join(', ') || 'none',
    unestablished.map(([from, before]) => `${from === '0' ? '' : `≥ ${from} and `}< ${before}`).join('<br>'),
    referencesOf(bug)
      .map(({ name, url }) => `[${name}](${url})`)
      .join(', '),
    commandOf(bug) === '' ? 'none' : `\`${commandOf(bug)}\``,
  ];
}
