import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shownPath } from './shown-path.js';

const PACKAGE = 'patroni-chaos';

/** Whether a folder holds this package's own package.json; compose/ and scenarios/ are beside it. */
function isPackageRoot(directory: string): boolean {
  const file = join(directory, 'package.json');
  if (!existsSync(file)) return false;
  const { name } = JSON.parse(readFileSync(file, 'utf8')) as { name?: unknown };
  return name === PACKAGE;
}

function findPackageRoot(from: string): string {
  for (let directory = from; ; directory = dirname(directory)) {
    if (isPackageRoot(directory)) return directory;
    if (dirname(directory) === directory) throw new Error(`no package.json of ${PACKAGE} above ${from}`);
  }
}

let found: string | undefined;

/**
 * The root folder of the package, whether this code runs from src/ (tsx, vitest) or from dist/ (compiled, installed).
 * @throws Error (a bug) when it is not found.
 */
export function packageRoot(): string {
  found ??= findPackageRoot(dirname(fileURLToPath(import.meta.url)));
  return found;
}

interface Manifest {
  version: string;
  engines: { node: string };
}

let manifest: Manifest | undefined;

/** Read once: an upgrade during a long command does not change the code that runs. */
function readManifest(): Manifest {
  manifest ??= JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as Manifest;
  return manifest;
}

/** The version of this package. */
export function packageVersion(): string {
  return readManifest().version;
}

/** The oldest release of Node that runs this package: "26". */
export function requiredNodeMajor(): string {
  return readManifest().engines.node.replace('>=', '');
}

/** The folder of the scenarios that come with the package. */
export function scenariosDirectory(): string {
  return join(packageRoot(), 'scenarios');
}

/** The folder of the stacks: images, topologies, profiles, labs and examples. */
export function composeDirectory(): string {
  return join(packageRoot(), 'compose');
}

/** The build context of the stacks' images: the Dockerfile, and a folder for each program. */
export function imagesDirectory(): string {
  return join(composeDirectory(), 'images');
}

/**
 * The folder for what must outlive a run, such as the undo journal. Default: the user's state directory (XDG base
 * directory specification); PATRONI_CHAOS_STATE names another one.
 */
export function stateDirectory(): string {
  const state = process.env['XDG_STATE_HOME'] ?? join(homedir(), '.local', 'state');
  return process.env['PATRONI_CHAOS_STATE'] ?? join(state, PACKAGE);
}

/** The package's folder as the user would type it. */
export function locatePackage(): string {
  return shownPath(packageRoot());
}
