import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { formatStamp, readStampedLog } from '../../infra/docker/container-log.js';
import { RUN_LABEL } from '../../infra/docker/labels.js';
import { SERVICE_LABEL } from './discover.js';

/**
 * Writes the log of each container of a stack to `FOLDER/NODE.log`, unless an observer has written that file.
 * Never throws: it runs after another error, which it must not hide.
 */
export async function saveLogs(docker: Docker, runId: string, folder: string): Promise<void> {
  const saveAll = async (): Promise<void> => {
    const containers = await docker.listContainers({ all: true, filters: { label: [`${RUN_LABEL}=${runId}`] } });
    await Promise.allSettled(containers.map((container) => saveLog(docker, container, folder)));
  };
  await within(saveAll(), 'saving the logs', timeout('answer')).catch(() => undefined);
}

async function saveLog(docker: Docker, { Id, Labels }: Docker.ContainerInfo, folder: string): Promise<void> {
  const node = Labels[SERVICE_LABEL];
  const file = join(folder, `${node}.log`);
  if (node === undefined || existsSync(file)) return;
  const lines = await readStampedLog(docker, Id);
  await writeFile(file, lines.map(({ wallMs, text }) => `${formatStamp(wallMs)} ${text}\n`).join(''));
}
