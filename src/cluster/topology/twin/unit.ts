import type { NodeLayout, Unit } from '../layout.js';

/** The values of `Restart` with which systemd starts a service again after SIGKILL (systemd.service, table 1). */
const AFTER_KILL: readonly Unit['restart'][] = ['always', 'on-failure', 'on-abnormal', 'on-abort'];
const DAY_MS = 86_400_000;

/** How long a killed Patroni stays down; Infinity: until a person starts it. */
export function downtimeMs({ restart, restartDelayMs }: Unit): number {
  return AFTER_KILL.includes(restart) ? restartDelayMs : Number.POSITIVE_INFINITY;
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

/** A unit as compose/patroni/unit reads it. */
export function supervisorSettings(unit: Unit): string {
  const seconds = downtimeMs(unit) / 1000;
  const restart = Number.isFinite(seconds) ? seconds : 'never';
  return `RESTART_S=${restart} KILL_MODE=${unit.killMode} STOP_MS=${unit.stopTimeoutMs ?? DAY_MS}`;
}
