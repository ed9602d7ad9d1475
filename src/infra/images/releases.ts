import { createHash } from 'node:crypto';
import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../docker/engine.js';
import { buildImage } from './build.js';
import { imageName, tagOf } from './build-context.js';
import { ensureImages, hasImage, type ImageOptions } from './images.js';
import { trustedAuthorities } from './mirror.js';
import { RELEASE_SOURCES, DEFAULT_SUITE } from '../../core/packages.js';
import { readVersionScript, withParts } from './parts.js';
import { CONDA_VARIABLE, findCondaMirror, findPypiMirror, PYPI_VARIABLE } from './release-mirrors.js';

/**
 * Returns the name of an image that has this release in /fetched. It is fetched once, and serves every stack.
 * @throws UsageError `VERSION_REFUSED` for an unknown release; EnvironmentError as buildImage.
 */
export async function fetchRelease(
  engine: Engine,
  program: keyof typeof RELEASE_SOURCES,
  release: string,
  { log, signal }: Pick<ImageOptions, 'log' | 'signal'>,
): Promise<string> {
  const script = readVersionScript('fetch');
  const target = `release-${program}`;
  const name = imageName(target, `${release}-${tagOf(createHash('sha256').update(script).digest('hex'))}`);
  if (await hasImage(engine, name)) return name;
  const mirrors = {
    pypi: await findPypiMirror(),
    conda: program === 'postgresql' ? await findCondaMirror() : undefined,
  };
  const { names } = await ensureImages(engine, { targets: ['patroni'], log, signal });
  const context = await withParts(target, names.patroni, [
    {
      lines: [
        'RUN apt-get update && apt-get install python3-pip && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin',
        'COPY fetch mirrors.json authorities.pem /opt/versions/',
        `RUN python3 /opt/versions/fetch ${program} ${release}`,
      ],
      files: {
        fetch: script,
        'mirrors.json': JSON.stringify(mirrors),
        'authorities.pem': trustedAuthorities(process.env),
      },
    },
  ]);
  log?.(`fetching ${program} ${release} from ${RELEASE_SOURCES[program]}`);
  try {
    await buildImage(engine, { target, name, context, suite: DEFAULT_SUITE, signal });
  } catch (cause) {
    if (!(cause instanceof EnvironmentError) || cause.code !== 'IMAGE_BUILD_FAILED') throw cause;
    const hint =
      'Containers must reach PyPI, and conda-forge for PostgreSQL, through a proxy if there is one. ' +
      `${PYPI_VARIABLE} and ${CONDA_VARIABLE} name mirrors. --versions ${program}=${DEFAULT_SUITE} needs only Debian.`;
    throw new EnvironmentError(cause.message, { code: cause.code, hint, cause });
  }
  return name;
}
