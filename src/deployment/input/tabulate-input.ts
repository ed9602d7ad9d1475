import { modelOf } from '../../cluster/components/router-models.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import { topologyOf, type Topology } from '../../cluster/topology/topology.js';
import { nameNode } from '../../core/node-names.js';
import { tabulate, tabulateImport } from '../sources/table/tabulate.js';
import { describeAddedFilter, findFilteredPort } from './added-filter.js';
import { ANSWERS_FILE } from './answers.js';
import { findDeployment, type Input } from './input.js';
import { findOrigin, HAPROXY_IN, isSuite } from '../../core/packages.js';

/** Returns the table of the user's cluster. */
export async function tabulateCluster(input: Input): Promise<ClusterTable> {
  return addAssumedRelease(await tabulateHosts(input), input);
}

/** Adds the guess about HAProxy's release, where the twin makes one. */
export function addAssumedRelease(table: ClusterTable, input: Input): ClusterTable {
  if (!findFilteredPort(input)) return table;
  const { running, stack } = input;
  if (running?.haproxy !== undefined) {
    const origin = findOrigin(stack, 'haproxy');
    const inTwin = isSuite(origin) ? HAPROXY_IN[origin] : origin;
    const filteredHaproxy = `HAProxy ${running.haproxy}, tested as ${inTwin} with a filter against frozen connections`;
    return { ...table, filteredHaproxy };
  }
  const step = input.imported
    ? `add \`--running haproxy: X.Y.Z\` to ${input.answersFile ?? ANSWERS_FILE}`
    : 'import your files with `--running haproxy=X.Y.Z`';
  return { ...table, assumedHaproxy: describeAddedFilter(step) };
}

async function tabulateHosts(input: Input): Promise<ClusterTable> {
  const { stack, imported } = input;
  if (imported) return tabulateImport(imported);
  const topology = await topologyOf({ ...stack, nodeNames: undefined });
  const nameMember = (node: string): string => nameNode(node, stack.nodeNames);
  if (!stack.programs) return tabulateTopology(topology, stack.routes?.[0], nameMember);
  return tabulate({ deployment: findDeployment(input), topology, changes: stack.changes ?? [], nameNode: nameMember });
}

/** A stack that lists no programs has those of its topology. */
function tabulateTopology(
  topology: Topology,
  route: string | undefined,
  nameMember: (node: string) => string,
): ClusterTable {
  const { router = '' } =
    (route === undefined ? undefined : topology.routes[route]) ?? Object.values(topology.routes)[0] ?? {};
  const hops = modelOf(router)?.isDirect ? [] : [{ program: router }];
  const hosts = [...Map.groupBy(topology.services, ({ name, host }) => host ?? name)].map(([host, services]) => ({
    name: nameMember(host),
    programs: services.map(({ role, name }) => ({ program: role, id: name })),
  }));
  return { hosts, writes: { hops, to: 'leader' }, reads: { hops, to: hops[0] ? 'replicas' : 'any node' } };
}
