import type { Cluster } from '../../cluster/components/cluster.js';
import { describeServers, isInService, isUndecided } from '../../cluster/components/haproxy/checked.js';
import { haproxyServers, type ServerRow } from '../../cluster/components/haproxy/client.js';
import { STACK_NAMES } from '../../cluster/components/haproxy/listeners.js';
import { loadRoute } from '../../cluster/components/routers.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { haproxyTimeMs } from '../../cluster/components/settings-table.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { variableOf } from './twin-environment.js';

type Use = keyof typeof STACK_NAMES;

const CHECK_SETTINGS = { write: 'haproxyRwCheck', read: 'haproxyRoCheck' } as const;
/** Beyond two checks of each server. */
const MARGIN_MS = 4000;
const LOOK_EVERY_MS = 500;
/** A stalled machine has made neither looks nor checks. */
const LEAST_LOOKS = 5;
/** The paths that a replica answers with 200 only while the DCS names it as a synchronous standby (api.py). */
const OF_SYNC_STANDBY = /^\S+ \/(sync|synchronous|quorum)(\?|\s|$)/;

/** How much longer a sound cluster can fail this check: Patroni needs two HA cycles to name a synchronous standby. */
export function predictSyncWaitMs(check: string, { synchronousMode, loopWait }: StackSettings): number {
  return OF_SYNC_STANDBY.test(check) && synchronousMode !== false ? 2 * loopWait * 1000 : 0;
}

/** "the check GET /sync, which needs synchronous_mode" */
export function describeCheck(check: string, { synchronousMode }: StackSettings): string {
  const lacksMode = OF_SYNC_STANDBY.test(check) && synchronousMode === false;
  return `the check ${check}${lacksMode ? ', which needs synchronous_mode' : ''}`;
}

/** Watches the HAProxy of the load's route while its port for writes or for reads turns clients away. */
export class FailedCheck {
  /** The servers of that port, if none of them was in service at the last look. */
  private rows: ServerRow[] = [];
  private refusedAt: number[] = [];
  private lookedMs = performance.now();

  constructor(
    private readonly cluster: Omit<Cluster, 'versions'>,
    private readonly settings: StackSettings,
    private readonly use: Use,
  ) {}

  /** The result of the last checks, as an addition to a client's error; empty while a server is in service. */
  describe(): string {
    return this.rows.length === 0 ? '' : ` (HAProxy has no server: ${describeServers(this.rows)})`;
  }

  /**
   * Returns a problem once every member of a healthy cluster has refused two checks. A user's own haproxy.cfg is judged
   * by `proxyChecks`, which knows its lines.
   */
  async look(isHealthy: boolean): Promise<ClusterProblem | undefined> {
    const { cluster, settings, use } = this;
    const proxy = loadRoute(cluster).nodes.find(({ ports }) => ports.has('stats'));
    if (!proxy || performance.now() - this.lookedMs < LOOK_EVERY_MS) return undefined;
    this.lookedMs = performance.now();
    const all = await haproxyServers(proxy).catch(() => []);
    const rows = all.filter(({ backend }) => backend === STACK_NAMES[use]);
    this.rows = rows.some(isInService) ? [] : rows;
    const isRefused = this.rows.length > 0 && rows.every((row) => !isUndecided(row) && row.check.includes('L7STS'));
    const hasOwnFile = variableOf(cluster, cluster.topology, proxy.name, 'CHAOS_OWN_HAPROXY_CFG') !== '';
    this.refusedAt = isHealthy && isRefused && !hasOwnFile ? [...this.refusedAt, performance.now()] : [];
    const [firstMs = 0] = this.refusedAt;
    if (this.refusedAt.length < LEAST_LOOKS || performance.now() - firstMs < this.patienceMs) return undefined;
    const check = describeCheck(settings[CHECK_SETTINGS[use]], settings);
    return {
      node: proxy.name,
      text: `HAProxy's port for ${use}s leads to no node: none passes ${check} (${describeServers(rows)})`,
      sign: `${use}-dead-end`,
      ...(!cluster.topology.twin && { setting: `settings.${CHECK_SETTINGS[use]}` }),
    };
  }

  private get patienceMs(): number {
    const { settings, use } = this;
    const intervalMs = Math.max(haproxyTimeMs(settings.haproxyInter), haproxyTimeMs(settings.haproxyDowninter));
    return 2 * intervalMs + MARGIN_MS + predictSyncWaitMs(settings[CHECK_SETTINGS[use]], settings);
  }
}
