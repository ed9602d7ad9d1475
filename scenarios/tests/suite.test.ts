import { describe, expect, it } from 'vitest';
import { findScenario } from '../../src/scenario/find.js';
import { loadScenarioFile } from '../../src/scenario/load.js';
import { listTopologies, loadTopology, topologyOf } from '../../src/topology/topology.js';
import { ownGroup } from './support/control-group.js';
import { MOST_RUNS, Queue, type Held, type Planned } from './support/queue.js';
import { oneOfEachLab, stacksFor } from './support/suite.js';

const usual = { stack: 'usual', settings: 'fast', fresh: false, bringsUp: false, planted: false };
const common = (name: string, ms: number): Planned => ({ ...usual, name, ms });
const sync = (name: string, ms: number): Planned => ({ ...usual, name, settings: 'sync', ms });
const disk = (name: string, ms: number): Planned => ({ ...usual, name, stack: 'disk', ms });
const lab = (name: string, ms: number): Planned => ({ ...usual, name, stack: 'lab', ms });
const planted = (name: string, ms: number): Planned => ({ ...usual, name, planted: true, ms });

/** Simulates workers that each take the next work when they have finished the last. Returns what each one did. */
function worked(queue: Queue, workers: number): { names: string[]; ms: number }[] {
  const all = Array.from({ length: workers }, () => ({ names: [] as string[], ms: 0, held: null as Held }));
  for (let idle = all; idle.length > 0;) {
    const worker = idle.toSorted((a, b) => a.ms - b.ms)[0];
    const taken = worker && queue.take(worker.held, idle.length);
    if (worker && taken) {
      worker.names.push(taken.name);
      worker.ms += taken.ms;
      worker.held = taken;
    } else idle = idle.filter((one) => one !== worker);
  }
  return all.map(({ names, ms }) => ({ names, ms }));
}

describe('the queue', () => {
  const scenarios = [
    common('a', 40),
    sync('s', 30),
    common('b', 30),
    sync('t', 15),
    common('c', 20),
    common('d', 10),
    disk('full', 5),
  ];

  it('hands every scenario out once, and workers end at about the same time', () => {
    for (const workers of [1, 2, 3]) {
      const found = worked(new Queue(scenarios), workers);
      expect(found.flatMap(({ names }) => names).toSorted()).toEqual(scenarios.map(({ name }) => name).toSorted());
      const ends = found.map(({ ms }) => ms);
      expect(Math.max(...ends) - Math.min(...ends)).toBeLessThanOrEqual(30);
    }
  });

  it('has one worker on the most common stack while another takes the rest, the shortest group first', () => {
    const many = [common('a', 40), common('b', 30), common('c', 20), common('d', 10)];
    const workers = worked(new Queue([lab('l', 30), lab('m', 15), ...many, disk('full', 5)]), 2);
    expect(workers.map(({ names }) => names)).toEqual([
      ['a', 'b', 'd'],
      ['full', 'l', 'm', 'c'],
    ]);
  });

  it('begins with runs that judge their bring-up, and changes settings before it changes the stack', () => {
    const made = { ...common('made', 5), fresh: true, bringsUp: true };
    const [worker] = worked(new Queue([...scenarios, made]), 1);
    expect(worker?.names).toEqual(['made', 'a', 'b', 'c', 'd', 's', 't', 'full']);
  });

  it('leaves runs that cost a bring-up to a worker that changes its stack anyway', () => {
    const fresh = { ...common('new', 30), fresh: true };
    const workers = worked(new Queue([planted('p', 20), common('a', 40), fresh, common('b', 20)]), 2);
    expect(workers.map(({ names }) => names)).toEqual([
      ['a', 'b'],
      ['p', 'new'],
    ]);
  });

  it('gives the most common stack to a new worker if the one that had it has ended', () => {
    const [a, b] = [common('a', 20), common('b', 10)];
    const queue = new Queue([a, b, disk('full', 5)]);
    queue.leave(queue.take(null, 2));
    expect(queue.take(null, 2)).toBe(b);
  });

  it('lets an idle worker help with a group that another has begun', () => {
    const workers = worked(new Queue([common('a', 10), common('b', 10), lab('l', 40), lab('m', 20)]), 2);
    expect(workers.map(({ names }) => names)).toEqual([['a', 'b', 'm'], ['l']]);
  });

  it('hands what was disturbed out again when nothing else is left, with one stack less', () => {
    const [a, b] = [common('a', 20), common('b', 10)];
    const queue = new Queue([a, b]);
    expect(queue.take(null, 3)).toBe(a);
    expect(queue.putBack(a, { wasDisturbed: true })).toBe(true);
    expect([queue.isEmpty, queue.mostWorkers(3)]).toEqual([false, 3]);
    expect(queue.take(null, 3)).toBe(b);
    expect([3, 2, 1, 0].map((allowed) => queue.mostWorkers(allowed))).toEqual([2, 1, 1, 0]);
    expect(queue.take(a, 3, 3)).toBeNull();
    expect(queue.take(a, 2, 3)).toBe(a);
    expect(queue.isEmpty).toBe(true);
  });

  it('starts nothing beside a last run, though the run before it was disturbed', () => {
    const [a, b] = [common('a', 20), common('b', 10)];
    const queue = new Queue([a, b]);
    for (let made = 1; made < MOST_RUNS; made += 1) {
      expect(queue.take(null, 1)).toBe(a);
      queue.putBack(a, { wasDisturbed: false });
    }
    expect([queue.take(null, 1), queue.take(a, 1)]).toEqual([b, a]);
    queue.putBack(b, { wasDisturbed: true });
    expect(queue.mostWorkers(3)).toBe(1);
  });

  it.each([
    { wasDisturbed: true, workers: [3, 2, 1] },
    { wasDisturbed: false, workers: [3, 3, 1] },
  ])('makes no run more often than is allowed, and the last one alone: $workers', ({ wasDisturbed, workers }) => {
    const a = common('a', 20);
    const queue = new Queue([a]);
    let made = 0;
    do {
      expect(queue.mostWorkers(3)).toBe(workers[made]);
      expect(queue.take(null, 1)).toBe(a);
      made += 1;
      expect(queue.isLastRun('a')).toBe(made === MOST_RUNS);
    } while (queue.putBack(a, { wasDisturbed }));
    expect(made).toBe(3);
    expect(queue.isEmpty).toBe(true);
  });

  it('does not count what was handed out and never begun', () => {
    const a = common('a', 20);
    const queue = new Queue([a]);
    for (let times = 0; times < 5; times += 1) {
      expect(queue.take(null, 1)).toBe(a);
      queue.giveBack(a);
    }
    expect(queue.mostWorkers(3)).toBe(3);
    expect(queue.take(null, 1)).toBe(a);
    expect(queue.isLastRun('a')).toBe(false);
  });
});

describe('stacksFor', () => {
  it.each([
    { cores: 1, forkMs: 2, newSessionMs: 11, stacks: 1 },
    { cores: 0.67, forkMs: 2, newSessionMs: 11, stacks: 1 },
    { cores: 2, forkMs: 2, newSessionMs: 11, stacks: 2 },
    { cores: 2, forkMs: 8, newSessionMs: 11, stacks: 1 },
    { cores: 2, forkMs: 2, newSessionMs: 60, stacks: 1 },
    { cores: 2, forkMs: 2, newSessionMs: Infinity, stacks: 1 },
    { cores: 4, forkMs: 2, newSessionMs: 11, stacks: 4 },
    { cores: 16, forkMs: 2, newSessionMs: 11, stacks: 6 },
  ])('$cores cores, $forkMs ms a process, $newSessionMs ms a session: $stacks', ({ stacks, ...measured }) =>
    expect(stacksFor(measured)).toBe(stacks),
  );
});

describe('the own control group', () => {
  const group = (files: Record<string, string>) => ownGroup((file) => files[file] ?? null);

  it('has the smallest quota on the way up, version 2', () => {
    const found = group({
      '/proc/self/cgroup': '0::/ci/job\n',
      '/sys/fs/cgroup/ci/job/cpu.max': 'max 100000\n',
      '/sys/fs/cgroup/ci/cpu.max': '67000 100000\n',
    });
    expect(found).toEqual({ quotaCores: 0.67, pressureFile: '/sys/fs/cgroup/ci/job/cpu.pressure' });
  });

  it('has the quota of version 1', () => {
    const found = group({
      '/proc/self/cgroup': '3:cpuset:/\n2:cpu,cpuacct:/job\n0::/\n',
      '/sys/fs/cgroup/cpu/job/cpu.cfs_quota_us': '150000\n',
      '/sys/fs/cgroup/cpu/job/cpu.cfs_period_us': '100000\n',
      '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': '-1\n',
    });
    expect(found.quotaCores).toBe(1.5);
  });

  it('need not have one', () => {
    expect(group({}).quotaCores).toBeNull();
    expect(group({ '/proc/self/cgroup': '0::/\n', '/sys/fs/cgroup/cpu.max': 'max 100000' }).quotaCores).toBeNull();
  });
});

describe('the catalogue of npm test', () => {
  const on = (name: string, scenario: string, ...tags: string[]) => ({
    scenario: { name: scenario, tags },
    topology: { name, sample: name === 'stated' ? 'the-one' : undefined },
  });

  it('has all of the default topology and one of each other: the stated one, else a failover', () => {
    const catalogue = [
      on('usual', 'a'),
      on('lab', 'b-etcd-stop'),
      on('lab', 'b-leader-stop', 'failover'),
      on('other', 'c'),
      on('usual', 'd', 'failover'),
      on('other', 'e'),
      on('usual', 'f', 'replication-modes'),
      on('stated', 'g', 'failover'),
      on('stated', 'the-one'),
    ];
    const names = oneOfEachLab(catalogue, 'usual').map(({ scenario }) => scenario.name);
    expect(names).toEqual(['a', 'b-leader-stop', 'c', 'd', 'the-one']);
    // On another of several machines, the stated one is not among those selected here.
    const elsewhere = catalogue.filter(({ scenario }) => scenario.name !== 'the-one');
    expect(oneOfEachLab(elsewhere, 'usual').map(({ scenario }) => scenario.name)).not.toContain('g');
  });

  it('takes the failover that is known to be the shortest', () => {
    const lab = [on('lab', 'leader-network-loss-production', 'failover'), on('lab', 'switchover', 'failover')];
    expect(oneOfEachLab(lab, 'usual').map(({ scenario }) => scenario.name)).toEqual(['switchover']);
  });

  it('states for each topology a scenario that runs on it', async () => {
    for (const { name, sample } of await Promise.all((await listTopologies()).map(loadTopology))) {
      if (sample === undefined) continue;
      const { scenario } = await loadScenarioFile(await findScenario(sample));
      expect((await topologyOf(scenario.stack)).name, `${name}: sample ${sample}`).toBe(name);
    }
  });
});
