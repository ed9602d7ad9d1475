import { Readable } from 'node:stream';
import { EnvironmentError } from '../../core/errors.js';
import { IMAGE_LABEL } from '../images/build-context.js';
import type { Engine } from '../docker/engine.js';
import { diskFullError, describeError } from '../docker/engine-errors.js';
import { findRegistryLogin } from '../docker/registry-login.js';
import { DEFAULT_SUITE, type Suite } from '../../core/packages.js';
import type { Host } from './host.js';
import { hasImage } from '../images/images.js';
import { makeBaseArchive } from './base-archive.js';
import type { EarlyArchive } from './early-archive.js';
import { followProgress } from '../images/progress.js';
import { lastOutputLines } from '../../core/programs.js';

/** A pull that produces no output for this long is given up. */
const PULL_SILENCE_MS = 30_000;

/** The image that compose/images/Dockerfile builds on. */
export function baseImageName(suite: Suite = DEFAULT_SUITE): string {
  return `debian:${suite}-slim`;
}

export interface BaseImageOptions {
  suite?: Suite;
  /** Name to give the image. Default: the one that the Dockerfile expects. */
  name?: string;
  info?: (line: string) => void;
  signal?: AbortSignal | undefined;
  /** The files of the image, if they are already being made. */
  early?: EarlyArchive | undefined;
  /** Only set-up may install mmdebstrap on the machine. */
  isSetup?: boolean;
}

/**
 * Makes sure that the base image exists: present, pulled, or made of Debian packages. Returns which of these.
 * @throws EnvironmentError `BASE_IMAGE` when it can neither be pulled nor made, `INSTALL_*` as `installPackages`,
 *   `DISK_FULL`.
 */
export async function ensureBaseImage(
  engine: Engine,
  host: Host,
  options: BaseImageOptions = {},
): Promise<'present' | 'pulled' | 'made'> {
  const { suite = DEFAULT_SUITE, name = baseImageName(suite), info = () => undefined, signal, early } = options;
  if (await hasImage(engine, name)) return 'present';
  try {
    info(`pulling ${name}`);
    await pull(engine, name, signal);
    return 'pulled';
  } catch (cause) {
    signal?.throwIfAborted();
    const full = diskFullError(`pulling ${name}`, cause);
    if (full) throw full;
    info(`${name} cannot be pulled (${describeError(cause)}); building it with mmdebstrap`);
  }
  await makeBaseImage(engine, host, { suite, name, info, signal, early, isSetup: options.isSetup ?? false });
  return 'made';
}

async function pull(engine: Engine, name: string, signal: AbortSignal | undefined): Promise<void> {
  const { IndexServerAddress: registry } = (await engine.docker.info()) as { IndexServerAddress?: string };
  const authconfig = registry ? await findRegistryLogin(registry) : undefined;
  const silence = new AbortController();
  const giveUp = () => silence.abort(new Error(`no answer for ${PULL_SILENCE_MS / 1000} s`));
  const timer = setTimeout(giveUp, PULL_SILENCE_MS);
  const abortSignal = signal ? AbortSignal.any([signal, silence.signal]) : silence.signal;
  const [fromImage, tag] = name.split(':');
  try {
    const stream = await engine.docker.createImage({ fromImage, tag, abortSignal, ...(authconfig && { authconfig }) });
    await followProgress(stream, () => timer.refresh());
  } catch (error) {
    throw silence.signal.aborted ? silence.signal.reason : error;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Makes the base image with mmdebstrap and imports it. Needs no registry.
 * @throws as `ensureBaseImage`.
 */
async function makeBaseImage(engine: Engine, host: Host, options: Required<BaseImageOptions>): Promise<void> {
  const { name, info, signal } = options;
  if (engine.architecture !== thisArchitecture()) {
    throw failed(name, `the engine is ${engine.architecture}, this machine ${thisArchitecture()}`);
  }
  try {
    const archive = (await options.early?.result()) ?? (await makeBaseArchive(host, options));
    info(`importing ${name}`);
    await importImage(engine, archive, name);
  } catch (cause) {
    signal?.throwIfAborted();
    if (cause instanceof EnvironmentError) throw cause;
    throw diskFullError('building the base image', cause) ?? failed(name, lastOutputLines(cause), cause);
  }
}

async function importImage(engine: Engine, archive: Buffer, name: string): Promise<void> {
  const [repo, tag] = name.split(':');
  const changes = [`LABEL ${IMAGE_LABEL}=base`, 'CMD ["bash"]'];
  const stream = await engine.docker.importImage(Readable.from(archive), { repo, tag, changes });
  await followProgress(stream, () => undefined);
}

function thisArchitecture(): string {
  return process.arch === 'x64' ? 'amd64' : process.arch;
}

function failed(name: string, why: string, cause?: unknown): EnvironmentError {
  const hint = `On a machine with access to a registry: \`docker pull ${name}\`, \`docker save\`. Then here: \`docker load\`.`;
  return new EnvironmentError(`the base image ${name} can neither be pulled nor built: ${why}`, {
    code: 'BASE_IMAGE',
    hint,
    cause,
  });
}
