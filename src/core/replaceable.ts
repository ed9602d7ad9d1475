import { existsSync, lstatSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from './errors.js';
import { shownPath } from './shown-path.js';
import { UNSTAMPED_INDEXES } from './upgrade-index.js';

/** The first line of an index, by which a later command knows it as ours. */
export const INDEX_STAMP = '<!-- patroni-chaos index: the next run or report replaces this file -->\n';

/** How to recognize each kind of file that an option names, as this release and the earlier ones write it. */
const SHAPES = {
  'JUnit file': [/^<\?xml [^>]*>\s*<testsuites name="patroni-chaos"/],
  'SARIF file': [/^\{\s*"\$schema": "[^"]*sarif[^]*"driver": \{\s*"name": "patroni-chaos"/],
  baseline: [/^\{[^]*"kind":\s*"campaign"/],
  // A scenario may have a stack file pasted into it, with its header.
  'stack file': [/^# Written by: patroni-chaos import(?![^]*\n(?:name|steps|stack):)[^]*\nchanges:/],
  index: [new RegExp(`^${RegExp.escape(INDEX_STAMP)}`), ...UNSTAMPED_INDEXES],
};
/** Where a link `latest` of ours leads: to a directory with a time and a seed in its name. */
const LINK_TARGET = /(?:^|\/)\d{8}T\d{6}Z-\d+(?:-\d+)?$/;
/** None of ours is larger. */
const MOST_BYTES = 256 * 1024 * 1024;

/**
 * Refuses to replace a file, unless it is empty or one of that kind that we have written. `option` has named it.
 * @throws UsageError `FILE_NOT_OURS`
 */
export function requireReplaceable(file: string | undefined, kind: keyof typeof SHAPES, option: string): void {
  if (file === undefined || !existsSync(file)) return;
  const found = statSync(file);
  // An index is renamed into its place, which would replace the user's link. Other kinds may go to /dev/stdout.
  const isOdd = kind === 'index' && (!lstatSync(file).isFile() || found.size === 0);
  if (!isOdd && (!found.isFile() || found.size === 0)) return;
  const text = isOdd || found.size > MOST_BYTES ? '' : readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  if (SHAPES[kind].some((shape) => shape.test(text))) return;
  refuse(file, kind, option);
}

/** The same for a link `latest` below `--out`. @throws UsageError `FILE_NOT_OURS` */
export function requireReplaceableLink(link: string): void {
  const found =
    existsSync(dirname(link)) && statSync(dirname(link)).isDirectory() && lstatSync(link, { throwIfNoEntry: false });
  if (found && !(found.isSymbolicLink() && LINK_TARGET.test(readlinkSync(link)))) refuse(link, 'link', '--out');
}

function refuse(file: string, kind: string, option: string): never {
  throw new UsageError(`${option} would replace ${shownPath(file)}, which is no ${kind} of patroni-chaos`, {
    code: 'FILE_NOT_OURS',
    hint: `Nothing was changed. Give ${option} another path, or remove that file.`,
  });
}
