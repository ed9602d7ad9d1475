import { valueAt } from '../../../components/patroni/node-config.js';
import { scalarText, sectionOf } from '../../../components/patroni/values.js';
import { AUTHORITY_FILE, filesOf } from '../../../components/tls.js';
import { USUAL_PORTS } from '../../../components/usual-ports.js';
import { changeNodes, type NodeChange, type StackPlan } from '../../add-ons/add-on.js';
import { joined, type ComposeService } from '../../compose-services.js';
import { escaped, publishedPorts } from '../../custom-haproxy.js';
import { LOOPBACK } from '../../twin/hosts.js';
import { dcsSectionOf, type Twin } from '../../twin/node-config.js';
import { addressOf } from '../../twin/variables.js';
import type { Program } from '../program.js';
import { ADDRESS_STAND_IN } from '../stand-ins.js';
import {
  clientListenFlag,
  ETCD,
  etcdVariable,
  flagOf,
  formatWord,
  renderEtcdFile,
  settingOf,
  textOf,
  withFlag,
  type EtcdSetting,
} from './file.js';
import { membersOf, type EtcdMember } from './member.js';

/** The name of the harness's own port of a member. It has no TLS, and works whatever the user's listeners do. */
export const OBSERVER_PORT = 'observer';
export const OBSERVER_PORT_NUMBER = USUAL_PORTS.etcd - 1;
/** Where a member takes what the programs of its host send to the loopback. */
const LOOPBACK_PORT = 10_000 + USUAL_PORTS.etcd;
export const DATA_DIRECTORY = '/var/lib/etcd/data';

/**
 * A wipe with `token: new` leaves a suffix for the token, as for compose/images/etcd/start. No text of the file is
 * evaluated.
 */
const START = escaped(`
[[ ! -v CHAOS_TLS_KEY ]] || /opt/tls/issue etcd peer || exit
cd /tmp
suffix=$(cat /var/lib/etcd/cluster-token 2> /dev/null)
printf %s "\${CHAOS_ETCD_YAML//@wiped/$suffix}" > etcd.yml
exec env "\${@//@wiped/$suffix}"`);

/** The plan in which etcd runs the user's files, and each Patroni asks it as its own file says. */
export function withEtcd(plan: StackPlan, twin: Twin, programs: readonly Program[] | undefined): StackPlan {
  const members = new Map(
    membersOf(programs).flatMap((member) => {
      const [name] = twin.hosts.beside(member.host);
      return plan.topology.services.some((one) => one.name === name && one.role === ETCD)
        ? [[name, member] as const]
        : [];
    }),
  );
  const apis = twin.nodes.map((node) => twin.layout.nodes[node]?.dcsClient?.api);
  if (members.size === 0 && !apis.includes(2)) return plan;
  const whole = [...members.values()].filter(({ isWhole }) => isWhole);
  const [observed = whole[0]?.whyNotServing(3) ? 2 : 3] = apis.filter((api) => api !== undefined);
  const services = plan.topology.services.map((one) => {
    const env = `PATRONI_CHAOS_PORT_${one.name.toUpperCase()}_OBSERVER`;
    const own = { [OBSERVER_PORT]: { container: OBSERVER_PORT_NUMBER, env } };
    return members.get(one.name)?.isWhole ? { ...one, ports: { ...one.ports, ...own } } : one;
  });
  const changed = services
    .filter(({ role }) => role === ETCD)
    .map(({ name, ports }): [string, ComposeService] => {
      const [member, service = {}] = [members.get(name), plan.compose[name]];
      if (member?.isWhole) return [name, { ...running(member, service, twin), ports: publishedPorts(ports) }];
      const environment = { ...(apis.includes(2) && { ETCD_ENABLE_V2: 'true' }), ...variablesOfExcerpt(member) };
      return [name, joined(service, { environment })];
    });
  const known = plan.topology.twin ?? { layout: twin.layout, founders: [] };
  const own = [...members].map(
    ([name = '', { host }]) =>
      [name, (programs ?? []).filter((one) => one.program === ETCD && one.host === host)] as const,
  );
  const topology = {
    ...plan.topology,
    services,
    twin: { ...known, dcsApi: observed, programs: { ...known.programs, ...Object.fromEntries(own) } },
  };
  const withMembers = { ...plan, topology, compose: { ...plan.compose, ...Object.fromEntries(changed) } };
  return changeNodes(withMembers, 'patroni', (node) =>
    whole.length > 0 ? clientOfUsers(twin, node, whole, observed) : clientOfOurs(twin, node, observed),
  );
}

/** Rules of the table `nat` by which a node and the member on its host share their loopback. */
export function loopbackRules(
  { plan, hosts, nodes }: Twin,
  programs: readonly Program[] | undefined,
  service: string,
): string[] {
  const member = membersOf(programs)
    .map(({ host, isWhole }) => ({ isWhole, services: hosts.beside(host) }))
    .find(({ isWhole, services }) => isWhole && services.includes(service))?.services[0];
  if (member === undefined || !plan.topology.services.some(({ name, role }) => name === member && role === ETCD))
    return [];
  if (member === service)
    return [`-A PREROUTING -p tcp --dport ${LOOPBACK_PORT} -j DNAT --to-destination ${LOOPBACK}:${USUAL_PORTS.etcd}`];
  if (!nodes.includes(service)) return [];
  return [
    `-A OUTPUT -d ${LOOPBACK} -p tcp --dport ${USUAL_PORTS.etcd} -j DNAT --to-destination ${addressOf(member)}:${LOOPBACK_PORT}`,
    `-A POSTROUTING -p tcp --dport ${LOOPBACK_PORT} -j SNAT --to-source ${addressOf(service)}`,
  ];
}

/** Our etcd keeps its addresses and names, and gets the other lines. */
function variablesOfExcerpt(member: EtcdMember | undefined): Record<string, string> {
  const variables = (member?.settings ?? []).flatMap((setting) => {
    const flag = flagOf(setting);
    if (flag === undefined)
      return setting.way === 'variable' ? [[setting.name, scalarText(setting.value)] as const] : [];
    const isOurs =
      /^(name|initial-cluster.*|discovery.*|election-timeout|heartbeat-interval)$|-(dir|file|urls|cert-auth)$/.test(
        flag,
      );
    return isOurs ? [] : [[etcdVariable(flag), member?.text(flag) ?? ''] as const];
  });
  return Object.fromEntries(variables.map(([name, value]) => [name, escaped(value)]));
}

function running(member: EtcdMember, service: ComposeService, { hosts, plan }: Twin): ComposeService {
  const resolve = (text: string): string =>
    escaped(text).replaceAll(ADDRESS_STAND_IN, (_all, host: string) => hosts.addressOf(host));
  const settings = settingsInTwin(member, plan.topology.etcdQuotaMegabytes);
  const wordsOf = (...ways: EtcdSetting['way'][]): string[] =>
    settings.filter(({ way }) => ways.includes(way)).map((one) => resolve(formatWord(one)));
  const isYaml = settings[0]?.way === 'yaml';
  const yaml = renderEtcdFile(isYaml ? settings : []).map(([line]) => `${resolve(line)}\n`);
  const others = Object.entries(sectionOf(service['environment'])).filter(([name]) => !name.startsWith('ETCD_'));
  const command = [
    ...wordsOf('variable'),
    ETCD,
    ...(isYaml ? ['--config-file=etcd.yml'] : wordsOf('flag', 'argument')),
  ];
  return {
    ...service,
    entrypoint: ['bash', '-c', START, 'start', ...command],
    environment: { ...Object.fromEntries(others), CHAOS_ETCD_YAML: yaml.join('') },
    sysctls: { 'net.ipv4.conf.all.route_localnet': '1' },
  };
}

/** The file with what the harness needs. Its lines keep their numbers. */
function settingsInTwin(member: EtcdMember, quotaMegabytes: number | undefined): EtcdSetting[] {
  const flag = clientListenFlag(member.settings);
  const listens = settingOf(member.settings, flag)?.value ?? `http://localhost:${USUAL_PORTS.etcd}`;
  const isYaml = member.settings[0]?.way === 'yaml';
  const lacksBoth = !isYaml && !member.text(flag) && !member.text('advertise-client-urls');
  const needed = {
    'data-dir': DATA_DIRECTORY,
    'initial-cluster-token': `${textOf(member.settings, 'initial-cluster-token') ?? 'etcd-cluster'}@wiped`,
    ...(typeof listens === 'string' && { [flag]: `${listens.trim()},http://0.0.0.0:${OBSERVER_PORT_NUMBER}` }),
    ...(lacksBoth && { 'advertise-client-urls': scalarText(listens) }),
    // The default of 3.5, for a stack whose suite has 3.4.
    ...(isYaml && member.text('enable-grpc-gateway') === undefined && { 'enable-grpc-gateway': true }),
    ...(quotaMegabytes && { 'quota-backend-bytes': quotaMegabytes * 2 ** 20 }),
  };
  return Object.entries(needed).reduce((before, [name, value]) => withFlag(before, name, value), member.settings);
}

function listedBy(twin: Twin, node: string): string[] {
  const own = valueAt(dcsSectionOf(twin, node, twin.layout.nodes[node]?.dcs ?? []), ['etcd3', 'hosts']);
  if (Array.isArray(own)) return own.map(scalarText);
  return scalarText(valueAt(twin.plan.compose, [node, 'environment', 'CHAOS_ETCD_HOSTS'])).split(',');
}

function clientOfOurs(twin: Twin, node: string, usualApi: number): NodeChange {
  if ((twin.layout.nodes[node]?.dcsClient?.api ?? usualApi) !== 2) return {};
  const tls = twin.plan.topology.tls?.includes(ETCD) && { protocol: 'https', cacert: AUTHORITY_FILE };
  return { patroni: { etcd3: null, etcd: { hosts: listedBy(twin, node), ...tls } } };
}

/**
 * Patroni takes its client from variables, which overrule its file. The file names the harness's ports, at which
 * compose/images/patroni/patroni waits for etcd's first leader: that wait has no client certificate.
 */
function clientOfUsers(twin: Twin, node: string, members: readonly EtcdMember[], usualApi: number): NodeChange {
  const { hosts, layout, plan } = twin;
  const { dcs, dcsClient: client } = layout.nodes[node] ?? {};
  const works = members[0]?.listenersAt('client', USUAL_PORTS.etcd, false)[0]?.scheme === 'https';
  const { https = works, hasCertificate = true } = (dcs && client) ?? {};
  // The members advertise addresses. Patroni would try a member's name as well, and so demote itself seconds too late.
  const locate = (host: string): string => {
    if (client?.viaLoopback && hosts.beside(node).includes(host)) return LOOPBACK;
    return plan.topology.services.some(({ name }) => name === host) ? addressOf(host) : host;
  };
  const listed = listedBy(twin, node).map((one) => one.replace(/.*(?=:\d+$)/, locate));
  const hasFiles = plan.topology.tls?.includes(ETCD) === true;
  const { cert, key } = filesOf('dcs');
  const variables = {
    HOSTS: listed.join(','),
    PROTOCOL: https ? 'https' : 'http',
    ...(hasFiles && !members.some((one) => one.isOn('auto-tls')) && { CACERT: AUTHORITY_FILE }),
    ...(hasFiles && hasCertificate && { CERT: cert, KEY: key }),
    ...(client?.usesProxies && { USE_PROXIES: 'true' }),
  };
  const section = (client?.api ?? usualApi) === 2 ? 'etcd' : 'etcd3';
  const certificates = scalarText(valueAt(plan.compose, [node, 'environment', 'CHAOS_TLS_CERTIFICATES']));
  const environment = {
    ...Object.fromEntries(
      Object.entries(variables).map(([name, value]) => [`PATRONI_${section.toUpperCase()}_${name}`, value]),
    ),
    ...(hasFiles && { CHAOS_TLS_CERTIFICATES: `${certificates} dcs` }),
  };
  const waits = members.map(({ host }) => `${hosts.addressOf(host)}:${OBSERVER_PORT_NUMBER}`);
  const plain = { hosts: waits, protocol: null, cacert: null, username: null, password: null };
  return { service: { environment }, patroni: { etcd3: null, [section]: plain } };
}
