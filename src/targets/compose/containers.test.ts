import { expect, it, vi } from 'vitest';
import type { Engine } from '../../infra/docker/engine.js';
import { runningProject } from './containers.js';
import { reachOf } from './reach.js';
import { container, ENGINE } from './testing/project.js';

const FILE = { path: '/lab/docker-compose.yml', project: 'lab', services: {} };

/** An engine with a container for each project, all started from the same file. */
const engineWith = (...projects: string[]) => {
  const listed = projects.map((name) => ({
    Labels: { 'com.docker.compose.project': name, 'com.docker.compose.project.config_files': `/x.yml,${FILE.path}` },
  }));
  return { docker: { listContainers: () => Promise.resolve(listed) } } as unknown as Engine;
};

it('finds a project that was started under another name', async () => {
  expect(await runningProject(engineWith('mine', 'mine'), FILE)).toBe('mine');
  expect(await runningProject(engineWith(), FILE)).toBe('lab');
});

it('asks which project is meant where one file was started twice', async () => {
  vi.stubEnv('COMPOSE_PROJECT_NAME', undefined);
  await expect(runningProject(engineWith('b', 'a'), FILE)).rejects.toThrow(/names: a, b$/);
  vi.unstubAllEnvs();
});

it('reaches a port where it is published, and none that is not', () => {
  const one = container('db', { ports: { 5432: 15432 } });
  expect(reachOf(one, 5432, ENGINE)).toEqual({ host: '127.0.0.1', port: 15432, container: 5432 });
  expect(reachOf(one, 8008, ENGINE)).toBeNull();
});
