import { expect, it } from 'vitest';
import { prepareJob } from '../../../run/jobs/prepare.js';
import { chooseWorkers, planBatches } from './choose-workers.js';

const GIBIBYTE = 2 ** 30;
const machine =
  (cores: number, gibibytes = 16) =>
  () =>
    Promise.resolve({ cores, memoryBytes: gibibytes * GIBIBYTE });

it.each([
  [false, 3, 2, 3],
  [true, 1, 2, 3],
  [true, 3, 2, 2],
  [true, 3, 16, 6],
])('with TLS %s and %i proxies, %i cores carry %i light runs', async (tls, proxies, cores, workers) => {
  const programs = Array.from({ length: proxies }, (_one, at) => ({ program: 'haproxy', host: `proxy${at + 1}` }));
  const workload = { count: 20, stacks: [{ tls, programs }], isLight: true };
  expect(await chooseWorkers({}, workload, machine(cores))).toEqual({ workers });
});

it.each([
  [{}, 4, machine(2), 2],
  [{}, 3, machine(8), 3],
  [{}, 4, machine(8, 1.5), 2],
  [{}, 1, machine(8), undefined],
  [{}, 4, machine(1), undefined],
  [{ workers: 1 }, 4, machine(8), undefined],
  [{ workers: 5 }, 4, machine(2), 5],
  [{ workers: 1, queue: 'postgres://queue' }, 4, machine(8), 1],
  [{ bail: true }, 4, machine(8), undefined],
  [{ attach: true }, 4, machine(8), undefined],
])('%j with %i runs: case %#', async (given, count, measure, workers) => {
  expect((await chooseWorkers(given, { count, stacks: [] }, measure)).workers).toBe(workers);
});

it('counts the expiry of the key for a leader that is cut off, and not for one that is shut down', async () => {
  const names = ['leader-stop', 'patroni-kill', 'leader-network-loss', 'etcd-quorum-loss'];
  const jobs = await Promise.all(names.map((name) => prepareJob(name, { out: 'reports' })));
  const [batch] = await planBatches({}, jobs, machine(2));
  expect(batch?.jobs.map(({ scenario }) => scenario.name)).toEqual(names.toReversed());
});

it('runs the longest first, and last what needs the machine for itself', async () => {
  const names = ['pgbouncer-kill', 'switchover', 'leader-kill'];
  const jobs = await Promise.all(names.map((name) => prepareJob(name, { out: 'reports' })));
  const plan = async (given: object) =>
    (await planBatches(given, jobs, machine(2))).map(({ execution, jobs: own }) => [
      execution.workers,
      ...own.map(({ scenario }) => scenario.name),
    ]);
  expect(await plan({})).toEqual([
    [2, 'leader-kill', 'switchover'],
    [undefined, 'pgbouncer-kill'],
  ]);
  expect(await plan({ workers: 1 })).toEqual([[undefined, ...names]]);
});
