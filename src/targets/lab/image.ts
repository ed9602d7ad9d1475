import { join } from 'node:path';
import { withLock } from '../../core/machine-lock.js';
import { composeDirectory } from '../../core/paths.js';
import type { Engine } from '../../infra/docker/engine.js';
import { archiveOf } from '../../infra/images/archive.js';
import { contentHash, contextFiles, imageName, tagOf } from '../../infra/images/build-context.js';
import { buildImage } from '../../infra/images/build.js';
import { hasImage } from '../../infra/images/images.js';
import { DEFAULT_SUITE } from '../../infra/images/packages.js';

export interface LabProgress {
  log: (line: string) => void;
  signal: AbortSignal;
}

/** The folder with the Dockerfile and the compose file of the lab. */
export function labSource(): string {
  return join(composeDirectory(), 'lab');
}

/**
 * The name of the hosts' image; builds it if it is missing.
 * @throws EnvironmentError `IMAGE_BUILD_FAILED` or `DISK_FULL`.
 */
export async function ensureLabImage(engine: Engine, { log, signal }: LabProgress): Promise<string> {
  const folder = labSource();
  const name = imageName('lab', tagOf(contentHash(folder)));
  const build = async (): Promise<void> => {
    if (await hasImage(engine, name)) return;
    const context = await archiveOf({ folder, paths: contextFiles(folder) });
    await buildImage(engine, { target: 'lab', name, context, suite: DEFAULT_SUITE, log, signal });
  };
  await withLock('lab-image', () => log('another process builds the image of the lab; waiting for it'), build);
  return name;
}
