import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { diffLines, formatPatch, FILE_HEADERS_ONLY, type StructuredPatchHunk } from 'diff';
import type { SourceFile } from '../../cluster/source/source.js';
import { generatorOf, type Generator } from './generators.js';
import { isAnchored, listHunks } from './hunks.js';
import { isPlain } from './plain-lines.js';

interface File {
  bytes: Buffer;
  before: string;
  lines: string[];
  newline: string;
}

/** The user's files with edits, in memory only. */
export class PatchedFiles {
  private readonly files = new Map<string, File | undefined>();

  /** `texts`: by their paths, where the files are not on this machine. */
  constructor(
    private readonly texts?: ReadonlyMap<string, string>,
    private readonly sources: readonly SourceFile[] = [],
  ) {}

  /** Returns the tool that renders a configuration from this file. No patch changes such a file. */
  findRenderer(path: string): Generator | undefined {
    const { renderedBy: name, text = '' } =
      this.sources.find(
        (file) => file.renderedBy && [file, ...(file.origins ?? [])].some((one) => one.path === path),
      ) ?? {};
    return name && { name, ...generatorOf(text), isRenderer: true };
  }

  /** Applies a change, unless it fails, a tool writes the file, or the patch would show a line that may hold a secret. */
  edit(path: string, change: (lines: readonly string[]) => string[] | undefined): boolean {
    const file = this.open(path);
    const lines = file && change(file.lines);
    if (!lines) return false;
    if (!this.texts && generatorOf(file.before)) return textOf({ ...file, lines }) === file.before;
    const removed = diffLines(file.before, textOf({ ...file, lines })).filter((part) => part.removed);
    if (
      !removed.every(({ value }) =>
        value
          .replace(/\r?\n$/, '')
          .split('\n')
          .every(isPlain),
      )
    )
      return false;
    file.lines = lines;
    return true;
  }

  /** As `edit`, for files that a program reads as one text. All of them take their part of the change, or none. */
  editJoined(paths: readonly string[], change: (lines: readonly string[]) => string[] | undefined): boolean {
    const files = paths.flatMap((path) => this.open(path) ?? []);
    if (files.length < paths.length) return false;
    const before = files.map(({ lines }) => lines);
    const joined = change(before.flatMap((lines, index) => (index === 0 ? lines : [NEXT_FILE, ...lines])));
    const parts = joined?.join('\n').split(`\n${NEXT_FILE}\n`);
    if (parts && paths.every((path, index) => this.edit(path, () => parts[index]?.split('\n')))) return true;
    for (const [index, file] of files.entries()) file.lines = before[index] ?? file.lines;
    return false;
  }

  /** The file as it was; undefined if no patch can change it. */
  textOf(path: string): string | undefined {
    return this.open(path)?.before;
  }

  private open(path: string): File | undefined {
    if (this.findRenderer(path)) return undefined;
    const key = this.texts ? path : realPathOf(path);
    if (!this.files.has(key)) this.files.set(key, fileOf(this.texts ? toBytes(this.texts.get(key)) : readFile(key)));
    return this.files.get(key);
  }

  changed(): { path: string; before: string; after: string; sizeBytes: number }[] {
    return [...this.files].flatMap(([path, file]) =>
      file && textOf(file) !== file.before
        ? [{ path, before: file.before, after: textOf(file), sizeBytes: file.bytes.length }]
        : [],
    );
  }

  /** Whether the patch finds its places again after the files were edited, and cannot be applied twice. */
  isAnchored(): boolean {
    return this.changed().every(({ before, after }) => isAnchored(before, after));
  }

  /**
   * A unified diff, whose paths are relative to `directory`; null if nothing has changed.
   * That is `folder` if it holds all changed files. Each character of `text` is one byte, as in Node's `latin1`.
   */
  toPatch(folder?: string): { text: string; directory: string } | null {
    const changed = this.changed();
    if (changed.length === 0) return null;
    let directory = dirname(changed[0]?.path ?? '');
    const holdsAll = (root: string): boolean =>
      changed.every(({ path }) => !relative(root, path).startsWith(`..${sep}`));
    if (folder !== undefined && holdsAll(folder)) directory = folder;
    while (!holdsAll(directory)) directory = dirname(directory);
    const parts = changed.map(({ path, before, after }) => {
      const name = relative(directory, path);
      // `patch` takes a name with a space only before a tab, which `diff` writes only before a remark.
      const [oldHeader, newHeader] = name.includes(' ') ? ['before', 'after'] : [];
      const patch = { oldFileName: `a/${name}`, newFileName: `b/${name}`, oldHeader, newHeader };
      const own = this.files.get(path)?.bytes.toString('latin1').split('\n') ?? [];
      const heading = formatPatch({ ...patch, hunks: [] }, FILE_HEADERS_ONLY);
      const hunks = listHunks(before, after).map((hunk) => restoreBytes(hunk, own));
      return toByteString(heading) + formatPatch({ ...patch, hunks }, FILE_HEADERS_ONLY).slice(heading.length);
    });
    return { text: parts.join(''), directory };
  }
}

const toByteString = (text: string): string => Buffer.from(text).toString('latin1');
const toBytes = (text: string | undefined): Buffer | undefined => (text === undefined ? undefined : Buffer.from(text));

/**
 * Gives a hunk the bytes of the file, whose lines are `own`. Only a comment can have bytes that are not UTF-8, since
 * a patch removes only plain lines, and a new line that keeps the comment keeps these.
 */
function restoreBytes(hunk: StructuredPatchHunk, own: readonly string[]): StructuredPatchHunk {
  const removed = own.slice(hunk.oldStart - 1, hunk.oldStart - 1 + hunk.oldLines);
  const comments = removed.flatMap((line) => /#[^\r]*/.exec(line)?.[0] ?? []);
  const restoreComment = (comment: string): string => {
    const index = comments.findIndex((one) => toByteString(Buffer.from(one, 'latin1').toString()) === comment);
    return index < 0 ? comment : comments.splice(index, 1).join('');
  };
  const lines = hunk.lines.map((line) =>
    /^[- ]/.test(line) ? `${line[0]}${removed.shift()}` : toByteString(line).replace(/#[^\r]*/, restoreComment),
  );
  return { ...hunk, lines };
}

/** `patch` refuses a symbolic link, so a patch names the file behind it. */
export function realPathOf(path: string): string {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? realpathSync(path) : resolve(path);
}

const MARK = '\ufeff';
/** A comment that no file has, since `fileOf` takes none with a NUL. */
const NEXT_FILE = '#\0';

function textOf({ before, lines, newline }: File): string {
  return (before.startsWith(MARK) ? MARK : '') + lines.join(newline);
}

function readFile(path: string): Buffer | undefined {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined;
}

/** Undefined for what no patch can change: a pipe, a NUL, or mixed ends of lines. */
function fileOf(bytes: Buffer | undefined): File | undefined {
  if (bytes === undefined) return undefined;
  const before = bytes.toString();
  const newline = before.includes('\r\n') ? '\r\n' : '\n';
  const lines = before.replace(MARK, '').split(newline);
  return lines.some((line) => /[\r\n\0]/.test(line)) ? undefined : { bytes, before, lines, newline };
}
