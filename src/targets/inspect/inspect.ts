import type { StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { AskedPort, RunningProgram } from '../../cluster/components/host.js';
import type { Mapping } from '../../cluster/components/patroni/values.js';
import type { Remote } from '../../infra/remote/remote.js';
import { askedPort, isAnswering } from './answer.js';
import type { Host } from './connect.js';
import type { HostProgram } from './survey.js';
import { withStopFacts } from './units.js';
import { findVirtualIps } from './virtual-ips.js';
import { findWatchdog } from './watchdog.js';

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
