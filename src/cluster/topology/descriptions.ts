import { readdir, readFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import type { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import { didYouMean, oneOf } from '../../core/nearest.js';
import { packageRoot } from '../../core/paths.js';
import { checkYaml } from '../../core/yaml/read.js';
import { YamlSource } from '../../core/yaml/source.js';

const EXTENSION = '.yaml';
/** By path and text. Each scenario asks for the same few files. */
const sources = new Map<string, YamlSource>();

/** The names of the YAML files of a folder, sorted. */
export async function namesIn(directory: string): Promise<string[]> {
  const files = await readdir(directory);
  return files
    .filter((file) => file.endsWith(EXTENSION))
    .map((file) => basename(file, EXTENSION))
    .toSorted();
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
  const text = await readFile(path, 'utf8');
  const key = `${path}\n${text}`;
  const source = sources.get(key) ?? new YamlSource(relative(packageRoot(), path), text);
  sources.set(key, source);
  return { ...checkYaml(source, schema, { code: `${kind.toUpperCase()}_INVALID` }), path };
}
