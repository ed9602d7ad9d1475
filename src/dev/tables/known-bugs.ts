import { commandOf, PROGRAM_TITLES, referencesOf, type KnownBug } from '../../cluster/components/known-bugs/bug.js';
import { KNOWN_BUGS } from '../../cluster/components/known-bugs/table.js';
import { markdownTable } from './readme-sections.js';

export function knownBugsTable(): string {
  return markdownTable(
    ['bug', 'with', 'since', 'fixed in', 'not established', 'upstream', 'command'],
    KNOWN_BUGS.map(rowOf),
  );
}

function rowOf(bug: KnownBug): string[] {
  const { since, fixedIn, unestablished = [] } = bug.releases;
  return [
    `${PROGRAM_TITLES[bug.program]}: ${bug.effect}`,
    bug.exposedBy?.text ?? '',
    since.join(', '),
    fixedIn.join(', ') || 'none',
    unestablished.map(([from, before]) => `${from === '0' ? '' : `${from} to `}before ${before}`).join('; '),
    referencesOf(bug)
      .map(({ name, url }) => `[${name}](${url})`)
      .join(', '),
    `\`${commandOf(bug)}\``,
  ];
}
