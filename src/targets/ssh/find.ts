import type { StackNode } from '../../cluster/components/cluster.js';
import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import type { Host, SshOptions } from '../inspect/connect.js';
import { notOnHosts } from '../scripts/action.js';
import { OWNER_SCRIPT, RELEASE_BY_HAND } from '../scripts/guard.js';
import { inspectPrograms, type FoundProgram } from '../inspect/inspect.js';
import { programOfNode, runningOf } from '../inspect/running.js';
import { movesVirtualIps } from '../inspect/virtual-ips.js';
import { signsOf } from '../inspect/signs.js';
import { dataDirectoryOf, postmasterOf, settingOf, type Patroni } from '../inspect/patroni.js';
import { execute } from '../../infra/remote/remote.js';
import { sshRemote } from '../../infra/remote/ssh/remote.js';
import { unreadyProxy } from '../find/ignored.js';
import { refuseUnknownServices } from '../shared/map-option.js';
import { pollersOf } from '../shared/pollers.js';
import { findBypassedName } from '../shared/via.js';
import { credentialsOf, describeProject } from '../find/describe.js';
import { lackOf, unlessSilent, unhealthy } from '../find/health.js';
import { routesAmong } from '../find/routes.js';
import { settingsInForce } from '../find/settings-in-force.js';
import { usualPorts } from '../find/usual-ports.js';
import { findDcs, type HostDcs } from './dcs.js';
import { chooseScope, logIn, membersOf, patronisOn, requireAllOf, type HostMember } from '../find/members.js';
import { blameForwarding, describeForwarding } from './forwarding.js';
import { gatewayThrough } from './gateway.js';
import { placeOfHost, safestFirst, wayToAddresses } from './places.js';
import type { DrillHost } from './hosts.js';
import type { FoundProject, GivenAccess } from '../shared/target.js';
import { identify } from '../shared/identity.js';
import { onHosts } from './effects.js';
import { parseRunLabel } from '../../infra/docker/labels.js';

/** What the command line says of a cluster on hosts. */
export interface NamedHosts extends SshOptions, GivenAccess {
  /** Commands of this machine, in which `{host}` stands for a host's name. */
  power?: { off: string; on: string } | undefined;
}

/**
 * Finds the cluster that runs on the named hosts, and requires it to be healthy. Changes nothing.
 * @throws EnvironmentError `CLUSTER_UNHEALTHY`, `NO_FORWARDING`, `PROJECT_IN_USE`; and as openHosts, requireAllOf and logIn.
 */
export async function findOnHosts(
  named: NamedHosts,
  open: (options: SshOptions) => Promise<Host[]>,
): Promise<FoundProject> {
  const hosts = await open(named);
  const found = await findAmong(hosts, named).catch(async (error: unknown) => {
    throw await blameForwarding(error, hosts);
  });
  return { ...found, remarks: [...describeForwarding(hosts), ...(found.remarks ?? [])] };
}

async function findAmong(hosts: readonly Host[], named: NamedHosts): Promise<FoundProject> {
  const usual = await usualPorts();
  refuseUnknownServices(
    named.map,
    hosts.map(({ name }) => name),
  );
  await Promise.all(hosts.map(refuseOtherDrill));
  const patronis = await patronisOn(hosts);
  const scope = chooseScope(patronis, named.consent);
  const members = await membersOf(
    patronis.filter((one) => settingOf(one, 'scope') === scope),
    usual,
  );
  for (const { host, program } of members) refuseObstacle(host.name, runningOf(program));
  const [first] = members;
  const lacks = await requireAllOf(scope, members).then(() => lackOf(members, []).catch(messageOf), unlessSilent);
  if (lacks !== null || !first) throw unhealthy(scope, lacks ?? 'no member');
  // Its ports, its logs and where its data is were taken from the processes, which were listed before.
  const late = members.find((member) => member.program.enclosure && !postmasterOf(member));
  if (late) throw unhealthy(scope, `no PostgreSQL beside the Patroni of ${late.node.name} a moment ago`);
  const access = await logIn(members, named.login);
  const keys = { scope, namespace: settingOf(first, 'namespace') || undefined };
  const foreign = patronis.filter((one) => settingOf(one, 'scope') !== scope);
  const dcs = await findDcs(hosts, first, keys, { own: members, foreign });
  const known = [
    ...members.map((member) => ({ ...member.node, program: runningPatroni(member) })),
    ...dcs.members.map(({ node, program }) => ({ ...node, program: runningOf(program) })),
  ];
  const signs = { ...signsOf(members, patronis, undefined), hasAllAddresses: true };
  const gateway = gatewayThrough(hosts);
  const reach = wayToAddresses(await safestFirst(hosts, members), gateway);
  const {
    nodes: proxies,
    routes,
    logins,
    ...ofRoutes
  } = await routesAmong(await Promise.all(hosts.map(placeOfHost)), { ...named, access, known, signs, reach });
  const nodes: StackNode[] = [...known, ...proxies.map((node) => withProgram(node, hosts))];
  for (const { name, program } of nodes) refuseObstacle(name, program);
  const { settings, ignored } = await settingsInForce(first.node);
  const drillHosts = await Promise.all(
    hosts.map((host) => drillHostOf(host, { members, patronis, dcs, named, nodes })),
  );
  const others = [...new Set(drillHosts.flatMap((host) => [...host.others.inDcs, ...host.others.onHost]))];
  const whyAsked = new Map<string, string>(
    DCS_NAMES.filter((name) => others.includes(name)).map((name) => [
      name,
      `${name} may serve others too: ${dcs.whyUnlisted ?? 'one on these hosts is not a member of this DCS'}`,
    ]),
  );
  const { consent } = named;
  const sharers = others.filter((name) => !whyAsked.has(name));
  const description = describeProject(
    { name: scope, file: '', options: named.options },
    { nodes, routes },
    logins.load,
    logins.superuser.user,
  );
  const identity = await identify(
    members,
    members.map(({ node }) => node.ip),
  );
  return {
    ...keys,
    ...ofRoutes,
    nodes,
    settings: { ...ofRoutes.settings, ...settings },
    ignored: [...ofRoutes.unready.map(unreadyProxy), ...ofRoutes.ignored, ...ignored],
    ...credentialsOf(logins),
    ...pollersOf({ nodes, routes }, ({ ref }) => sshRemote(ref)),
    patroniRemotes: new Map(members.map(({ node, host }) => [node.name, host.remote])),
    patroniConfigs: members.map(({ values }) => values),
    network: { name: scope, subnet: '', gateway: '', hasIpv6: false },
    description: { ...description, ...identity, hosts: hosts.map(({ name }) => name) },
    lines: nodes.map(({ name, role, program }) => `${name}: ${program?.unit ?? program?.controls?.title ?? role}`),
    remarks: [
      ...(sharers.length > 0 ? [`its DCS or hosts also serve ${sharers.join(', ')}`] : []),
      ...whyAsked.values(),
    ],
    dcsUsers: { names: dcs.others },
    dnsName: findBypassedName(
      members.map(({ values }) => values),
      named.map,
    ),
    whyNoDcs: dcs.whyNoMembers,
    target: { ...onHosts({ hosts: drillHosts, dcsAddresses: dcs.addresses, gateway }, consent), whyAsked },
  };
}

async function refuseOtherDrill({ name, remote }: Host): Promise<void> {
  const owner = (
    await execute(remote, ['sh', '-c', OWNER_SCRIPT], {
      title: 'the check for another run',
      timeoutMs: timeout('answer'),
    })
  ).trim();
  if (owner === '') return;
  throw new EnvironmentError(`another run has locked ${name}${parseRunLabel(owner) ? `: ${owner}` : ''}`, {
    code: 'PROJECT_IN_USE',
    hint: `Wait until it has ended. If its harness is dead, the lock expires by itself; \`${RELEASE_BY_HAND}\` there does so at once.`,
  });
}

function refuseObstacle(place: string, program: RunningProgram | undefined): void {
  const { title, obstacle } = program?.controls ?? {};
  if (obstacle !== undefined) throw notOnHosts(`${title} of ${place} ${obstacle}`);
}

function runningPatroni(patroni: Patroni): RunningProgram {
  return runningOf(patroni.program, dataDirectoryOf(patroni));
}

function withProgram(node: StackNode, hosts: readonly Host[]): StackNode {
  const program = programOfNode(node, hosts.find(({ ref }) => ref === node.ref)?.programs ?? []);
  return program ? { ...node, program: runningOf(program) } : node;
}

interface Findings {
  members: readonly HostMember[];
  /** Of all clusters. */
  patronis: readonly Patroni[];
  dcs: HostDcs;
  named: NamedHosts;
  nodes: readonly StackNode[];
}

/** Also gives each node of the host what is known of its program. */
async function drillHostOf(host: Host, { members, patronis, dcs, named, nodes }: Findings): Promise<DrillHost> {
  const { name, ref, addresses, login, remote } = host;
  const own = members.filter((member) => member.host.ref === ref);
  const foreign = patronis.filter((one) => one.host.ref === ref && !own.some(({ program }) => program === one.program));
  const programs = host.programs
    .filter((program) => program.name !== 'postmaster' && !foreign.some((one) => one.program === program))
    .map((program): FoundProgram => {
      const member = own.find((one) => one.program === program);
      const node = nodes.find((one) => one.ref === ref && one.program?.argv === program.argv);
      return { program, node, running: member ? runningPatroni(member) : runningOf(program), values: member?.values };
    });
  // What is enclosed and no node may be another cluster's, so no fault signals it. A virtual IP has to be known.
  const isOwn = ({ program, node }: FoundProgram): boolean =>
    !program.enclosure || node !== undefined || movesVirtualIps(program);
  const inspected = await inspectPrograms(host, programs.filter(isOwn));
  for (const node of nodes) {
    const program = inspected.find(({ argv }) => argv === node.program?.argv);
    if (program) node.program = program;
  }
  const postmasters = host.programs.filter((program) => program.name === 'postmaster');
  const unmanaged = postmasters.filter((one) => !patronis.some((patroni) => postmasterOf(patroni) === one));
  const units = inspected.flatMap(({ unit }) => unit ?? []);
  const script =
    'for unit; do case $(systemctl is-enabled -- "$unit") in enabled|generated) ;; *) echo "$unit";; esac; done';
  const notEnabled = await execute(remote, ['sh', '-c', script, 'sh', ...units], {
    title: 'systemctl is-enabled',
    timeoutMs: timeout('answer'),
  });
  const inDcs = programs.flatMap(({ program }) => {
    const role = DCS_NAMES.find((one) => one === program.name);
    if (role === undefined) return [];
    const isKnown = dcs.members.length === 0 || dcs.members.some((member) => member.program === program);
    return isKnown ? [...dcs.others, ...(dcs.whyUnlisted === undefined ? [] : [role])] : [role];
  });
  const forHost = (command: string): string => command.replaceAll('{host}', shellQuoted(name));
  return {
    name,
    ref,
    addresses,
    sshPort: login.serverPort,
    sshAddress: login.serverAddress,
    programs: inspected,
    ports: [
      ...programs.filter(isOwn).map(({ program }) => program),
      ...own.flatMap((member) => postmasterOf(member) ?? []),
    ].flatMap(({ listens }) => listens.map(({ port }) => port)),
    notEnabled: [
      ...notEnabled.split('\n').filter((unit) => units.includes(unit)),
      ...inspected.flatMap(({ controls }) =>
        controls?.startsAtBoot === false ? `${controls.title} with its data` : [],
      ),
    ],
    power: named.power && { off: forHost(named.power.off), on: forHost(named.power.on) },
    others: {
      onHost: [...foreign.map((one) => settingOf(one, 'scope')), ...(unmanaged.length > 0 ? ['postgresql'] : [])],
      inDcs: [...new Set(inDcs)],
    },
  };
}
