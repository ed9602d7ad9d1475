import { join } from 'node:path';
import { withLock } from '../../core/machine-lock.js';
import { composeDirectory } from '../../core/paths.js';
import type { Engine } from '../../infra/docker/engine.js';
import { contentHash, contextFiles, imageName, tagOf } from '../../infra/images/build-context.js';
import { buildImage } from '../../infra/images/build.js';
import { hasImage } from '../../infra/images/images.js';
import { contextOnDebian } from '../../infra/images/mirror.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { DEFAULT_SHAPE } from './shapes.js';

export interface LabProgress {
  log: (line: string) => void;
  signal: AbortSignal;
}

/** The folder with the Dockerfile and the compose file of a shape. */
export function labSource(shape: string): string {
  return join(composeDirectory(), 'labs', shape);
}

/**
 * The name of the hosts' image; builds it if it is missing.
 * @throws EnvironmentError `IMAGE_BUILD_FAILED` or `DISK_FULL`.
 */
export async function ensureLabImage(engine: Engine, shape: string, progress: LabProgress): Promise<string> {
  const { log, signal } = progress;
  const folder = labSource(shape);
  const base = shape === DEFAULT_SHAPE ? undefined : await ensureLabImage(engine, DEFAULT_SHAPE, progress);
  const name = imageName(base ? `lab-${shape}` : 'lab', tagOf(contentHash(folder, base)));
  const variables: Record<string, string> = base ? { LAB: base } : {};
  const build = async (): Promise<void> => {
    if (await hasImage(engine, name)) return;
    const context = await contextOnDebian({ folder, paths: contextFiles(folder) });
    await buildImage(engine, { target: 'lab', name, context, suite: DEFAULT_SUITE, variables, log, signal });
  };
  await withLock('lab-image', () => log('another process builds the image of the lab; waiting for it'), build);
  return name;
}
