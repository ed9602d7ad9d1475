import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-fs';
import { contextMode } from './build-context.js';

/** Files of a folder, by their paths below it, and files that are on no disk, by name. */
export interface Archived {
  folder: string;
  paths: readonly string[];
  made?: Readonly<Record<string, string | Buffer>>;
}

/**
 * A tar archive of these files; the same content gives the same bytes. Packed in memory: it is small, and a file that
 * cannot be read fails here instead of as an unhandled error of a stream.
 */
export async function archiveOf({ folder, paths, made = {} }: Archived): Promise<Buffer> {
  const tar = pack(folder, {
    entries: [...paths].sort(),
    map: (header) => ({ ...header, mode: contextMode(header.mode), mtime: new Date(0), uid: 0, gid: 0 }),
    finalize: false,
    finish: (packing) => {
      for (const [name, content] of Object.entries(made)) packing.entry({ name, mtime: new Date(0) }, content);
      packing.finalize();
    },
  });
  return buffer(tar as AsyncIterable<Buffer>);
}
