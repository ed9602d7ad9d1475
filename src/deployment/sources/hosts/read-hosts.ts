import { LEADER_ROLES } from '../../../cluster/components/patroni/client.js';
import { discoverCluster, type RunningCluster } from '../../../cluster/components/patroni/discover.js';
import { usedDcsSection, memberName, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { tlsOf, type RestOptions } from '../../../cluster/components/patroni/rest.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { HostFacts, HostFile, Notes } from '../../../cluster/source/host-facts.js';
import type { WalReport } from '../../../cluster/state/lasting-troubles.js';
import { EnvironmentError, UsageError } from '../../../core/errors.js';
import type { KubeOptions } from '../../../infra/remote/kube/kubectl.js';
import { seenBy, type Host, type SshOptions } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { addReason, orAssume, readFiles, Unread } from '../../../targets/inspect/host-files.js';
import { readConsul } from './read-consul.js';
import { readDcsMembers } from '../../../targets/inspect/dcs.js';
import { readEtcd } from './read-etcd.js';
import { HBA, readNode } from './read-node.js';
import { dataDirectoryOf, portIn, readPatroni, UNIT, type Patroni } from '../../../targets/inspect/patroni.js';
import { readPgbouncer } from './read-pgbouncer.js';
import { readHaproxy } from './read-proxies.js';
import { signsOf } from '../../../targets/inspect/signs.js';
import { readReleases } from './read-releases.js';
import { readKeepalivedOf, readVipManagerOf } from './read-virtual-ips.js';
import { findDisabledUnits } from './read-unit.js';

export interface ReadOptions extends RestOptions, SshOptions, KubeOptions {
  /** Its scope, where the hosts have several clusters. */
  cluster?: string | undefined;
  /** Called while the ways to the members are open. */
  readWal?: (cluster: RunningCluster, patronis: readonly Patroni[], dsn?: string) => Promise<WalReport>;
  dsn?: string | undefined;
  runningProject?: string | undefined;
}

const OTHER_NODES = "the other nodes' files";
const AT_BOOT = 'the units of the other programs';
const PROXY = 'an HAProxy';
const VIRTUAL_IP = 'a virtual IP';
export const MEMBERS = "the DCS's own list of members";

/**
 * Collects what is in force on the hosts of a cluster. Only reads.
 * @throws UsageError `NO_PATRONI` or `SEVERAL_CLUSTERS`; EnvironmentError where a host is lost.
 */
export async function readHosts(hosts: readonly Host[], options: ReadOptions): Promise<HostFacts> {
  const notes: Notes = { changes: [], reasons: new Map() };
  const used = new Set<HostProgram>();
  const each = async <T>(
    name: string,
    subject: string,
    read: (host: Host, program: HostProgram) => Promise<T>,
  ): Promise<T[]> => {
    const readings = hosts.flatMap((host) =>
      host.programs
        .filter((one) => one.name === name)
        .map(async (one) => {
          const facts = await orAssume(subject, notes, read(seenBy(host, one), one));
          if (name !== 'patroni' && [facts ?? []].flat().length > 0) used.add(one);
          return facts;
        }),
    );
    return (await Promise.all(readings)).filter((one) => one !== undefined);
  };
  const all = await each('patroni', OTHER_NODES, readPatroni);
  const [first, ...others] = chooseCluster(all, options, notes);
  const patronis = [first, ...others];
  const [cluster, nodes, dcsMembers, etcd = [], consul] = await Promise.all([
    orAssume('REST API', notes, askCluster(patronis, options)),
    Promise.all(patronis.map((one) => readNode(one, notes))),
    orAssume(MEMBERS, notes, readDcsMembers(first)),
    orAssume("etcd's heartbeat and election", notes, readEtcd(hosts, patronis, notes)),
    readConsul(hosts, first, notes),
  ]);
  const signs = signsOf(patronis, all, cluster);
  const [proxies, poolers, saved, wal] = await Promise.all([
    each('haproxy', PROXY, (host, program) => readHaproxy(host, program, signs, notes)),
    each('pgbouncer', 'PgBouncer', (host, program) => readPgbouncer(host, program, signs, notes)),
    cluster ? undefined : orAssume('later edits of bootstrap.dcs', notes, readSaved(first)),
    cluster && options.readWal?.(cluster, patronis, options.dsn),
  ]);
  const strangers = all.filter((one) => !patronis.includes(one));
  const keepalived = await each('keepalived', VIRTUAL_IP, readKeepalivedOf);
  const vipManager = (
    await each('vip-manager', VIRTUAL_IP, (host, one) => readVipManagerOf(host, one, strangers))
  ).flat();
  const names = patronis.map(({ values }) => memberName(values));
  const unread = (cluster?.members ?? []).map(({ name }) => name).filter((name) => !names.includes(name));
  for (const subject of unread.length > 0 ? [OTHER_NODES, UNIT, 'watchdog device'] : [])
    addReason(subject, `no named host runs the Patroni of ${unread.join(', ')}`, notes);
  addReason('client route', 'no HAProxy on the named hosts leads to this cluster', notes);
  const isUsed = (one: HostProgram): boolean =>
    used.has(one) || usedDcsSection(first.values)?.startsWith(one.name) === true;
  const programs = hosts.flatMap((host) => host.programs.filter(isUsed).map((one) => [host, one] as const));
  const disabledUnits = await orAssume(AT_BOOT, notes, findDisabledUnits(programs));
  const isEnclosed =
    patronis.some(({ program }) => program.enclosure) ||
    [...poolers, ...proxies].some(({ files }) => files[0]?.isEnclosed);
  return {
    nodes: isEnclosed ? nodes.map((node) => ({ ...node, isEnclosed })) : nodes,
    ...{ cluster, saved, wal, proxies, keepalived, vipManager, dcsMembers, reasons: notes.reasons },
    disabledUnits,
    leader: cluster?.members.find(({ role }) => LEADER_ROLES.includes(role))?.name,
    poolers,
    etcd,
    ...consul,
    running: { ...(await readReleases(hosts)), ...(proxies[0]?.release && { haproxy: proxies[0].release }) },
    changes: [
      ...notes.changes.toSorted((a, b) => (a.at + a.was).localeCompare(b.at + b.was)),
      ...ownAssumptions(notes),
    ],
  };
}

/** What is assumed of a program that runs, and whose files could not be read. */
const UNUSED = 'clients do not use it';

/** Those that an import of files does not make. */
function ownAssumptions({ reasons }: Notes): Notes['changes'] {
  const assumed = {
    [UNIT]: 'it starts Patroni again at once, and leaves PostgreSQL running',
    'REST API': 'the named hosts have all members, with the dynamic configuration that Patroni has saved',
    [AT_BOOT]: 'they start at boot',
    [HBA]: "as Patroni's configuration has it",
    [MEMBERS]: 'as in the configuration of etcd or Patroni',
    [PROXY]: UNUSED,
    PgBouncer: UNUSED,
    [VIRTUAL_IP]: UNUSED,
  };
  return Object.entries(assumed)
    .filter(([was]) => reasons.has(was))
    .map(([was, what]) => ({
      at: 'not known',
      was,
      why: `assumed: ${what}`,
      ...(what === UNUSED ? { kind: 'assumed', affects: 'way' } : { kind: 'default' }),
    }));
}

function chooseCluster(all: readonly Patroni[], options: ReadOptions, notes: Notes): [Patroni, ...Patroni[]] {
  const { cluster: wanted, runningProject } = options;
  const scopeOf = ({ values }: Patroni): string => scalarText(values['scope']);
  const scopes = [...new Set(all.map(scopeOf))].toSorted();
  if (wanted === undefined && scopes.length > 1) {
    const hint = 'Choose one with --cluster NAME. If they should be one cluster, their `scope` differs by mistake.';
    throw new UsageError(`expected one cluster on the hosts, got ${scopes.join(', ')}`, {
      code: 'SEVERAL_CLUSTERS',
      hint,
    });
  }
  const [first, ...others] = all.filter((one) => scopeOf(one) === (wanted ?? scopes[0]));
  if (first) return [first, ...others];
  const got = scopes.join(', ') || (notes.reasons.get(OTHER_NODES) ?? 'none');
  const where = runningProject ? `in ${runningProject}` : 'on the hosts of --ssh';
  throw new UsageError(`expected a running Patroni${wanted ? ` of ${wanted}` : ''} ${where}, got ${got}`, {
    code: 'NO_PATRONI',
    hint: runningProject
      ? 'See `docker compose ps --all`, and the logs of its nodes.'
      : 'Name the hosts of the databases. For pods, use --kube.',
  });
}

/** SSH has proved who the host is, and no certificate names our end of a tunnel. */
async function askCluster(patronis: readonly Patroni[], { cert, key }: RestOptions): Promise<RunningCluster> {
  let reason = 'Patroni listens on no port';
  let withoutVersion: RunningCluster | undefined;
  for (const patroni of patronis) {
    const { host, program, values } = patroni;
    const listener = program.listens.find(({ port }) => port === portIn(patroni, 'restapi')) ?? program.listens[0];
    if (!listener) continue;
    const tls = valueAt(values, ['restapi', 'certfile']) ? { tls: tlsOf({ cert, key, insecure: true }) } : {};
    try {
      const cluster = await discoverCluster({ ...(await host.tunnel(listener)), ...tls });
      if (cluster.versions.postgresql !== undefined) return cluster;
      withoutVersion = cluster;
    } catch (error) {
      if (!(error instanceof EnvironmentError) || error.code === 'PATRONI_TOO_OLD') throw error;
      const obstacle = host.ref.via === 'ssh' ? 'sshd may forbid tunnels' : 'it may not be published';
      const advice = error.code === 'REST_CERTIFICATE' ? 'it wants --cert and --key' : obstacle;
      reason = `no answer at port ${listener.port} of ${host.name}: ${advice}`;
    }
  }
  if (withoutVersion) return withoutVersion;
  throw new Unread(reason);
}

async function readSaved(patroni: Patroni): Promise<HostFile | undefined> {
  return (await readFiles(patroni.host, { path: `${dataDirectoryOf(patroni)}/patroni.dynamic.json` }))[0];
}
