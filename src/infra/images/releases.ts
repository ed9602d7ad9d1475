import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import type { Engine } from '../docker/engine.js';
import { buildImage } from './build.js';
import { imageName, tagOf } from './build-context.js';
import { ensureImages, hasImage, type ImageOptions } from './images.js';
import { trustedAuthorities, isPlainAddress } from './mirror.js';
import { RELEASE_SOURCES, DEFAULT_SUITE } from '../../core/packages.js';
import { readVersionScript, withParts } from './parts.js';
import { requireDebianMirror } from './reach.js';
import { timeout } from '../../core/timeouts.js';

type Environment = Readonly<Record<string, string | undefined>>;

const PYPI_VARIABLE = 'PATRONI_CHAOS_PYPI_MIRROR';
const CONDA_VARIABLE = 'PATRONI_CHAOS_CONDA_MIRROR';
/** Node is for the image of a worker, since Debian's is too old for this package. */
const SOURCES = { ...RELEASE_SOURCES, nodejs: 'conda-forge' } as const;

/** The image that `fetchRelease` builds, and the script after which it is named. */
export function describeRelease(
  program: keyof typeof SOURCES,
  release: string,
): Record<'script' | 'target' | 'name', string> {
  const script = readVersionScript('fetch');
  const target = `release-${program}`;
  const name = imageName(target, `${release}-${tagOf(createHash('sha256').update(script).digest('hex'))}`);
  return { script, target, name };
}

/**
 * Returns the name of an image that has this release in /fetched. It is fetched once, and serves every stack.
 * @throws UsageError `VERSION_REFUSED` for an unknown release; EnvironmentError as buildImage and
 *   requireDebianMirror.
 */
export async function fetchRelease(
  engine: Engine,
  program: keyof typeof SOURCES,
  release: string,
  { log, signal }: Pick<ImageOptions, 'log' | 'signal'>,
): Promise<string> {
  const { script, target, name } = describeRelease(program, release);
  if (await hasImage(engine, name)) return name;
  const mirrors = {
    pypi: await findPypiMirror(),
    conda: SOURCES[program] === 'conda-forge' ? await findCondaMirror() : undefined,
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
  log?.(`fetching ${program} ${release} from ${SOURCES[program]}`);
  await requireDebianMirror(engine, names.patroni);
  try {
    await buildImage(engine, { target, name, context, suite: DEFAULT_SUITE, signal });
  } catch (cause) {
    if (!(cause instanceof EnvironmentError) || cause.code !== 'IMAGE_BUILD_FAILED') throw cause;
    const instead = program in RELEASE_SOURCES ? ` --versions ${program}=${DEFAULT_SUITE} needs only Debian.` : '';
    const hint =
      'Containers must reach PyPI, and conda-forge for PostgreSQL or Node, through a proxy if there is one. ' +
      `${PYPI_VARIABLE} and ${CONDA_VARIABLE} name mirrors.${instead}`;
    throw new EnvironmentError(cause.message, { code: cause.code, hint, cause });
  }
  return name;
}

/** The user's index for pip, if there is one. @throws UsageError for an address with a login. */
export async function findPypiMirror(env: Environment = process.env): Promise<string | undefined> {
  return checkAddress(env[PYPI_VARIABLE] || env['PIP_INDEX_URL'] || (await askPip(env)), PYPI_VARIABLE);
}

/** The user's address of the channel conda-forge, if there is one. @throws as findPypiMirror */
export async function findCondaMirror(env: Environment = process.env): Promise<string | undefined> {
  const alias = env['CONDA_CHANNEL_ALIAS'] || (await readChannelAlias(env).catch(() => undefined));
  return checkAddress(env[CONDA_VARIABLE] || (alias && `${alias.replace(/\/+$/, '')}/conda-forge`), CONDA_VARIABLE);
}

async function askPip(env: Environment): Promise<string | undefined> {
  const options = { env, reject: false, timeout: timeout('helperContainer') };
  const { stdout, failed } = await execa('pip3', ['config', 'list'], options);
  return failed ? undefined : [...stdout.matchAll(/^(?:global|install)\.index-url='(.*)'/gm)].at(-1)?.[1];
}

async function readChannelAlias(env: Environment): Promise<string> {
  const text = await readFile(env['CONDARC'] ?? join(homedir(), '.condarc'), 'utf8');
  return z.object({ channel_alias: z.string() }).parse(parse(text)).channel_alias;
}

/** The message leaves the address out, which may hold a password. */
function checkAddress(address: string | undefined, variable: string): string | undefined {
  if (!address) return undefined;
  if (isPlainAddress(address.trim())) return address.trim();
  throw new UsageError(`expected a mirror whose address begins with http:// or https:// and has no login`, {
    hint: `A login would stay in the images. Name another address in ${variable}.`,
  });
}
