import type Docker from 'dockerode';
import { PROCESS_MODELS, PROCESS_NAMES, type ProcessName } from '../components/process-models.js';

/** What runs in a container, each with its command line. */
export type Programs = ReadonlyMap<ProcessName, string>;

/** The programs of a running container, as the engine lists its processes; none where its host has no `ps`. */
export async function programsOf(docker: Docker, containerId: string): Promise<Programs> {
  const top = { ps_args: '-eo pid,args' };
  const { Processes = [] } = (await docker
    .getContainer(containerId)
    .top(top)
    .catch(() => ({}))) as { Processes?: string[][] };
  return programsIn(Processes.map((columns) => columns.at(-1) ?? ''));
}

export function programsIn(commandLines: readonly string[]): Programs {
  const found = PROCESS_NAMES.flatMap((name) => {
    const { command } = PROCESS_MODELS[name];
    const line = command && commandLines.find((candidate) => command.test(candidate));
    return line === undefined ? [] : [[name, line] as const];
  });
  return new Map(found);
}
