import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import { Cache } from '../../core/cache.js';
import { isMapping } from './pass-through-settings.js';

/** A service of a compose file, as written there: variables are not replaced. */
export type ComposeService = Record<string, unknown>;

interface ComposeFile {
  services: Record<string, ComposeService>;
  networks?: Record<string, unknown>;
  volumes: Record<string, unknown>;
}

/**
 * A compose file that stands by itself: services have what they extend, and build contexts are absolute. For our own
 * files: their lists can be joined, and their maps are never lists.
 */
export function readCompose(file: string): ComposeFile {
  const { services = {}, ...rest } = parsed(file);
  return {
    ...structuredClone(rest),
    services: Object.fromEntries(Object.keys(services).map((name) => [name, serviceOf(file, name)])),
  };
}

export function serviceNames(file: string): string[] {
  return Object.keys(parsed(file).services ?? {});
}

/** By text. Each service of each scenario asks for the same few files. */
const known = new Cache<ComposeFile>(64);

/** Shared by all callers, who copy what they take. A file that is added to another one may have no services. */
function parsed(file: string): Omit<ComposeFile, 'services'> & Partial<ComposeFile> {
  const text = readFileSync(file, 'utf8');
  return known.get(text, () => parse(text, { merge: true }) as ComposeFile);
}

function serviceOf(file: string, name: string): ComposeService {
  const { extends: base, ...own } = structuredClone(parsed(file).services?.[name] ?? {});
  if (isMapping(own['build']))
    own['build'] = { ...own['build'], context: resolve(dirname(file), String(own['build']['context'])) };
  if (!isMapping(base)) return own;
  return joined(serviceOf(resolve(dirname(file), String(base['file'])), String(base['service'])), own);
}

/** As Compose extends a service: maps are merged, lists are joined, anything else is replaced. */
export function joined(base: ComposeService, own: ComposeService): ComposeService {
  const result = { ...base };
  for (const [key, value] of Object.entries(own)) {
    const before = base[key];
    if (isMapping(before) && isMapping(value)) result[key] = joined(before, value);
    else result[key] = isList(before) && isList(value) ? [...before, ...value] : value;
  }
  return result;
}

function isList(value: unknown): value is unknown[] {
  return Array.isArray(value);
}
