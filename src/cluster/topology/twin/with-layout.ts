import { valueAt } from '../../components/patroni/node-config.js';
import { readTags } from '../../components/patroni/tags.js';
import { scalarText } from '../../components/patroni/values.js';
import { UsageError } from '../../../core/errors.js';
import { changeNodes, type NodeChange, type StackPlan } from '../add-ons/add-on.js';
import type { AddOnValues } from '../add-ons/registry.js';
import { joined, type ComposeService } from '../compose-services.js';
import { isProxy } from '../custom-haproxy.js';
import type { Layout } from '../layout.js';
import { findSite, listSites } from '../layout-sites.js';
import { containersOf, hasPoolerBefore } from '../programs/containers.js';
import { loopbackRules, withEtcd } from '../programs/etcd/with-etcd.js';
import { ADDRESS_STAND_IN } from '../programs/stand-ins.js';
import type { WayKeys } from '../programs/way.js';
import { patienceOf, withServices } from '../programs/with-services.js';
import { LOOPBACK, TwinHosts } from './hosts.js';
import { isolated } from './isolated.js';
import { TwinLogins } from './logins.js';
import { listensOutside, nodeConfigOf, type Twin } from './node-config.js';
import { supervisorSettings, usesWatchdog } from './unit.js';
import { addressOf, NETWORK } from './variables.js';
import { isSince } from '../../components/patroni/versions.js';
import { packagesOf, patroniVersionOf, type WrittenPackages } from '../packages.js';

/** The keys of a stack that its twin depends on, beside the layout. */
export interface TwinKeys extends AddOnValues, WrittenPackages, WayKeys {
  firstLeader?: string | undefined;
  tags?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * The isolated stack in which a layout has its effect.
 * @throws UsageError `TOPOLOGY_FIXED` for two sites.
 */
export function withLayout(plan: StackPlan, layout: Layout, stack: TwinKeys): StackPlan {
  const { name: topology, services, accounts } = plan.topology;
  if (services.some(({ site }) => site !== undefined))
    throw new UsageError(`expected a topology with one cluster for a layout, got ${topology}`, {
      code: 'TOPOLOGY_FIXED',
    });
  const nodes = services.filter(({ role }) => role === 'patroni').map(({ name }) => name);
  const founders = foundersOf(nodes, layout, stack);
  const hosts = new TwinHosts(services, layout, stack.programs && containersOf(stack));
  const logins = new TwinLogins(accounts, layout, founders[0]);
  const failsafeIgnoresMembers = isSince(patroniVersionOf(packagesOf(stack)), '4.0');
  const twin = { plan, layout, nodes, hosts, logins, failsafeIgnoresMembers };
  const { compose } = changeNodes(plan, 'patroni', (node): NodeChange => {
    const unit = layout.nodes[node]?.unit;
    const environment = {
      CHAOS_TWIN: founders.includes(node) ? 'founder' : 'member',
      CHAOS_ADD_ONS: addOnScriptsOf(twin, node, stack) + (unit ? 'unit\n' : ''),
      ...(unit && { CHAOS_UNIT: supervisorSettings(unit) }),
      ...(founders.includes(node) &&
        layout.nodes[node]?.postgres?.sockets === 'data-directory' && { CHAOS_SKIP_PIDS: '1500' }),
      // pg_hba may ask the superuser for a password in any other database.
      ...(stack.archive && { PGBACKREST_PG1_DATABASE: accounts.app.database }),
    };
    const sysctls = { 'net.ipv4.conf.all.route_localnet': '1' };
    return { patroni: nodeConfigOf(twin, node), service: { environment, sysctls } };
  });
  const placed = services.map(({ name }) => [name, atFixedAddress(name, compose[name] ?? {}, hosts)] as const);
  const withHost = (service: (typeof services)[number]): typeof service => {
    const [host] = hosts.machines.find((names) => names.includes(service.name)) ?? [];
    return host === undefined ? service : { ...service, host };
  };
  const { programs } = stack;
  const byService = Object.fromEntries(hosts.containers.map((one) => [one.name, one.programs]));
  const known = { layout, founders, ...(programs && { programs: byService, patienceMs: patienceOf(programs) }) };
  const translated = {
    ...plan,
    topology: { ...plan.topology, services: services.map(withHost), twin: known },
    compose: { ...compose, ...Object.fromEntries(placed) },
  };
  const running = withZones(programs ? withServices(translated, programs, hosts) : translated, layout, hosts);
  return isolated(withEtcd(running, twin, programs), (service) => [
    ...(nodes.includes(service) ? harnessRules(twin, service) : []),
    ...loopbackRules(twin, programs, service),
  ]);
}

/** Gives each service the site of its host. A stack without `programs` has one proxy, on the host proxy1. */
function withZones(plan: StackPlan, layout: Layout, hosts: TwinHosts): StackPlan {
  const { services } = plan.topology;
  const listServices = (program: string): string[] =>
    program === 'proxy1' && hosts.containers.length === 0
      ? services.filter(isProxy).map(({ name }) => name)
      : hosts.beside(program);
  const sites = new Map([...listSites(layout)].map(([site, programs]) => [site, programs.flatMap(listServices)]));
  const placed = services.map((service) => {
    const zone = findSite(sites, service.name);
    return zone === undefined ? service : { ...service, zone };
  });
  return { ...plan, topology: { ...plan.topology, services: placed } };
}

/** The node that bootstraps each cluster. A race would decide by chance whether a mistake shows at bring-up. */
function foundersOf(nodes: readonly string[], layout: Layout, { firstLeader, tags = {} }: TwinKeys): string[] {
  const lacksDevice = (node: string): boolean => {
    const watchdog = layout.nodes[node]?.watchdog;
    return watchdog?.mode === 'required' && !usesWatchdog(watchdog);
  };
  const allowed = nodes.filter((node) => !readTags(tags[node]).nofailover);
  const able = allowed.every(lacksDevice) ? allowed : allowed.filter((node) => !lacksDevice(node));
  const ordered = [...new Set([...able.filter((node) => node === firstLeader), ...able])];
  const clusterOf = (node: string): number => layout.nodes[node]?.cluster ?? 1;
  return ordered.filter((node) => ordered.find((other) => clusterOf(other) === clusterOf(node)) === node);
}

/** With `automatic`, a node has a watchdog device only if its host has one, or the stack says so. */
function addOnScriptsOf({ plan, layout }: Twin, node: string, { watchdog }: AddOnValues): string {
  const scripts = scalarText(valueAt(plan.compose, [node, 'environment', 'CHAOS_ADD_ONS']));
  const own = layout.nodes[node]?.watchdog;
  if (own === undefined) return scripts;
  const hasDevice = usesWatchdog(own) ?? (watchdog && watchdog.mode === own.mode);
  return scripts.replace('watchdog\n', '') + (hasDevice ? 'watchdog\n' : '');
}

/** The host of a server or of its check. By a name, HAProxy would give no two servers the same address. */
const HAPROXY_HOST = /(?<=^[ \t]*server[ \t]+\S+[ \t]+|[ \t]addr[ \t]+)(?:(?:patroni|dcs|nobody)\d+|loopback)\b/gm;

const LOOPBACK_BIND = /(?<=^[ \t]*bind[ \t]+)(?:127\.0\.0\.1|localhost)(?=:)/gm;

function atFixedAddress(name: string, service: ComposeService, hosts: TwinHosts): ComposeService {
  const fixed = { ...service, networks: { cluster: { ipv4_address: addressOf(name) } } };
  const file = valueAt(service, ['environment', 'CHAOS_OWN_HAPROXY_CFG']);
  if (typeof file !== 'string') return fixed;
  const onHost = hosts.containers.filter((one) => hosts.beside(name).includes(one.name));
  const CHAOS_OWN_HAPROXY_CFG = (hasPoolerBefore(name, onHost) ? file.replace(LOOPBACK_BIND, addressOf(name)) : file)
    .replaceAll(ADDRESS_STAND_IN, (_all, host: string) =>
      hosts.addressFor(host, { port: undefined, program: 'haproxy' }),
    )
    .replace(HAPROXY_HOST, (host) => hosts.addressOf(host));
  return joined(fixed, { environment: { CHAOS_OWN_HAPROXY_CFG } });
}

/**
 * Rules of the table `nat`. The harness seems to come from the gateway, also where the engine is remote. Like the
 * programs of the node's own host, it reaches a server that listens on loopback.
 */
function harnessRules(twin: Twin, node: string): string[] {
  const { hosts, layout } = twin;
  const outside = `! -s ${NETWORK.subnet}`;
  const near = [NETWORK.gateway, ...hosts.beside(node).slice(1).map(addressOf)].map((address) => `-s ${address}`);
  const hidden = (['rest', 'postgres'] as const).filter(
    (port) => !listensOutside(twin, node, layout.nodes[node]?.[port]?.listens),
  );
  return [
    `-A INPUT ! -i lo ${outside} -j SNAT --to-source ${NETWORK.gateway}`,
    ...hidden.flatMap((port) =>
      [outside, ...near].map(
        (source) =>
          `-A PREROUTING ${source} -p tcp --dport ${hosts.portOf({ port })} -j DNAT --to-destination ${LOOPBACK}`,
      ),
    ),
  ];
}
