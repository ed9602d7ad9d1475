import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { REPLACEMENT } from '../../../core/user-text.js';
import { readArchiveToc } from './archive-toc.js';
import { openDump } from './dump-file.js';
import { SqlPieces, withAsciiComments, type Piece } from './sql-pieces.js';
import { isChecked, readStatement, type Use } from './statement-needs.js';

/** A use with its place: `shop.sql:12:5`, or `shop.dump (TABLE orders)`. */
export interface Need extends Omit<Use, 'index'> {
  at: string;
}

/** What a file needs of the server that it is loaded into. */
export interface DumpScan {
  /** The first place of each. */
  needs: Need[];
  /** The names of its functions, tables and collations. */
  defines: Set<string>;
  /** The major version of the server that it was dumped from, if it says so. */
  source?: { version: number; at: string };
  /** The first byte that is not in the encoding in which the server reads the file. */
  foreignByte?: { at: string; shown: string };
}

/** The first PostgreSQL whose pg_restore reads each format of archives, from 1.15 on. */
const FORMAT_SINCE: Readonly<Record<number, number>> = { 15: 16, 16: 17 };
const HEADER = /^-- Dumped from database version (\d+)/;
const SETS_ENCODING = /client_encoding|^SET\s+NAMES\b|^\\encoding\b/i;
/** The load removes the options of foreign data and the names of owners. */
const SENT_WHOLE = /^(?:CREATE(?!\s+(?:SERVER|FOREIGN)\b)|COMMENT|DO|INSERT|SELECT|UPDATE)\b/i;

/** An audit or a matrix asks for the same file many times. */
const scans = new Map<string, Promise<DumpScan>>();

/** Reads all of a script, and of an archive its table of contents. @throws as openDump */
export async function scanDump(path: string): Promise<DumpScan> {
  const { size, mtimeMs } = await stat(path);
  const key = `${size} ${mtimeMs} ${path}`;
  const scan = scans.get(key) ?? scanFile(path);
  scans.set(key, scan);
  return scan;
}

async function scanFile(path: string): Promise<DumpScan> {
  const dump = await openDump(path);
  const scanner = new Scanner();
  if (dump.format === 'sql') {
    const script = scanner.script((line, column) => `${dump.name}:${line}:${column}`);
    for await (const chunk of dump.read()) script.push(chunk.toString('latin1'));
    script.end();
    return scanner.found;
  }
  const toc = await readArchiveToc(
    dump.format === 'archive' ? dump.read() : createReadStream(join(dump.path, 'toc.dat')),
  );
  if (!toc) return scanner.found;
  const { format, server, entries } = toc;
  const since = FORMAT_SINCE[format] ?? (format > 16 ? Infinity : 0);
  scanner.found.needs.push({ kind: 'feature', name: `an archive of format 1.${format}`, since, at: dump.name });
  if (/^\d/.test(server)) scanner.found.source = { version: Number.parseInt(server), at: dump.name };
  for (const { label, sql } of entries) {
    const script = scanner.script(() => `${dump.name} (${decoded(label)})`);
    script.push(sql);
    script.end();
  }
  return scanner.found;
}

const decoded = (latin1: string): string => Buffer.from(latin1, 'latin1').toString();

/** Follows the statements of one file. */
class Scanner {
  readonly found: DumpScan = { needs: [], defines: new Set() };
  private readonly known = new Set<string>();
  /** How many of psql's \if are open. */
  private conditions = 0;
  private isUtf8 = true;

  /** Takes a script in latin1. `place` says how a line and column of it are called. */
  script(place: (line: number, column: number) => string): { push(chunk: string): void; end(): void } {
    const splitter = new SqlPieces();
    const position = new Position();
    const take = (pieces: readonly Piece[]): void => {
      for (const piece of pieces) {
        this.take(piece, (index) => place(...position.after(piece.text.slice(0, index))));
        position.advance(piece.text);
      }
    };
    return { push: (chunk) => take(splitter.push(chunk)), end: () => take(splitter.end()) };
  }

  private take(piece: Piece, placeOf: (index: number) => string): void {
    const { kind, text } = piece;
    if (kind === 'other') {
      const version = piece.spans && HEADER.exec(text)?.[1];
      if (version) this.found.source ??= { version: Number(version), at: placeOf(0) };
      return;
    }
    if (text.length < 200 && SETS_ENCODING.test(text) && !/\b(?:UTF-?8|UNICODE)\b/i.test(text)) this.isUtf8 = false;
    if (kind === 'command') {
      this.conditions += Number(/^\\if\b/.test(text)) - Number(/^\\endif\b/.test(text));
      return;
    }
    if (this.isUtf8 && this.conditions === 0 && !this.found.foreignByte) this.checkEncoding(piece, placeOf);
    const { uses, defines } = readStatement(piece);
    for (const name of defines) this.found.defines.add(name);
    for (const { index, name, ...use } of uses) {
      const isOptional = use.isOptional === true || this.conditions > 0;
      const key = `${use.kind} ${isOptional} ${name}`;
      if (!this.known.has(key)) this.found.needs.push({ ...use, name: decoded(name), isOptional, at: placeOf(index) });
      this.known.add(key);
    }
  }

  private checkEncoding(piece: Piece, placeOf: (index: number) => string): void {
    if (!/[\x80-\xff]/.test(piece.text) || !SENT_WHOLE.test(piece.text) || !isChecked(piece)) return;
    const bytes = Buffer.from(withAsciiComments(piece), 'latin1');
    if (isUtf8(bytes)) return;
    // A replacement character that the dump itself has comes back as the same bytes.
    const recoded = Buffer.from(bytes.toString());
    const differsAt = bytes.findIndex((byte, index) => byte !== recoded[index]);
    const index = recoded.lastIndexOf(REPLACEMENT, differsAt);
    this.found.foreignByte = { at: placeOf(index), shown: `the byte 0x${bytes[index]?.toString(16)}` };
  }
}

/** The line and column in a text that goes by in latin1. A column counts characters. */
class Position {
  private line = 1;
  private column = 1;

  advance(text: string): void {
    [this.line, this.column] = this.after(text);
  }

  after(text: string): [line: number, column: number] {
    let [line, start] = [this.line, 0];
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', start)) [line, start] = [line + 1, at + 1];
    const rest = text.slice(start);
    return [line, (start === 0 ? this.column : 1) + (/[\x80-\xff]/.test(rest) ? decoded(rest) : rest).length];
  }
}
