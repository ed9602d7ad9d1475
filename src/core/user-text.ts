import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { EnvironmentError, UsageError } from './errors.js';
import { shellQuoted } from './shell.js';
import { announceAccess } from './file-access.js';

const MIB = 1024 * 1024;

/** What a byte that is not UTF-8 becomes in a text. */
export const REPLACEMENT = '\ufffd';

/** A line of a user's file, and where it stands. */
export interface FileLine {
  path: string;
  line: number;
  text: string;
}

/**
 * The text of a file that a person has written or copied, which has to be UTF-8. It comes without its byte-order mark,
 * and with newlines as Unix has them.
 * @param what What the file should be, for messages: "a patroni.yml".
 * @throws UsageError `FILE_MISSING`, `FILE_TOO_LARGE` or `FILE_ENCODING`; EnvironmentError `FILE_UNREADABLE`.
 */
export async function readUserText(path: string, what: string, maxMiB = 1): Promise<string> {
  const { text, bytes } = await readProgramFile(path, what, { maxMiB });
  if (isUtf8(bytes)) return text;
  throw encodingError({ path, what, before: text.slice(0, text.indexOf(REPLACEMENT)) }, 'LATIN1');
}

/**
 * As readUserText, for the file of a program that takes any bytes but NUL: HAProxy, PgBouncer, a shell. `keepsMark` is
 * for a program that fails on the byte-order mark.
 */
export async function readProgramFile(
  path: string,
  what: string,
  { keepsMark = false, maxMiB = 1 } = {},
): Promise<{ text: string; bytes: Buffer }> {
  const bytes = await readBytes(path, what, maxMiB);
  // A script does not start with CR after its interpreter, so that one stays.
  const text = new TextDecoder('utf-8', { ignoreBOM: keepsMark })
    .decode(bytes)
    .replace(/^(#!.{0,40}sh\b.*\r(?=\n))|\r\n?/g, (_all, kept?: string) => kept ?? '\n');
  const end = text.indexOf('\0');
  if (end >= 0) throw encodingError({ path, what, before: text.slice(0, end) }, 'UTF-16');
  return { text, bytes };
}

/** Only the text of `readProgramFile`. */
export async function readProgramText(path: string, what: string, { keepsMark = false } = {}): Promise<string> {
  return (await readProgramFile(path, what, { keepsMark })).text;
}

/** The error for a file that is not UTF-8. `before` is its text up to the first wrong byte. */
export function encodingError(
  place: Record<'path' | 'what' | 'before', string>,
  likely: 'LATIN1' | 'UTF-16',
): UsageError {
  const got = likely === 'UTF-16' ? 'NUL bytes, as in UTF-16' : 'another encoding, such as Latin-1';
  const { path, what, before } = place;
  const at = `${path}:${before.split('\n').length}:${before.length - before.lastIndexOf('\n')}`;
  return new UsageError(`${at}: expected ${what} in UTF-8, got ${got}`, {
    code: 'FILE_ENCODING',
    hint: `Convert it first: iconv -f ${likely} -t UTF-8 ${shellQuoted(path)}`,
  });
}

async function readBytes(path: string, what: string, maxMiB: number): Promise<Buffer> {
  announceAccess(path, 'read');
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
