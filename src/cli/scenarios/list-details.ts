import { listTopologies, loadTopology, topologyOf } from '../../cluster/topology/topology.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import { formatJson } from '../json-output.js';

/** A topology that `stack.topology`, `up --topology` and `doctor --topology` know. */
export interface ListedTopology {
  name: string;
  title: string;
  services: { name: string; role: string }[];
  /** Each way of clients to the cluster, with its router. The load takes the first one. */
  routes: { name: string; router: string }[];
  /** The names of the scenarios that run on it. */
  scenarios: string[];
}

/** `list --json`. @throws UsageError if a scenario is invalid */
export async function formatScenariosAsJson(files: readonly string[]): Promise<string> {
  const loaded = await Promise.all(files.map((file) => loadScenarioFile(file)));
  const scenarios = loaded.map(({ scenario, file }) => ({
    name: scenario.name,
    title: scenario.title,
    tags: scenario.tags,
    reference: scenario.reference ?? null,
    description: scenario.description?.trim() ?? null,
    act: scenario.act?.trim() ?? null,
    stack: scenario.stack,
    file,
    drill: scenario.acceptance ? scenario.name : null,
  }));
  return formatJson(scenarios);
}

/** `list --topologies`. With a filter, those without one of these scenarios are left out. @throws as above */
export async function formatTopologies(
  files: readonly string[],
  { isFiltered, json, width }: { isFiltered: boolean; json: boolean; width: number },
): Promise<string> {
  const loaded = await Promise.all(files.map((file) => loadScenarioFile(file)));
  const all = await listedTopologies(loaded.map(({ scenario }) => scenario));
  const topologies = all.filter(({ scenarios }) => !isFiltered || scenarios.length > 0);
  return json ? formatJson(topologies) : topologies.map((topology) => topologyLines(topology, width)).join('\n');
}

/** All topologies, with those of the scenarios that run on each. @throws UsageError as loadTopology */
async function listedTopologies(scenarios: readonly Scenario[]): Promise<ListedTopology[]> {
  const topologies = await Promise.all((await listTopologies()).map(loadTopology));
  // Most scenarios name no route, and run on the topology that they name.
  const onTopology = async ({ topology, routes }: Scenario['stack']) =>
    routes === undefined ? topology : (await topologyOf({ topology, routes })).name;
  const runs = await Promise.all(scenarios.map(async ({ name, stack }) => ({ name, on: await onTopology(stack) })));
  return topologies.map(({ name, title, services, routes }) => ({
    name,
    title,
    services: services.map((service) => ({ name: service.name, role: service.role })),
    routes: Object.entries(routes).map(([route, { router }]) => ({ name: route, router })),
    scenarios: runs.filter(({ on }) => on === name).map((run) => run.name),
  }));
}

/** A topology as text: its title, and one paragraph each for services, routes and scenarios. */
function topologyLines({ name, title, services, routes, scenarios }: ListedTopology, width: number): string {
  const ways = routes.map((route) => (route.name === route.router ? route.name : `${route.name} (${route.router})`));
  const formatItems = (heading: string, items: readonly string[]): string =>
    `  ${wrap(`${heading}: ${items.join(', ') || 'none'}`, width - 4, []).join('\n    ')}`;
  const lines = [
    wrap(`TOPOLOGY ${name}: ${title}`, width - 4).join('\n    '),
    formatItems(
      'services',
      services.map((service) => service.name),
    ),
    formatItems('routes', ways),
    formatItems(`scenarios (${scenarios.length})`, scenarios),
  ];
  return `${lines.join('\n')}\n`;
}
