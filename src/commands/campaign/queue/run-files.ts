import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { extract, pack } from 'tar-fs';

/** A run directory as one compressed archive. */
export async function packRun(directory: string): Promise<Buffer> {
  return buffer(pack(directory).pipe(createGzip()));
}

/** @throws the error of an archive that is cut off, or of a disk that is full. */
export async function unpackRun(files: Buffer, directory: string): Promise<void> {
  await pipeline(Readable.from([files]), createGunzip(), extract(directory));
}
