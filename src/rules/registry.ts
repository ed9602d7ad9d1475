import { FROZEN_CONNECTIONS, KNOWN_BUGS } from '../cluster/components/known-bugs/table.js';
import { onEveryPort } from './every-port.js';
import { announcesProxy, notListening, wrongAddress } from './kinds/addresses.js';
import { archiveOnMember } from './kinds/archive-on-member.js';
import { asynchronous, notStrict, syncCount } from './kinds/asynchronous.js';
import { delayedCandidate, failoverLag } from './kinds/candidates.js';
import { CONSUL_RULES } from './kinds/consul.js';
import { DCS_RULES } from './kinds/dcs-members.js';
import { noFsync, noFullPageWrites } from './kinds/durability.js';
import { frozenConnections } from './kinds/frozen-connections.js';
import { HBA_RULES } from './kinds/hba-refuses.js';
import { duplicateName, twoClusters } from './kinds/identity.js';
import { bootstrapDiffers, ignoredSettings } from './kinds/ignored-settings.js';
import { WAL_RULES } from './kinds/kept-wal.js';
import { knownBug } from './kinds/known-bugs.js';
import { failsafeRefused, loginsDiffer, noPassword, restLoginsDiffer } from './kinds/logins.js';
import { lostSlots, stalledSlots } from './kinds/lost-slots.js';
import { brokenWatchdog, clockOffset, cutFromDcs, replayBacklog } from './kinds/members.js';
import { misreadValues } from './kinds/misread-values.js';
import { noFailsafe } from './kinds/no-failsafe.js';
import { noLagLimit } from './kinds/no-lag-limit.js';
import { noRewind } from './kinds/no-rewind.js';
import { noShutdownSessions } from './kinds/no-shutdown-sessions.js';
import { noSuccessor } from './kinds/no-successor.js';
import { nodesOnOneHost } from './kinds/nodes-on-one-host.js';
import { paused } from './kinds/paused.js';
import { POD_RULES } from './kinds/pods.js';
import { proxyMaxconn, proxyMode, proxyProtocol, shortProxyTimeouts } from './kinds/proxy-options.js';
import { wrongServers } from './kinds/proxy-servers.js';
import { recentFailsafe } from './kinds/recent-failsafe.js';
import { nostreamWithoutArchive, REPLICATEFROM_RULES } from './kinds/replicatefrom.js';
import { REST_CALLER_RULES } from './kinds/rest-callers.js';
import { shortRetryTimeout } from './kinds/short-retry-timeout.js';
import { pooledReads } from './kinds/pooled-reads.js';
import { singleReadReplica } from './kinds/single-read-replica.js';
import { SITE_RULES } from './kinds/sites.js';
import { slowCrashRecovery } from './kinds/slow-crash-recovery.js';
import { slowFailover } from './kinds/slow-failover.js';
import { socketInDataDir } from './kinds/socket-in-data-dir.js';
import { noSpareStandby } from './kinds/standby-names.js';
import { storedTimers } from './kinds/stored-timers.js';
import { strictNosync } from './kinds/strict-nosync.js';
import { strictTwoNodes } from './kinds/strict-two-nodes.js';
import { unfencedLeader } from './kinds/unfenced-leader.js';
import { UNIT_RULES } from './kinds/units.js';
import { WAL_TROUBLE_RULES } from './kinds/wal-troubles.js';
import { CONTAINER_HOST_RULES } from './way/container-host.js';
import { containerNetwork } from './way/container-network.js';
import { earlyWatchdog, lateWatchdog } from './kinds/watchdog-margin.js';
import { onTheWay, wayRule } from './kinds/way.js';
import { deadReadPort, writesToReplicas } from './kinds/writes-to-replicas.js';
import { promisesOf } from '../verdict/hazards/promises.js';
import { reading, type Problem, type Subject, type Warning } from './rule.js';
import { weighDoubts } from './doubts.js';
import { singleProxy } from './kinds/single-proxy.js';

const NODE_FILES = ['patroni'] as const;
const CLIENT_PATH = ['patroni', 'haproxy', 'pgbouncer', 'keepalived', 'vip-manager'] as const;
const DCS_PATH = ['patroni', 'etcd', 'consul', 'zookeeper'] as const;

/** In the order in which their fixes are made, and in which warnings of one severity are shown. */
export const PROBLEMS: readonly Problem[] = [
  reading(NODE_FILES, twoClusters),
  reading(NODE_FILES, duplicateName),
  containerNetwork,
  ...CONTAINER_HOST_RULES,
  paused,
  reading(NODE_FILES, wrongAddress('postgres')),
  reading(NODE_FILES, wrongAddress('rest')),
  onTheWay(notListening('postgres')),
  reading(NODE_FILES, notListening('rest')),
  reading(NODE_FILES, loginsDiffer),
  noPassword,
  ...HBA_RULES,
  wayRule('hba-application'),
  recentFailsafe,
  noSuccessor,
  ...REPLICATEFROM_RULES,
  nostreamWithoutArchive,
  archiveOnMember,
  nodesOnOneHost,
  ...POD_RULES,
  delayedCandidate,
  failoverLag,
  misreadValues,
  storedTimers,
  strictTwoNodes,
  noSpareStandby,
  strictNosync,
  ...SITE_RULES,
  asynchronous,
  noFullPageWrites,
  noFsync,
  reading(['haproxy'], onEveryPort(proxyMode)),
  reading(['haproxy'], onEveryPort(proxyProtocol)),
  ...REST_CALLER_RULES,
  reading(['haproxy', 'pgbouncer'], onTheWay(onEveryPort(writesToReplicas, 'write'))),
  reading(CLIENT_PATH, onTheWay(onEveryPort(wrongServers('write')))),
  reading(CLIENT_PATH, wayRule('pooler-fixed-node')),
  reading(CLIENT_PATH, wayRule('pooler-address')),
  reading(CLIENT_PATH, wayRule('virtual-ip')),
  reading(CLIENT_PATH, singleProxy),
  ...UNIT_RULES,
  unfencedLeader,
  earlyWatchdog,
  lateWatchdog,
  ...DCS_RULES.map((problem) => reading(DCS_PATH, problem)),
  ...CONSUL_RULES,
  announcesProxy,
  noFailsafe,
  failsafeRefused,
  restLoginsDiffer,
  reading(['haproxy'], onEveryPort(noShutdownSessions, 'write')),
  slowFailover,
  slowCrashRecovery,
  shortRetryTimeout,
  ...WAL_TROUBLE_RULES,
  replayBacklog,
  cutFromDcs,
  brokenWatchdog,
  noRewind,
  socketInDataDir,
  reading(['haproxy'], onEveryPort(deadReadPort)),
  reading(CLIENT_PATH, onEveryPort(wrongServers('read'))),
  onEveryPort(singleReadReplica, 'read'),
  reading(['haproxy', 'pgbouncer'], pooledReads),
  reading(['haproxy'], onEveryPort(noLagLimit, 'read')),
  reading(['haproxy'], onEveryPort(shortProxyTimeouts)),
  onEveryPort(proxyMaxconn),
  notStrict,
  syncCount,
  ignoredSettings,
  bootstrapDiffers,
  lostSlots,
  stalledSlots,
  ...WAL_RULES,
  clockOffset,
  ...KNOWN_BUGS.map((bug) => (bug === FROZEN_CONNECTIONS ? onEveryPort(frozenConnections) : knownBug(bug))),
];

/** What would make a failover longer, or impossible, or lose writes or sessions. Guesses are among them. */
export function applyRules(known: Omit<Subject, 'promises'>): Warning[] {
  const subject = { ...known, promises: promisesOf(known.configuration) };
  return PROBLEMS.flatMap(({ name, warn }) =>
    [warn?.(subject) ?? []]
      .flat()
      .flatMap((found) => weighDoubts({ about: name, ...found }, known.files?.deployment.patroni)),
  );
}
