import { formatJson } from '../json-output.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { loadScenarios } from '../../scenario/file/find.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { listTopologies, loadTopology, topologyOf } from '../../cluster/topology/topology.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import type { LoadedScenario } from '../../scenario/file/load.js';
import { requireTag } from '../../scenario/file/select.js';
import { terminalWidth } from '../run/screen.js';
import { formatCatalogue, formatMatches, formatOverview } from './list-scenarios.js';
import { findDrill, suggestScenarios } from '../../scenario/file/suggest.js';

/** Output and exit code of a command; main.ts prints it. */
export interface CommandResult {
  exitCode: ExitCode;
  stdout: string;
}

/** Turns the work of a command into what commander calls. */
export type Act = <A extends unknown[]>(work: (...args: A) => Promise<CommandResult>) => (...args: A) => Promise<void>;

export interface ListOptions {
  /** Each must occur in a scenario's name, title or tags. */
  words?: readonly string[];
  tag?: string;
  topologies?: boolean;
  /** On a terminal too, every scenario is listed. */
  all?: boolean;
  json?: boolean;
}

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

/**
 * Lists the scenarios that `run` knows by name, or the topologies that they run on.
 * @throws UsageError if a scenario is invalid, or none matches.
 */
export async function listCommand(options: ListOptions = {}, catalogue = loadScenarios()): Promise<CommandResult> {
  const { json, words = [], tag } = options;
  const isFiltered = words.length > 0 || tag !== undefined;
  const loaded = filterScenarios(await catalogue, options);
  const width = terminalWidth(process.stdout);
  if (options.topologies) {
    const all = await listedTopologies(loaded.map(({ scenario }) => scenario));
    const topologies = all.filter(({ scenarios }) => !isFiltered || scenarios.length > 0);
    const listed = topologies.map((topology) => topologyLines(topology, width)).join('\n');
    return { exitCode: ExitCode.pass, stdout: json ? formatJson(topologies) : listed };
  }
  const scenarios = loaded.map(({ scenario, file }) => ({
    name: scenario.name,
    title: scenario.title,
    tags: scenario.tags,
    reference: scenario.reference ?? null,
    description: scenario.description?.trim() ?? null,
    act: scenario.act?.trim() ?? null,
    stack: scenario.stack,
    file,
    drill: findDrill(scenario.name) ?? null,
  }));
  if (json) return { exitCode: ExitCode.pass, stdout: formatJson(scenarios) };
  const { isTTY } = process.stdout;
  const widths = { text: width, titles: isTTY ? width : Infinity };
  if (isFiltered) return { exitCode: ExitCode.pass, stdout: formatMatches(scenarios, widths) };
  const format = isTTY && !options.all ? formatOverview : formatCatalogue;
  return { exitCode: ExitCode.pass, stdout: format(scenarios, widths) };
}

function filterScenarios(all: readonly LoadedScenario[], { words = [], tag }: ListOptions): LoadedScenario[] {
  if (tag !== undefined)
    requireTag(
      tag,
      all.map(({ scenario }) => scenario),
    );
  const tagged = all.filter(({ scenario }) => tag === undefined || scenario.tags.includes(tag));
  const found = tagged.filter(({ scenario: { name, title, tags } }) => {
    const text = [name, title, ...tags].join(' ').toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
  if (found.length > 0) return found;
  const near = suggestScenarios(
    words.join('-'),
    tagged.map(({ scenario }) => scenario.name),
  );
  const among = tag === undefined ? '' : ` with the tag ${tag}`;
  throw new UsageError(`no scenario${among} matches ${words.join(' ')}${near}`, {
    code: 'SCENARIO_UNKNOWN',
    hint: 'Run `patroni-chaos list --all` to see all scenarios.',
  });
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
