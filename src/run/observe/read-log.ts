import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { wallMsOf } from '../../infra/docker/container-log.js';

/**
 * Reads the growing file of a LogObserver, from a time by the node's clock. Each call of the result gives the whole
 * lines that are new, without their timestamps.
 */
export function logReader(file: string, sinceWallMs: number): () => Promise<string[]> {
  let start = 0;
  return async () => {
    const bytes = await buffer(createReadStream(file, { start }));
    const length = bytes.lastIndexOf('\n') + 1;
    start += length;
    const lines = bytes.toString('utf8', 0, length).split('\n');
    return lines.filter((line) => wallMsOf(line) >= sinceWallMs).map((line) => line.slice(line.indexOf(' ') + 1));
  };
}
