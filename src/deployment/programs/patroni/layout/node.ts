import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listOf, valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy, scalarText } from '../../../../cluster/components/patroni/values.js';
import type { NodeLayout } from '../../../../cluster/topology/layout.js';
import { findDevice, readWatchdog } from '../watchdog.js';
import type { Section } from '../../../../cluster/source/section.js';
import { hasAccount, pathOfAccount, ROLES } from './accounts.js';
import { decidedText, isWildcard, LOOPBACK } from '../../../../cluster/source/addresses.js';
import { parameterIn, sectionWith, type NodeContext } from './context.js';
import { hostsCovered, mirrored } from './coverage.js';
import { takeArchive, takeVerifyClient } from './dependencies.js';
import { takeHba } from './hba.js';
import { hasOtherPort, SECTION_OF, type ServiceName } from '../../../machines.js';
import { BY_DEFAULT } from '../../../../cluster/components/patroni/source/reasons.js';

type Rest = NonNullable<NodeLayout['rest']>;
type Postgres = NonNullable<NodeLayout['postgres']>;

/** A node's part of the layout, but for what only a comparison with the others tells. */
export function takeNode(context: NodeContext): NodeLayout {
  const { file, machine, owner, locate } = context;
  const postgres = { ...addressesOf(context, 'postgres'), ...takeHba(context), ...socketsOf(context) };
  const archive = takeArchive(context);
  if (!file) return { postgres, archive };
  // A node without a file shares what a source says of all nodes, but not what one host has told.
  const device = findDevice({ onHost: machine.onHost, launch: owner.launch });
  if ('watchdog' in file.values || machine.onHost || device) locate('watchdog', file.place('watchdog', 'mode'));
  return {
    postgres: { ...postgres, accounts: accountsOf(file, context) },
    rest: { ...addressesOf(context, 'rest'), ...accessOf(file, context), ...takeVerifyClient(context) },
    archive,
    watchdog: { ...readWatchdog(file), device },
    unit: takeUnit(context),
    pod: machine.onHost?.pod,
    isEnclosed: machine.onHost?.isEnclosed,
  };
}

function takeUnit({ machine: { node, onHost, unit }, network: { standIns } }: NodeContext): NodeLayout['unit'] {
  if (onHost?.watchdog?.owner) standIns.names[`${node}.watchdog`] = onHost.watchdog.owner;
  if (!unit) return undefined;
  const { name, places, settings } = unit;
  standIns.names[`${node}.unit`] = name;
  for (const [setting, place] of Object.entries(places)) standIns.places[`nodes.${node}.${setting}`] = place;
  return settings;
}

function addressesOf(context: NodeContext, service: ServiceName): Pick<Rest, 'listens' | 'announces'> {
  const { machine, network, findings, locate } = context;
  const announces = network.announcedBy(machine, service);
  const section = machine.file?.section(SECTION_OF[service]);
  reportAddresses(context, service, announces);
  if (!section) return { announces };
  locate(`${service}.listens`, section.place('listen'));
  locate(`${service}.announces`, section.place(section.values['connect_address'] ? 'connect_address' : 'listen'));
  if (service === 'postgres' && network.announcesProxy(machine)) {
    network.standIns.names[`${machine.node}.proxy`] = machine.postgres.announces?.host ?? '';
    const why = "changed: the node's own address, in place of a proxy that leads to the leader";
    section.note('connect_address', { why, kind: 'equivalent', routine: false });
  } else if (!announces && machine[service].announces)
    section.note('connect_address', {
      why: "assumed: a virtual address that follows the leader; Patroni needs each node's own, as the twin has",
      kind: 'changed',
      affects: 'promotion',
    });
  else if (!announces)
    findings.assume('connect_address', 'each node announces its own', { kind: 'default', option: '--env-file FILE' });
  const isForwarded = network.isForwarded(machine, service);
  // Another address is an edge of the graph. A running node has shown that it is reached.
  if (isForwarded && hasOtherPort(machine, service))
    section.note('connect_address', {
      why: 'assumed: its port is forwarded to that of listen',
      ...(machine.onHost ? { kind: 'equivalent', routine: false } : { kind: 'assumed', name: 'forwarded-port' }),
    });
  const listens = machine[service].listens.map(({ host }) => {
    if (isWildcard(host) || network.isTrial) return 'all';
    if (network.virtualIps.includes(host))
      return machine[service].listens.length > 1 ? 'all' : network.standIns.nameOf('nobody', host);
    // A proxy on the same host, such as StackGres's Envoy, takes the connections at the announced port.
    if (host === LOOPBACK) return isForwarded ? 'all' : 'loopback';
    return machine.addresses.includes(host) ? machine.node : (network.at(host)[0] ?? machine).node;
  });
  return { listens: listens.length > 0 ? [...new Set(listens)] : undefined, announces };
}

/** The other nodes dial what a node announces. `leadsTo` is undefined where that is a proxy or a virtual IP. */
function reportAddresses({ machine, network }: NodeContext, service: ServiceName, leadsTo: Rest['announces']): void {
  const { node: host, name = '', file, launch, onHost } = machine;
  const { graph } = network;
  const section = file?.section(SECTION_OF[service]);
  const { listens, announces } = machine[service];
  graph.declare(host, onHost?.host ?? launch?.host, onHost !== undefined);
  graph.claim({ host, address: name, kind: 'name' });
  for (const { host: address } of listens)
    graph.claim({ host, address, service, kind: 'bound', at: section?.place('listen').at });
  // The rules tell of a node that announces another one's address.
  if (!announces || !leadsTo || (leadsTo.host !== host && leadsTo.host.startsWith('patroni'))) return;
  const [address, at] = [announces.host, section?.place('connect_address').at];
  if (leadsTo.host === host) graph.claim({ host, address, service, kind: 'announced', at });
  const was = `${SECTION_OF[service]}.connect_address`;
  if (at !== undefined) graph.dial({ address, service, to: [host], was, at, affects: 'promotion' });
}

function accountsOf(file: Section, { accounts, locate }: NodeContext): Postgres['accounts'] {
  locate('postgres.accounts', file.place('postgresql', 'authentication'));
  for (const role of ROLES.filter((one) => one !== 'rewind' || hasAccount(file, one)))
    locate(`postgres.accounts.${role}`, file.place(...pathOfAccount(file, role)));
  return {
    superuser: accounts.login(file, 'superuser'),
    replication: accounts.login(file, 'replication'),
    rewind: hasAccount(file, 'rewind') ? accounts.login(file, 'rewind') : undefined,
  };
}

function accessOf(file: Section, { machine, owner, network, accounts, findings, locate }: NodeContext): Rest {
  const section = file.section('restapi');
  const { allowlist, allowlist_include_members: allowsMembers } = section.values;
  const access: Rest = {};
  if (hasAccount(file, 'rest')) {
    access.login = accounts.login(file, 'rest');
    locate('rest.login', file.place(...pathOfAccount(file, 'rest')));
  }
  const sent = valueAt(file.values, ['ctl', 'authentication']);
  if (access.login && sent && !isDeepStrictEqual(sent, section.values['authentication']))
    file.section('ctl').note('authentication', {
      why: 'assumed: the other nodes accept it, although restapi has another login',
      kind: 'assumed',
      affects: 'promotion',
      name: 'ctl.authentication',
    });
  if (isTruthy(allowsMembers)) {
    access.allowsMembers = true;
    locate('rest.allowsMembers', section.place('allowlist_include_members'));
  }
  if (!isTruthy(allowlist)) return access;
  if (!Array.isArray(allowlist)) {
    section.note('allowlist', { why: 'left out: Patroni ignores it unless it is a list', kind: 'ignored' });
    return access;
  }
  locate('rest.allowlist', section.place('allowlist'));
  const hosts = listOf(allowlist).flatMap((entry) => {
    const covered = hostsCovered(entry, owner, network);
    if (covered.maybe.length > 0)
      findings.assume(
        'restapi.allowlist',
        'it admits the nodes, where the files do not show their addresses',
        BY_DEFAULT,
      );
    const { sure, maybe } = mirrored(covered, owner.node, machine.node);
    return sure.length + maybe.length > 0 ? [...sure, ...maybe] : network.standIns.nameOf('nobody', entry);
  });
  return { ...access, allowlist: [...new Set(hosts)] };
}

function socketsOf(context: NodeContext): Postgres {
  const written = parameterIn(context, 'unix_socket_directories');
  const directories = listOf(written?.value);
  const isDecided = written !== undefined && directories.every(decidedText);
  // Patroni falls back to TCP unless one of the directories is absolute.
  const canUse = !isDecided || directories.some((one) => one.startsWith('/'));
  const uses = (setting: string, key: string): boolean | undefined => {
    const section = sectionWith(context, key);
    if (section) context.locate(`postgres.${setting}`, section.place(key));
    return context.file && canUse && isTruthy(section?.values[key]);
  };
  const switches = {
    usesSocket: uses('usesSocket', 'use_unix_socket'),
    usesSocketToReplicate: uses('usesSocketToReplicate', 'use_unix_socket_repl'),
  };
  if (!isDecided) return switches;
  context.locate('postgres.sockets', written.place);
  if (directories.length === 0) return { ...switches, sockets: 'none' };
  const data = posix.resolve('/', scalarText(sectionWith(context, 'data_dir')?.values['data_dir']) || 'unknown');
  const isInside = (one: string): boolean =>
    !one.startsWith('@') && `${posix.resolve(data, one)}/`.startsWith(`${data}/`);
  return { ...switches, sockets: directories.some(isInside) ? 'data-directory' : 'own-directory' };
}
