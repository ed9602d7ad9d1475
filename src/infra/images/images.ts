import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesDirectory } from '../../core/paths.js';
import { buildImage } from './build.js';
import {
  contentHash,
  contextFiles,
  USUAL_TARGETS,
  imageName,
  imageNames,
  tagOf,
  type ImageNames,
  type ImageTarget,
} from './build-context.js';
import { withPackageStages, stageOf } from './extra-packages.js';
import { contextOnDebian } from './mirror.js';
import { DEFAULT_SUITE, type Suite } from '../../core/packages.js';
import { buildInOrder, forSuite, sliceForTarget, stageNames } from './stages.js';
import type { Engine } from '../docker/engine.js';
import { found } from '../docker/engine-errors.js';

export interface ImageOptions {
  /** The folder with the Dockerfile. Default: compose/images/ of this package. */
  composeDir?: string;
  /** Debian suite of the images. */
  suite?: Suite;
  /** The images wanted. Default: those that set-up provides, and those that only `composeFiles` name. */
  targets?: readonly ImageTarget[];
  /** The compose files of the topologies to come. */
  composeFiles?: readonly string[];
  /** Called when a build begins and when it ends. */
  log?: ((line: string) => void) | undefined;
  /** Called with each line that a build prints. */
  debug?: ((line: string) => void) | undefined;
  signal?: AbortSignal | undefined;
}

export interface StackImages {
  /** Of the images that set-up provides. `imageName` gives that of any other. */
  names: ImageNames;
  /** The part after the colon, the same for all images: the value of PATRONI_CHAOS_TAG. */
  tag: string;
  /** The images that are there. */
  ready: readonly ImageTarget[];
  /** The images that this call built; empty when all were there. */
  built: string[];
  builtMs: number;
}

/**
 * The images of the stack on that engine; builds those that are missing. Needs the base image (`ensureBaseImage`).
 * @throws EnvironmentError `IMAGE_BUILD_FAILED` or `DISK_FULL`.
 */
export async function ensureImages(engine: Engine, options: ImageOptions = {}): Promise<StackImages> {
  const { composeDir = imagesDirectory(), suite = DEFAULT_SUITE, log, debug } = options;
  const { names, tag, targets, missing } = await findImages(engine, { ...options, composeDir, suite });
  const startedAt = performance.now();
  const stop = new AbortController();
  const signal = options.signal ? AbortSignal.any([options.signal, stop.signal]) : stop.signal;
  const failures: unknown[] = [];
  const dockerfile = withPackageStages(forSuite(readFileSync(join(composeDir, 'Dockerfile'), 'utf8'), suite), missing);
  const wanted = new Map<string, string>(missing.map((target) => [target, imageName(target, tag)]));
  const build = async (target: string) => {
    if (signal.aborted) return;
    try {
      const context = await contextWith(composeDir, sliceForTarget(dockerfile, target));
      await buildImage(engine, { target, name: wanted.get(target), context, suite, log, debug, signal });
    } catch (error) {
      failures.push(error);
      stop.abort(); // the others would be built in vain
    }
  };
  await buildInOrder(dockerfile, missing, build);
  options.signal?.throwIfAborted();
  if (failures.length > 0) throw failures[0]; // those after it failed only because they were stopped
  const built = [...wanted.values()];
  return { names, tag, ready: targets, built, builtMs: built.length === 0 ? 0 : performance.now() - startedAt };
}

/** The hashed files, with another Dockerfile. */
function contextWith(composeDir: string, dockerfile: string): Promise<Buffer> {
  const paths = contextFiles(composeDir).filter((file) => file !== 'Dockerfile');
  return contextOnDebian({ folder: composeDir, paths, made: { Dockerfile: dockerfile } });
}

/** Which images of the stack the engine has, and which are missing. Builds nothing. */
export async function findImages(engine: Engine, options: Omit<ImageOptions, 'log' | 'signal'> = {}) {
  const targets = wantedTargets(options);
  const tag = tagOf(contentHash(options.composeDir, options.suite));
  const here = await Promise.all(targets.map((target) => hasImage(engine, imageName(target, tag))));
  return { names: imageNames(tag), tag, targets, missing: targets.filter((_target, index) => !here[index]) };
}

/** The images that the options ask for. */
export function wantedTargets({ composeFiles = [], composeDir, targets }: ImageOptions): readonly ImageTarget[] {
  return targets ?? [...new Set([...USUAL_TARGETS, ...targetsIn(composeFiles, composeDir)])];
}

/** Whether the engine has an image of that name. */
export async function hasImage(engine: Engine, name: string): Promise<boolean> {
  return (await found(engine.docker.getImage(name).inspect())) !== null;
}

/** The images of ours that compose files name, in the order of their stages. */
export function targetsIn(composeFiles: readonly string[], composeDir: string = imagesDirectory()): ImageTarget[] {
  const text = composeFiles.map((file) => readFileSync(file, 'utf8')).join('\n');
  const stages = stageNames(readFileSync(join(composeDir, 'Dockerfile'), 'utf8'));
  const named = [...new Set(text.match(/(?<=image: patroni-chaos\/)[a-z0-9.-]+(?=:)/g))];
  return stages.flatMap((stage) => named.filter((target) => stageOf(target) === stage));
}
