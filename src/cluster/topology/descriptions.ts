import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import type { z } from 'zod';
import { Cache } from '../../core/cache.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean, oneOf } from '../../core/nearest.js';
import { packageRoot } from '../../core/paths.js';
import { readYaml } from '../../core/yaml/read.js';
import type { YamlSource } from '../../core/yaml/source.js';

const EXTENSION = '.yaml';
/** Each scenario and each fix asks for the same few files, which are part of the package and do not change. */
const folders = new Cache<string[]>(8);
const files = new Cache<{ value: unknown; source: YamlSource }>(64);

/** The names of the YAML files of a folder, sorted. */
export function namesIn(directory: string): Promise<string[]> {
  const names = folders.get(directory, () => readdirSync(directory)).filter((file) => file.endsWith(EXTENSION));
  return Promise.resolve(names.map((file) => basename(file, EXTENSION)).toSorted());
}

/**
 * Reads one named description (a topology, a profile) from a folder.
 * @param kind Its name in messages; in capitals, the prefix of error codes.
 * @throws UsageError `<KIND>_UNKNOWN` with the nearest names, or `<KIND>_INVALID` with all that is wrong in the file.
 */
export async function readDescription<S extends z.ZodType>(
  kind: string,
  directory: string,
  name: string,
  schema: S,
): Promise<{ value: z.output<S>; source: YamlSource; path: string }> {
  const known = await namesIn(directory);
  if (!known.includes(name)) {
    const message = `expected a ${kind} (${oneOf(known)}), got ${name}${didYouMean(name, known)}`;
    throw new UsageError(message, { code: `${kind.toUpperCase()}_UNKNOWN` });
  }
  const path = join(directory, name + EXTENSION);
  const { value, source } = files.get(path, () =>
    readYaml(readFileSync(path, 'utf8'), schema, {
      file: relative(packageRoot(), path),
      code: `${kind.toUpperCase()}_INVALID`,
    }),
  );
  return { value: structuredClone(value) as z.output<S>, source, path };
}
