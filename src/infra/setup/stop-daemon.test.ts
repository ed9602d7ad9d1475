import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it, onTestFinished } from 'vitest';
import { identify, stillRuns } from '../../core/process-identity.js';
import { writeRecord } from '../docker/daemon-record.js';
import { PROJECT, PROJECT_LABEL } from '../docker/labels.js';
import { stopDaemon } from './stop-daemon.js';

/** A process that stands for the daemon, and a socket that lists a container with these labels. */
async function startDaemon(labels: object, laterTicks = 0) {
  const folder = mkdtempSync(join(tmpdir(), 'daemon-'));
  const socket = join(folder, 's');
  const server = createServer(({ url = '' }, response) => {
    const containers = [{ Id: '1', Names: ['/shop'], Labels: labels }];
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(url.includes('containers') ? containers : { ApiVersion: '1.48' }));
  });
  await once(server.listen(socket), 'listening');
  const child = spawn('sleep', ['60'], { stdio: 'ignore' });
  onTestFinished(() => void (child.kill(), server.close()));
  const identity = identify(child.pid ?? 0);
  assert(identity);
  const recorded = { ...identity, startTicks: identity.startTicks + laterTicks };
  writeRecord(folder, { kind: 'process', identity: recorded, socket, log: '' });
  return { folder, runs: () => stillRuns(identity) };
}

describe.runIf(process.platform === 'linux')('the engine that set-up started', () => {
  it('is not stopped under the containers of others', async () => {
    const { folder, runs } = await startDaemon({});
    await expect(stopDaemon(folder)).rejects.toMatchObject({ code: 'ENGINE_IN_USE' });
    expect(runs()).toBe(true);
  });

  it('is not taken for another process with its pid', async () => {
    const { folder, runs } = await startDaemon({ [PROJECT_LABEL]: PROJECT }, 1);
    await stopDaemon(folder);
    expect(runs()).toBe(true);
  });

  it('is stopped under our own', async () => {
    const { folder, runs } = await startDaemon({ [PROJECT_LABEL]: PROJECT });
    await stopDaemon(folder);
    expect(runs()).toBe(false);
  });
});
