import { isIP } from 'node:net';
import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { DCS_MODELS, DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import type { KeyPlace } from '../../cluster/components/dcs.js';
import { listOf, usedDcsSection, valueAt } from '../../cluster/components/patroni/node-config.js';
import { timeout } from '../../core/timeouts.js';
import type { Host } from '../inspect/connect.js';
import type { HostProgram } from '../inspect/survey.js';
import { readDcsMembers } from '../inspect/dcs.js';
import { settingOf, tlsOf, type Patroni } from '../inspect/patroni.js';
import { isLocal, parseEndpoints, type Endpoint } from '../../cluster/source/addresses.js';
import { listKeys, otherUsers } from '../shared/dcs-users.js';

/** The DCS of a cluster on hosts. */
export interface HostDcs {
  /** None unless all members run on named hosts and let us in: a majority of only some would be no majority. */
  members: { node: StackNode; program: HostProgram }[];
  addresses: string[];
  /** Why there are no `members`, with the remedy. */
  whyNoMembers?: string | undefined;
  /** Who else has keys in it, or is a Patroni on the named hosts that is configured for it. */
  others: string[];
  /** Why it may have more users than `others`. */
  whyUnlisted?: string | undefined;
}

const READ_MS = 2000;
const NOT_READ = 'its keys could not be read';
const ADDRESS_KEYS = ['hosts', 'host', 'url', 'proxy', 'partner_addrs', 'self_addr'];

/** Finds the members of the DCS that a cluster's Patronis use, and its other users, also among `foreign`. Only reads. */
export async function findDcs(
  hosts: readonly Host[],
  patroni: Patroni,
  cluster: KeyPlace,
  { own: patronis, foreign }: Record<'own' | 'foreign', readonly Patroni[]> = { own: [patroni], foreign: [] },
): Promise<HostDcs> {
  const [section, role] = [sectionOf(patroni), roleOf(patroni)];
  const configured = endpointsOf(patroni);
  const listed = await readDcsMembers(patroni).catch(() => configured.filter(({ host }) => !isLocal(host)));
  const ofEach = await Promise.all(listed.map((one) => addressesOf([one], patroni.host, hosts)));
  const ofMembers = ofEach.flat();
  // With `use_proxies`, a Patroni talks to none of the members. Each may have a balancer of its own.
  const ofProxies = patronis.map((one) =>
    addressesOf(
      endpointsOf(one).filter(({ host }) => !isLocal(host)),
      one.host,
      hosts,
    ),
  );
  const addresses = [...new Set([...ofMembers, ...(await Promise.all(ofProxies)).flat()])];
  if (role === undefined)
    return {
      members: [],
      addresses,
      others: [],
      whyNoMembers: 'the harness cannot break this kind of DCS',
      whyUnlisted: NOT_READ,
    };
  const get = (key: string): string => settingOf(patroni, section, key);
  const hasTls = [get('protocol'), get('scheme'), get('url').split(':')[0]].includes('https');
  const access: Partial<PublishedPort> = {
    ...(hasTls && { tls: await tlsOf(patroni, get('cert'), get('key')) }),
    ...(get('username') !== '' && { login: { user: get('username'), password: get('password') } }),
    ...(get('token') !== '' && { authorization: `Bearer ${get('token')}` }),
  };
  const asMember = async (host: Host, program: HostProgram): Promise<HostDcs['members']> => {
    const isNamed = ({ port }: { port: number }): boolean => configured.some((one) => one.port === port);
    // The port for peers must not get our requests if the configuration names the one for clients.
    const listeners = program.listens.some(isNamed) ? program.listens.filter(isNamed) : program.listens;
    for (const listener of listeners.toSorted((a, b) => Number(isLocal(a.address)) - Number(isLocal(b.address)))) {
      const ports = new Map([['client', { ...(await host.reach(listener)), ...access }]]);
      const place = { ref: host.ref, ip: host.login.serverAddress, addresses: host.addresses };
      const node = { name: `${host.name}-${role}`, role, ports, ...place };
      const keys = await DCS[role].read(node, cluster, READ_MS).catch(() => []);
      if (keys.some(({ key }) => key === 'leader')) return [{ node, program }];
    }
    return [];
  };
  const candidates = hosts
    .filter((host) => host.addresses.some((address) => ofMembers.includes(address)))
    .flatMap((host) => host.programs.filter(({ name }) => name === role).map((program) => asMember(host, program)));
  const found = (await Promise.all(candidates)).flat();
  const { keys, whyUnlisted } = found[0]
    ? await listKeys(DCS[role], found[0].node, cluster)
    : { keys: [], whyUnlisted: NOT_READ };
  const neighbours = await usersAmong(
    foreign.filter((one) => roleOf(one) === role),
    addresses,
    hosts,
  );
  const isNamed = (own: readonly string[] = []): boolean =>
    hosts.some((host) => host.addresses.some((one) => own.includes(one)));
  const unnamed = listed.filter((_one, index) => !isNamed(ofEach[index])).map(({ host }) => host);
  const isWhole = found.length === listed.length && new Set(found.map(({ node }) => node.name)).size === found.length;
  const { title } = DCS_MODELS[role];
  const whyNoMembers =
    unnamed.length > 0
      ? `${title} runs on ${[...new Set(unnamed)].join(', ')}, which --ssh does not name. Add those hosts to break it`
      : `not every member of ${title} showed the cluster's keys to Patroni's login on its host, so none is broken`;
  return {
    ...(isWhole && found.length > 0 ? { members: found } : { members: [], whyNoMembers }),
    addresses,
    others: [...new Set([...neighbours, ...otherUsers(keys, cluster)])],
    whyUnlisted,
  };
}

function sectionOf({ values }: Patroni): string {
  return usedDcsSection(values) ?? '';
}

function roleOf(patroni: Patroni): (typeof DCS_NAMES)[number] | undefined {
  return DCS_NAMES.find((name) => sectionOf(patroni) in DCS_MODELS[name].sections);
}

function endpointsOf(patroni: Patroni): Endpoint[] {
  const values = ADDRESS_KEYS.flatMap((key) => listOf(valueAt(patroni.values, [sectionOf(patroni), key])));
  return values.flatMap((text) => parseEndpoints(text));
}

/** The scopes of those Patronis that talk to one of these addresses. Their keys may be out of our sight. */
async function usersAmong(
  patronis: readonly Patroni[],
  addresses: readonly string[],
  hosts: readonly Host[],
): Promise<string[]> {
  const asked = patronis.map(async (one) => {
    const theirs = await addressesOf(endpointsOf(one), one.host, hosts);
    const all = theirs.some(isLocal) ? [...theirs, ...one.host.addresses] : theirs;
    return all.some((address) => addresses.includes(address)) ? [settingOf(one, 'scope')] : [];
  });
  return (await Promise.all(asked)).flat();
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
