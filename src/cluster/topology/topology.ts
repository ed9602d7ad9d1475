import { dirname, join, resolve } from 'node:path';
import { composeDirectory } from '../../core/paths.js';
import { refusal } from '../../core/yaml/source.js';
import { namesIn, readDescription } from './descriptions.js';
import { addOnsOf } from './add-ons/registry.js';
import { changesServices, isIsolated, withCustomParts, type CustomParts } from './custom-parts.js';
import { WITH_PGBOUNCER } from './custom-pgbouncer.js';
import { topologyOfProject, type ProjectDescription } from './project.js';
import { routeProblems } from '../components/topology-routes.js';
import { SETTINGS, type Setting, type SettingName } from '../components/settings-table.js';
import { topologySchema, type Topology } from '../components/topology-schema.js';
import { hasSites } from '../components/sites.js';

export type { Topology };

const directory = () => join(composeDirectory(), 'topologies');

/** The names of the topologies in compose/topologies/. */
export function listTopologies(): Promise<string[]> {
  return namesIn(directory());
}

/**
 * The description of a topology, with the absolute path of its compose file.
 * @throws UsageError `TOPOLOGY_UNKNOWN` with the nearest names, or `TOPOLOGY_INVALID`.
 */
export async function loadTopology(name: string): Promise<Topology> {
  const { value, source, path } = await readDescription('topology', directory(), name, topologySchema);
  if (value.name !== name) {
    const message = `expected the name of the file, ${name}, got ${value.name}`;
    throw refusal(source.file, [{ ...source.at(['name']), message }], 'TOPOLOGY_INVALID');
  }
  const problems = routeProblems(value.routes, value.services);
  if (problems.length > 0) {
    const found = problems.map(({ path: at, message }) => ({ ...source.at(['routes', ...at]), message }));
    throw refusal(source.file, found, 'TOPOLOGY_INVALID');
  }
  const absolute = (file: string) => resolve(dirname(path), file);
  const { composeFile, dataDiskFile } = value;
  return {
    ...value,
    composeFile: absolute(composeFile),
    ...(dataDiskFile === undefined ? {} : { dataDiskFile: absolute(dataDiskFile) }),
  };
}

/**
 * The topology of a stack: the one that it names, with its own parts, or `withRoutes` of that if a named route is only
 * there.
 * @throws UsageError as loadTopology and withCustomParts
 */
export async function topologyOf(
  stack: CustomParts & {
    topology: string;
    routes?: readonly string[] | undefined;
    project?: ProjectDescription | undefined;
  },
): Promise<Topology> {
  if (stack.project) return topologyOfProject(stack.project);
  const named = await loadTopology(stack.topology);
  const isChanged = changesServices(stack) || hasSites(named.services);
  const base = isChanged ? named : await havingRoutes(named, stack.routes);
  if (!isChanged && !isIsolated(stack) && addOnsOf(stack).length === 0 && !stack.nodeNames) return base;
  const changed = withCustomParts(base, stack, await loadTopology(WITH_PGBOUNCER[stack.pgbouncerPlace ?? 'beside']));
  // That one has other parts.
  if (isChanged) delete changed.withRoutes;
  return changed;
}

async function havingRoutes(named: Topology, routes: readonly string[] = []): Promise<Topology> {
  if (named.withRoutes === undefined) return named;
  const missing = routes.filter((name) => !(name in named.routes));
  if (missing.length === 0) return named;
  const larger = await loadTopology(named.withRoutes);
  return missing.some((name) => name in larger.routes) ? larger : named;
}

/** Whether a topology has the component that a setting belongs to. */
export function usesSetting({ services, dataDiskFile, routes }: Topology, name: SettingName): boolean {
  const { component, routers }: Setting = SETTINGS[name];
  if (routers) return Object.values(routes).some(({ router }) => routers.includes(router));
  if (component === 'disk') return dataDiskFile !== undefined;
  // PgBouncer may run beside PostgreSQL, on a port of the same node.
  return services.some(({ role, ports }) => role === component || component in ports);
}
