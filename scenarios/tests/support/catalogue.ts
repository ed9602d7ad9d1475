import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { hasData } from '../../../src/scenario/file/data.js';
import { findScenario } from '../../../src/scenario/file/find.js';
import { loadScenarioFile } from '../../../src/scenario/file/load.js';
import { DEFAULT_TOPOLOGY, type Scenario } from '../../../src/scenario/file/schema.js';
import { selectScenarios } from '../../../src/scenario/file/select.js';
import { topologyOf } from '../../../src/cluster/topology/topology.js';
import { PLANTED } from './planted.js';
import { ofShard } from './shard.js';

/** Seconds by scenario, as of the last `npm run tool -- table`. */
const MEASURED_S = JSON.parse(readFileSync(new URL('durations.json', import.meta.url), 'utf8')) as Record<
  string,
  number
>;
const USUAL_S = 40;

/**
 * The built-in scenarios of one half of the catalogue, with the planted ones. PATRONI_CHAOS_ONLY and PATRONI_CHAOS_TAG
 * choose among them as the options of `run` do. The longest come first, so that stacks and shards end at about the same
 * time.
 */
export async function listCatalogue(half: 'default topology' | 'other topologies'): Promise<string[]> {
  const { PATRONI_CHAOS_ONLY: only, PATRONI_CHAOS_TAG: tag } = process.env;
  const selected = await selectScenarios({ names: [], all: true, only, tag });
  const planted = (only ?? tag) === undefined ? PLANTED.map(({ name }) => name) : [];
  const all = longestFirst([...selected, ...planted]);
  const loaded = await Promise.all(all.map(scenarioNamed));
  const topologies = await Promise.all(loaded.map((scenario) => topologyOf(scenario.stack)));
  const ofDefault = all.filter((_name, index) => topologies[index]?.name === DEFAULT_TOPOLOGY);
  return ofShard(half === 'default topology' ? ofDefault : all.filter((name) => !ofDefault.includes(name)));
}

const loadedByName = new Map<string, Scenario>();

export async function scenarioNamed(name: string): Promise<Scenario> {
  const scenario = loadedByName.get(name) ?? (await loadScenarioFile(await findScenario(name))).scenario;
  loadedByName.set(name, scenario);
  return scenario;
}

/** With its proxies, poolers and movers of addresses, it does not carry its load beside another stack. */
const HEAVY_TOPOLOGY = 'routes';
const HEAVY = [
  // They allow no pause in the writes, while a base backup or the removal of two containers takes a whole core.
  'reinit-killed',
  'wal-removed',
  'all-replicas-lost',
  // Six pools connect to a node that has just started, and the probe of that node has to get through too.
  'clients-demoted-leader',
];

/** Whether a second stack on two cores makes it inconclusive. */
export function needsMachineAlone({ name, stack }: Scenario): boolean {
  return hasData(stack) || stack.topology === HEAVY_TOPOLOGY || HEAVY.includes(name);
}

function longestFirst(names: readonly string[]): string[] {
  const seconds = (name: string) => MEASURED_S[basename(name)] ?? USUAL_S;
  return names.toSorted((a, b) => seconds(b) - seconds(a));
}
