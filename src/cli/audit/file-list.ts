import { KIND_NAMES, type FileList, type TakenFile } from '../../deployment/sources/folder/file-list.js';
import { plural } from '../../core/units.js';
import { terminalWidth } from '../run/screen.js';

/** Of the files that were left for one reason, and of Ansible's many files. */
const MOST_SHOWN = 3;
const NAME_WIDTH = 13;

/** Says on stderr what became of the files of a folder, before a reader can refuse one. */
export function printFileList(files: FileList, verbose = false): void {
  process.stderr.write(formatFileList(files, terminalWidth(process.stderr), verbose));
}

export function formatFileList({ taken, left, others }: FileList, width: number, verbose = false): string {
  const shorten = (items: string[], most: number): string[] =>
    verbose || items.length <= most + 1 ? items : [...items.slice(0, most), `and ${items.length - most} more`];
  const ofKinds = [...Map.groupBy(taken, ({ kind }) => kind)].flatMap(([kind, own]) =>
    fill(
      `  ${(kind === 'stack' ? 'stack file' : KIND_NAMES[kind]).padEnd(NAME_WIDTH)}`,
      shorten(own.map(describeTaken), kind === 'ansible' ? MOST_SHOWN : Infinity),
      width,
    ),
  );
  const ofReasons = [...Map.groupBy(left, ({ why }) => why)].flatMap(([why, own]) => {
    const paths = own.map(({ path }) => path);
    return [...fill('  ', `${why}:`.split(' '), width, ''), ...fill('    ', shorten(paths, MOST_SHOWN), width)];
  });
  const unrelated = others > 0 ? [`  ${plural(others, 'other file')}`] : [];
  const lines = [
    ...(taken.length > 0 ? ['Took', ...ofKinds] : []),
    ...(left.length + others > 0 ? ['Left', ...ofReasons, ...unrelated] : []),
  ];
  // The name of a file may hold an escape sequence.
  return lines.map((line) => `${line.replaceAll(/\p{Cc}/gu, '?')}\n`).join('');
}

function describeTaken({ path, copyOf, includedBy }: TakenFile): string {
  return `${path}${copyOf === undefined ? '' : ' (a copy)'}${includedBy === undefined ? '' : ' (included)'}`;
}

/** Puts as many items on a line as fit. None is cut, so each path can be opened from the terminal. */
function fill(start: string, items: readonly string[], width: number, comma = ','): string[] {
  const lines: string[] = [];
  for (const [index, item] of items.entries()) {
    const [last, word] = [lines.at(-1), index < items.length - 1 ? item + comma : item];
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push((last === undefined ? start : ' '.repeat(start.length)) + word);
  }
  return lines;
}
