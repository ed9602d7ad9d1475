import type { RunningProgram } from '../../cluster/components/host.js';
import { timeout } from '../../core/timeouts.js';
import { execute, type Remote } from '../../infra/remote/remote.js';

/** The units that systemd stops with one. A start does not bring them back (systemd.unit(5)). */
const STOPPED_WITH = ['RequiredBy', 'RequisiteOf', 'BoundBy', 'ConsistsOf', 'PropagatesStopTo'];
const PROPERTIES = ['ActiveState', 'Transient', 'TimeoutStopUSec', ...STOPPED_WITH].join();

interface Unit {
  isActive: boolean;
  isTransient: boolean;
  /** Undefined: it has no limit. */
  stopTimeoutMs: number | undefined;
  stoppedWith: string[];
}

const DAY_MS = 86_400_000;
const MS: Readonly<Record<string, number>> = {
  ...{ us: 0.001, ms: 1, s: 1000, min: 60_000, h: 3_600_000 },
  ...{ d: DAY_MS, w: 7 * DAY_MS, month: 30.44 * DAY_MS, y: 365.25 * DAY_MS },
};

/** A time as `systemctl show` prints it: "1min 30s". Undefined for "infinity". */
export function parseTimespan(text: string): number | undefined {
  const parts = text.split(' ').map((part) => {
    const [, amount, unit = 's'] = /^([\d.]+)([a-z]+)?$/.exec(part) ?? [];
    return Number(amount) * (MS[unit] ?? Number.NaN);
  });
  const ms = Math.round(parts.reduce((sum, part) => sum + part));
  return Number.isFinite(ms) ? ms : undefined;
}

/** The program with what a stop of its unit entails. Only reads. @throws when the host does not tell. */
export async function withStopFacts(remote: Remote, program: RunningProgram): Promise<RunningProgram> {
  if (program.unit === undefined) return program;
  const names = new Set([program.unit]);
  const active = new Map<string, Unit>();
  // The loop also visits what it adds. A stop passes through units that are not active.
  for (const name of names) {
    const unit = await showUnit(remote, name);
    if (unit.isActive || name === program.unit) active.set(name, unit);
    for (const other of unit.stoppedWith) names.add(other);
  }
  // A service's timeout counts for ExecStop, and again for SIGTERM.
  const stopMs = [...active.values()].reduce((sum, { stopTimeoutMs }) => sum + 2 * (stopTimeoutMs ?? UNLIMITED_MS), 0);
  const dependants = [...active.keys()].slice(1);
  const transientDependants = dependants.filter((name) => active.get(name)?.isTransient);
  return { ...program, dependants, transientDependants, stopMs };
}

/** Stands for the stop timeout of a unit that has none. */
const UNLIMITED_MS = 300_000;

async function showUnit(remote: Remote, name: string): Promise<Unit> {
  const command = ['systemctl', 'show', '-p', PROPERTIES, '--', name];
  const output = await execute(remote, command, { timeoutMs: timeout('step') });
  const shown = (key: string): string | undefined => new RegExp(`^${key}=(.*)`, 'm').exec(output)?.[1];
  const limit = shown('TimeoutStopUSec');
  return {
    isActive: ['active', 'reloading'].includes(shown('ActiveState') ?? ''),
    isTransient: shown('Transient') === 'yes',
    // A target shows no timeout. Before systemd 229, no limit is shown as 0.
    stopTimeoutMs: limit === undefined ? 0 : parseTimespan(limit) || undefined,
    // A name with a backslash is quoted.
    stoppedWith: STOPPED_WITH.flatMap((key) => shown(key)?.match(/\S+/g) ?? []).map((word) =>
      word.startsWith('"') ? word.slice(1, -1).replaceAll(/\\(.)/g, '$1') : word,
    ),
  };
}
