import { isDcs } from '../../../cluster/components/dcs-models.js';
import { listStatedHosts, type StatedCluster } from '../../../cluster/source/stated-cluster.js';
import { programTitle } from '../../../cluster/components/process-models.js';
import type { ClusterTable, RouteHop } from '../../../cluster/topology/cluster-table.js';
import { isPooler } from '../../../cluster/topology/programs/program.js';
import { UsageError } from '../../../core/errors.js';
import type { ImportedStack } from '../import-stack.js';
import { formatBlock, formatHops } from '../../answer-block.js';
import { tabulateImport } from './tabulate.js';

/** The code of the error for answers that the files contradict. */
export const CONTRADICTED = 'CLUSTER_CONTRADICTED';

type Conflict = [key: string, message: string];

/** @throws UsageError unless the test cluster is what the answers state, so that no answer is ignored. */
export function checkStated(imported: ImportedStack): void {
  const { stated } = imported.source;
  if (!stated) return;
  const table = tabulateImport(imported);
  const strangers = Object.keys(stated.addresses ?? {}).filter(
    (name) => !table.hosts.some((host) => host.name === name && host.programs[0]?.program === 'patroni'),
  );
  const conflicts = [
    ...compareHosts(stated, table, imported),
    ...strangers.map((name): Conflict => [`addresses.${name}`, `expected the host of a Patroni node, got ${name}`]),
    ...(['writes', 'reads'] as const).flatMap((key) => compareRoute(key, stated[key], table[key].hops)),
  ];
  if (conflicts.length === 0) return;
  const lines = conflicts.map(([key, message]) => `${stated.places?.[key] ?? key}: ${message}`);
  const block = formatBlock(table).replaceAll(/^/gm, '  ');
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
