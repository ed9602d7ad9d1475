import { writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';

/** The codes of a pipe, a socket or a terminal whose other end is gone. */
const CLOSED: readonly unknown[] = ['EPIPE', 'ECONNRESET', 'EIO'];

/**
 * Keeps a failed write from ending the process, which may have faults to heal. Returns a function that waits until all
 * output is written, and gives the first error. A reader that has left, such as `head`, is no error.
 */
export function watchWrites(stream: Writable & { fd: number }): () => Promise<Error | undefined> {
  const { fd } = stream;
  const isFile = !(stream instanceof Socket);
  let failure: Error | undefined;
  const note = (error?: NodeJS.ErrnoException | null): void => {
    if (error && (isFile || !CLOSED.includes(error.code))) failure ??= error;
  };
  stream.on('error', note);
  if (isFile) {
    // Node's own stream takes a short write for a whole one, and that is how a disk fills up.
    stream._write = (chunk: Buffer, _encoding, done) => {
      try {
        writeFileSync(fd, chunk);
      } catch (error) {
        note(error as Error);
      }
      done();
    };
  }
  return () => new Promise((resolve) => stream.write('', () => resolve(failure)));
}
