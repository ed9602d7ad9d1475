import { basename, dirname } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import type { FileLine } from '../../../core/user-text.js';
import { AMBIGUOUS, type Found, type Leave } from './file-list.js';

/** The configuration of one running program. */
export interface Instance {
  files: Found[];
  /** What its files say, without comments, spacing, and what each host has to itself, such as its address. */
  lines: FileLine[];
}

/** A program of which an audit reads one configuration. */
interface Program {
  usualName: string;
  option: string;
}

/**
 * The instance to read, and those that say the same. One that differs is left only if it lies beside the file of the
 * usual name, as haproxy-old.cfg does. @throws UsageError for any other: its mistakes would pass unseen.
 */
export function oneOfCopies(
  instances: readonly Instance[],
  { usualName, option }: Program,
  leave: Leave,
): { chosen: Found[]; copies: { path: string; copyOf: string }[] } {
  const pathOf = ({ files }: Instance): string => files[0]?.path ?? '';
  const isUsual = (one: Instance): boolean => basename(pathOf(one)) === usualName;
  const chosen = instances.find(isUsual) ?? instances[0];
  if (!chosen) return { chosen: [], copies: [] };
  const copies: { path: string; copyOf: string }[] = [];
  for (const other of instances.filter((one) => one !== chosen)) {
    const own = other.files.filter((file) => !chosen.files.includes(file));
    const longer = other.lines.length > chosen.lines.length ? other : chosen;
    const index = longer.lines.findIndex((_line, at) => chosen.lines[at]?.text !== other.lines[at]?.text);
    const isBeside = (one: Instance): boolean => isUsual(one) && dirname(pathOf(one)) === dirname(pathOf(other));
    const originalOf = (file: Found): string => chosen.files[other.files.indexOf(file)]?.path ?? pathOf(chosen);
    if (index < 0) copies.push(...own.map((file) => ({ path: file.path, copyOf: originalOf(file) })));
    else if (!isUsual(other) && instances.some(isBeside))
      for (const file of own) leave(file, `it differs from ${pathOf(chosen)}; ${option} chooses it instead`);
    else {
      const [ours, theirs] = [chosen, other].map((one) => {
        const { path = pathOf(one), line = 1 } = one.lines[index] ?? one.lines.at(-1) ?? {};
        return `${path}:${line}`;
      });
      throw new UsageError(`${theirs}:1: expected a copy of ${ours}, got other settings`, {
        ...AMBIGUOUS,
        hint: `Make them the same, or take one at a time: add ${option} FILE.`,
      });
    }
  }
  return { chosen: chosen.files, copies };
}

/** The lines of a file for which `gist` returns a text. */
export function linesOf({ path, text }: Pick<Found, 'path' | 'text'>, gist: (line: string) => string): FileLine[] {
  return text
    .split('\n')
    .flatMap((line, index) => (gist(line) === '' ? [] : { path, line: index + 1, text: gist(line) }));
}
