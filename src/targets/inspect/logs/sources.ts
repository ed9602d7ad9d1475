import type { StackNode } from '../../../cluster/components/cluster.js';
import type { LogSource } from '../../../cluster/components/log-source.js';
import { timeout } from '../../../core/timeouts.js';
import { execute, type Remote, type RemoteOf, type NodeRef, isSameRef } from '../../../infra/remote/remote.js';
import { surveyHost, type HostProgram } from '../survey.js';

/** Lists the open files of processes. Where root lacks CAP_SYS_PTRACE, only a process's own user may. */
const OPEN_FILES = `for pid; do
  p=/proc/$pid; echo "process $pid"
  as=; readlink "$p/cwd" >/dev/null || as="setpriv --reuid $(stat -c %u "$p") --regid $(stat -c %g "$p") --clear-groups"
  $as test -s "$p/cwd/current_logfiles" && echo collector
  $as ls -l "$p/fd"
done 2>/dev/null; true`;

/** Follows a node's container, if its lines are there. Under systemd that has only the messages of the boot. */
export function outputLogOf({ logs = [] }: StackNode, remote: Remote): Remote['logs'] {
  return logs.some(({ kind }) => kind === 'journal') ? undefined : remote.logs;
}

/** Notes where the nodes of a user's cluster log. A container without a shell has only its output. */
export async function findLogs(remoteOf: RemoteOf, nodes: readonly StackNode[]): Promise<void> {
  // The API and the Services of Kubernetes are no processes.
  const refs = nodes.map(({ ref }) => ref).filter((ref) => ref.via !== 'kube' || ref.pod !== undefined);
  const find = async (ref: NodeRef): Promise<void> => {
    const own = nodes.filter((node) => isSameRef(node.ref, ref));
    const found = await findLogSources(remoteOf(ref), own).catch((error: unknown) => {
      if (ref.via !== 'docker') throw error;
      return [];
    });
    for (const [index, node] of own.entries()) node.logs = found[index] ?? [];
  };
  await Promise.all([...new Map(refs.map((ref) => [ref.id, ref])).values()].map(find));
}

/**
 * The logs of the nodes of one host, in their order, by what their running processes write to.
 * @throws when the host cannot be reached, or has no shell.
 */
async function findLogSources(remote: Remote, nodes: readonly StackNode[]): Promise<LogSource[][]> {
  const { programs } = await surveyHost(remote);
  const own = nodes.map((node) => programsOf(node, programs));
  const listed = await listOpenFiles(remote, own.flat());
  return own.map((ofNode, index) => [...(nodes[index]?.program?.controls?.logs ?? sourcesOf(ofNode, listed))]);
}

export function listOpenFiles(remote: Remote, programs: readonly HostProgram[]): Promise<string> {
  const pids = programs.map(({ pid }) => String(pid));
  return execute(remote, ['sh', '-c', OPEN_FILES, 'sh', ...pids], {
    title: 'the search for log files',
    timeoutMs: timeout('step'),
  });
}

function partOf(pid: number, listed: string): string {
  return listed.split(/^process /m).find((part) => part.startsWith(`${pid}\n`)) ?? '';
}

/** The ordinary files that a process has open for writing, by the output of `listOpenFiles`. */
export function writtenBy(pid: number, listed: string): { path: string; isLog: boolean }[] {
  return [...partOf(pid, listed).matchAll(/^l.w.* (\d+) -> (\/.*)$/gm)]
    .map(([, fd, path = '']) => ({ path, isLog: fd === '1' || fd === '2' || path.endsWith('.log') }))
    .filter(({ path }) => isOrdinary(path));
}

/** The program of a node, and for a Patroni its postmaster. Ports tell them from those of another cluster. */
function programsOf({ role, ports }: StackNode, programs: readonly HostProgram[]): HostProgram[] {
  const numbers = [...ports.values()].map(({ container }) => container);
  const byPort = programs.filter(({ listens }) => listens.some(({ port }) => numbers.includes(port)));
  // A program that has dropped its privileges may hide its ports.
  const named = programs.filter(({ name }) => name === role);
  return byPort.some(({ name }) => name === role) || named.length !== 1 ? byPort : [...named, ...byPort];
}

/** @param listed The output of `listOpenFiles`. */
export function sourcesOf(
  programs: readonly Pick<HostProgram, 'pid' | 'unit' | 'directory'>[],
  listed: string,
): LogSource[] {
  const sources = programs.flatMap(({ pid, unit, directory }): LogSource[] => {
    const own = partOf(pid, listed);
    const paths = writtenBy(pid, listed).flatMap(({ path, isLog }) => (isLog ? path : []));
    return [
      ...(unit === undefined ? [] : [{ kind: 'journal' as const, unit }]),
      ...paths.map((path) => ({ kind: 'file' as const, path })),
      ...(/^collector$/m.test(own) ? [{ kind: 'collector' as const, dataDirectory: directory }] : []),
    ];
  });
  return [...new Map(sources.map((source) => [JSON.stringify(source), source])).values()];
}

function isOrdinary(path: string): boolean {
  return !/^\/(dev|proc)\/| \(deleted\)$/.test(path);
}
