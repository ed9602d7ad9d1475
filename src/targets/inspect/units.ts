import type { RunningProgram } from '../../cluster/components/host.js';
import { timeout } from '../../core/timeouts.js';
import { execute, type Remote } from '../../infra/remote/remote.js';
import { parseTimespan } from '../../core/systemd-timespan.js';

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
