import {
  appendFileSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { stateDirectory } from '../../core/paths.js';
import { isOnEngine } from '../../infra/remote/remote.js';
import type { StoredUndo } from './undo/define-undo.js';
import { upgradeJournal } from './upgrade-journal.js';

interface Opened {
  open: number;
  record: StoredUndo;
}
interface Closed {
  close: number;
}
interface Up {
  up: true;
  /** For helper containers. */
  toolsImage?: string | undefined;
}
interface Tools {
  toolsImage: string;
}
interface On {
  engine: string;
}
export type Entry = Opened | Closed | Up | Tools | On;

/**
 * The injections that are not yet undone, written to disk before the cluster is touched. One file a run, outside the
 * run directory, so that `heal` finds it whatever --out was.
 */
export class Journal {
  private readonly file: string;
  private readonly fd: number;
  private next = 1;
  private readonly unclosed = new Set<number>();

  /** `engine` is the place of the engine (docker/engine.ts): containers are known to their own one only. */
  constructor(runId: string, engine?: string) {
    mkdirSync(journalDirectory(), { recursive: true });
    this.file = fileOf(runId);
    // Readable by its owner only: a record may hold a password.
    this.fd = openSync(this.file, 'a', 0o600);
    if (engine !== undefined) this.append({ engine });
  }

  /**
   * Records that the stack is up. If a process dies before that, the engine may still be creating containers for it.
   */
  stackIsUp(toolsImage?: string): void {
    this.append({ up: true, toolsImage });
  }

  /** Records an injection that is about to be made. On disk when this returns. Returns its number. */
  open(record: StoredUndo): number {
    const number = this.next++;
    this.unclosed.add(number);
    this.append({ open: number, record });
    return number;
  }

  /** Replaces the record of an open injection, since an upgrade has given its node another container. */
  replace(number: number, record: StoredUndo): void {
    this.append({ open: number, record });
  }

  /** Records that an injection has been undone. */
  close(number: number): void {
    this.append({ close: number });
    this.unclosed.delete(number);
  }

  /**
   * Ends the journal of a run on a cluster that outlives it. Deletes it if every fault is undone. Otherwise it stays
   * for `heal`, with the entry `last` still open: that one marks it as the journal of a user's own project.
   */
  end(last?: number): void {
    if ([...this.unclosed].every((number) => number === last)) this.discard();
    else closeSync(this.fd);
  }

  /** Deletes the journal. The run is over and its resources are gone, so nothing is left to undo. */
  discard(): void {
    closeSync(this.fd);
    rmSync(this.file, { force: true });
  }

  private append(entry: Entry): void {
    appendFileSync(this.fd, `${JSON.stringify(entry)}\n`);
    fsyncSync(this.fd);
  }
}

/** What a journal on disk says. */
export interface StoredJournal {
  runId: string;
  /** Those that are open, newest first. */
  records: StoredUndo[];
  isUp: boolean;
  /** Its run had no engine. No engine can tell whether its faults are gone, so only their undo ends it. */
  isOfHosts?: true;
  toolsImage?: string | undefined;
}

/**
 * The open entries of all journals, newest first, and whether their stacks ever came up. With the place of an engine,
 * those of runs on other engines and on hosts are left out.
 */
export function openEntries(engine?: string): StoredJournal[] {
  if (!existsSync(journalDirectory())) return [];
  return readdirSync(journalDirectory())
    .filter((name) => name.endsWith('.ndjson'))
    .flatMap((name) => {
      const text = textOf(join(journalDirectory(), name));
      if (text === null) return [];
      const entries = entriesOf(text);
      const isElsewhere = entries.some((entry) => 'engine' in entry && entry.engine !== engine);
      const isOfHosts = entries.some(isOnHost) && !entries.some((entry) => 'engine' in entry);
      if (engine !== undefined && (isElsewhere || isOfHosts)) return [];
      const isUp = entries.some((entry) => 'up' in entry);
      const runId = name.slice(0, -'.ndjson'.length);
      const toolsImage = entries.find((entry): entry is Up | Tools => 'toolsImage' in entry)?.toolsImage;
      return [{ runId, records: recordsOf(text), isUp, toolsImage, ...(isOfHosts && { isOfHosts }) }];
    });
}

function isOnHost(entry: Entry): boolean {
  return 'record' in entry && !isOnEngine(entry.record.ref);
}

/** Returns null if another process has just removed the file: its run has nothing left to undo. */
function textOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Deletes the journal of a run whose entries are all undone, or whose containers are gone. */
export function forgetJournal(runId: string): void {
  rmSync(fileOf(runId), { force: true });
}

/** Closes the entry with that mark, in whichever journal. A heal that fails on another entry then does not repeat it. */
export function closeMarked(mark: string): void {
  for (const { runId } of openEntries()) {
    for (const entry of entriesOf(textOf(fileOf(runId)) ?? '')) {
      if (!('open' in entry && 'mark' in entry.record && entry.record.mark === mark)) continue;
      // The last line of a killed run may lack its end.
      appendFileSync(fileOf(runId), `\n${JSON.stringify({ close: entry.open })}\n`);
    }
  }
}

/** The open records in the text of a journal. A truncated last line was not yet acted upon. */
export function recordsOf(text: string): StoredUndo[] {
  const open = new Map<number, StoredUndo>();
  for (const entry of entriesOf(text)) {
    if ('open' in entry) open.set(entry.open, entry.record);
    else if ('close' in entry) open.delete(entry.close);
  }
  return [...open.values()].reverse();
}

function entriesOf(text: string): Entry[] {
  return upgradeJournal(text.split('\n').flatMap((line) => parse(line) ?? []));
}

function parse(line: string): Entry | null {
  try {
    return JSON.parse(line) as Entry;
  } catch {
    return null;
  }
}

function journalDirectory(): string {
  return join(stateDirectory(), 'journal');
}

function fileOf(runId: string): string {
  return join(journalDirectory(), `${runId}.ndjson`);
}
