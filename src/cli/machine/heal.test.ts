import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { Journal, openEntries } from '../../scenario/faults/journal.js';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import type { UndoData } from '../../scenario/faults/undo/registry.js';
import { filesOf } from '../../targets/lab/files.js';
import { refOf } from '../../infra/remote/kube/kubectl.js';
import { healCommand } from './stacks.js';

ownState();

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

/** The journal of a killed drill, on a machine without an engine, whose only `ssh` reaches nothing. */
function killedOnHost(data: UndoData): void {
  const folder = mkdtempSync(join(tmpdir(), 'heal-'));
  writeFileSync(join(folder, 'ssh'), '#!/bin/sh\necho no route >&2\nexit 255\n', { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  vi.stubEnv('DOCKER_HOST', `unix://${join(folder, 'none.sock')}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const run = runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
  new Journal(run).open({ ...data, ref: { via: 'ssh', id: '127.0.0.1' }, node: 'db1' });
}

it('keeps the journal of a host that does not answer, with an engine or without', async () => {
  killedOnHost({ undo: 'delete-rules', tag: 't1t' });
  const failed = { exitCode: 3, stdout: 'could not heal db1: cannot reach 127.0.0.1 by ssh: no route\n' };
  expect(await healCommand({ all: true })).toEqual(failed);
  await useEmptyEngine();
  expect(await healCommand({ all: true })).toEqual(failed);
  expect(openEntries()).toHaveLength(1);
});

it('ends the journal of a run on hosts without an engine', async () => {
  killedOnHost({ undo: 'nothing' });
  const stdout = 'healed db1: nothing to undo: it was over at once\n';
  expect(await healCommand({ all: false })).toEqual({ exitCode: 0, stdout });
  expect(openEntries()).toEqual([]);
});

it('forgets a drill on a lab that has been removed', async () => {
  await useEmptyEngine();
  const access = { namespace: 'staging', kubeconfig: join(filesOf('patroni-chaos_lab').folder, 'kubeconfig') };
  const run = runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
  const record = { undo: 'delete-pod', annotations: {}, ref: refOf(access, 'load', 'client'), node: 'load' };
  new Journal(run).open(record);
  expect(await healCommand({ all: false })).toEqual({ exitCode: 0, stdout: 'nothing to heal\n' });
  expect(openEntries()).toEqual([]);
});

it('keeps the journal of a node of the lab that does not start', async () => {
  await useEmptyEngine();
  const ref = refOf({ namespace: 'staging', kubeconfig: '' }, 'orders-0', 'postgres');
  const run = runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
  const record = { undo: 'await-pod', powerOn: 'echo disk full; false', ref, node: 'orders-0' };
  new Journal(run).open(record);
  const { exitCode, stdout } = await healCommand({ all: false });
  expect([exitCode, stdout]).toEqual([3, expect.stringMatching(/^could not heal orders-0: .*disk full/)]);
  expect(openEntries()).toHaveLength(1);
});
