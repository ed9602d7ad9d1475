import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { packageRoot } from '../../core/paths.js';
import { archiveOf } from './archive.js';
import { filesBelow } from './build-context.js';

/** This package as it is installed here, with all that it needs at run time. */
export interface InstalledPackage {
  /** A tar archive; the same content gives the same bytes. */
  archive: Buffer;
  /** The command line in it. */
  main: string;
}

interface Manifest {
  dependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  peerDependencies?: Record<string, string>;
  peerDependenciesMeta?: Record<string, { optional?: boolean }>;
}

/** Only tools read these. */
const UNUSED = /\.(?:map|ts|tsbuildinfo)$/;

export async function packInstalled(root = packageRoot()): Promise<InstalledPackage> {
  // In another project the dependencies of this package lie beside it.
  const top = root.replace(/\/node_modules\/.*$/, '');
  const own = ['package.json', 'dist', 'compose', 'scenarios'].map((name) => join(root, name));
  const files = [...own, ...dependenciesOf(root)]
    .flatMap(filesBelow)
    .filter((file) => !UNUSED.test(file))
    .map((file) => relative(top, file));
  const archive = await archiveOf({ folder: top, paths: [...new Set(files)] });
  return { archive, main: join(relative(top, root), 'dist', 'cli', 'main.js') };
}

/** One dependency of this package with all that it needs, as a tar archive of a flat node_modules. */
export function packDependency(name: string): Promise<Buffer> {
  const folder = folderOf(name, packageRoot());
  if (folder === null) throw new Error(`the package ${name} is not installed`);
  const files = [folder, ...dependenciesOf(realpathSync(folder))].flatMap(filesBelow);
  const flat = (file: string) => file.slice(file.lastIndexOf('node_modules/'));
  const made = Object.fromEntries(files.map((file) => [flat(file), readFileSync(file)]));
  return archiveOf({ folder, paths: [], made });
}

/** The folders of the packages that one needs at run time, each found as Node finds it. */
export function dependenciesOf(folder: string, found = new Set<string>()): Set<string> {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
  const { dependencies, optionalDependencies, peerDependencies = {}, peerDependenciesMeta = {} } = manifest;
  const peers = Object.keys(peerDependencies).filter((name) => peerDependenciesMeta[name]?.optional !== true);
  for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers]) {
    const at = folderOf(name, folder);
    // One that is optional may be missing.
    if (at === null || found.has(at)) continue;
    found.add(at);
    dependenciesOf(at, found);
  }
  return found;
}

function folderOf(name: string, from: string): string | null {
  const here = join(from, 'node_modules', name);
  if (existsSync(join(here, 'package.json'))) return here;
  return dirname(from) === from ? null : folderOf(name, dirname(from));
}
