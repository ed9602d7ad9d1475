import { isDcs } from '../../../cluster/components/dcs-models.js';
import { listStatedHosts, VIRTUAL_IP_KEY, type StatedCluster } from '../../../cluster/source/stated-cluster.js';
import { programTitle } from '../../../cluster/components/process-models.js';
import type { ClusterTable, RouteHop } from '../../../cluster/topology/cluster-table.js';
import { isPooler } from '../../../cluster/topology/programs/program.js';
import { UsageError } from '../../../core/errors.js';
import type { ImportedStack } from '../import-stack.js';
import { formatBlock, formatHops } from '../../answer-block.js';
import { findHostName, tabulateImport } from './tabulate.js';
import type { Source } from '../../../cluster/source/source.js';
import { describeWrongEnd } from '../../programs/haproxy/stated-end.js';
import { listHostNames } from '../../edges.js';

/** The code of the error for answers that the files contradict. */
export const CONTRADICTED = 'CLUSTER_CONTRADICTED';

type Conflict = [key: string, message: string];
type Reload = (source: Source) => Promise<ImportedStack>;

const ROUTES = ['writes', 'reads'] as const;

/** @throws UsageError unless the test cluster is what the answers state, so that no answer is ignored. */
export async function checkStated(imported: ImportedStack, reload: Reload): Promise<void> {
  const { stated } = imported.source;
  if (!stated) return;
  const table = tabulateImport(imported);
  const refused = compareAddresses(stated, table, imported);
  const ofEnds = ROUTES.flatMap((key): Conflict[] => {
    const message = describeWrongEnd(key, stated, imported.deployment.parsed.haproxy.haproxy);
    return message === undefined ? [] : [[key, message]];
  });
  const conflicts = [
    ...compareHosts(stated, table, imported),
    ...refused,
    ...ROUTES.flatMap((key) => compareRoute(key, stated[key], table[key].hops)),
    ...ofEnds,
  ];
  if (conflicts.length === 0) return;
  const aliases = table.aliases?.filter(({ host }) => refused.every(([key]) => key !== `addresses.${host}`));
  // The table has taken HAProxy's ports from the answers.
  const nearest = ofEnds[0] ? tabulateImport(await reload({ ...imported.source, via: undefined })) : table;
  const lines = conflicts.map(([key, message]) => `${stated.places?.[key] ?? key}: ${message}`);
  const block = formatBlock({ ...nearest, aliases }).replaceAll(/^/gm, '  ');
  throw new UsageError(lines.join('\n'), {
    code: CONTRADICTED,
    hint: `This is the nearest that your files allow:\n${block}`,
  });
}

function compareHosts({ hosts }: StatedCluster, table: ClusterTable, { source }: ImportedStack): Conflict[] {
  if (!hosts) return [];
  const found = table.hosts.map(({ name, programs }) => ({ name, programs: programs.map(({ program }) => program) }));
  const programs = new Set([...hosts, ...found].flatMap((host) => host.programs));
  return [...programs].flatMap((program): Conflict[] => {
    const [wanted = [], actual = []] = [hosts, found].map((all) =>
      listStatedHosts(all, (one) => one === program).toSorted(),
    );
    if (wanted.join() === actual.join()) return [];
    const [title, key] = [programTitle(program), wanted[0] === undefined ? 'hosts' : `hosts.${wanted[0]}`];
    // A program that only a route names keeps its guessed hosts.
    if (wanted.length === 0 && program !== 'patroni' && !isDcs(program)) return [];
    const hasFile = source.unstated?.includes(program) || source.launches.some((launch) => launch.program === program);
    // A proxy that is on no route of the load does not run in the test cluster.
    if (hasFile && !isDcs(program) && program !== 'patroni' && actual.every((name) => wanted.includes(name))) {
      if (actual.length === 0 || isPooler(program)) return [];
    }
    if (actual.length === 0) return [[key, `expected a program that your files configure, got ${title}`]];
    return [
      [key, `expected ${title} on ${actual.join(', ')}, as your files have it, got ${wanted.join(', ') || 'no host'}`],
    ];
  });
}

function compareRoute(key: string, stated: readonly RouteHop[] | undefined, actual: readonly RouteHop[]): Conflict[] {
  const isSame = ({ program, port }: RouteHop, index: number): boolean =>
    program === actual[index]?.program && (port ?? actual[index].port) === actual[index].port;
  if (!stated || (stated.length === actual.length && stated.every(isSame))) return [];
  const format = (hops: readonly RouteHop[]): string => formatHops(hops).join(' -> ') || 'no proxy';
  return [[key, `expected a route that your files make, such as ${format(actual)}, got ${format(stated)}`]];
}

function compareAddresses({ addresses = {} }: StatedCluster, table: ClusterTable, imported: ImportedStack): Conflict[] {
  const { nodes, clientPath } = imported.deployment;
  const { graph } = nodes.network;
  const names = [...table.hosts.map(({ name }) => name), ...(clientPath.movers[0] ? [VIRTUAL_IP_KEY] : [])];
  const ids = table.hosts.flatMap(({ programs }) => programs.map(({ id }) => id));
  const claims = ids.flatMap((id) => graph.listAddresses(id));
  const placed = { ...imported.deployment, source: imported.source };
  return Object.entries(addresses).flatMap(([name, stated]): Conflict[] => {
    const key = `addresses.${name}`;
    const id = ids.find((one) => listHostNames(one, placed).includes(name));
    const host = id === undefined ? name : findHostName(table.hosts, id);
    if (!names.includes(host)) return [[key, `expected one of ${names.join(', ')}, got ${name}`]];
    return stated.flatMap((address): Conflict[] => {
      const owners = claims.filter((one) => one.address === address && one.kind !== 'name');
      const [other] = owners.some((one) => findHostName(table.hosts, one.host) === host) ? [] : owners;
      if (other?.at === undefined) return [];
      const owner = findHostName(table.hosts, other.host);
      return [[key, `expected an address of ${name}, got ${address}, which ${owner} has (${other.at})`]];
    });
  });
}
