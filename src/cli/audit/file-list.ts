import { KIND_NAMES, type FileList, type TakenFile } from '../../targets/import/folder/file-list.js';
import { grouped } from '../../verdict/judge/events/grouped.js';
import { formatCount } from '../../verdict/report/format.js';
import { terminalWidth } from '../run/screen.js';

/** Of the files that were left for one reason. */
const MOST_SHOWN = 3;
const NAME_WIDTH = 13;

/** Says on stderr what became of the files of a folder, before a reader can refuse one. */
export function printFileList(files: FileList, verbose = false): void {
  process.stderr.write(formatFileList(files, terminalWidth(process.stderr), verbose));
}

export function formatFileList({ taken, left, others }: FileList, width: number, verbose = false): string {
  const ofKinds = [...grouped(taken, ({ kind }) => kind)].flatMap(([kind, own]) =>
    fill(`  ${(kind === 'stack' ? 'stack file' : KIND_NAMES[kind]).padEnd(NAME_WIDTH)}`, own.map(describeTaken), width),
  );
  const ofReasons = [...grouped(left, ({ why }) => why)].flatMap(([why, own]) => {
    const shown = verbose || own.length <= MOST_SHOWN + 1 ? own : own.slice(0, MOST_SHOWN);
    const more = own.length > shown.length ? [`and ${own.length - shown.length} more`] : [];
    return [
      ...fill('  ', `${why}:`.split(' '), width, ''),
      ...fill('    ', [...shown.map(({ path }) => path), ...more], width),
    ];
  });
  const unrelated = others > 0 ? [`  ${formatCount(others, 'other file')}`] : [];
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
