import { basename, resolve } from 'node:path';
import type { Change } from '../../../cluster/topology/changes.js';
import { formatList } from '../../../core/words.js';
import type { Doubt, FileList, Leave, TakenFile } from './file-list.js';

export type LeftFile = FileList['left'][number] & {
  /** The question that it raises, as a difference of the twin. */
  doubts: Change[];
};

/** What becomes of each file that we recognise: it is taken, or it is left with a reason and perhaps a question. */
export class Ledger {
  readonly taken: TakenFile[] = [];
  private readonly takenPaths = new Set<string>();
  private readonly notes = new Map<string, LeftFile>();

  /** The first reason stands, unless only a later one raises a doubt. */
  readonly leave: Leave = ({ path }, why, doubt) =>
    this.note({ path, why, doubts: doubt ? [describeUnread(path, why, doubt)] : [] });

  note(file: LeftFile): void {
    const earlier = this.notes.get(resolve(file.path));
    if (!earlier || (earlier.doubts.length === 0 && file.doubts.length > 0)) this.notes.set(resolve(file.path), file);
  }

  /** A file that was left is taken all the same, if another one includes it or an option names it. */
  take(files: readonly TakenFile[]): void {
    this.taken.push(...files);
    for (const { path } of files) this.takenPaths.add(resolve(path));
  }

  isTaken({ path }: { path: string }): boolean {
    return this.takenPaths.has(resolve(path));
  }

  has(file: { path: string }): boolean {
    return this.isTaken(file) || this.notes.has(resolve(file.path));
  }

  get left(): LeftFile[] {
    return [...this.notes.values()].filter((file) => !this.isTaken(file));
  }
}

export function describeUnread(path: string, why: string, doubt: Doubt): Change {
  const name = basename(path);
  return { at: `${path}:1`, was: name, why: `not read: ${why}`, kind: 'unread', name, ...doubt };
}

export function describeUnused({ path, why }: FileList['left'][number]): Change {
  return { at: path, was: 'the whole file', why: `left out: ${why}`, kind: 'unused' };
}

/** The report names them all. */
const MOST_NAMED = 3;

/** Returns one line for each reason for which files are not used. */
export function summarizeUnused(files: FileList['left']): string[] {
  return [...Map.groupBy(files, ({ why }) => why)].map(([why, same]) => {
    const paths = same.map(({ path }) => path);
    const named =
      paths.length > MOST_NAMED + 1 ? [...paths.slice(0, MOST_NAMED), `${paths.length - MOST_NAMED} more`] : paths;
    // The name of a file may hold an escape sequence.
    return `Not used: ${formatList(named)} (${why})`.replaceAll(/\p{Cc}/gu, '?');
  });
}
