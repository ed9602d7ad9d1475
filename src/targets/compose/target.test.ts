import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { nameTarget } from '../name-target.js';
import type { TargetOptions } from '../shared/target.js';

afterEach(() => void vi.unstubAllEnvs());

type Labels = Record<string, string>;

const ALLOWING = { 'patroni-chaos.allow': 'true' };

/** Opens a project with these labels in its file and on its containers. Preparing the engine is the first change. */
async function open(inFile: Labels[], running: Labels[], options: TargetOptions = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'project-'));
  const compose = join(folder, 'shop.yml');
  const services = Object.fromEntries(inFile.map((labels, index) => [`db${index}`, { labels }]));
  writeFileSync(compose, JSON.stringify({ name: 'shop', services }));
  writeFileSync(join(folder, 'docker'), `#!/bin/sh\ncat '${compose}'\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`);
  const containers = running.map((labels, index) => ({
    Id: String(index),
    Labels: {
      ...{ 'com.docker.compose.service': `db${index}`, 'com.docker.compose.project.config_files': compose },
      ...{ 'com.docker.compose.project': 'shop', ...labels },
    },
  }));
  const server = createServer(({ url = '' }, response) => {
    const [, id] = /containers\/(\d+)\/json/.exec(url) ?? [];
    const other = url.includes('containers/json') ? containers : { ApiVersion: '1.48' };
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(id === undefined ? other : { Config: containers[Number(id)] }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  vi.stubEnv('DOCKER_HOST', `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const prepareEngine = () => Promise.reject(new Error('allowed'));
  return nameTarget({ compose, ...options })?.open({ prepareEngine } as never);
}

it.each<[string, Labels[], Labels[]]>([
  ['db0, db1', [{}, {}], []],
  ['db1', [ALLOWING, {}], []],
  ['db1', [ALLOWING, { 'patroni-chaos.allow': 'false' }], []],
  // The file may have been edited since the start.
  ['db0', [ALLOWING, ALLOWING], [{}, ALLOWING]],
])('does not break a project without the consent of %s, case %#', async (names, inFile, running) => {
  await expect(open(inFile, running)).rejects.toMatchObject({
    code: 'NOT_ALLOWED',
    message: expect.stringMatching(new RegExp(`for ${names}$`)) as string,
  });
});

it.each<[Labels[], Labels[], TargetOptions]>([
  [[ALLOWING, ALLOWING], [], {}],
  [[{}], [ALLOWING], {}],
  [[{}], [{}], { allowFaults: true }],
  [[{}], [{}], { allowFaults: true, allowFaultsOn: ['shop'] }],
])('takes labels or --allow-faults for consent, case %#', async (inFile, running, options) => {
  await expect(open(inFile, running, options)).rejects.toThrow(/^allowed$/);
});

it('does not guess which of two projects of one file is meant', async () => {
  const running = [{}, { 'com.docker.compose.project': 'production' }];
  await expect(open([{}], running, { allowFaults: true })).rejects.toMatchObject({ code: 'TWO_PROJECTS' });
});
