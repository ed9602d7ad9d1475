import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { UsageError } from '../../core/errors.js';
import { readUserText } from '../../core/user-text.js';
import type { Chosen } from '../../scenario/file/load.js';
import { hasKeysOf } from '../../scenario/file/other-file.js';
import { readStackInput } from '../../scenario/file/stack-file.js';
import type { Lookahead } from '../lookahead.js';
import { findSources } from '../sources/folder/find-sources.js';
import { describeUnused, summarizeUnused } from '../sources/folder/ledger.js';
import { applySubstitutes, importStack, type ImportedStack, type Sources } from '../sources/import-stack.js';
import { parseImported } from '../sources/parse-imported.js';
import { addAnswers } from './answers.js';
import { addSteps } from './config-steps.js';
import type { Input, Stack } from './input.js';
import { listPlaces } from './list-places.js';
import { omitFile, refuseDrafts } from './refuse-drafts.js';
import { findSubstitutes, type Provide } from './substitutes.js';
import { checkOwnFiles } from '../sources/check-own-files.js';
import { chooseReleases } from '../sources/check-own-haproxy.js';

export interface ReadOptions {
  /** The command's other options, which may choose the releases. */
  chosen: Chosen;
  provide: Provide;
  log: (line: string) => void;
  /** If it is set, nothing is fetched or built, and this is called instead. Each release then counts as available. */
  defer?: (() => void) | undefined;
  /** Checks the import, and may refuse it. By default, Patroni and HAProxy check the user's files. */
  check?: ((imported: ImportedStack, stack: Stack) => Promise<void>) | undefined;
  /** Reads on behind a refusal, only to learn the next questions. */
  lookahead?: Lookahead | undefined;
  /** The folder with the answers about single files; by default the working directory. */
  answersIn?: string | undefined;
}

/** Imports a cluster, with the nearest releases where its own cannot be had. @throws as importStack and parseImported */
export async function importCluster(
  sources: Sources,
  { chosen, provide, lookahead, defer }: Omit<ReadOptions, 'log'>,
): Promise<{ imported: ImportedStack; stack: Stack }> {
  const exact = await importStack({ ...sources, packages: chosen });
  const stack = await parseImported(exact, sources);
  // A refusal must not wait for a download.
  if (lookahead) return { imported: exact, stack };
  const provideLater: Provide = () => Promise.resolve().then(defer);
  const imported = await applySubstitutes(exact, await findSubstitutes(stack, chosen, defer ? provideLater : provide));
  return { imported, stack: imported === exact ? stack : await parseImported(imported, sources) };
}

/**
 * Reads the files and folders of `--config` as `import` does. `asStackFile` is the error of a single file that is no
 * valid stack file: it stands unless the file turns out to be one of a cluster.
 * @throws UsageError
 */
export async function readConfig(
  paths: readonly string[],
  options: ReadOptions,
  asStackFile?: UsageError,
): Promise<Input> {
  const { lookahead } = options;
  const given = await addAnswers({ paths, cluster: lookahead?.cluster }, options.log, options.answersIn);
  const { sources, unused } = await findSources({ ...given, pathOption: '--config' }).catch(async (error: unknown) => {
    throw asStackFile && (await looksLikeOurs(paths[0] ?? '')) ? asStackFile : addSteps(error, given);
  });
  if (sources.stack !== undefined) return readStackInput(sources.stack);
  for (const line of summarizeUnused(unused)) options.log(line);
  const differences = [...(sources.differences ?? []), ...unused.map(describeUnused)];
  const all = { ...given, ...sources, differences };
  const read = lookahead?.without === undefined ? all : omitFile(all, lookahead.without);
  const { imported, stack } = await importCluster(read, options).catch(async (error: unknown) => {
    throw (await refuseDrafts(error, read, given.answersFile)) ?? addSteps(error, given);
  });
  if (options.check) await options.check(imported, stack);
  else if (!lookahead) {
    const { defer, log } = options;
    const unchecked = await checkOwnFiles(imported, chooseReleases(stack, options.chosen), defer ? undefined : log);
    for (const { why } of unchecked) (defer ?? log)(why);
  }
  const places = listPlaces(imported, stack);
  return {
    stack: { ...stack, file: namePaths(paths), places },
    imported,
    running: imported.running,
    answersFile: given.answersFile,
    ...(lookahead?.without !== undefined && { awaitsFiles: true }),
  };
}

/** The current folder is shown by its name. */
export function namePaths(paths: readonly string[]): string {
  return paths.map((path) => (/^[./]+$/.test(path) ? `${basename(resolve(path))}/` : path)).join(', ');
}

async function looksLikeOurs(path: string): Promise<boolean> {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return false;
  const text = await readUserText(path, 'a stack file');
  return hasKeysOf('a stack file', text) || hasKeysOf('a scenario', text);
}
