import { withLock } from '../../core/machine-lock.js';
import type { Engine } from '../docker/engine.js';
import { ensureImages, hasImage, wantedTargets, type ImageOptions, type StackImages } from '../images/images.js';
import { ensurePackages } from '../images/mixed.js';
import { suitesOf, type Packages } from '../../core/packages.js';
import { baseImageName, ensureBaseImage } from './base-image.js';
import { readHost } from './host.js';
import { listPatroniParts, listPostgresqlParts } from '../images/node-parts.js';

type Progress = Pick<ImageOptions, 'log' | 'signal'>;

/** What a stack needs images for. `packages` is absent for those that set-up provides. */
export interface ImageNeeds {
  composeFiles: readonly string[];
  packages?: Packages | undefined;
  /** Images that no compose file names. They are always of the default suite. */
  besides?: readonly string[];
  /** Its run is skipped on a rootless engine, which therefore builds nothing for it. */
  needsRoot?: boolean;
}

/**
 * The images of a stack, with the base images of their suites; makes what is missing.
 * @throws as ensureBaseImage and ensurePackages
 */
export async function stackImages(
  engine: Engine,
  { composeFiles, packages }: ImageNeeds,
  progress: Progress = {},
): Promise<StackImages> {
  if (!packages) return ensureImages(engine, { composeFiles, ...progress });
  await ensureBaseImages(engine, packages, progress);
  return ensurePackages(engine, packages, { composeFiles, ...progress });
}

/** Fetches the releases that these packages name, and builds no image with them yet. @throws as stackImages */
export async function fetchReleases(engine: Engine, packages: Packages, options: Progress): Promise<void> {
  await ensureBaseImages(engine, packages, options);
  await listPatroniParts({ engine, packages, options }, null);
  await listPostgresqlParts({ engine, packages, options });
}

async function ensureBaseImages(engine: Engine, packages: Packages, progress: Progress): Promise<void> {
  for (const suite of suitesOf(packages)) {
    if (await hasImage(engine, baseImageName(suite))) continue;
    const info = (line: string) => progress.log?.(`${suite}: ${line}`);
    const make = () => ensureBaseImage(engine, readHost(), { suite, info, signal: progress.signal });
    await withLock('setup', () => info('another set-up is running; waiting for it'), make);
  }
}

/**
 * The images of several stacks, made before the first of them comes up. Returns those that set-up provides: every run
 * needs `tools` of them.
 * @throws as stackImages
 */
export async function provideImages(
  engine: Engine,
  needs: readonly ImageNeeds[],
  progress: Progress,
): Promise<StackImages> {
  const stacks = needs.filter(({ needsRoot }) => !(needsRoot && engine.isRootless));
  const own = stacks.filter(({ packages }) => !packages).flatMap(({ composeFiles }) => composeFiles);
  const usual = own.length === 0 ? ['tools'] : wantedTargets({ composeFiles: own });
  const targets = [...new Set([...usual, ...stacks.flatMap(({ besides = [] }) => besides)])];
  const images = await ensureImages(engine, { targets, ...progress });
  for (const stack of stacks) if (stack.packages) await stackImages(engine, stack, progress);
  return images;
}
