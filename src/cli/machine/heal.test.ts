import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newRunOwner, runLabelOf } from '../../docker/labels.js';
import { Journal, openEntries } from '../../faults/journal.js';
import { ownState } from '../../faults/testing/own-state.js';
import { healCommand } from './stacks.js';

ownState();

const host = vi.hoisted(() => ({ answers: false }));
vi.mock('../../remote/ssh/remote.js', () => ({
  sshRemote: () => ({
    state: () => Promise.resolve({ is: host.answers ? 'up' : 'unknown' }),
    exec: () =>
      host.answers ? Promise.resolve({ exitCode: 0, stdout: '', stderr: '' }) : Promise.reject(new Error('no route')),
  }),
}));

const ANSWERS: Readonly<Record<string, unknown>> = {
  version: { Version: '28.0.0', ApiVersion: '1.48', Arch: 'amd64' },
  info: { Name: 'lab', Driver: 'overlay2', DockerRootDir: '/var/lib/docker', NCPU: 2, MemTotal: 1024 },
  'containers/json': [],
  networks: [],
  volumes: { Volumes: null },
};

/** Makes an engine without containers the one that commands use. */
async function useEmptyEngine(): Promise<void> {
  const server = createServer(({ url = '' }, response) => {
    const answer = ANSWERS[url.replace(/^\/(v[\d.]+\/)?/, '').replace(/\?.*/, '')];
    response.writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(answer ?? { message: 'no such container' }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  vi.stubEnv('DOCKER_HOST', `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

it('leaves a run alone that may still be going on in a container, unless it is told to', async () => {
  await useEmptyEngine();
  const run = runLabelOf({ ...newRunOwner(false), host: '00000000' });
  new Journal(run).open({ undo: 'start-container', ref: { via: 'docker', id: 'a' }, node: 'patroni1' });
  const { stdout } = await healCommand({ all: false });
  expect(stdout).toBe(
    `left alone ${run.slice(0, 8)}: its run may still be going on, in a container or on another host; if it is not, ` +
      'add --all\n',
  );
  expect(openEntries()).toHaveLength(1);
  expect(await healCommand({ all: true })).toEqual({ exitCode: 0, stdout: 'healed patroni1: the container is gone\n' });
  expect(openEntries()).toEqual([]);
});

it('keeps the journal of a host until that has answered, and heals it without an engine', async () => {
  const run = runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
  new Journal(run).open({ undo: 'delete-rules', ref: { via: 'ssh', id: 'db1' }, node: 'db1', tag: 't1t' });
  await useEmptyEngine();
  expect(await healCommand({ all: true })).toEqual({ exitCode: 3, stdout: 'could not heal db1: no route\n' });
  expect(openEntries()).toHaveLength(1);
  vi.stubEnv('DOCKER_HOST', `unix://${join(mkdtempSync(join(tmpdir(), 'heal-')), 'none.sock')}`);
  host.answers = true;
  expect(await healCommand({ all: false })).toEqual({ exitCode: 0, stdout: 'healed db1: no rule of ours is left\n' });
  expect(openEntries()).toEqual([]);
});
