import type { Engine } from '../docker/engine.js';
import { ensureImages, wantedTargets, type ImageOptions, type StackImages } from '../images/images.js';
import type { Packages } from '../../core/packages.js';

export type Progress = Pick<ImageOptions, 'log' | 'signal'>;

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
 * @throws as ensureImages and ensureReleaseImages
 */
export async function stackImages(
  engine: Engine,
  { composeFiles, packages }: ImageNeeds,
  options: Progress & Pick<ImageOptions, 'targets'> = {},
): Promise<StackImages> {
  if (!packages) return ensureImages(engine, { composeFiles, ...options });
  return (await import('./release-images.js')).ensureReleaseImages(engine, packages, { composeFiles, ...options });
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
