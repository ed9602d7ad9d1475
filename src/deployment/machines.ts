import { isIP } from 'node:net';
import type { FileLine } from '../core/user-text.js';
import { USUAL_PORTS } from '../cluster/components/usual-ports.js';
import type { Server } from '../cluster/components/haproxy/servers.js';
import { DCS_SECTIONS, listOf, memberName, valueAt } from '../cluster/components/patroni/node-config.js';
import { sectionOf } from '../cluster/components/patroni/values.js';
import type { NodeFacts, UnitFacts } from '../cluster/source/host-facts.js';
import type { KnownMember } from './members.js';
import type { Section } from '../cluster/source/section.js';
import type { Launch } from '../cluster/source/source.js';
import {
  decidedText,
  isLocal,
  LOOPBACK,
  parseEndpoints,
  parseHost,
  type Endpoint,
} from '../cluster/source/addresses.js';

export const SECTION_OF = { postgres: 'postgresql', rest: 'restapi' } as const;
export type ServiceName = keyof typeof SECTION_OF;
export const SERVICES: readonly ServiceName[] = ['postgres', 'rest'];

interface Service {
  listens: Endpoint[];
  announces: Endpoint | undefined;
}

/** A node with the user's addresses. */
export interface Machine extends Record<ServiceName, Service> {
  node: string;
  name: string | undefined;
  file: Section | undefined;
  /** Those of its host, the surest first. It may announce another one by mistake. */
  addresses: string[];
  /** The names of the source's hosts that have no node, such as the service of a proxy. They are never its own. */
  otherHosts?: readonly string[];
  /** The address by which only HAProxy knows it. The nodes may use another network. */
  alias?: string;
  /** The user's answers have no member of the DCS on its host. */
  lacksDcs?: boolean;
  launch?: Launch | undefined;
  onHost?: NodeFacts | undefined;
  /** Its pg_hba.conf, its unit and its `custom_conf`, where the source has them. */
  hba?: readonly FileLine[] | undefined;
  /** The address of each rule in the layout's pg_hba, as it is written. */
  hbaAddresses?: { address: string | undefined; at: string }[];
  unit?: UnitFacts | undefined;
  customConf?: Section | undefined;
}

/** Returns the names that a repository gives a node's host. A running host also has addresses that are not its alone. */
export function listDeclaredNames({ launch, onHost }: Machine): string[] {
  const names = launch?.host && !onHost ? [launch.host.name, ...launch.host.addresses] : [];
  return names.map((name) => parseHost(name) ?? name).filter((name) => !isLocal(name));
}

/** `running` is the member as a running cluster lists it. */
export function readMachine(node: string, file?: Section, running?: KnownMember): Machine {
  const postgres = readService(file, 'postgres');
  const host = running && parseHost(running.host);
  if (host !== undefined) postgres.announces = { host, port: running?.port };
  const name = running?.name ?? decidedText(memberName(file?.values ?? {}));
  return { node, name, file, postgres, rest: readService(file, 'rest'), addresses: [] };
}

/** Without `connect_address`, Patroni announces where it connects itself (`resolve_connection_addresses`, api.py). */
function readService(file: Section | undefined, service: ServiceName): Service {
  const { listen, connect_address: written } = sectionOf(file?.values[SECTION_OF[service]]);
  const usualPort = service === 'postgres' ? USUAL_PORTS.postgres : undefined;
  const listens = parseEndpoints(listen, usualPort);
  const found = written
    ? parseEndpoints(written, usualPort)[0]
    : (listens.find(({ host }) => isLocal(host)) ?? listens[0]);
  if (!found || !isLocal(found.host)) return { listens, announces: found };
  // A file that gets its name from the environment gets its addresses there too.
  if (decidedText(memberName(file?.values ?? {})) === undefined) return { listens: [], announces: undefined };
  return { listens, announces: { ...found, host: LOOPBACK } };
}

/** Whether all nodes run on one machine and find each other at 127.0.0.1, as with Patroni's sample files. */
export function isTrial(machines: readonly Machine[], servers: readonly Server[]): boolean {
  const [first] = machines;
  if (!first || machines.some(({ postgres }) => postgres.announces?.host !== LOOPBACK)) return false;
  if (new Set(machines.map((one) => listDeclaredNames(one)[0])).size > 1) return false;
  if (machines.length > 1) return new Set(machines.map(({ postgres }) => postgres.announces?.port)).size > 1;
  const dcs = DCS_SECTIONS.flatMap((name) =>
    ['host', 'hosts', 'url'].flatMap((key) => listOf(valueAt(first.file?.values, [name, key]))),
  );
  const others = servers.length > 0 ? servers : dcs.flatMap((one) => parseEndpoints(one));
  const hosts = [...others, first.rest.announces].map((one) => (one && parseHost(one.host)) ?? LOOPBACK);
  return hosts.every(isLocal);
}

/** The addresses of a node's host: those in its file, without one copied from another node and without a typo. */
export function ownAddresses(machine: Machine, all: readonly Machine[], servers: readonly Server[]): string[] {
  const evidence = (one: Machine, host: string): number =>
    claimsOf(one).filter((claim) => claim === host).length +
    Number(one.name === host.split('.')[0]) +
    Number(servers.some((server) => server.name === one.name && parseHost(server.host) === host));
  const declared = listDeclaredNames(machine);
  const foreign = [
    ...all.map(listDeclaredNames).flatMap((names) => (names[0] === declared[0] ? [] : names)),
    ...(machine.otherHosts ?? []).filter((name) => !declared.includes(name)),
  ];
  const isCopied = (host: string): boolean => {
    if (foreign.includes(host) || declared.includes(host)) return foreign.includes(host);
    const rivals = all.filter((one) => one === machine || (claimsOf(one).includes(host) && hasSamePorts(one, machine)));
    return rivals.toSorted((a, b) => evidence(b, host) - evidence(a, host))[0] !== machine;
  };
  const weight = (host: string): number =>
    evidence(machine, host) + Number(servers.some((server) => parseHost(server.host) === host));
  const own = [...new Set(claimsOf(machine))]
    .filter((host) => !isCopied(host))
    .toSorted((a, b) => weight(b) - weight(a));
  // A second network, or NAT, shows on the other nodes too.
  const others = all.filter((one) => one !== machine && one.file);
  const hasOneNetwork = others.length > 0 && others.every((one) => new Set(claimsOf(one)).size === 1);
  const [surest = ''] = own;
  const isTypo = (host: string): boolean =>
    hasOneNetwork && isIP(host) !== 0 && isIP(host) === isIP(surest) && weight(host) === 1 && weight(surest) > 1;
  return [...new Set([...own.filter((host) => !isTypo(host)), ...declared.filter((host) => !isCopied(host))])];
}

/** Returns the addresses and the name that a node's own file has. */
export function listOwnHosts(machine: Machine): string[] {
  return [...claimsOf(machine), ...(machine.name === undefined ? [] : [machine.name])];
}

/** An address in `listen` counts twice: a server does not start with a wrong one. */
function claimsOf({ postgres, rest }: Machine): string[] {
  return [postgres, rest]
    .flatMap(({ listens, announces }) => [...(announces ? [announces] : []), ...listens, ...listens])
    .map(({ host }) => host)
    .filter((host) => !isLocal(host));
}

/** Two such nodes cannot be on one host. */
function hasSamePorts(one: Machine, other: Machine): boolean {
  const port = (machine: Machine): number | undefined => (machine.postgres.announces ?? machine.rest.announces)?.port;
  return port(one) === port(other);
}

export function hasOtherPort(machine: Machine, service: ServiceName): boolean {
  const { listens, announces } = machine[service];
  return listens[0]?.port !== undefined && announces?.port !== undefined && listens[0].port !== announces.port;
}
