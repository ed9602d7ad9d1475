import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { pack } from 'tar-fs';
import { messageOf, UsageError } from '../../../core/errors.js';
import { shownPath } from '../../../core/shown-path.js';
import { encodingError } from '../../../core/user-text.js';

/** A file of SQL or an archive of pg_dump, recognised by its content. */
export interface DumpFile {
  path: string;
  name: string;
  format: 'sql' | 'archive' | 'directory';
  /** A guess at its size in a database, with indexes. */
  expectedBytes: number;
  /** The content without gzip and byte-order mark, and a directory as tar. `onRead` gets the share read so far. */
  read(onRead?: (share: number) => void): AsyncGenerator<Buffer>;
}

const PLAIN_GROWTH = 2;
const PACKED_GROWTH = 8;

/** @throws UsageError `FILE_ENCODING` for UTF-16; `DATA_INVALID` for a file that cannot be read or unpacked, also from `read`. */
export async function openDump(path: string): Promise<DumpFile> {
  const name = shownPath(path);
  const stats = await stat(path);
  if (stats.isDirectory()) {
    let expectedBytes = 0;
    for (const file of await readdir(path))
      expectedBytes += (await stat(join(path, file))).size * (file.endsWith('.dat') ? PLAIN_GROWTH : PACKED_GROWTH);
    return {
      path,
      name,
      format: 'directory',
      expectedBytes,
      read: () => chunksOf(pack(path, { dereference: true }), name),
    };
  }
  const isGzip = (await headOf(chunksOf(createReadStream(path), name))).toString('hex', 0, 2) === '1f8b';
  const unpacked: DumpFile['read'] = async function* (onRead) {
    const file = createReadStream(path);
    for await (const chunk of chunksOf(isGzip ? pipeline(file, createGunzip(), () => undefined) : file, name)) {
      onRead?.(file.bytesRead / stats.size);
      yield chunk;
    }
  };
  const head = await headOf(unpacked());
  const isCustom = head.toString('latin1', 0, 5) === 'PGDMP';
  const isTar = head.toString('latin1', 257, 262) === 'ustar' && head.includes(0);
  const expectedBytes = stats.size * (isGzip || isCustom ? PACKED_GROWTH : PLAIN_GROWTH);
  if (isCustom || isTar) return { path, name, format: 'archive', expectedBytes, read: unpacked };
  // With a byte-order mark, or with a NUL beside each of the first letters.
  if (/^(?:fffe|feff|(?:[0-7].00){4}|(?:00[0-7].){4})/.test(head.toString('hex', 0, 8)) && head.readUInt16BE() !== 0)
    throw encodingError({ path: name, what: 'SQL', before: '' }, 'UTF-16');
  if (head.includes(0))
    throw new UsageError(`expected SQL or a pg_dump archive, got ${name}, which is neither`, { code: 'DATA_INVALID' });
  const read: DumpFile['read'] =
    head.toString('hex', 0, 3) === 'efbbbf' ? (onRead) => dropMark(unpacked(onRead)) : unpacked;
  return { path, name, format: 'sql', expectedBytes, read };
}

async function* chunksOf(stream: AsyncIterable<unknown>, name: string): AsyncGenerator<Buffer> {
  try {
    for await (const chunk of stream) yield chunk as Buffer;
  } catch (error) {
    throw new UsageError(`cannot read ${name}: ${messageOf(error)}`, { code: 'DATA_INVALID', cause: error });
  }
}

async function headOf(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  for await (const chunk of chunks) return chunk;
  return Buffer.alloc(0);
}

async function* dropMark(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const decoder = new TextDecoder();
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, { stream: true }));
}
