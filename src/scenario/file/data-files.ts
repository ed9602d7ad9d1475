import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { parseSize } from '../../core/size.js';
import type { Background } from '../../cluster/topology/add-ons/data.js';
import { addOnsShape } from '../../cluster/topology/add-ons/registry.js';
import type { Issue } from './checks/issue.js';
import { parseScript, type DataKeys } from './data.js';
import { announceAccess } from '../../core/file-access.js';

/** What a command may choose in the place of those keys. */
export interface DataChoices {
  /** False, here and in `background`: none, whatever the stack has. */
  data?: string | readonly string[] | false | undefined;
  background?: Background['rate'] | false | undefined;
  backgroundClients?: number | undefined;
  backgroundScript?: readonly string[] | undefined;
  walToReplay?: string | undefined;
  /** These two add to what the stack names. */
  extension?: readonly string[] | undefined;
  locale?: readonly string[] | undefined;
}

/** Takes them out of a command's options. */
export function splitDataChoices<T extends DataChoices>(options: T): [DataChoices, Omit<T, keyof DataChoices>] {
  const { data, background, backgroundClients, backgroundScript, walToReplay, extension, locale, ...others } = options;
  return [{ data, background, backgroundClients, backgroundScript, walToReplay, extension, locale }, others];
}

const addOnsSchema = z.object(addOnsShape);

/** The stack with these choices, whose paths are relative to the working directory. @throws UsageError `DATA_INVALID` */
export function withDataChoices<T extends DataKeys>(stack: T, choices: DataChoices): T {
  const { data, background: rate, backgroundClients: clients, backgroundScript: scripts, walToReplay } = choices;
  const load = Object.entries({ rate, clients, scripts }).filter(([, value]) => value !== undefined);
  const written = {
    ...(data !== undefined && { data }),
    ...(rate !== false && load.length > 0 && { background: { ...stack.background, ...Object.fromEntries(load) } }),
    ...(walToReplay !== undefined && { walToReplay }),
    ...(choices.extension && { extensions: [...new Set([...(stack.extensions ?? []), ...choices.extension])] }),
    ...(choices.locale && { locales: [...new Set([...(stack.locales ?? []), ...choices.locale])] }),
  };
  const chosen = addOnsSchema.safeParse(written, { reportInput: true });
  if (!chosen.success) {
    const problems = chosen.error.issues.map(({ message, input }) => `${message}, got ${JSON.stringify(input)}`);
    throw new UsageError(problems.join('\n'), { code: 'DATA_INVALID' });
  }
  const resolved = withDataPaths(chosen.data, '.');
  const [issue] = dataIssues(resolved);
  if (issue) throw new UsageError(issue.message, { code: 'DATA_INVALID' });
  const merged = { ...stack, ...resolved };
  if (rate === false) delete merged.background;
  return merged;
}

/** The stack with absolute paths, so that a run's copy of it finds the files too. */
export function withDataPaths<T extends DataKeys>(stack: T, folder: string): T {
  const { data, background } = stack;
  const absolute = (path: string): string => resolve(folder, path.startsWith('~/') ? homedir() + path.slice(1) : path);
  const scripts = background?.scripts.map((script) => (parseScript(script).isBuiltIn ? script : absolute(script)));
  return {
    ...stack,
    ...(data && { data: data.map((source) => (parseSize(source) === null ? absolute(source) : source)) }),
    ...(background && { background: { ...background, scripts } }),
  };
}

/** The sizes and files that cannot be loaded. */
export function dataIssues({ data, background }: DataKeys): Issue[] {
  const issues: Issue[] = [];
  const sources = data || [];
  const sizes = sources.filter((source) => parseSize(source) !== null);
  if (sizes.length > 1 || sizes.some((size) => parseSize(size) === 0))
    issues.push({ path: ['stack', 'data'], message: `expected one size above 0, got ${sizes.join(', ')}` });
  const check = (file: string, expected: string, path: Issue['path']): void => {
    const problem = fileProblem(file);
    if (problem !== null) issues.push({ path, message: `expected ${expected}, got ${shownPath(file)}, ${problem}` });
  };
  sources.forEach((source, index) => {
    announceAccess(source, 'walk');
    const file = existsSync(join(source, 'toc.dat')) ? join(source, 'toc.dat') : source;
    if (!sizes.includes(source)) check(file, 'a size (1GB), SQL or a pg_dump archive', ['stack', 'data', index]);
  });
  background?.scripts.map(parseScript).forEach(({ name, isBuiltIn }, index) => {
    const path = ['stack', 'background', 'scripts', index];
    if (!isBuiltIn) check(name, 'tpcb-like, simple-update, select-only or a pgbench script', path);
  });
  return issues;
}

/** Packers other than gzip, by the first bytes of their files. */
const PACKERS = { zstd: '28b52ffd', xz: 'fd377a58', bzip2: '425a68', lz4: '04224d18', zip: '504b0304' };

function fileProblem(path: string): string | null {
  announceAccess(path, 'skim');
  const head = Buffer.alloc(4);
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return stats.isDirectory() ? 'which is a folder' : 'which is not a regular file';
    if (stats.size === 0) return 'which is empty';
    const file = openSync(path, 'r');
    readSync(file, head);
    closeSync(file);
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? 'which is not there' : `which cannot be read (${code})`;
  }
  const [packer] = Object.entries(PACKERS).find(([, magic]) => head.toString('hex').startsWith(magic)) ?? [];
  return packer === undefined ? null : `which ${packer} has packed: unpack it, or use gzip`;
}
