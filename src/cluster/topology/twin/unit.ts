import type { Layout, NodeLayout, ProxyLayout, Unit } from '../layout.js';

/** The values of `Restart` with which systemd starts a service again after SIGKILL (systemd.service, table 1). */
const AFTER_KILL: readonly Unit['restart'][] = ['always', 'on-failure', 'on-abnormal', 'on-abort'];
const DAY_MS = 86_400_000;

/** Docker waits this long before it first restarts a container. */
export const ENGINE_RESTART_MS = 100;

/** The supervisor of a test cluster starts a killed proxy again within this time. */
export const SUPERVISOR_MS = 1000;

/** From its start until Patroni renews the leader key, with room for a busy host. */
export const PATRONI_START_MS = 5000;

/** A run waits this long for a supervisor, or for as long as the RTO. A later restart is as good as none. */
export const LONGEST_RESTART_MS = 120_000;

/** Whether the leader key can expire before a Patroni that is down for this long has renewed it. */
export function racesKey(downMs: number, { ttlMs, loopWaitMs }: { ttlMs: number; loopWaitMs: number }): boolean {
  return downMs + PATRONI_START_MS > ttlMs - loopWaitMs && downMs > SUPERVISOR_MS;
}

/** The longest that the unit of any node leaves a killed Patroni down; 0 without units. */
export function findPatroniDowntimeMs(layout: Pick<Layout, 'nodes'> | undefined): number {
  return Math.max(0, ...Object.values(layout?.nodes ?? {}).flatMap(({ unit }) => (unit ? downtimeMs(unit) : [])));
}

export function restartsAfterKill({ restart, isOverruled = false }: Pick<Unit, 'restart' | 'isOverruled'>): boolean {
  return AFTER_KILL.includes(restart) !== isOverruled;
}

/** How long a killed Patroni stays down; Infinity: until a person starts it. */
export function downtimeMs(unit: Unit): number {
  return restartsAfterKill(unit) ? unit.restartDelayMs + (unit.sleepMs ?? 0) : Number.POSITIVE_INFINITY;
}

/** The same for a killed proxy. */
export function findProxyDowntimeMs({ isRestarted, restartDelayMs = ENGINE_RESTART_MS }: ProxyLayout): number {
  return isRestarted ? restartDelayMs : Number.POSITIVE_INFINITY;
}

/** Whether PostgreSQL goes on when Patroni has ended. */
export function sparesPostgres({ killMode }: Unit): boolean {
  return killMode === 'process' || killMode === 'none';
}

/** Whether Patroni feeds a device on that node. Undefined in its default mode, unless the host was read. */
export function usesWatchdog({ mode, device }: NonNullable<NodeLayout['watchdog']>): boolean | undefined {
  if (mode === 'off') return false;
  if (device !== undefined) return device === 'usable';
  return mode === 'required' || undefined;
}

/** A unit as compose/images/patroni/unit reads it. */
export function supervisorSettings(unit: Unit): string {
  const seconds = downtimeMs(unit) / 1000;
  const restart = Number.isFinite(seconds) ? seconds : 'never';
  return `RESTART_S=${restart} KILL_MODE=${unit.killMode} STOP_MS=${unit.stopTimeoutMs ?? DAY_MS}`;
}
