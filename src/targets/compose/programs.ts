import type Docker from 'dockerode';
import { PROCESS_MODELS, PROCESS_NAMES } from '../../cluster/components/process-models.js';
import type { ProgramName } from '../../cluster/components/host.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { MOVERS } from '../../cluster/topology/programs/program.js';
import type { Engine } from '../../infra/docker/engine.js';
import { inspectProgram } from '../inspect/inspect.js';
import { programOfNode, runningOf } from '../inspect/running.js';
import { findVirtualIps } from '../inspect/virtual-ips.js';
import { surveyHost, VIP_MANAGER } from '../inspect/survey.js';
import { remotesOf } from '../../infra/remote/remotes.js';

/** What runs in a container, each with its command line. */
export type Programs = ReadonlyMap<ProgramName, string>;

/** The programs of a running container, as the engine lists its processes; none where its host has no `ps`. */
export async function programsOf(docker: Docker, containerId: string): Promise<Programs> {
  const top = { ps_args: '-eo pid,args' };
  const { Processes = [] } = (await docker
    .getContainer(containerId)
    .top(top)
    .catch(() => ({}))) as { Processes?: string[][] };
  return programsIn(Processes.map((columns) => columns.at(-1) ?? ''));
}

/** The nodes, each with the way in which its program runs if it has a systemd unit or shares its container. */
export async function withRunningPrograms(nodes: readonly StackNode[], engine: Engine): Promise<StackNode[]> {
  const { remoteOf } = remotesOf(engine, { runId: '' });
  const refs = [...new Map(nodes.map(({ ref }) => [ref.id, ref])).values()];
  // An image may have no shell.
  const surveys = await Promise.all(refs.map((ref) => surveyHost(remoteOf(ref)).catch(() => undefined)));
  const inspected = nodes.map(async (node) => {
    const programs = surveys[refs.findIndex(({ id }) => id === node.ref.id)]?.programs ?? [];
    const program = programOfNode(node, programs);
    const isShared = nodes.some((other) => other !== node && other.ref.id === node.ref.id);
    const postmaster = programs.find(({ name }) => name === 'postmaster' && node.role === 'patroni');
    if (!program || (program.unit === undefined && !isShared)) return node;
    const running = runningOf(program, postmaster?.directory);
    return { ...node, program: await inspectProgram(remoteOf(node.ref), { program, running, node }) };
  });
  return Promise.all(inspected);
}

/** The addresses that a container has, and those that its programs may give it. None without such a program. */
export async function virtualIpsIn(
  engine: Engine,
  id: string,
  programs: Programs,
): Promise<{ addresses?: string[]; virtualIps?: string[] }> {
  if (!MOVERS.some((name) => programs.has(name))) return {};
  const remote = remotesOf(engine, { runId: '' }).remoteOf({ via: 'docker', id });
  // An image may have no shell.
  const { addresses = [], programs: all = [] } = (await surveyHost(remote).catch(() => undefined)) ?? {};
  const found = await Promise.all(all.map((program) => findVirtualIps(remote, program)));
  return { addresses, virtualIps: found.flatMap((some = []) => some) };
}

export function programsIn(commandLines: readonly string[]): Programs {
  const found = PROCESS_NAMES.flatMap((name) => {
    const { command } = PROCESS_MODELS[name];
    const line = command && commandLines.find((candidate) => command.test(candidate));
    return line === undefined ? [] : [[name, line] as const];
  });
  const manager = commandLines.find((line) => VIP_MANAGER.test(line));
  return new Map<ProgramName, string>([...found, ...(manager ? [['vip-manager', manager] as const] : [])]);
}
