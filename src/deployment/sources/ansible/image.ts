import { join } from 'node:path';
import { withLock } from '../../../core/machine-lock.js';
import { composeDirectory } from '../../../core/paths.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { contentHash, contextFiles, imageName, tagOf } from '../../../infra/images/build-context.js';
import { buildImage } from '../../../infra/images/build.js';
import { hasImage } from '../../../infra/images/images.js';
import { contextOnDebian } from '../../../infra/images/mirror.js';
import { DEFAULT_SUITE } from '../../../core/packages.js';
import { ensureBaseImage } from '../../../infra/setup/base-image.js';
import { readHost } from '../../../infra/setup/host.js';

/** Returns the name of the image with ansible-core, and builds it if it is missing. @throws as buildImage */
export async function ensureAnsibleImage(engine: Engine, log: (line: string) => void): Promise<string> {
  const folder = join(composeDirectory(), 'ansible');
  const name = imageName('ansible', tagOf(contentHash(folder)));
  const build = async (): Promise<void> => {
    if (await hasImage(engine, name)) return;
    await ensureBaseImage(engine, readHost(), { info: log });
    const context = await contextOnDebian({ folder, paths: contextFiles(folder) });
    await buildImage(engine, { target: 'ansible', name, context, suite: DEFAULT_SUITE, log });
  };
  if (!(await hasImage(engine, name)))
    await withLock('ansible-image', () => log('another process builds the image of Ansible; waiting for it'), build);
  return name;
}
