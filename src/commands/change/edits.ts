import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { UsageError } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Base, FilePair } from './base.js';

/** Which edits can change a cluster. In doubt they can: that costs a run, whereas the opposite would be a false pass. */

const DOCUMENT = /^(?:README|LICENSE|CHANGELOG|CODEOWNERS)$|\.(?:md|rst|adoc|png|jpe?g|svg|pdf)$/i;
/** A larger file is no configuration, and is compared as bytes. */
const MOST_BYTES = 4 * 1024 * 1024;

/** Returns the files that differ in more than their comments. Documents and our own reports do not count. */
export function listEditedFiles(
  { candidates }: Base,
  paths: readonly string[],
  outputs: readonly string[],
): FilePair[] {
  // With `--out .`, the whole configuration would count as a report.
  const reports = outputs.filter((output) => !paths.some((path) => isWithin(resolve(path), [output])));
  return candidates.filter(
    (pair) => !DOCUMENT.test(basename(pair.now)) && !isWithin(pair.now, reports) && !hasSameMeaning(pair),
  );
}

export function isWithin(file: string, paths: readonly string[]): boolean {
  const folders = paths.flatMap((path) => (existsSync(path) ? [resolve(path), realpathSync(path)] : []));
  return folders.some((folder) => `${file}${sep}`.startsWith(join(folder, sep)));
}

function hasSameMeaning({ before, now }: FilePair): boolean {
  const [old, fresh] = [before, now].map((path) =>
    statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined,
  );
  if (!old || !fresh) return false;
  if (old.equals(fresh)) return true;
  const isText = [old, fresh].every((bytes) => bytes.length <= MOST_BYTES && !bytes.includes(0));
  // Latin-1 keeps any two bytes apart.
  return (
    isText &&
    isDeepStrictEqual(...([old, fresh].map((one) => readMeaning(one.toString('latin1'), now)) as [unknown, unknown]))
  );
}

function readMeaning(text: string, path: string): unknown {
  const kind = extname(path);
  // A template's statement acts in a comment too.
  if (/\{[{%#]/.test(text) && kind === '.j2') return text;
  if (/^\.ya?ml$/.test(kind)) return tryPyYaml(text)?.value ?? text;
  const comment = kind === '.ini' ? /^\s*[#;].*/ : /^\s*#(?!!).*/;
  // Only HAProxy is sure to end a line at a blank and a hash, and only outside of quotes.
  const trailing = kind === '.cfg' ? /^([^"'\\#]*)\s#.*/ : /^()$/;
  const lines = text.split(/\r?\n/).map((line) => line.replace(comment, '').replace(trailing, '$1'));
  return lines.map((line) => (kind === '.cfg' ? line.trim() : line)).filter((line) => line.trim() !== '');
}

/** Whether none of the edited files can reach the test cluster. It needs no engine. @throws as readConfig */
export async function isClusterUntouched(
  base: Base,
  paths: readonly string[],
  edited: readonly FilePair[],
): Promise<boolean> {
  if (base.paths.length < paths.length || edited.some(({ now }) => isWithin(now, paths))) return false;
  if (edited.length === 0) return true;
  // Beside a single file lie its answers, its includes and its scripts.
  const folders = paths.flatMap((path) => (statSync(path).isFile() ? dirname(realpathSync(path)) : []));
  if (edited.some(({ now }) => folders.includes(dirname(now)))) return false;
  await base.complete();
  const now = await describeCluster(paths);
  return now !== undefined && now === (await describeCluster(base.paths));
}

/** Returns a text that is the same for two equal test clusters, wherever their settings were written. */
export function describeTwin({ file: _file, places: _places, changes = [], ...stack }: Scenario['stack']): string {
  return JSON.stringify([stack, changes.map(({ was, why }) => [was, why])]);
}

/** All that is read of a cluster, also from files elsewhere. Undefined if it is invalid, which its run then reports. */
async function describeCluster(paths: readonly string[]): Promise<string | undefined> {
  const { readConfig } = await import('../../deployment/input/read-config.js');
  const skip = (): Promise<void> => Promise.resolve();
  try {
    const { stack, imported } = await readConfig(paths, {
      chosen: {},
      provide: skip,
      check: skip,
      log: () => undefined,
    });
    const launches = imported?.source.launches.map(({ files, env, args }) => ({
      files: files.map(({ path, text }) => readMeaning(text, path)),
      words: [env.map(({ name, value }) => [name, value]), args?.map(({ text }) => text)],
    }));
    return describeTwin(stack) + JSON.stringify(launches);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
