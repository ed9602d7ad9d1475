import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { readStampedLog } from '../../infra/docker/container-log.js';
import { RUN_LABEL } from '../../infra/docker/labels.js';
import { SERVICE_LABEL } from './discover.js';

export type SaveLog = (service: string, lines: Awaited<ReturnType<typeof readStampedLog>>) => Promise<void>;

/** Gives the log of each container of a stack to `save`. Never throws: it runs after another error, which it must not hide. */
export async function saveLogs(docker: Docker, runId: string, save: SaveLog): Promise<void> {
  const saveOne = async ({ Id, Labels }: Docker.ContainerInfo): Promise<void> => {
    const node = Labels[SERVICE_LABEL];
    if (node !== undefined) await save(node, await readStampedLog(docker, Id));
  };
  const saveAll = async (): Promise<void> => {
    const containers = await docker.listContainers({ all: true, filters: { label: [`${RUN_LABEL}=${runId}`] } });
    await Promise.allSettled(containers.map(saveOne));
  };
  await within(saveAll(), 'saving the logs', timeout('answer')).catch(() => undefined);
}
