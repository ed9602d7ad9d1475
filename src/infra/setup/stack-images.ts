import { withLock } from '../../core/machine-lock.js';
import type { Engine } from '../docker/engine.js';
import { suiteOfImage } from '../images/build-context.js';
import { requireDebianMirror } from '../images/reach.js';
import {
  ensureImages,
  findImages,
  hasImage,
  wantedTargets,
  type ImageOptions,
  type StackImages,
} from '../images/images.js';
import { ensurePackages } from '../images/mixed.js';
import { DEFAULT_SUITE, suitesOf, type Packages, type Suite } from '../../core/packages.js';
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
  options: Progress & Pick<ImageOptions, 'targets'> = {},
): Promise<StackImages> {
  if (!packages) return ensureImages(engine, { composeFiles, ...options });
  await ensureBaseImages(engine, packages, options);
  return ensurePackages(engine, packages, { composeFiles, ...options });
}

/**
 * Fetches the releases that these packages name, and builds no mixed image with them yet.
 * @throws as stackImages and requireDebianMirror
 */
export async function fetchReleases(engine: Engine, packages: Packages, options: Progress): Promise<void> {
  const suite = suiteOfImage(packages, 'patroni');
  if (suite !== packages.suite) await ensureNodeOfSuite(engine, suite, options);
  await ensureBaseImages(engine, packages, options);
  await listPatroniParts({ engine, packages, options }, null);
  await listPostgresqlParts({ engine, packages, options });
}

/** Builds the image of a node with another suite's PostgreSQL, or fails soon where that cannot be downloaded. */
async function ensureNodeOfSuite(engine: Engine, suite: Suite, options: Progress): Promise<void> {
  const { missing } = await findImages(engine, { suite, targets: ['patroni'] });
  if (missing.length === 0) return;
  await ensureBaseImages(engine, { suite: DEFAULT_SUITE }, options);
  const { names } = await ensureImages(engine, { ...options, targets: ['patroni'] });
  await requireDebianMirror(engine, names.patroni);
  await ensureBaseImages(engine, { suite }, options);
  await ensureImages(engine, { ...options, suite, targets: ['patroni'] });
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
