import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { readProgramFile } from '../../../core/user-text.js';
import type { LooseFiles } from '../../program-kind.js';
import type { Launch, SourceFile } from '../../../cluster/source/source.js';
import { nodesIn } from './directory.js';
import { holdsDynamicConfig, pairWithEnv } from './file.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';
import { INVALID } from '../../../cluster/components/patroni/source/source.js';

const MAX_FILES = 100;

/**
 * Makes one launch for each node, and one for an output of `patronictl show-config`. A pg_hba.conf or a unit belongs to
 * the node that it is listed with, or to every node if it stands alone. @throws UsageError
 */
export async function collectPatroni({ paths, envFiles, fileSystem }: LooseFiles): Promise<Launch[]> {
  const groups = await Promise.all([...new Set(paths)].map(readGroup));
  const isConfig = (file: SourceFile): boolean => classifyFile(file) === 'config';
  const shared = groups.filter((files) => !files.some(isConfig)).flat();
  const all = groups
    .filter((files) => files.some(isConfig))
    .flatMap((files) =>
      nodesIn(files.filter(isConfig)).map((own) => [...own, ...files.filter((one) => !isConfig(one))]),
    );
  const shown = all.filter((files) => holdsDynamicConfig({ files, env: envFiles.flat() }));
  const nodes = pairWithEnv(
    all.filter((files) => !shown.includes(files)),
    envFiles,
  );
  return [
    ...nodes.map(([files, env]) => ({ files: [...shared, ...files], env })),
    ...shown.map((files) => ({ files, env: envFiles.flat() })),
  ].flatMap((one) => (one.files.length + one.env.length > 0 ? { ...one, program: 'patroni', fileSystem } : []));
}

async function readGroup(given: string | readonly string[]): Promise<SourceFile[]> {
  const paths = typeof given === 'string' ? await listFiles(given) : given;
  return Promise.all(paths.map(async (path) => ({ path, ...(await readProgramFile(path, 'a patroni.yml')) })));
}

async function listFiles(path: string): Promise<string[]> {
  const names = await readdir(path).catch(() => undefined);
  if (!names) return [path];
  const named = names.filter((name) => /\.ya?ml$/.test(name)).map((name) => join(path, name));
  const stats = await Promise.all(named.map((file) => stat(file).catch(() => undefined)));
  const files = named.filter((_file, index) => stats[index]?.isFile());
  if (files.length > 0 && files.length <= MAX_FILES) return files.toSorted();
  throw new UsageError(`expected 1 to ${MAX_FILES} .yml or .yaml files in ${path}, got ${files.length}`, INVALID);
}
