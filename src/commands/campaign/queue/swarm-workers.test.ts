import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { Cleanup } from '../../../core/cleanup.js';
import { startSwarmWorkers } from './swarm-workers.js';

const IMAGES = ['patroni-chaos/worker:0123456789ab', 'patroni-chaos/etcd:ba9876543210'];
const ID = 'sha256:feed';
const workers = { images: IMAGES, queue: { url: 'postgres://chaos@db/queue', password: 'secret' } };

/** A Swarm of two nodes; the image is only on the first. */
function swarm({ digests = [] as string[], isTaken = false } = {}) {
  const created: Docker.CreateServiceOptions[] = [];
  const removed: string[] = [];
  const docker = {
    getImage: () => ({ inspect: () => Promise.resolve({ Id: ID, RepoDigests: digests }) }),
    createService: (spec: Docker.CreateServiceOptions) => {
      if (isTaken) return Promise.reject(Object.assign(new Error('name conflicts'), { statusCode: 409 }));
      created.push(spec);
      return Promise.resolve({ id: 's1' });
    },
    getService: (id: string) => ({ remove: () => Promise.resolve(removed.push(id)) }),
    listNodes: () => Promise.resolve(['node1', 'node2'].map((name) => ({ ID: name, Description: { Hostname: name } }))),
    listTasks: () =>
      Promise.resolve(
        removed.length > 0
          ? []
          : [
              { ServiceID: 's1', NodeID: 'node1', Status: { State: 'running' } },
              { ServiceID: 's1', NodeID: 'node2', Status: { State: 'rejected', Err: `No such image: ${ID}` } },
            ],
      ),
  };
  return { engine: { docker: docker as unknown as Docker }, created, removed };
}

it('starts one worker a node, with the password in its environment only', async () => {
  const { engine, created, removed } = swarm();
  const cleanup = new Cleanup();
  await startSwarmWorkers(engine, workers, cleanup, () => undefined);
  expect(created).toMatchObject([{ Mode: { GlobalJob: {} }, TaskTemplate: { ContainerSpec: { Image: ID } } }]);
  expect(JSON.stringify(created).split('secret')).toHaveLength(2);
  expect(JSON.stringify(created)).toContain('"PGPASSWORD=secret"');
  expect(await cleanup.close()).toEqual([]);
  expect(removed).toEqual(['s1']);
});

it('names the image by the digest that a registry has', async () => {
  const digests = ['patroni-chaos/worker@sha256:aa', 'registry.example.org/worker@sha256:aa'];
  const { engine, created } = swarm({ digests });
  await startSwarmWorkers(engine, workers, new Cleanup(), () => undefined);
  expect(created).toMatchObject([{ TaskTemplate: { ContainerSpec: { Image: digests[1] } } }]);
});

it('says once what keeps a node from working, and what to do', async () => {
  const said: string[] = [];
  const check = await startSwarmWorkers(swarm().engine, workers, new Cleanup(), (text) => said.push(text));
  await check();
  await check();
  expect(said).toEqual([
    `worker on node2: No such image: ${ID}\n  docker save ${IMAGES.join(' ')} | ssh node2 docker load`,
  ]);
});

it('refuses a Swarm in which another campaign has its workers', async () => {
  const refused = startSwarmWorkers(swarm({ isTaken: true }).engine, workers, new Cleanup(), () => undefined);
  await expect(refused).rejects.toMatchObject({ code: 'SWARM_TAKEN' });
});

/** Tasks of a node, a minute apart, each with its state and the seconds after which it got that. */
function tasksOf(node: string, ...tasks: [state: string, seconds: number][]) {
  return tasks.map(([State, seconds], index) => ({
    NodeID: node,
    CreatedAt: new Date(index * 60_000).toISOString(),
    Status: {
      State,
      Timestamp: new Date(index * 60_000 + seconds * 1000).toISOString(),
      ...(State === 'failed' && { Err: 'task: non-zero exit (3)' }),
    },
  }));
}

const LOOPS = tasksOf('node1', ['failed', 6], ['failed', 6], ['failed', 6], ['ready', 0]);

it.each([
  ['the only node fails at each start', LOOPS, 'WORKERS_GONE'],
  ['another node works', [...LOOPS, ...tasksOf('node2', ['running', 1])], undefined],
  ['it has failed twice', LOOPS.slice(1), undefined],
  [
    'one of its workers lasted',
    tasksOf('node1', ['failed', 6], ['failed', 50], ['failed', 6], ['ready', 0]),
    undefined,
  ],
  ['its fourth worker runs', tasksOf('node1', ['failed', 6], ['failed', 6], ['failed', 6], ['running', 6]), undefined],
])('decides whether to go on waiting where %s', async (_what, tasks, code) => {
  const { docker } = swarm().engine;
  Object.assign(docker, { listTasks: () => Promise.resolve(tasks), listContainers: () => Promise.resolve([]) });
  const check = await startSwarmWorkers({ docker }, workers, new Cleanup(), () => undefined);
  expect(await check().catch((error: unknown) => (error as { code: string }).code)).toBe(code);
});
