import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { EnvironmentError, UsageError } from './errors.js';

const MIB = 1024 * 1024;

const UTF_16 = [
  { mark: [0xff, 0xfe], encoding: 'utf-16le' },
  { mark: [0xfe, 0xff], encoding: 'utf-16be' },
];

/**
 * The text of a file that a person has written or copied, in UTF-8 or in marked UTF-16. It comes without its byte-order
 * mark, and with newlines as Unix has them.
 * @param what What the file should be, for messages: "a haproxy.cfg".
 * @throws UsageError `FILE_MISSING`, `FILE_TOO_LARGE` or `FILE_ENCODING`; EnvironmentError `FILE_UNREADABLE`.
 */
export async function readUserText(path: string, what: string, maxMiB = 1): Promise<string> {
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
  const marked = UTF_16.find(({ mark }) => mark.every((byte, index) => bytes[index] === byte));
  try {
    const text = new TextDecoder(marked?.encoding ?? 'utf-8', { fatal: true }).decode(bytes);
    if (text.includes('\0')) throw new Error('NUL');
    return text.replace(/\r\n?/g, '\n');
  } catch (error) {
    throw new UsageError(`expected ${what} in UTF-8, got another encoding: ${path}`, {
      code: 'FILE_ENCODING',
      cause: error,
      hint: `Convert it first: iconv -f LATIN1 -t UTF-8 ${path}`,
    });
  }
}
