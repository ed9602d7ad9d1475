import { createWriteStream, existsSync, writeFileSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { finished } from 'node:stream/promises';
import { EnvironmentError, messageOf } from './errors.js';
import { escapeReordering } from './reordering.js';
import { hideKnown } from './secrets/known.js';

/** The one writer of all that may be published: the files below `--out`, and the messages of a command. */

/** A file that grows while a run lasts. */
export interface OutputStream {
  /** Takes whole lines, since a secret is not recognized in two halves. */
  write(lines: string): void;
  /** Resolves once all is on disk, or the stream has reported its error. */
  close(): Promise<void>;
}

/** Returns a text as it may leave the process. */
export function maskOutgoing(text: string): string {
  return escapeReordering(hideKnown(text));
}

/** @throws EnvironmentError `REPORT_WRITE` */
export function write(file: string, text: string): Promise<void> {
  return orRefuse(file, () => writeFile(file, maskOutgoing(text)));
}

function maskBytes(bytes: Buffer): Buffer | string {
  const masked = hideKnown(bytes.toString());
  return masked === bytes.toString() ? bytes : masked;
}

/** Replaces a file atomically. Bytes, as those of a patch, keep their encoding. @throws EnvironmentError `REPORT_WRITE` */
export async function writeWhole(path: string, text: string | Buffer): Promise<void> {
  const fresh = `${path}.${process.pid}`;
  const masked = typeof text === 'string' ? maskOutgoing(text) : maskBytes(text);
  try {
    await orRefuse(path, () => writeFile(fresh, masked).then(() => rename(fresh, path)));
  } catch (error) {
    // A full disk leaves an empty file.
    if (existsSync(fresh)) await rm(fresh);
    throw error;
  }
}

/** Adds whole lines to a file at once. @throws EnvironmentError `REPORT_WRITE` */
export function append(file: string, lines: string): void {
  writeNow(file, lines, 'a');
}

/** As `write`, for a caller that cannot wait. `flag` is that of `fs.open`. */
export function writeNow(file: string, text: string, flag = 'w'): void {
  try {
    writeFileSync(file, maskOutgoing(text), { flag });
  } catch (error) {
    throw describeFailure(file, error);
  }
}

/** `flags` are those of `fs.open`. */
export function openOutput(file: string, onError: (error: Error) => void, flags = 'w'): OutputStream {
  const stream = createWriteStream(file, { flags }).on('error', onError);
  return {
    write: (lines) => {
      if (stream.writable) stream.write(maskOutgoing(lines));
    },
    close: () => finished(stream.end()).catch(() => undefined),
  };
}

/** @throws EnvironmentError `REPORT_WRITE`, which names `file`, if the work fails. */
export async function orRefuse(file: string, work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
  } catch (error) {
    throw describeFailure(file, error);
  }
}

function describeFailure(file: string, error: unknown): EnvironmentError {
  const message = `cannot write ${file}: ${messageOf(error)}`;
  return new EnvironmentError(message, { code: 'REPORT_WRITE', cause: error, hint: 'Is the disk full?' });
}
