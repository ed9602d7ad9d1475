import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Plugin } from 'vitest/config';
import { packageRoot } from '../../../src/core/paths.js';

const SOURCE = join(packageRoot(), 'src');
const BUILD = join(packageRoot(), 'dist');

/** The files that Node has to load by itself. */
export const BUILT_FILES = new RegExp(`^${BUILD.replaceAll(/[^\w/]/g, '\\$&')}/`);

/**
 * Makes the tests import dist/ in the place of src/, so it needs a fresh build. Vitest would compile each file again,
 * and its way of loading them slows every call from one file to another.
 */
export const useBuild: Plugin = {
  name: 'use-build',
  enforce: 'pre',
  resolveId(imported, importer) {
    if (importer === undefined || !imported.startsWith('.') || !imported.endsWith('.js')) return null;
    const path = relative(SOURCE, resolve(dirname(importer), imported));
    const isBuilt = !/^(\.\.|dev)\/|(^|\/)testing\//.test(path) && existsSync(join(BUILD, path));
    return isBuilt ? join(BUILD, path) : null;
  },
};
