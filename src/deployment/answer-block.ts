import { Document, isMap, isScalar, isSeq } from 'yaml';
import type { StatedCluster } from '../cluster/source/stated-cluster.js';
import { isDcs } from '../cluster/components/dcs-models.js';
import type { ClusterTable, RouteHop, TableRoute } from '../cluster/topology/cluster-table.js';
import { MOST_NODES } from '../cluster/topology/custom-parts.js';
import { isMapping } from '../cluster/topology/pass-through-settings.js';
import { didYouMean } from '../core/nearest.js';
import { refusal, type Path, type Problem, type YamlSource } from '../core/yaml/source.js';
import { isLocal, parseHost, parseSubnet } from '../cluster/source/addresses.js';

/** The block of audit-answers.yaml that states the table of the cluster. */

const BLOCK_KEY = 'cluster';

const KEYS = ['hosts', 'addresses', 'writes', 'reads'];
const PROGRAMS = ['patroni', 'etcd', 'consul', 'zookeeper', 'haproxy', 'pgbouncer', 'keepalived', 'vip-manager'];
const HOPS = PROGRAMS.filter((program) => program !== 'patroni' && !isDcs(program));
const ENDS = ['leader', 'replicas', 'any node'];

/** With a text as its value, the key accepts a part of that name. */
export function isBlock(key: string, value: unknown): value is Record<string, unknown> {
  return key === BLOCK_KEY && isMapping(value);
}

export function formatHops(hops: readonly RouteHop[]): string[] {
  return hops.map(({ program, port }) => (port === undefined ? program : `${program}:${port}`));
}

export function formatRoute({ hops, to }: TableRoute): string {
  return [...formatHops(hops), to].join(' -> ');
}

/** Returns the block that states this table. A comment marks each line that has a guess. */
export function formatBlock({ hosts, aliases = [], writes, reads }: ClusterTable): string {
  const own = hosts.flatMap(({ name, address }) => (address ? { host: name, ...address } : []));
  const byHost = Map.groupBy([...own, ...aliases], ({ host }) => host);
  const addresses = [...byHost].map(([host, all]) => {
    const values = [...new Set(all.map(({ value }) => value))];
    return [host, values.length === 1 ? values[0] : values] as const;
  });
  const document = new Document({
    [BLOCK_KEY]: {
      hosts: new Map(hosts.map(({ name, programs }) => [name, programs.map(({ program }) => program)])),
      addresses: addresses.length > 0 ? new Map(addresses) : undefined,
      writes: formatRoute(writes),
      reads: formatRoute(reads),
    },
  });
  const finish = (path: Path, isGuess: boolean | undefined): void => {
    const node = document.getIn([BLOCK_KEY, ...path], true);
    if (isSeq(node) || isMap(node)) node.flow = true;
    if (isGuess && (isSeq(node) || isScalar(node))) node.comment = ' a guess';
  };
  const hasGuess = (all: readonly { isGuess?: true | undefined }[]): boolean => all.some(({ isGuess }) => isGuess);
  for (const { name, programs } of hosts) finish(['hosts', name], hasGuess(programs));
  for (const [name, all] of byHost) finish(['addresses', name], hasGuess(all));
  finish(['writes'], writes.isGuess);
  finish(['reads'], reads.isGuess);
  return document.toString({ lineWidth: 0, flowCollectionPadding: false }).trimEnd();
}

/** @throws UsageError `ACCEPT` with every mistake of the block */
export function parseBlock(block: Record<string, unknown>, source: YamlSource): StatedCluster {
  const problems: Problem[] = [];
  const refuse: Refuse = (path, message) => {
    problems.push({ ...source.atKey([BLOCK_KEY, ...path]), message });
    return [];
  };
  for (const key of Object.keys(block).filter((one) => !KEYS.includes(one)))
    refuse([key], `expected ${KEYS.join(', ')} below ${BLOCK_KEY}, got ${key}${didYouMean(key, KEYS)}`);
  const { hosts, addresses, writes, reads } = block;
  if (reads !== undefined && writes === undefined) refuse(['reads'], 'expected writes beside reads, got none');
  const stated = {
    ...(hosts !== undefined && { hosts: parseHosts(hosts, refuse) }),
    ...(addresses !== undefined && { addresses: parseAddresses(addresses, refuse) }),
    ...(writes !== undefined && { writes: parseRoute('writes', writes, refuse) }),
    ...(reads !== undefined && { reads: parseRoute('reads', reads, refuse) }),
    ends: { writes: findEnd(writes), reads: findEnd(reads) },
  };
  if (problems.length > 0) throw refusal(source.file, problems, 'ACCEPT');
  const paths = Object.entries(block).flatMap(([key, value]) => [
    [key],
    ...(isMapping(value) ? Object.keys(value).map((name) => [key, name]) : []),
  ]);
  const places = paths.map((path) => {
    const { line, column } = source.atKey([BLOCK_KEY, ...path]);
    return [path.join('.'), `${source.file}:${line}:${column}`] as const;
  });
  return { ...stated, places: Object.fromEntries(places) };
}

/** Records a problem at a key of the block. */
type Refuse = (path: Path, message: string) => [];

function parseHosts(value: unknown, refuse: Refuse): NonNullable<StatedCluster['hosts']> {
  if (!isMapping(value)) return refuse(['hosts'], 'expected each host with its programs, as in db1: [patroni, etcd]');
  const hosts = Object.entries(value).map(([name, list]) => {
    const path = ['hosts', name];
    const words: unknown[] = Array.isArray(list) ? list : [];
    if (words.length === 0) refuse(path, `expected a list of the programs on ${name}, as in [patroni, etcd]`);
    const programs = words.flatMap((word) => {
      const program = typeof word === 'string' ? word.toLowerCase() : JSON.stringify(word);
      const others = didYouMean(program, PROGRAMS) || `. There are: ${PROGRAMS.join(', ')}`;
      return PROGRAMS.includes(program) ? program : refuse(path, `expected a program, got ${program}${others}`);
    });
    return { name, programs };
  });
  const all = hosts.flatMap(({ programs }) => programs);
  const counts = { patroni: all.filter((one) => one === 'patroni').length, 'the DCS': all.filter(isDcs).length };
  for (const [program, count] of Object.entries(counts))
    if (count < 1 || count > MOST_NODES)
      refuse(['hosts'], `expected ${program} on 1 to ${MOST_NODES} hosts, got ${count}`);
  return hosts;
}

function parseAddresses(value: unknown, refuse: Refuse): Record<string, string[]> {
  const entries = isMapping(value)
    ? Object.entries(value)
    : refuse(['addresses'], 'expected each host with its addresses, as in db1: [192.0.2.11, db1.example.net]');
  const parse = (name: string, written: unknown): string | [] => {
    const text = typeof written === 'string' ? written : '';
    const address = parseSubnet(text) && text.includes('/') ? text : parseHost(text);
    if (address !== undefined && !isLocal(address) && (parseSubnet(address) ?? /[a-z]/.test(address))) return address;
    return refuse(['addresses', name], `expected an IP address, a network or a name, got ${JSON.stringify(written)}`);
  };
  return Object.fromEntries(entries.map(([name, list]) => [name, [list].flat().flatMap((one) => parse(name, one))]));
}

function splitRoute(route: string): string[] {
  return route.split(/->|→/).map((step) => step.trim().toLowerCase());
}

function findEnd(route: unknown): string | undefined {
  return ENDS.find((end) => typeof route === 'string' && splitRoute(route).at(-1) === end);
}

function parseRoute(key: string, value: unknown, refuse: Refuse): RouteHop[] {
  const example = 'as in pgbouncer:PORT -> haproxy:PORT -> leader';
  if (typeof value !== 'string') return refuse([key], `expected a route, ${example}`);
  return splitRoute(value)
    .slice(0, findEnd(value) ? -1 : undefined)
    .flatMap((step) => {
      const [, program = '', port] = /^([a-z-]+)(?: ?:(\d{1,5}))?$/.exec(step) ?? [];
      if (HOPS.includes(program)) return { program, ...(port !== undefined && { port: Number(port) }) };
      return refuse([key], `expected ${HOPS.join(', ')} on a route, ${example}, got ${step || 'nothing'}`);
    });
}
