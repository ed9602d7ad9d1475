import type { StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { AskedPort, RunningProgram } from '../../cluster/components/host.js';
import { scalarText, type Mapping } from '../../cluster/components/patroni/values.js';
import { execute, type Remote } from '../../infra/remote/remote.js';
import { askedPort, isAnswering } from './answer.js';
import type { Host } from './connect.js';
import type { HostProgram } from './survey.js';
import { findVirtualIps } from './virtual-ips.js';
import { timeout } from '../../core/timeouts.js';
import { parseTimespan } from '../../core/systemd-timespan.js';
import { posix } from 'node:path';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { pathFromHost } from './running.js';

/**
 * Prints the device that the process has open, or else `$3` unless its user is known not to get at it. Opening a device
 * would arm it, so `test` only asks for the permission.
 */
const FIND_DEVICE = `ls -l "/proc/$1/fd" 2>/dev/null | grep -om 1 '/dev/watchdog[0-9]*$' ||
if [ -e "$3" ] && ! runuser -u "$2" -- test ! -w "$3" 2>/dev/null; then echo "$3"; fi`;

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

/** A program as the survey has found it, and as a run keeps it. */
export interface FoundProgram {
  program: HostProgram;
  running: RunningProgram;
  /** The node that it is, if any. */
  node?: StackNode | undefined;
  /** Of a Patroni: its configuration. */
  values?: Mapping | undefined;
}

/** A program with all that a fault on it can set off, and the ports of its node. Only reads. */
export async function inspectProgram(remote: Remote, found: FoundProgram): Promise<RunningProgram> {
  const { program, running, node, values } = found;
  const [withUnit, watchdog, virtualIps] = await Promise.all([
    withStopFacts(remote, running),
    program.name === 'patroni' ? findWatchdog(remote, program, values) : undefined,
    findVirtualIps(program.enclosure?.remote ?? remote, program),
  ]);
  const own = [...(node?.ports ?? [])].filter(([name]) => node?.role !== 'patroni' || name === 'rest');
  return { ...withUnit, watchdog, virtualIps, ports: own.map(([, port]) => askedPort(port)) };
}

/** As `inspectProgram`, for those of a host. One that is no node is asked where it answers now. */
export async function inspectPrograms(host: Host, found: readonly FoundProgram[]): Promise<RunningProgram[]> {
  const programs: RunningProgram[] = [];
  // One at a time: sshd allows ten sessions in a connection.
  for (const one of found) programs.push(await inspectProgram(host.remote, one));
  // At a virtual IP, the program of another host may answer.
  const virtual = programs.flatMap(({ virtualIps = [] }) => virtualIps);
  const isOwn = (address: string | undefined): boolean => !virtual.includes(address ?? '');
  const withPorts = programs.map(async (program, index) => {
    const { name } = program;
    const ports = program.ports?.filter(({ tunnel }) => isOwn(tunnel?.address)) ?? [];
    const listeners = ports.length > 0 ? [] : (found[index]?.program.listens ?? []);
    const tried = listeners
      .filter(({ address }) => isOwn(address))
      .map(async (listener): Promise<AskedPort[]> => {
        const port = askedPort(await host.reach(listener));
        for (const way of isDcs(name) ? [port, { ...port, hasTls: true as const }] : [port])
          if (await isAnswering({ name, ports: [way] })) return [way];
        return [];
      });
    return { ...program, ports: [...ports, ...(await Promise.all(tried)).flat()] };
  });
  return Promise.all(withPorts);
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

/**
 * The watchdog that a Patroni arms while it leads; undefined if it has none. Only reads.
 * @param values Its configuration. Patroni takes a mode that it does not know for `off` (patroni/watchdog/base.py).
 */
export async function findWatchdog(
  remote: Remote,
  program: HostProgram,
  values: Mapping = {},
): Promise<string | undefined> {
  const { pid, user, directory, enclosure } = program;
  const setting = (key: string): string => scalarText(valueAt(values, ['watchdog', key]));
  const isWanted = /^(required?|auto(matic)?|)$/i.test(setting('mode'));
  const device = isWanted ? posix.resolve(directory || '/', setting('device') || '/dev/watchdog') : '';
  // The host does not know the user of an enclosed program, so a device that was passed to it counts.
  const asked = [enclosure ? 'root' : user, device && pathFromHost(program, device)];
  const command = ['sh', '-c', FIND_DEVICE, 'sh', String(pid), ...asked];
  const printed = await execute(remote, command, { title: 'the search for a watchdog', timeoutMs: timeout('step') });
  return printed.split('\n').find((line) => line !== '' && (line === asked[1] || /^\/dev\/watchdog\d*$/.test(line)));
}
