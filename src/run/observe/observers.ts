import type { Clock } from '../../core/clock.js';
import type { EnvironmentError } from '../../core/errors.js';
import { Cleanup } from '../../core/cleanup.js';
import type { PollRate } from '../../history/poll-rate.js';
import type { RecordEvent } from '../../history/events.js';
import { RESOLUTION_MS, watchLoopDelay } from '../../history/loop-delay.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { observeContainers } from './containers.js';
import { consumersOf } from '../../cluster/components/consumers.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import type { AcceptedConnections } from '../../core/accepted-connections.js';
import { readHaproxyLog } from '../../cluster/components/haproxy/log-lines.js';
import { loadRoute, programOf, routerPrograms } from '../../cluster/components/routers.js';
import { observeHolders } from '../../cluster/components/vip/follow.js';
import { recordHolders } from '../../cluster/components/vip/holders.js';
import { readMove } from '../../cluster/components/vip/log-lines.js';
import { pollNodeStates } from './node-states.js';
import { LogObserver } from './logs.js';
import { StatementErrorRecorder } from './statement-errors.js';
import type { Observer } from '../../cluster/components/observer.js';
import { observeLeader } from '../../cluster/components/patroni/leader.js';
import { observePatroni } from '../../cluster/components/patroni/observer.js';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { atSite, hasSites, SITES } from '../../cluster/components/sites.js';
import { SiteKeys } from './site-keys.js';
import { findLogs } from '../../targets/inspect/logs/sources.js';

export interface ObserverHooks {
  engineLost: (error: EnvironmentError) => void;
  /** Called with the number of connections accepted where the load writes. */
  reportAccepted: (report: AcceptedConnections) => void;
  /** The routes that the scenario names. */
  routes?: readonly string[] | undefined;
  /** How often to look. If absent, always as often as possible. */
  pollRate?: PollRate;
  /** Whether a service or a function runs now, whose errors in the nodes' logs are then recorded. */
  hasApplication?: () => boolean;
}

/** Of a cluster that is not ours the DCS may be out of reach: then its members are asked which one leads. */
async function observeKeys(
  cluster: Cluster,
  clock: Clock,
  record: RecordEvent,
  pollRate?: PollRate,
): Promise<Observer> {
  if (dcsNodes(cluster).length > 0) return dcsOf(cluster).observe(cluster, clock, record);
  return observeLeader(() => patroniNodes(cluster), { clock, record, pollRate });
}

/** Starts every observer of a stack. Closing the returned `Cleanup` stops them all. */
export async function startObservers(
  remotes: Remotes,
  cluster: Cluster,
  logsDir: string,
  clock: Clock,
  record: RecordEvent,
  { engineLost, reportAccepted, routes, pollRate, hasApplication }: ObserverHooks,
): Promise<Cleanup> {
  const cleanup = new Cleanup();
  try {
    cleanup.add('event loop delay', watchLoopDelay('main', RESOLUTION_MS.elsewhere, clock, record));
    if (cluster.isUserProject) await findLogs(remotes.remoteOf, cluster.nodes);
    const logs = cluster.nodes.map((node) => {
      const readLog = node.writeBackend ? readHaproxyLog : programOf(cluster, node)?.readLog;
      const readLine = (line: string) => readMove(node.name, line) ?? readLog?.(node, line) ?? null;
      const statementErrors =
        node.role === 'patroni' && hasApplication ? new StatementErrorRecorder(record, hasApplication) : undefined;
      return new LogObserver({
        remoteOf: remotes.remoteOf,
        node,
        logsDir,
        clock,
        record,
        readLine,
        statementErrors,
      });
    });
    for (const log of logs) cleanup.add('a log', () => log.stop());
    await Promise.all(logs.map((log) => log.follow()));
    await recordHolders(remotes.remoteOf, cluster, { clock, record });
    const holders = observeHolders(remotes.remoteOf, cluster.way?.virtualIps ?? [], { clock, record });
    cleanup.add('the virtual IPs', () => holders.stop());
    const containers = remotes.docker
      ? await observeContainers(remotes, cluster, clock, record, engineLost)
      : await pollNodeStates(remotes.remoteOf, cluster, { clock, record });
    cleanup.add('engine events', () => containers.stop());
    containers.onStart((name) => void logs[cluster.nodes.findIndex((node) => node.name === name)]?.restarted());
    const sites = new SiteKeys(record);
    for (const site of hasSites(cluster.nodes) ? SITES : [undefined]) {
      const keys = await observeKeys(atSite(cluster, site), clock, site ? sites.recorderOf(site) : record, pollRate);
      cleanup.add('the DCS', () => keys.stop());
    }
    for (const node of patroniNodes(cluster)) {
      const observer = observePatroni(node, { clock, record, pollRate });
      cleanup.add(node.name, () => observer.stop());
    }
    for (const { node, consumer } of consumersOf(cluster.nodes)) {
      const observer = consumer.observe(node, cluster, clock, record);
      cleanup.add(node.name, () => observer.stop());
    }
    const load = loadRoute(cluster, routes);
    for (const { program, nodes } of routerPrograms(cluster)) {
      for (const node of nodes) {
        // With a second proxy in reserve, the count of one alone does not tell whether connections arrive.
        const isOnlyOne = load.nodes.length === 1 && load.nodes.includes(node);
        const seen = isOnlyOne ? reportAccepted : () => undefined;
        const observer = program.observe(node, { clock, record, cluster, reportAccepted: seen, pollRate });
        cleanup.add(node.name, () => observer.stop());
      }
    }
    return cleanup;
  } catch (error) {
    await cleanup.close();
    throw error;
  }
}
