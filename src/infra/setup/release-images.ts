import { withLock } from '../../core/machine-lock.js';
import { DEFAULT_SUITE, suitesOf, type Packages, type Suite } from '../../core/packages.js';
import type { Engine } from '../docker/engine.js';
import { suiteOfImage } from '../images/build-context.js';
import { ensureImages, findImages, hasImage, type ImageOptions, type StackImages } from '../images/images.js';
import { ensurePackages } from '../images/mixed.js';
import { listPatroniParts, listPostgresqlParts } from '../images/node-parts.js';
import { requireDebianMirror } from '../images/reach.js';
import { baseImageName, ensureBaseImage } from './base-image.js';
import { readHost } from './host.js';
import type { Progress } from './stack-images.js';

/**
 * The images of a stack that chooses its releases, with the base images of their suites; makes what is missing.
 * @throws as ensureBaseImage and ensurePackages
 */
export async function ensureReleaseImages(
  engine: Engine,
  packages: Packages,
  options: ImageOptions,
): Promise<StackImages> {
  await ensureBaseImages(engine, packages, options);
  return ensurePackages(engine, packages, options);
}

/**
 * Fetches the releases that these packages name, and builds no mixed image with them yet.
 * @throws as ensureReleaseImages and requireDebianMirror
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
