import type { StackNode } from '../../cluster/components/cluster.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import type { HostProgram, HostSurvey } from './survey.js';
import type { ProcessName } from '../../cluster/components/process-models.js';

/** What a run keeps of a program: not its environment, and not its pid, which changes. */
export function runningOf({ name, argv, unit, enclosure }: HostProgram, dataDirectory?: string): RunningProgram {
  return { name, argv, unit, dataDirectory: dataDirectory || undefined, controls: enclosure?.controls };
}

/** Where the host finds a program's absolute path without entering it, which takes a shell there. */
export function pathFromHost({ pid, enclosure }: HostProgram, path: string): string {
  return enclosure ? `/proc/${pid}/root${path}` : path;
}

/** The programs of one kind on a host, oldest first. */
export function programsNamed({ programs }: Pick<HostSurvey, 'programs'>, kind: ProcessName): HostProgram[] {
  return programs.filter(({ name }) => name === kind);
}

export function runs({ programs }: Pick<HostSurvey, 'programs'>, kind: ProcessName): boolean {
  return programs.some(({ name }) => name === kind);
}

/** The program of a node's host that has its ports, or else the one of its role: HAProxy may hide its ports. */
export function programOfNode(node: StackNode, programs: readonly HostProgram[]): HostProgram | undefined {
  const ports = [...node.ports.values()].map(({ container }) => container);
  const hasPort = ({ name, listens }: HostProgram): boolean =>
    name !== 'postmaster' && listens.some(({ port }) => ports.includes(port));
  return programs.find(hasPort) ?? programs.find(({ name }) => name === node.role);
}

/** The files and folders on HAProxy's command line: after each `-f`, and after `--`. */
export function configPathsIn(argv: readonly string[]): string[] {
  const last = argv.includes('--') ? argv.indexOf('--') : argv.length;
  return argv.filter((_word, at) => argv[at - 1] === '-f' || at > last);
}
