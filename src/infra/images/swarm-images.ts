import { createHash } from 'node:crypto';
import type { Engine } from '../docker/engine.js';
import { buildImage } from './build.js';
import { imageName, tagOf } from './build-context.js';
import { ensureImages, hasImage, type ImageOptions } from './images.js';
import { packInstalled } from './installed-package.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { requiredNodeMajor } from '../../core/paths.js';
import { withParts, type ImagePart } from './parts.js';
import { describeRelease, fetchRelease } from './releases.js';

type Progress = Pick<ImageOptions, 'log' | 'signal'>;

/** `fetch` provides the images that the lines copy from. An engine that has the result needs none of them. */
type Addition = ImagePart & { fetch?: () => Promise<unknown> };

const install = (packages: string) =>
  `RUN apt-get update && apt-get install ${packages} && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin`;

/**
 * The image of a worker: this package as it is installed here, with Node and the programs that it calls. Its name
 * changes with its content. Builds it if it is missing.
 * @throws EnvironmentError as ensureImages and fetchRelease
 */
export async function ensureWorkerImage(engine: Engine, progress: Progress = {}): Promise<string> {
  const { archive, main } = await packInstalled();
  const node = requiredNodeMajor();
  const folder = '/opt/patroni-chaos';
  return ensureOnTools(engine, 'worker', progress, {
    fetch: () => fetchRelease(engine, 'nodejs', node, progress),
    lines: [
      install('docker-cli docker-compose'),
      `COPY --from=${describeRelease('nodejs', node).name} /fetched/ /opt/`,
      'RUN ln -s /opt/node/bin/node /usr/local/bin/',
      `ADD package.tar ${folder}/`,
      `ENTRYPOINT ["node", "${folder}/${main}"]`,
    ],
    files: { 'package.tar': archive },
  });
}

/** The image of an engine in a container. @throws EnvironmentError as ensureImages */
export function ensureEngineImage(engine: Engine, progress: Progress = {}): Promise<string> {
  return ensureOnTools(engine, 'engine', progress, { lines: [install('docker.io')] });
}

/** An image on top of `tools`, named after its content. */
async function ensureOnTools(engine: Engine, target: string, progress: Progress, part: Addition): Promise<string> {
  const { names } = await ensureImages(engine, { targets: ['tools'], ...progress });
  const context = await withParts(target, names.tools, [part]);
  const name = imageName(target, tagOf(createHash('sha256').update(context).digest('hex')));
  if (await hasImage(engine, name)) return name;
  await part.fetch?.();
  await buildImage(engine, { target, name, context, suite: DEFAULT_SUITE, ...progress });
  return name;
}
