import { isDcs } from '../../../cluster/components/dcs-models.js';
import { PROXY_NAMES, type ProxyName } from '../../../cluster/components/router-models.js';
import { useOf } from '../../../cluster/components/haproxy/listeners.js';
import { applyFacts, CLUSTER_OPTION, ENTRY_OPTION, NODES_OPTION, UNIT_OPTION } from '../../../cluster/source/facts.js';
import type { Source } from '../../../cluster/source/source.js';
import type { GuessSubject } from '../../../cluster/topology/changes.js';
import { programTitle } from '../../../cluster/components/process-models.js';
import type { TableHost } from '../../../cluster/topology/cluster-table.js';
import { plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { formatAnyOf } from '../../describe.js';
import type { ImportedStack } from '../import-stack.js';
import { isNamedMember, tabulateImport } from './tabulate.js';
import { NEWEST_TESTED } from '../../../cluster/components/patroni/versions.js';
import { findPatroniRelease } from '../../../core/packages.js';

/** The likely values of each guess in the table of the cluster. A value is an answer that the user could give. */

/** Something that the files leave open, and that has few possible values. */
export interface Unknown {
  /** The option by which doubts ask for it. */
  option: string;
  /** Of a guess in the table: the differences that it stands for, and what the user is asked. */
  guess?: { subjects: readonly GuessSubject[]; subject: string };
  /** Each possible value, as the source that has it. */
  listValues: (imported: ImportedStack) => { value: string; source: Source }[];
  /** Names some of its values, after "missed". */
  describe: (values: readonly string[]) => string;
}

const describeAny = (values: readonly string[]): string => values.map((value) => `with ${value}`).join(' or ');

/** As in Debian 12's unit, in Pigsty's, and in Patroni's own sample until 2022. */
const NO_RESTART: NonNullable<Source['likelyUnit']> = {
  name: 'patroni.service',
  settings: { restart: 'no', restartDelayMs: 100, killMode: 'process' },
  shown: {},
  places: {},
  isGuess: true,
};

export const GUESSES: readonly Unknown[] = [
  {
    option: NODES_OPTION,
    guess: { subjects: ['nodes'], subject: 'the number of Patroni nodes' },
    listValues: ({ source }) => {
      // Beside a project of one node, other hosts may run more than copies of that node.
      if (source.differences.some(({ option }) => option === NODES_OPTION)) return [];
      // Nobody asks how a cluster of one node fails over.
      return [2, 3, 4].map((nodes) => ({ value: `${nodes}`, source: applyFacts(source, { nodes }) }));
    },
    describe: (values) => `with ${formatAnyOf(values.map((value) => (value === '4' ? 'more' : value)))} nodes`,
  },
  {
    option: CLUSTER_OPTION,
    guess: { subjects: ['dcs-members', 'dcs-hosts'], subject: 'the members of the DCS and their hosts' },
    listValues: listDcsLayouts,
    describe: describeAny,
  },
  {
    option: CLUSTER_OPTION,
    guess: { subjects: ['addresses'], subject: "the hosts' own addresses" },
    listValues: (imported) => {
      const { source } = imported;
      const guessed = tabulateImport(imported).hosts.flatMap(({ name, address }) =>
        address ? [[name, [address.value]] as const] : [],
      );
      const stated = { addresses: { ...source.stated?.addresses, ...Object.fromEntries(guessed) } };
      return [
        { value: 'own addresses that pg_hba admits', source },
        { value: "the inventory's addresses", source: applyFacts(source, { stated }) },
      ];
    },
    describe: describeAny,
  },
  ...PROXY_NAMES.map((program): Unknown => ({
    option: CLUSTER_OPTION,
    guess: { subjects: [program], subject: `the hosts of ${programTitle(program)}` },
    listValues: (imported) => listProxyLayouts(program, imported),
    describe: describeAny,
  })),
  {
    option: ENTRY_OPTION,
    guess: { subjects: ['entry'], subject: 'the program that applications connect to' },
    listValues: ({ source }) =>
      (['haproxy', 'pgbouncer'] as const).map((entry) => ({
        value: programTitle(entry),
        source: applyFacts(source, { entry }),
      })),
    describe: (values) => `through ${formatAnyOf(values)}`,
  },
  {
    option: CLUSTER_OPTION,
    guess: { subjects: ['route'], subject: "HAProxy's port for the applications' writes" },
    listValues: ({ source, deployment }) => {
      const { write, others = [] } = deployment.parsed.haproxy.haproxy ?? {};
      // A PgBouncer in front names the port.
      const isOpen = write && !source.via?.length && !deployment.clientPath.upstream;
      const ports = isOpen ? [write, ...others.filter((one) => useOf(one) === 'write')] : [];
      return ports.map(({ port }) => ({ value: `${port}`, source: { ...source, via: [`${port}`] } }));
    },
    describe: (values) => `on HAProxy's port ${formatAnyOf(values)}`,
  },
  {
    option: UNIT_OPTION,
    guess: { subjects: ['restart'], subject: 'what restarts Patroni' },
    listValues: ({ source }) => [
      { value: 'a restart at once', source },
      { value: '`Restart=no`', source: { ...source, likelyUnit: NO_RESTART } },
    ],
    describe: describeAny,
  },
  {
    option: '--running patroni=VERSION',
    guess: { subjects: ['patroni-release'], subject: "Patroni's release" },
    listValues: ({ source, deployment }) => {
      // An option has chosen the release that is to be tested.
      const others = source.chosen?.patroni === undefined ? [NEWEST_TESTED.patroni] : [];
      return listReleases('patroni', findPatroniRelease(deployment.nodes.packages), others, source);
    },
    describe: (values) => `with Patroni ${formatAnyOf(values)}`,
  },
  {
    option: '--running etcd=VERSION',
    guess: { subjects: ['etcd-release'], subject: "etcd's release" },
    listValues: ({ source }) => listReleases('etcd', '3.5', source.releases?.etcd ? [] : ['3.6.4'], source),
    describe: (values) => `with etcd ${formatAnyOf(values)}`,
  },
];

function listReleases(
  program: 'patroni' | 'etcd',
  ofTwin: string,
  others: readonly string[],
  source: Source,
): ReturnType<Unknown['listValues']> {
  const state = (value: string): Source => ({ ...source, releases: { ...source.releases, [program]: value } });
  return [
    { value: ofTwin, source },
    ...others.filter((one) => one !== ofTwin).map((value) => ({ value, source: state(value) })),
  ];
}

type Program = TableHost['programs'][number];

/** The table as it is, only the members that the files name, three members, and the members on the nodes. */
function listDcsLayouts(imported: ImportedStack): ReturnType<Unknown['listValues']> {
  const { hosts } = tabulateImport(imported);
  const isMember = ({ program }: Program): boolean => isDcs(program);
  const members = hosts.flatMap(({ programs }) => programs.filter(isMember));
  const [first] = members;
  if (!first) return [];
  const omit = (left: readonly Program[]): TableHost[] =>
    hosts.map((host) => ({ ...host, programs: host.programs.filter((one) => !left.includes(one)) }));
  const layouts = [hosts];
  if (imported.stack.changes?.some(({ guess }) => guess === 'dcs-members')) {
    const invented = members.filter(({ id }) => !isNamedMember(id, imported));
    if (invented.length < members.length) layouts.push(omit(invented));
    const further = [2, 3].map((number) => ({ name: `${first.program}-host${number}`, programs: [first] }));
    if (members.length === 1) layouts.push([...hosts, ...further]);
  }
  const apart = hosts.filter((host) => !hasNode(host)).flatMap(({ programs }) => programs.filter(isMember));
  // Members seldom run on the nodes if one has a host of its own, and neither does a single one with a name of its own.
  if (members.length > 1 && apart.every(({ isGuess }) => isGuess)) {
    const free = hosts.filter((host) => hasNode(host) && !host.programs.some(isMember)).slice(0, apart.length);
    const takers = new Set(free.map(({ name }) => name));
    const addMember = (host: TableHost): TableHost =>
      takers.has(host.name) ? { ...host, programs: [...host.programs, first] } : host;
    layouts.push(omit(apart.slice(0, free.length)).map(addMember));
  }
  const values = layouts.map((layout) => {
    const besides = layout.filter((host) => hasNode(host) && host.programs.some(isMember)).map(({ name }) => name);
    const count = layout.flatMap(({ programs }) => programs.filter(isMember)).length;
    const some = besides.length < count ? `, ${besides.length} of them` : '';
    const where = besides.length === 0 ? ' apart from the nodes' : `${some} on ${formatList(besides)}`;
    return {
      value: plural(count, `${programTitle(first.program)} member`) + where,
      source: stateHosts(layout, imported),
    };
  });
  return [...new Map(values.map((one) => [one.value, one])).values()];
}

/** A proxy with one file that points to a node: the table as it is, on that node alone, and on every node. */
function listProxyLayouts(program: ProxyName, imported: ImportedStack): ReturnType<Unknown['listValues']> {
  const { haproxy, pgbouncer } = imported.deployment;
  const { hosts } = tabulateImport(imported);
  const [proxy, second] = hosts.flatMap(({ programs }) => programs.filter((one) => one.program === program));
  const likely = { haproxy: haproxy.likelyNode, pgbouncer: pgbouncer.instances[0]?.host.value }[program];
  const nodes = hosts.filter(hasNode);
  const owner = nodes.find(({ programs }) => programs.some(({ id }) => id === likely));
  if (!proxy || second || !owner) return [];
  const move = (takers: readonly TableHost[]): Source => {
    const place = (host: TableHost): TableHost => ({
      ...host,
      programs: [...host.programs.filter((one) => one !== proxy), ...(takers.includes(host) ? [proxy] : [])],
    });
    return stateHosts(hosts.map(place), imported);
  };
  const title = programTitle(program);
  return [
    ...(owner.programs.includes(proxy) ? [] : [{ value: `${title} on a host of its own`, source: imported.source }]),
    { value: `${title} only on ${owner.name}`, source: move([owner]) },
    { value: `${title} on every node`, source: move(nodes) },
  ];
}

function hasNode({ programs }: TableHost): boolean {
  return programs.some(({ program }) => program === 'patroni');
}

/** Returns the source with the answer that the cluster has these hosts. */
function stateHosts(layout: readonly TableHost[], { source }: ImportedStack): Source {
  const hosts = layout.map(({ name, programs }) => ({ name, programs: programs.map(({ program }) => program) }));
  return applyFacts(source, { stated: { hosts: hosts.filter(({ programs }) => programs[0]) } });
}
