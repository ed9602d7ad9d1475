import { expect, it, onTestFinished, vi } from 'vitest';
import type { Engine } from '../../infra/docker/engine.js';
import { findProject } from './project.js';
import { container } from './testing/project.js';
import { awaitProxies } from '../shared/open.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

/** An engine with a project of one container, which runs nginx. */
const listed = { Id: 'web', Labels: { 'com.docker.compose.service': 'web' } };
const inspect = () => Promise.resolve(container('web').inspected);
const top = () => Promise.resolve({ Processes: [['1', 'nginx: master process']] });
const docker = { listContainers: () => Promise.resolve([listed]), getContainer: () => ({ inspect, top }) };
const engine = { host: '127.0.0.1', docker } as unknown as Engine;

it('a project without Patroni is refused before the time is up, with what runs there', async () => {
  simulateTime();
  const file = { path: '/shop/docker-compose.yml', project: 'shop', services: { web: { labels: {} } } };
  const options = { file, name: 'shop', options: '', map: [] };
  const found = findProject(engine, options, { timeoutMs: 1200, signal: new AbortController().signal });
  await expect(found).rejects.toMatchObject({
    ...{ code: 'NO_PATRONI', exitCode: 64, hint: expect.stringContaining('--map patroni=SERVICE') as string },
    message: 'expected a compose project with Patroni, got shop: no such process in web (debian)',
  });
});

const { signal } = new AbortController();

it('waits for a proxy whose first checks come after the cluster is whole', async () => {
  simulateTime();
  const looks = [{ unready: ['haproxy'] }, { unready: [] }];
  const look = () => Promise.resolve({ done: true as const, value: looks.shift() ?? { unready: ['again'] } });
  expect(await awaitProxies({ unready: ['haproxy'] }, look, signal)).toEqual({ unready: [] });
});

it('goes on without a proxy that never leads to the cluster', async () => {
  simulateTime();
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.001');
  onTestFinished(() => void vi.unstubAllEnvs());
  const look = () => Promise.resolve({ done: true as const, value: { unready: ['web-lb'] } });
  expect(await awaitProxies({ unready: ['web-lb', 'haproxy'] }, look, signal)).toEqual({ unready: ['web-lb'] });
});
