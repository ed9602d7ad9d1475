import type { Change } from '../topology/changes.js';
import { isDcs } from '../components/dcs-models.js';
import { PROXY_NAMES } from '../components/router-models.js';
import { isHaproxy, isMover, isPooler } from '../topology/programs/program.js';
import type { Launch, Source } from './source.js';
import { listStatedHosts, type StatedCluster } from './stated-cluster.js';

/** What the user states, since no file tells it. */
export interface Facts {
  /** Whether Patroni's user can open a watchdog device on the nodes. */
  watchdog?: 'present' | 'absent' | undefined;
  nodes?: number | undefined;
  /** What the applications connect to, where neither program leads to the other. */
  entry?: Source['entry'];
  /** It overrules `nodes` and `entry`. */
  stated?: StatedCluster | undefined;
  /** The hosts of each site, by their addresses or names. */
  site?: Source['sites'];
}

export const WATCHDOG_OPTION = '--watchdog present|absent';
export const NODES_OPTION = '--nodes N';
export const SITE_OPTION = '--site NAME=HOSTS';
export const ENTRY_OPTION = '--entry haproxy|pgbouncer';
export const UNIT_OPTION = '--patroni patroni.service';
/** Tells whether systemd reads the DCS's file of variables. */
export const DCS_UNIT_OPTION = '--etcd UNIT';
/** The name by which a user says that a supervisor restarts Patroni at once. */
export const RESTART = 'patroni-restart';
/** Stands in place of an option where the block `cluster` of the answers settles a doubt. */
export const CLUSTER_OPTION = 'cluster:';
/** Stands in place of an option where neither an answer nor the reading of a cluster settles a doubt. */
export const DRILL_OPTION = 'patroni-chaos drill';

/** Returns the source with these facts, and without the doubts that they answer. */
export function applyFacts(source: Source, { watchdog, nodes, entry, stated, site }: Facts): Source {
  const stateDevice = (launch: Launch): Launch => {
    if (watchdog === undefined || launch.program !== 'patroni') return launch;
    // A source may know why there is none, which decides the fix.
    const lack = launch.watchdogDevice === 'usable' ? 'missing' : (launch.watchdogDevice ?? 'missing');
    return { ...launch, watchdogDevice: watchdog === 'present' ? 'usable' : lack };
  };
  const answered = {
    ...source,
    launches: source.launches.map(stateDevice),
    entry: entry ?? source.entry,
    sites: site ?? source.sites,
    nodeCount: nodes ?? source.nodeCount,
    differences: source.differences.filter(({ option }) => nodes === undefined || option !== NODES_OPTION),
  };
  return stated ? applyStated(answered, stated) : answered;
}

/** The source loses the proxies that the answers leave out. Loading puts the other programs on their hosts. */
function applyStated(source: Source, stated: StatedCluster): Source {
  const { hosts, writes, reads = writes } = stated;
  const hops = writes && [...writes, ...(reads ?? [])].map(({ program }) => program);
  const isUsed = ({ program }: Launch): boolean => {
    if (program === 'patroni' || isDcs(program)) return true;
    if (hops?.includes(program)) return true;
    if (hosts?.every(({ programs }) => !programs.includes(program))) return false;
    // A PgBouncer beside a node may be on no route, and keepalived may move a further address beside vip-manager's.
    return !hops || isPooler(program) || hops.some((one) => isMover(one) && isMover(program));
  };
  const left = source.launches.filter((launch) => !isUsed(launch));
  const unused = left.map(({ program, files }): Change => {
    const why = 'left out: your answers have it on no host, or on no route';
    return {
      at: files[0] ? `${files[0].path}:1` : 'not known',
      was: `${program}, which your answers leave out`,
      why,
      kind: 'unused',
    };
  });
  const [writePort, readPort] = [writes, stated.reads].map(
    (route) => route?.find(({ program }) => isHaproxy(program))?.port,
  );
  const launches = source.launches.filter(isUsed);
  const hasPort = writePort !== undefined && launches.some(({ program }) => isHaproxy(program));
  const entry = writes?.flatMap(({ program }) => PROXY_NAMES.filter((name) => name === program))[0];
  const differences = source.differences.filter(({ option }) => !hosts || option !== NODES_OPTION);
  return {
    ...source,
    stated: { ...source.stated, ...stated },
    launches,
    unstated: [...(source.unstated ?? []), ...left.map(({ program }) => program)],
    entry: entry ?? source.entry,
    via: hasPort ? [writePort, readPort ?? []].flat().map(String) : source.via,
    nodeCount: hosts ? listStatedHosts(hosts, (program) => program === 'patroni').length : source.nodeCount,
    differences: [...differences, ...unused],
  };
}

/** The names that the renderer gives to values which belong to no variable, and the facts that differ by host. */
const NO_VARIABLE = /^(value|condition|lookup_\w+|random|shuffle|item|loop|ansible_hostname|ansible_default_ipv4)$/;

/** Returns the option that gives an unknown value of Ansible. A name in capitals is one of the environment. */
export function askForVariable(name: string): string | undefined {
  if (NO_VARIABLE.test(name) || !/^[A-Za-z_][\w.]*$/.test(name)) return undefined;
  return /^[A-Z_\d]+$/.test(name) ? '--env-file FILE' : `--extra-vars ${name}=VALUE`;
}
