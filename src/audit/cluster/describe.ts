import { readStackFile } from '../../cluster/components/haproxy/edit-file.js';
import { NO_HTTP_CHECK } from '../../cluster/components/haproxy/health-check.js';
import { useOf, type Listener } from '../../cluster/components/haproxy/listeners.js';
import { usedDcsSection } from '../../cluster/components/patroni/node-config.js';
import { listProgramsOnMachine, CLOSED_PORT, type Address, type NodeLayout } from '../../cluster/topology/layout.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import { addAssumedRelease } from '../../deployment/input/tabulate-input.js';
import { tabulateImport } from '../../deployment/sources/table/tabulate.js';
import type { Warning } from '../../rules/rule.js';
import { assumptionsOf } from '../../rules/weigh/assumptions.js';
import { findDeployment, labelOf, type Input } from '../../deployment/input/input.js';
import { listDifferences } from '../../rules/weigh/untested.js';
import { addressEntries, hopsOf, poolerEntries, type Entry, type Hop } from './way.js';

/** `isOdd` marks what differs from a sound cluster. Whether it does harm is for the rules and drills to say. */
export interface Fact {
  text: string;
  isOdd: boolean;
}

export interface ClusterHost {
  /** The stand-in of its first program, or nobody<n>. */
  id: string;
  /** Null where the sources do not tell it. */
  address: string | null;
  programs: { kind: 'node' | 'dcs'; name: string; facts: Fact[] }[];
}

/** A way in for clients. Each target's `host` is the id of a host. */
interface ClusterEntry {
  name: string;
  detail: string;
  targets: (Fact & { host: string })[];
}

/** The cluster as the audit understood it, in the user's names. */
export interface ClusterPicture {
  hosts: ClusterHost[];
  entries: ClusterEntry[];
  /** The hops of a write. Absent in the result of `drill`. */
  way?: Hop[];
  assumptions: string[];
  /** Absent for a stack file. */
  table?: ClusterTable;
}

const USUAL_DCS_SIZE = 3;
const AT_PORT: Record<Address['port'], string> = {
  postgres: "PostgreSQL's port",
  rest: 'the REST port',
  pooler: "PgBouncer's port",
  dcs: 'the port of the DCS',
  closed: 'a closed port',
};

/** Undefined for a stack file without a layout. */
export function describeCluster(input: Input, warnings: readonly Warning[] = []): ClusterPicture | undefined {
  const { layout } = input.stack;
  if (!layout) return undefined;
  // The programs of the client path are drawn as entries.
  const programs = findDeployment(input)
    .hosts.flatMap((one) => one.programs)
    .flatMap(({ program, host }) => (program === 'patroni' || program === 'dcs' ? host : []));
  const hostOf = (program: string): string => listProgramsOnMachine(program, layout)[0] ?? program;
  const entries = entriesOf(input, hostOf);
  const ids = new Set([...programs.map(hostOf), ...entries.flatMap(({ targets }) => targets.map(({ host }) => host))]);
  const hosts = [...ids].map((id) => ({
    id,
    address: input.imported?.legend?.names[id] ?? null,
    programs: programs.filter((one) => hostOf(one) === id).map((one) => programOf(one, input)),
  }));
  const assumptions = [
    ...warnings.flatMap(({ assumption }) => assumption ?? []),
    ...assumptionsOf(listDifferences(input)),
  ];
  return {
    hosts,
    entries,
    way: hopsOf(input, warnings),
    assumptions,
    ...(input.imported && { table: addAssumedRelease(tabulateImport(input.imported), input) }),
  };
}

function programOf(program: string, input: Input): ClusterHost['programs'][number] {
  if (program.startsWith('patroni'))
    return {
      kind: 'node',
      name: labelOf(input, program),
      facts: factsOf(program, input.stack.layout?.nodes[program] ?? {}, input),
    };
  const [file] = input.imported?.deployment.nodes.files.values() ?? [];
  const kind = usedDcsSection(file?.values)?.replace(/3$/, '') ?? 'DCS';
  const isKnown = input.stack.dcsNodes !== undefined || program === 'dcs1' || input.imported?.legend?.names[program];
  return { kind: 'dcs', name: `${kind} member ${program.slice(3)}${isKnown ? '' : ' (assumed)'}`, facts: [] };
}

function addressOf(host: string, input: Input): string {
  return host === 'loopback' ? 'the loopback' : (input.imported?.legend?.names[host] ?? labelOf(input, host));
}

function factsOf(node: string, layout: NodeLayout, input: Input): Fact[] {
  const services = (['postgres', 'rest'] as const).flatMap((service): Fact[] => {
    const name = service === 'rest' ? 'REST API' : 'PostgreSQL';
    const { listens = ['all'], announces } = layout[service] ?? {};
    const port = announces && announces.port !== service ? `, ${AT_PORT[announces.port]}` : '';
    const address = announces ? addressOf(announces.host, input) : 'its own address (assumed)';
    const announced = {
      text: `${name} announces ${address}${port}`,
      isOdd: port !== '' || (announces?.host ?? node) !== node,
    };
    if (listens.includes('all') || listens.includes(node)) return [announced];
    return [
      announced,
      { text: `${name} listens only on ${listens.map((one) => addressOf(one, input)).join(', ')}`, isOdd: true },
    ];
  });
  const { dcsNodes = USUAL_DCS_SIZE } = input.stack;
  const listed = layout.dcs?.filter(({ host, port }) => host.startsWith('dcs') && port === 'dcs').length ?? dcsNodes;
  return [
    ...services,
    ...(listed < dcsNodes
      ? [{ text: `lists ${listed} of ${dcsNodes} members of the DCS`, isOdd: listed < (layout.dcs?.length ?? 0) }]
      : []),
    ...((layout.cluster ?? 1) > 1 ? [{ text: 'has another scope, namespace or DCS', isOdd: true }] : []),
    ...(layout.name === undefined ? [] : [{ text: 'has the name of another node', isOdd: true }]),
  ];
}

function entriesOf(input: Input, hostOf: (program: string) => string): ClusterEntry[] {
  const { haproxy = '', pgbouncer, pgbouncerPlace } = input.stack;
  const target = (host: string, flaws: readonly string[] = []): ClusterEntry['targets'][number] => {
    const isNode = host.startsWith('patroni');
    const notes = isNode ? flaws : ['no node'];
    const name = isNode ? labelOf(input, host) : addressOf(host, input);
    return {
      host: hostOf(host),
      text: name + (notes.length > 0 ? ` (${notes.join(', ')})` : ''),
      isOdd: notes.length > 0,
    };
  };
  const entry = ({ port, check, servers }: Listener, purpose: string): ClusterEntry => ({
    name: `HAProxy :${port}, ${purpose}`,
    detail: check === NO_HTTP_CHECK ? 'does not ask Patroni' : `checks ${check}`,
    targets: servers.map((server) =>
      target(server.host, [
        ...(server.port === CLOSED_PORT ? ['closed port'] : []),
        ...(server.checkPort === String(CLOSED_PORT) ? ['checked at a closed port'] : []),
        ...server.options.filter((one) => one === 'disabled'),
      ]),
    ),
  });
  const { write, read, others = [] } = readStackFile(haproxy) ?? {};
  const drawn = ({ hosts, ...one }: Entry): ClusterEntry => ({ ...one, targets: hosts.map((host) => target(host)) });
  const poolers = poolerEntries(input);
  if (pgbouncer && poolers.length === 0)
    poolers.push({ name: 'PgBouncer', detail: pgbouncerPlace ? 'in front of HAProxy' : 'beside each node', hosts: [] });
  return [
    ...addressEntries(input).map(drawn),
    ...(write ? [entry(write, others.length > 0 ? 'writes of the drills' : 'writes')] : []),
    ...(read && read !== write ? [entry(read, others.length > 0 ? 'reads of the drills' : 'reads')] : []),
    ...others.map((one) => entry(one, `${useOf(one)}s, in no drill`)),
    ...poolers.map(drawn),
  ];
}

/** The picture as plain lines, for Markdown and the terminal. The caller escapes them. */
export function formatCluster({ hosts, entries, way = [] }: ClusterPicture): string[] {
  const texts = (facts: readonly Fact[]): string => facts.map(({ text }) => text).join(', ');
  const ofHosts = hosts
    .filter(({ programs }) => programs.length > 0)
    .map(({ address, programs }) => {
      const names = programs.map(({ name, facts }) => {
        const odd = texts(facts.filter(({ isOdd }) => isOdd));
        return odd === '' ? name : `${name} (${odd})`;
      });
      return `${names.join(' + ')} on ${address ?? 'a host of unknown address'}`;
    });
  const ofEntries = entries.map(
    ({ name, detail, targets }) => `${name}: ${detail}${targets.length > 0 ? ` → ${texts(targets)}` : ''}`,
  );
  const hops = way.map(({ name, detail }) => `${name} (${detail})`);
  return [
    ...ofHosts,
    ...ofEntries,
    ...(hops.length > 0 ? [`The connection path for writes: ${hops.join(' → ')}`] : []),
  ];
}
