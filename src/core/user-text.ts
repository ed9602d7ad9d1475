import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { EnvironmentError, UsageError } from './errors.js';

const MIB = 1024 * 1024;

const UTF_16 = [
  { mark: [0xff, 0xfe], encoding: 'utf-16le' },
  { mark: [0xfe, 0xff], encoding: 'utf-16be' },
];

/** In bytes that were read as latin1: a character of UTF-8 beyond ASCII (RFC 3629), or else one byte that is none. */
const BEYOND_ASCII =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|[\x80-\xff]/g;
/** A byte that is not UTF-8 is kept as the lone surrogate of this code plus its value, as Python does (PEP 383). */
const ESCAPE = 0xdc00;
/** A line of a user's file, and where it stands. */
export interface FileLine {
  path: string;
  line: number;
  text: string;
}

const ESCAPED = /[\udc80-\udcff]/gu;

/** Bytes as text from which `encodeLossless` makes the same bytes, whatever their encoding. */
export function decodeLossless(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes
    .toString('latin1')
    .replace(BEYOND_ASCII, (one) =>
      one.length === 1 ? String.fromCharCode(ESCAPE + one.charCodeAt(0)) : Buffer.from(one, 'latin1').toString(),
    );
}

export function encodeLossless(text: string): Buffer {
  const parts = text.split(/([\udc80-\udcff])/u);
  return Buffer.concat(
    parts.map((part, index) => (index % 2 ? Buffer.of(part.charCodeAt(0) - ESCAPE) : Buffer.from(part))),
  );
}

/** The text of `decodeLossless` with its other bytes read as Latin-1. */
export function withLatin1(text: string): string {
  return text.replace(ESCAPED, (one) => String.fromCharCode(one.charCodeAt(0) - ESCAPE));
}

/** The first byte that is not UTF-8 in a text of `decodeLossless`, and how messages call it. */
export function firstForeignByte(text: string): { index: number; shown: string } | null {
  const index = text.search(ESCAPED);
  if (index < 0) return null;
  const code = text.charCodeAt(index) - ESCAPE;
  const letter = code > 0xa0 ? ` (${String.fromCharCode(code)} in Latin-1)` : '';
  return { index, shown: `the byte 0x${code.toString(16)}${letter}` };
}

/**
 * The text of a file that a person has written or copied, in UTF-8 or in marked UTF-16. It comes without its byte-order
 * mark, and with newlines as Unix has them.
 * @param what What the file should be, for messages: "a patroni.yml".
 * @throws UsageError `FILE_MISSING`, `FILE_TOO_LARGE` or `FILE_ENCODING`; EnvironmentError `FILE_UNREADABLE`.
 */
export async function readUserText(path: string, what: string, maxMiB = 1): Promise<string> {
  const text = await readText(path, what, maxMiB);
  const foreign = firstForeignByte(text);
  if (foreign) throw encodingError({ path, what, before: text.slice(0, foreign.index) }, foreign.shown, 'LATIN1');
  return text;
}

/**
 * As readUserText, for the file of a program that takes any bytes: HAProxy, PgBouncer, a shell. Those that are not UTF-8
 * are read as Latin-1. `keepsMark` is for a program that fails on the byte-order mark of UTF-8.
 */
export async function readUserTextOrLatin1(path: string, what: string, { keepsMark = false } = {}): Promise<string> {
  return withLatin1(await readText(path, what, 1, keepsMark));
}

async function readText(path: string, what: string, maxMiB: number, keepsMark = false): Promise<string> {
  const bytes = await readBytes(path, what, maxMiB);
  const marked = UTF_16.find(({ mark }) => mark.every((byte, index) => bytes[index] === byte));
  const decoded = marked ? new TextDecoder(marked.encoding).decode(bytes) : decodeLossless(bytes);
  // A script does not start with CR after its interpreter, so that one stays.
  const text = (keepsMark ? decoded : decoded.replace(/^\ufeff/, '')).replace(
    /^(#!.{0,40}sh\b.*\r(?=\n))|\r\n?/g,
    (_all, kept?: string) => kept ?? '\n',
  );
  const end = text.search(marked ? /[\0\ufffd]/ : /\0/);
  if (end >= 0) throw encodingError({ path, what, before: text.slice(0, end) }, 'another encoding', 'UTF-16LE');
  return text;
}

function encodingError(place: Record<'path' | 'what' | 'before', string>, got: string, likely: string): UsageError {
  const { path, what, before } = place;
  const at = `${path}:${before.split('\n').length}:${before.length - before.lastIndexOf('\n')}`;
  return new UsageError(`${at}: expected ${what} in UTF-8, got ${got}`, {
    code: 'FILE_ENCODING',
    hint: `Convert it first: iconv -f ${likely} -t UTF-8 ${path}`,
  });
}

async function readBytes(path: string, what: string, maxMiB: number): Promise<Buffer> {
  // Reads one byte past the limit and no more: a pipe has no size to ask for.
  const bytes = await buffer(createReadStream(path, { end: maxMiB * MIB })).catch((error: unknown) => {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    const missing = { ENOENT: 'not there', EISDIR: 'a folder' }[code];
    if (missing !== undefined)
      throw new UsageError(`expected ${what}, got ${path}, which is ${missing}`, {
        code: 'FILE_MISSING',
        cause: error,
      });
    throw new EnvironmentError(`cannot read ${path}: ${code}`, { code: 'FILE_UNREADABLE', cause: error });
  });
  if (bytes.length > maxMiB * MIB)
    throw new UsageError(`${path}:1:1: expected ${what} of at most ${maxMiB} MiB, got a larger file`, {
      code: 'FILE_TOO_LARGE',
    });
  return bytes;
}
