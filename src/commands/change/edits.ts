import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, lstatSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { distinctBy } from '../../core/distinct-by.js';
import { scenariosDirectory } from '../../core/paths.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import { listWrittenLines } from '../../deployment/input/record-files.js';
import { pairPath, type Base, type FilePair } from './base.js';
import { followLinks, isWithin } from './paths.js';
import type { BaseSide, Side } from './side.js';

/** How the files differ that the two sides of a change have opened. */
export interface Edits {
  /** A file that only one side has is not there on the other. */
  edited: EditedFile[];
  /** The change's files of which the base has no version of its own. */
  unversioned: string[];
  /** The test cluster is made of one of those, so that of the base is not known. */
  isBaseUnknown: boolean;
  /** A scenario, or a file that goes with it, has come or changed with the change. */
  hasOtherScenario: boolean;
}

export interface EditedFile extends FilePair {
  /** Its texts, if both sides have it as a file of the configuration. */
  texts?: Record<keyof FilePair, string> | undefined;
  isOfScenario: boolean;
}

const DOCUMENT = /^(?:README|LICENSE|CHANGELOG|CODEOWNERS)$|\.(?:md|rst|adoc|png|jpe?g|svg|pdf)$/i;
/** A check of keepalived names such a program, which belongs to the machine. */
const SYSTEM_PROGRAM = /^(?:\/usr)?\/s?bin\/[^/]+$/;

/** Compares every file that either side has opened. Documents and the `outputs` of the command do not count. */
export async function findEdits(
  base: Base,
  [before, now]: [BaseSide, Side],
  outputs: readonly string[],
): Promise<Edits> {
  const { opened, borrowed, untracked } = before;
  const [ofBase, ofChange] = [opened, now.opened].map((files) => new Set(files.keys().map(followLinks)));
  const isUsed = (pair: FilePair): boolean => now.opened.get(pair.now) === 'read' || opened.get(pair.before) === 'read';
  const ours = listOwnFolders(base, outputs);
  const counts = (pair: FilePair): boolean =>
    borrowed.has(pair.now)
      ? !isWithin(pair.now, scenariosDirectory())
      : isUsed(pair) || !(DOCUMENT.test(basename(pair.now)) || ours.some((folder) => isWithin(pair.now, folder)));
  const all = [
    ...now.opened.keys().map((path) => pairPath(base, 'now', path)),
    ...opened.keys().flatMap((path) => (ofChange?.has(followLinks(path)) ? [] : [pairPath(base, 'before', path)])),
  ];
  const pairs = distinctBy(all, (pair) => pair.now).filter((pair) => !SYSTEM_PROGRAM.test(pair.now) && counts(pair));

  const isShared = (pair: FilePair): boolean =>
    existsSync(pair.now) && (ofBase?.has(followLinks(pair.now)) || followLinks(pair.before) === followLinks(pair.now));
  const unversioned = new Set(pairs.filter((pair) => isShared(pair) || untracked.has(pair.now)));
  const isOfCluster = (pair: FilePair): boolean => isUsed(pair) && !borrowed.has(pair.now);
  const leftOut = listLeftOut(now);
  const edited: EditedFile[] = [];
  for (const pair of pairs.filter((one) => !unversioned.has(one))) {
    const texts = isOfCluster(pair) && !leftOut.has(pair.now) ? readConfiguration(pair) : undefined;
    const file = { ...pair, texts, isOfScenario: borrowed.has(pair.now) };
    if (!(await isUnedited(file, base.modeMask))) edited.push(file);
  }
  // Answers that both sides read hold for both, as the options of the command do.
  const isCommonAnswer = (pair: FilePair): boolean => basename(pair.now) === ANSWERS_FILE && isShared(pair);
  return {
    edited,
    unversioned: [...unversioned].map((pair) => pair.now),
    isBaseUnknown: unversioned.values().some((pair) => isOfCluster(pair) && !isCommonAnswer(pair)),
    hasOtherScenario:
      edited.some(({ isOfScenario }) => isOfScenario) ||
      unversioned.values().some((pair) => borrowed.has(pair.now) && !isShared(pair)),
  };
}

/** The outputs, and a base in a folder below `--config`. With `--out .`, the whole configuration would be an output. */
function listOwnFolders({ places }: Base, outputs: readonly string[]): string[] {
  const folders = [...outputs.map((path) => resolve(path)), ...places.map(({ before }) => before)];
  return folders.filter((folder) => !places.some(({ now }) => isWithin(now, folder)));
}

/** The files that a reader has looked into, and that the test cluster then has no use for. */
function listLeftOut({ choices }: Side): Set<string> {
  const whole = choices.userStack?.changes?.filter(({ kind }) => kind === 'unused' || kind === 'unread') ?? [];
  return new Set(whole.map(({ at }) => resolve(at.replace(/:1$/, ''))));
}

/** Undefined for a script, which no test cluster runs as it is, and for bytes that a text would lose. */
function readConfiguration({ before, now }: FilePair): EditedFile['texts'] {
  const [old, fresh] = [before, now].map((path) => {
    const bytes = statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined;
    const isScript = path.endsWith('.sh') || bytes?.toString('latin1', 0, 2) === '#!';
    return bytes && !isScript && isUtf8(bytes) ? bytes.toString() : undefined;
  });
  return old === undefined || fresh === undefined ? undefined : { before: old, now: fresh };
}

/** A file of the configuration is compared by the lines that a result would show, and any other by its bytes. */
async function isUnedited({ texts, ...pair }: EditedFile, modeMask: number): Promise<boolean> {
  const describe = async (side: keyof FilePair): Promise<unknown> => {
    const path = pair[side];
    const link = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && readlinkSync(path);
    const stats = existsSync(path) ? statSync(path) : undefined;
    if (!stats?.isFile()) return [link];
    return [link, stats.mode & modeMask, texts ? listWrittenLines({ path, text: texts[side] }) : await hashFile(path)];
  };
  return isDeepStrictEqual(await describe('before'), await describe('now'));
}

/** A file that may not be read equals no other. */
async function hashFile(path: string): Promise<string> {
  const hash = createHash('sha256');
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    return path;
  }
  return hash.digest('hex');
}
