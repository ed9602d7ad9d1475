import { isIP } from 'node:net';
import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { DCS_MODELS, DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import { folderOf, type KeyPlace } from '../../cluster/components/dcs.js';
import { DCS_SECTIONS, listOf, valueAt } from '../../cluster/components/patroni/node-config.js';
import { timeout } from '../../core/timeouts.js';
import type { Host } from '../inspect/connect.js';
import type { HostProgram } from '../inspect/survey.js';
import { readDcsMembers } from '../import/hosts/read-dcs.js';
import type { Patroni } from '../import/hosts/read-node.js';
import { isLocal, parseEndpoints, type Endpoint } from '../import/layout/addresses.js';
import { settingOf, tlsOf } from './members.js';

/** The DCS of a cluster on hosts. */
export interface HostDcs {
  /** None unless all members run on named hosts and let us in: a majority of only some would be no majority. */
  members: { node: StackNode; program: HostProgram }[];
  addresses: string[];
  /** Who else has keys in it; undefined where it does not tell. */
  others: string[] | undefined;
}

const READ_MS = 2000;
const ADDRESS_KEYS = ['hosts', 'host', 'url', 'proxy', 'partner_addrs', 'self_addr'];

/** Finds the members of the DCS that a cluster's Patronis use, and its other users. Only reads. */
export async function findDcs(
  hosts: readonly Host[],
  patroni: Patroni,
  cluster: KeyPlace,
  patronis: readonly Patroni[] = [patroni],
): Promise<HostDcs> {
  const section = DCS_SECTIONS.find((key) => key in patroni.values) ?? '';
  const role = DCS_NAMES.find((name) => section in DCS_MODELS[name].sections);
  const endpointsOf = (one: Patroni): Endpoint[] =>
    ADDRESS_KEYS.flatMap((key) => listOf(valueAt(one.values, [section, key]))).flatMap((text) => parseEndpoints(text));
  const configured = endpointsOf(patroni);
  const listed = await readDcsMembers(patroni).catch(() => configured.filter(({ host }) => !isLocal(host)));
  const ofMembers = await addressesOf(listed, patroni.host, hosts);
  // With `use_proxies`, a Patroni talks to none of the members. Each may have a balancer of its own.
  const ofProxies = patronis.map((one) =>
    addressesOf(
      endpointsOf(one).filter(({ host }) => !isLocal(host)),
      one.host,
      hosts,
    ),
  );
  const addresses = [...new Set([...ofMembers, ...(await Promise.all(ofProxies)).flat()])];
  if (role === undefined) return { members: [], addresses, others: undefined };
  const get = (key: string): string => settingOf(patroni, section, key);
  const hasTls = [get('protocol'), get('scheme'), get('url').split(':')[0]].includes('https');
  const access: Partial<PublishedPort> = {
    ...(hasTls && { tls: await tlsOf(patroni, get('cert'), get('key')) }),
    ...(get('username') !== '' && { login: { user: get('username'), password: get('password') } }),
  };
  const asMember = async (host: Host, program: HostProgram): Promise<HostDcs['members']> => {
    const isNamed = ({ port }: { port: number }): boolean => configured.some((one) => one.port === port);
    // The port for peers must not get our requests if the configuration names the one for clients.
    const listeners = program.listens.some(isNamed) ? program.listens.filter(isNamed) : program.listens;
    for (const listener of listeners.toSorted((a, b) => Number(isLocal(a.address)) - Number(isLocal(b.address)))) {
      const ports = new Map([['client', { ...(await host.reach(listener)), ...access }]]);
      const node = { name: `${host.name}-${role}`, role, ref: host.ref, ip: host.login.serverAddress, ports };
      const keys = await DCS[role].read(node, cluster, READ_MS).catch(() => []);
      if (keys.some(({ key }) => key === 'leader')) return [{ node, program }];
    }
    return [];
  };
  const candidates = hosts
    .filter((host) => host.addresses.some((address) => ofMembers.includes(address)))
    .flatMap((host) => host.programs.filter(({ name }) => name === role).map((program) => asMember(host, program)));
  const found = (await Promise.all(candidates)).flat();
  const keys = found[0] && (await DCS[role].allKeys(found[0].node).catch(() => undefined));
  const isWhole = found.length === listed.length && new Set(found.map(({ node }) => node.name)).size === found.length;
  return { members: isWhole ? found : [], addresses, others: keys && otherUsers(keys, cluster) };
}

/** Other Patroni clusters by their scope, and other programs by the first part of their keys. */
export function otherUsers(keys: readonly string[], cluster: KeyPlace): string[] {
  const paths = keys.map((key) => key.replace(/^\/+/, '')).filter((key) => !key.startsWith(`${folderOf(cluster)}/`));
  const folders = paths.flatMap((path) => /^(.+)\/(?:initialize|leader|config|members\/[^/]+)$/.exec(path)?.[1] ?? []);
  const names = paths.map((path) => {
    const folder = folders.find((one) => path.startsWith(`${one}/`));
    const scope = folder?.split('/').at(-1);
    // Consent for our own cluster must not cover its namesake in another namespace.
    const name = scope ?? path.split('/')[0] ?? '';
    return name === cluster.scope ? (folder ?? `/${name}`) : name;
  });
  return [...new Set(names)].sort();
}

/** Names are looked up on the host: this machine may know others by them, or none. */
async function addressesOf(endpoints: readonly Endpoint[], from: Host, hosts: readonly Host[]): Promise<string[]> {
  const resolved = endpoints.map(async ({ host: name }) => {
    if (isIP(name) !== 0) return [name];
    const { stdout } = await from.remote.exec(['getent', 'ahosts', '--', name], { timeoutMs: timeout('answer') });
    const found = stdout.split('\n').flatMap((line) => line.split(' ', 1).filter((word) => isIP(word) !== 0));
    if (found.length === 0) return hosts.find((host) => host.name === name)?.addresses ?? [];
    // Debian maps a host's own name to 127.0.1.1.
    return found.some(isLocal) ? from.addresses : found;
  });
  return [...new Set((await Promise.all(resolved)).flat())];
}
