import { basename, dirname, join } from 'node:path';
import type { Change } from '../../../cluster/topology/changes.js';
import { UsageError } from '../../../core/errors.js';
import { findDifferingPrograms } from '../compare-twins.js';
import type { Boundary } from './boundary.js';
import { PROGRAMS } from './programs.js';
import { describeDeployment, type Cluster } from './read-clusters.js';

const EXAMPLES = [
  '.env.example',
  '.env.sample',
  '.env.template',
  '.env.dist',
  'example.env',
  'sample.env',
  'env.example',
];
const OPTION = '--env-file FILE';

/** Returns the example of a .env that the repository lacks. */
export function findExample(paths: readonly string[], boundary: Boundary): string | undefined {
  const found = ['.env', ...EXAMPLES]
    .map((name) => join(dirname(paths[0] ?? ''), name))
    .filter((path) => boundary.hasFile(path));
  return basename(found[0] ?? '') === '.env' ? undefined : found[0];
}

/** States that unset variables have their defaults. That is a doubt where the example of a .env makes another cluster. */
export async function describeDefaults(
  cluster: Cluster,
  example: string | undefined,
  readWith: (example: string) => Promise<Cluster[]>,
): Promise<Change[]> {
  const services = cluster.launches.map(({ service }) => service).filter(({ defaults }) => defaults.length > 0);
  const [first] = services;
  if (!first) return [];
  const was = [...new Set(services.flatMap(({ defaults }) => defaults))].join(', ');
  const assumption = { at: `${first.place.path}:${first.place.line}`, was, option: OPTION };
  const differing = example === undefined ? [] : await compareWith(cluster, () => readWith(example));
  if (differing.length === 0)
    return [{ ...assumption, why: 'assumed: not set, so the defaults in the Compose file hold', kind: 'default' }];
  return differing.map((program) => ({
    ...assumption,
    why: `not read: there is no .env, and with ${example} in place of the defaults, ${program} gets other settings`,
    kind: 'unread',
    affects: PROGRAMS[program].affects,
    overrules: [program],
    name: '.env',
  }));
}

async function compareWith(cluster: Cluster, read: () => Promise<Cluster[]>): ReturnType<typeof findDifferingPrograms> {
  try {
    const other = (await read()).find(({ launches }) =>
      launches.some((one) => cluster.launches.some(({ service }) => service.name === one.service.name)),
    );
    return other ? await findDifferingPrograms(describeDeployment(cluster), describeDeployment(other)) : ['patroni'];
  } catch (error) {
    // An example often has values that only stand for real ones.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
