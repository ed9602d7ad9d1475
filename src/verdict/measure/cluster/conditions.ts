import type { EffectiveConfig, RunStart } from '../../../history/events.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { hasData } from '../../../scenario/file/data.js';
import type { DataResult } from '../rejoin/data.js';
import { formatBytes } from '../../../core/units.js';
import type { FaultStage } from '../../../history/events.js';
import { STAND_IN, WAS_RESET } from '../../../scenario/faults/proofs.js';
import { runsElsewhere } from '../../../cluster/topology/project.js';

/** Something that makes the numbers of a run better than those of production. */
export interface Condition {
  /** Stable, for scripts: `empty-database`. */
  name: string;
  /** What was so, and which number it flatters. */
  text: string;
}

interface Run {
  stack: Scenario['stack'];
  start: RunStart;
  config: EffectiveConfig | null | undefined;
  data: DataResult | undefined;
}

/** The text of each condition by its name; false where it did not hold. */
type Texts = Record<string, string | false>;

/** The conditions that flatter the numbers of this run. None if it never had a cluster. */
export function conditionsOf(
  { stack }: Scenario,
  {
    start,
    config,
    data,
    faults = [],
  }: { start: RunStart | null | undefined; config: Run['config']; data?: DataResult; faults?: readonly FaultStage[] },
): Condition[] {
  if (!start) return [];
  const run = { stack, start, config, data };
  const isWatched = start.profile === 'watch';
  const isOurs = !isWatched && stack.project === undefined;
  const texts: Texts = {
    'short-timers': isOurs && shortTimers(run),
    'one-machine':
      !isWatched &&
      !runsElsewhere(stack.project) &&
      `All nodes share one machine: the network adds no delay of its own, and a killed node keeps unflushed data${stack.disks ? ', except in a power-loss' : ''}.`,
    'no-power-command':
      faults.some(({ proof }) => proof?.includes(STAND_IN)) &&
      !faults.some(({ proof }) => proof?.startsWith(WAS_RESET)) &&
      'The host kept its power: SIGKILL of its programs and a cut of its network stood in for its death. So it kept unflushed data, and did not have to boot.',
    'virtual-ip-given-up':
      faults.some(({ withdraws }) => withdraws) &&
      'The host gave up any virtual IP that it had. After a real failure the address can move later, since the other hosts first have to notice it.',
    ...(isOurs && { ...ofData(run), ...ofPrograms(run), ...ofConnections(run) }),
    ...ofLoad(run),
    ...ofHarness(run),
  };
  return Object.entries(texts).flatMap(([name, text]) => (text === false ? [] : [{ name, text }]));
}

function shortTimers({ stack, start, config }: Run): string | false {
  // Those of an imported cluster are the user's own.
  if (!config || (stack.changes !== undefined && start.profile !== 'fast')) return false;
  const { ttlMs, loopWaitMs, retryTimeoutMs } = config.patroni;
  const timers = [
    ['ttl', ttlMs / 1000, 30],
    ['loop_wait', loopWaitMs / 1000, 10],
    ['retry_timeout', retryTimeoutMs / 1000, 10],
    ["HAProxy's inter", (config.haproxy?.interMs ?? Infinity) / 1000, 2],
  ] as const;
  const short = timers.flatMap(([name, value, usual]) =>
    value < usual ? [`${name} ${value} s (default ${usual})`] : [],
  );
  return short.length > 0 && `Short timers shorten outages: ${short.join(', ')}.`;
}

function ofData({ stack, start }: Run): Texts {
  const section = stack.patroni?.['postgresql'];
  const hasOwnBackup = typeof section === 'object' && section !== null && 'basebackup' in section;
  return {
    'empty-database':
      !stack.data && 'The database starts nearly empty: recovery, pg_rewind and copies take far longer with real data.',
    'quick-copies':
      !hasOwnBackup &&
      !hasData(stack) &&
      `Base backups use a fast checkpoint${stack.disks ? '' : ' and no fsync'}: a rejoin by copy can take minutes longer.`,
    'data-in-memory': Boolean(stack.settings.dataDisk) && 'The data is on tmpfs, where fsync costs nothing.',
    'reused-stack': start.isReused === true && 'An earlier run used this stack, so its caches were warm.',
    'quick-bootstrap':
      start.isReused !== true &&
      `The bring-up skips ${hasData(stack) || stack.disks ? '' : 'fsync and '}waits of a first start: its time is not that of a real one.`,
  };
}

function ofLoad({ stack, start, data }: Run): Texts {
  if (!data) return {};
  const copies = start.nodes.filter(({ role }) => role === 'patroni').length;
  const { rate, perSecond } = data.background ?? {};
  return {
    'cached-data':
      Boolean(stack.data) &&
      copies * data.databaseBytes < (start.host?.memoryBytes ?? 0) &&
      `The database of ${formatBytes(data.databaseBytes)} fits into memory: recovery reads little from the disk.`,
    'fresh-checkpoint':
      !stack.project &&
      stack.walToReplay === undefined &&
      'The load began at a checkpoint, so a crash has little WAL to replay; --wal-to-replay adds more.',
    'appended-wal':
      stack.walToReplay !== undefined && 'The WAL to replay is mostly inserts; scattered updates may replay slower.',
    'light-background':
      typeof rate === 'number' &&
      typeof perSecond === 'number' &&
      perSecond < 0.8 * rate &&
      `The background load reached only ${perSecond.toFixed(0)} of ${rate} transactions a second.`,
  };
}

function ofPrograms({ stack, start, config }: Run): Texts {
  const roles = new Set(start.nodes.map(({ role }) => role));
  return {
    'quick-restart':
      !Object.values(stack.layout?.nodes ?? {}).some(({ unit }) => unit) &&
      'A Patroni that dies is restarted after 100 ms; yours may be restarted later, or never.',
    'emulated-watchdog':
      !!stack.watchdog &&
      `The watchdog device is emulated: a reset keeps unflushed data, and the node is back after ${stack.watchdog.bootTime.text}. ` +
        'Meanwhile it refuses connections; a silent host delays an election by 2 s.',
    'emulated-clock':
      !!stack.clock &&
      "Clocks jump by libfaketime, and the heal restarts Patroni. Times here are true; a node's own log stamps are not.",
    'local-archive':
      !!stack.archive &&
      'The archive is a local volume with a fresh backup: a remote one slows promotions, shutdowns and restores.',
    'no-dns': 'Patroni members know each other by address, so no DNS lookup between them delays a failover.',
    'consul-elections':
      roles.has('consul') &&
      config?.dcs?.raftMultiplier === undefined &&
      'Consul has raft_multiplier 1: it elects a leader five times as fast as by default.',
    'small-zookeeper':
      roles.has('zookeeper') && 'ZooKeeper has a small heap and only the quick compiler, so it restarts sooner.',
  };
}

function ofConnections({ stack, config }: Run): Texts {
  const isPooled = config?.pgbouncer !== undefined;
  return {
    'many-connections':
      stack.postgresql?.['max_connections'] === undefined &&
      'max_connections is 500 (default 100), which can hide running out of connections.',
    'large-pools':
      isPooled &&
      stack.programs === undefined &&
      stack.pgbouncer?.['default_pool_size'] === undefined &&
      "PgBouncer's pools hold 800 connections (default 20), which can hide waits for one.",
  };
}

function ofHarness({ start: { nice = 0 } }: Run): Texts {
  return {
    'eager-client':
      "The harness's load keeps trying to reconnect; an application's pool and back-off add to an outage.",
    'raised-priority':
      nice < 0 && `The harness ran at raised priority (nice ${nice}); an ordinary client may wait longer for a core.`,
  };
}
