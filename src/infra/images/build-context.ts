import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { imagesDirectory } from '../../core/paths.js';
import {
  DEFAULT_SUITE,
  expectOrigin,
  isSuite,
  findOrigin,
  type Suite,
  type Program,
  type Packages,
} from '../../core/packages.js';
import { stageOf } from './extra-packages.js';

/** An image of a stack: the name of its stage in compose/images/Dockerfile. */
export type ImageTarget = string;
/** The images that set-up provides. Others are built when a topology needs them for the first time. */
export const USUAL_TARGETS = ['etcd', 'haproxy', 'tools', 'patroni'] as const;
export type ImageNames = Readonly<Record<(typeof USUAL_TARGETS)[number], string>>;

/**
 * The files that go into an image, sorted, relative to `composeDir`: the Dockerfile and what it copies. Only these are
 * sent to the engine, and only these are hashed: nothing else can change an image without changing its name.
 * @throws Error with code ENOENT when the Dockerfile or something it copies is missing.
 */
export function contextFiles(composeDir: string): string[] {
  const files = new Set(['Dockerfile']);
  for (const source of copiedPaths(readFileSync(join(composeDir, 'Dockerfile'), 'utf8'))) {
    for (const file of filesBelow(join(composeDir, source))) files.add(relative(composeDir, file));
  }
  return [...files].sort();
}

/** The sources of COPY and ADD that come from the build context. */
export function copiedPaths(dockerfile: string): string[] {
  const lines = dockerfile
    .replace(/^\s*#.*\n/gm, '')
    .replace(/\\\n/g, ' ')
    .split('\n');
  return lines.flatMap((line) => {
    const [instruction = '', ...words] = line.trim().split(/\s+/);
    if (!/^(?:COPY|ADD)$/i.test(instruction) || words.some((word) => word.startsWith('--from='))) return [];
    return words
      .filter((word) => !word.startsWith('--'))
      .slice(0, -1)
      .map((path) => path.replace(/\/+$/, ''));
  });
}

/** All files of a folder, at any depth, but hidden ones, which editors leave there; the path itself if it is a file. */
export function filesBelow(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path, { withFileTypes: true, recursive: true })
    .filter((entry) => !entry.isDirectory() && !entry.name.startsWith('.'))
    .map((entry) => join(entry.parentPath, entry.name));
}

/** Permissions as git keeps them. Otherwise the umask of a checkout would change the hash of the same content. */
export function contextMode(mode: number): number {
  return mode & 0o100 ? 0o755 : 0o644;
}

/**
 * Marks our images, with the target as its value. It differs from the label of our containers: containers inherit the
 * labels of their image, so that a container that another user starts from it would count as ours.
 */
export const IMAGE_LABEL = 'patroni-chaos.image';

/** SHA-256, in hex, of everything that determines the images: the build context and the Debian suite. */
export function contentHash(composeDir: string = imagesDirectory(), suite: string = DEFAULT_SUITE): string {
  const hash = createHash('sha256').update(`${IMAGE_LABEL} suite ${suite}\n`);
  for (const file of contextFiles(composeDir)) {
    const path = join(composeDir, file);
    const content = readFileSync(path);
    hash.update(`${file} ${contextMode(statSync(path).mode)} ${content.length}\n`).update(content);
  }
  return hash.digest('hex');
}

/** The tag of all images with that hash. */
export function tagOf(hash: string): string {
  return hash.slice(0, 12);
}

export function imageName(target: ImageTarget, tag: string): string {
  return `patroni-chaos/${target}:${tag}`;
}

/** The names of the images that set-up provides. */
export function imageNames(tag: string): ImageNames {
  return Object.fromEntries(USUAL_TARGETS.map((target) => [target, imageName(target, tag)])) as ImageNames;
}

/** The program that decides from which suite an image is built, where the image does not have that program's name. */
const PROGRAM_OF: Readonly<Record<ImageTarget, Program>> = {
  'haproxy-keepalived': 'haproxy',
};

/** Whether an image has Patroni in it. PostgreSQL decides the suite of such an image: Patroni is only Python. */
export function hasPatroni(target: ImageTarget): boolean {
  return stageOf(target) === 'patroni' || target.startsWith('patroni-');
}

export function hasPostgresql(target: ImageTarget): boolean {
  return hasPatroni(target) || stageOf(target) === 'subscriber';
}

/** The suite that an image of the stack is built from. */
export function suiteOfImage(packages: Packages, target: ImageTarget): Suite {
  // Old programs run on a newer Debian, but not the other way round.
  const upgrade = packages.postgresqlUpgrade && expectOrigin('postgresql', packages.postgresqlUpgrade);
  if (hasPostgresql(target)) return isSuite(upgrade) ? upgrade : suiteOf(packages, 'postgresql');
  return suiteOf(packages, PROGRAM_OF[stageOf(target)] ?? stageOf(target));
}

/** The suite that a program comes from, or on which it runs if it is not Debian's. */
function suiteOf(packages: Packages, program: Program): Suite {
  const origin = findOrigin(packages, program);
  return isSuite(origin) ? origin : packages.suite;
}
