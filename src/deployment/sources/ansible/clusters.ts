import { isIPv4 } from 'node:net';
import { withoutComments } from '../../file-forms.js';
import { splitLines, type SourceHost } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { OTHER_PROXY, type Project } from '../folder/deployment-tool.js';
import { describeGap, describeProgramGaps, sortGaps } from './doubts.js';
import { findInstallations, isHarmlessRole, type Installation } from './launches.js';
import type { Gap, PlanResult, RenderedHost } from './rendering.js';

export interface Cluster extends Pick<Project, 'deployed' | 'used'> {
  /** For --cluster: its scope, or its first host where clusters share a scope. */
  name: string;
  scope: string;
}

const STAND_IN = /^198\.1[89]\./;
const HBA_LINE = /^ *- *["']?host\w*\s.*/gm;
const AFFECTS = {
  patroni: 'cluster',
  etcd: 'dcs',
  haproxy: 'way',
  pgbouncer: 'way',
  keepalived: 'way',
  'vip-manager': 'way',
} as const;

/** Returns each Patroni cluster among the hosts, with the programs that serve it, and all gaps about Patroni. */
export function findClusters(result: PlanResult): { clusters: Cluster[]; gaps: Gap[] } {
  const all = result.hosts
    .flatMap((host) => findInstallations(host, nameHost(host, result.hosts)))
    .map(dropDoubtfulNode);
  const patroni = all.filter(({ program }) => program === 'patroni');
  const groups = groupNodes(
    patroni.filter(({ launches }) => launches.length > 0),
    all,
  );
  const { commands: configCommands, rest } = sortGaps(result, groups.length === 1);
  const clusters = groups.map((nodes) => {
    const own = findServing(nodes, all, groups.length === 1);
    const scope = readScope(nodes[0]);
    const isShared = groups.some((other) => other !== nodes && readScope(other[0]) === scope);
    const differences = [
      ...[...rest, ...findUnplacedAddress(own)].map((gap) => describeGap(gap, 'cluster')),
      ...own.flatMap((one) => describeProgramGaps(one, AFFECTS[one.program], result)),
      ...findOtherProxies(result).map((gap) => describeGap(gap, 'way')),
      ...describeStandIns(result),
    ];
    const files = own.flatMap((one) => one.files).flatMap((file) => [file, ...(file.origins ?? [])]);
    return {
      scope,
      name: isShared ? (nodes[0]?.host.name ?? '') : scope,
      deployed: { launches: own.flatMap(({ launches }) => launches), isComplete: true, configCommands, differences },
      used: [...new Set([...files.map(({ path }) => path), ...result.used])],
    };
  });
  return { clusters, gaps: [...patroni.flatMap(({ gaps }) => gaps), ...result.gaps] };
}

/** Beside a certain cluster, an unknown `when` makes no node of a host that no other host names. Its gaps stay. */
function dropDoubtfulNode(node: Installation, _index: number, all: readonly Installation[]): Installation {
  if (node.program !== 'patroni' || !node.isConditional) return node;
  const certain = all.filter((one) => one.program === 'patroni' && one.launches.length > 0 && !one.isConditional);
  const isNamed = all.some((one) => one.host !== node.host && mentions(one, node));
  return certain.length < 2 || isNamed ? node : { ...node, launches: [] };
}

/** Returns one gap for each unknown proxy that a host starts, or gets a configuration of. */
function findOtherProxies({ hosts }: PlanResult): Gap[] {
  const signs = hosts.flatMap(({ files, services }): Omit<Gap, 'cause'>[] => [
    ...files
      .filter(({ deployedAt }) => /\.(conf|toml)$/.test(deployedAt))
      .map(({ deployedAt, path, gaps }): Omit<Gap, 'cause'> => ({
        name: deployedAt,
        at: path ? [path, 1] : (gaps[0]?.at ?? null),
      })),
    ...Object.entries(services).flatMap(([name, { runs, at }]) => (runs ? { name, at } : [])),
  ]);
  const places = new Map(signs.map(({ name, at }) => [OTHER_PROXY.exec(name)?.[0], at]));
  return [...places].flatMap(([name, at]) => (name ? { cause: 'proxy', name, at } : []));
}

/** Adds the names and addresses that the playbook writes into any /etc/hosts. */
function nameHost({ name, addresses }: RenderedHost, hosts: readonly RenderedHost[]): SourceHost {
  const entries = hosts
    .flatMap(({ hostsFile }) => hostsFile.split('\n'))
    .map((line) => line.replace(/#.*/, '').trim().split(/\s+/))
    .filter(([first = '']) => isIPv4(first) && !first.startsWith('127.'))
    .filter((words) => words.some((word) => word === name || addresses.includes(word)));
  return { name, addresses: [...new Set([...addresses, ...entries.flat()])] };
}

function isOfDcs({ program }: Installation): boolean {
  return AFFECTS[program] === 'dcs';
}

function joinTexts({ files }: Installation): string {
  return files.map(({ text, deployedAt }) => (deployedAt.includes('hba') ? '' : withoutComments(text))).join('\n');
}

function readScope(node: Installation | undefined): string {
  const variable = node?.launches[0]?.env.findLast(({ name }) => name === 'PATRONI_SCOPE');
  return variable?.value ?? (node && /^ *"?scope"?: *["']?([^\s"']+)/m.exec(joinTexts(node))?.[1]) ?? '';
}

function mentions(from: Installation, { host }: Installation): boolean {
  const words = new Set(
    joinTexts(from)
      .replaceAll(HBA_LINE, '')
      .split(/[^\w.-]+/),
  );
  return [host.name, ...host.addresses].some((name) => words.has(name));
}

/** Returns the members of etcd that a node names, and their peers. */
function findDcs(node: Installation, all: readonly Installation[]): Installation[] {
  const members = all.filter(isOfDcs);
  const named = members.filter((member) => mentions(node, member));
  return members.filter((member) => named.some((one) => one === member || mentions(one, member)));
}

/** Nodes form one cluster if they share a scope and a DCS. A node that is alone with its etcd is rather a mistake. */
function groupNodes(nodes: readonly Installation[], all: readonly Installation[]): Installation[][] {
  const group = (some: readonly Installation[], identify: (node: Installation) => unknown): Installation[][] => {
    const keys = some.map(identify);
    return [...new Set(keys)].map((key) => some.filter((_node, index) => keys[index] === key));
  };
  return group(nodes, readScope).flatMap((ofScope) => {
    const byDcs = group(ofScope, (node) => findDcs(node, all)[0]);
    return byDcs.every(({ length }) => length > 1) ? byDcs : [ofScope];
  });
}

/** Leaves out what serves another cluster or another application. A proxy with wrong addresses stays, to be judged. */
function findServing(nodes: Installation[], all: readonly Installation[], isOnly: boolean): Installation[] {
  const dcs = nodes.flatMap((node) => findDcs(node, all));
  const serving = new Set([...nodes, ...dcs]);
  const isBeside = ({ host }: Installation): boolean => [...serving].some((one) => one.host === host && !isOfDcs(one));
  for (const program of ['pgbouncer', 'haproxy', 'pgbouncer', 'keepalived', 'vip-manager'])
    for (const one of all.filter((other) => other.program === program)) {
      const leadsThere = [...serving].some((other) => !isOfDcs(other) && mentions(one, other));
      const isForPostgres = /\b([56]432|8008)\b|postgres|patroni|pgbouncer|trigger/i.test(joinTexts(one));
      if (isBeside(one) || leadsThere || (isOnly && isForPostgres)) serving.add(one);
    }
  return all.filter(
    (one) => serving.has(one) || one.launches.length === 0 || (isOfDcs(one) && dcs.length === 0 && isOnly),
  );
}

/** A file may name a host by an address that the inventory does not tell, while its facts have a stand-in. */
function findUnplacedAddress(installations: readonly Installation[]): Gap[] {
  const known = new Set(installations.flatMap(({ host }) => host.addresses));
  const lines = installations.flatMap(({ launches }) => launches.flatMap(({ files }) => files.flatMap(splitLines)));
  const endpoints = lines.flatMap((line) =>
    (withoutComments(line.text).match(/\b\d+\.\d+\.\d+\.\d+(?=:\d)/g) ?? []).map((address) => ({ ...line, address })),
  );
  const stray = endpoints.find(
    ({ address, text }) => !known.has(address) && !/^(127|0)\./.test(address) && !/^\s*(bind|log)/.test(text),
  );
  if (!stray || !endpoints.some(({ address }) => STAND_IN.test(address))) return [];
  return [{ cause: 'address', name: stray.address, at: [stray.path, stray.line] }];
}

function describeStandIns({ vaults, hosts }: PlanResult): Change[] {
  const listed = { kind: 'stand-in', routine: false } as const;
  return [
    {
      ...listed,
      at: 'not known',
      was: "Ansible's facts",
      why: 'the hosts are taken to be new; their addresses, system and size are stand-ins',
    },
    ...hosts
      .flatMap(({ gaps }) => gaps.filter(isHarmlessRole))
      .map(({ name, at }) => ({
        ...listed,
        at: at?.join(':') ?? 'not known',
        was: `the role ${name}`,
        why: 'not in the folder; by its name, it is taken to change no program of the cluster',
      })),
    ...vaults.map((at) => ({
      ...listed,
      at,
      was: 'secret variables',
      why: 'encrypted or absent; they are taken to overrule no setting',
    })),
  ];
}
