import { createWriteStream, existsSync, writeFileSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { finished } from 'node:stream/promises';
import { EnvironmentError, messageOf } from './errors.js';
import { escapeReordering } from './reordering.js';

/** The one writer of the files below `--out`. It masks nothing: a field is masked before it is formatted. */

/** A file that grows while a run lasts. */
export interface OutputStream {
  write(lines: string): void;
  /** Resolves once all is on disk, or the stream has reported its error. */
  close(): Promise<void>;
}

/** @throws EnvironmentError `REPORT_WRITE` */
export function write(file: string, text: string): Promise<void> {
  return orRefuse(file, () => writeFile(file, escapeReordering(text)));
}

/** Replaces a file atomically. Bytes, as those of a patch, keep their encoding. @throws EnvironmentError `REPORT_WRITE` */
export async function writeWhole(path: string, text: string | Buffer): Promise<void> {
  const fresh = `${path}.${process.pid}`;
  const content = typeof text === 'string' ? escapeReordering(text) : text;
  try {
    await orRefuse(path, () => writeFile(fresh, content).then(() => rename(fresh, path)));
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
    writeFileSync(file, escapeReordering(text), { flag });
  } catch (error) {
    throw describeFailure(file, error);
  }
}

/** `flags` are those of `fs.open`. */
export function openOutput(file: string, onError: (error: Error) => void, flags = 'w'): OutputStream {
  const stream = createWriteStream(file, { flags }).on('error', onError);
  return {
    write: (lines) => {
      if (stream.writable) stream.write(escapeReordering(lines));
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
