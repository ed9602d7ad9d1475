import { beforeEach, describe, expect, it } from 'vitest';
import { Duration } from '../../../core/duration.js';
import { describeEvent } from '../../../verdict/report/describe.js';
import { FAULTS, traitsOf, type FaultName, type FaultParameters } from '../registry.js';
import { PRINTED } from '../testing/fake-engine.js';
import { fakeRun, type FakeRun } from '../testing/fake-run.js';
import { ownState } from '../testing/own-state.js';
import { prepareFault } from '../prepare.js';
import { simulateTime } from '../../../core/testing/simulate-time.js';

ownState();

type StepOf<Name extends FaultName> = Extract<FaultParameters, { fault: Name }>;

/** A step of each fault, and the kind of its undo. */
const CASES: { readonly [Name in FaultName]: { step: StepOf<Name>; undo: string; again?: true } } = {
  kill: { step: { fault: 'kill', target: 'patroni1' }, undo: 'start-container' },
  stop: { step: { fault: 'stop', target: 'patroni1', grace: new Duration(1500, '1.5s') }, undo: 'start-container' },
  pause: { step: { fault: 'pause', target: 'patroni1' }, undo: 'unpause-container' },
  restart: { step: { fault: 'restart', target: 'patroni1', grace: new Duration(1000, '1s') }, undo: 'start-container' },
  'patroni-upgrade': {
    step: { fault: 'patroni-upgrade', target: 'patroni1', grace: new Duration(1000, '1s') },
    undo: 'start-container',
  },
  'minor-upgrade': {
    step: { fault: 'minor-upgrade', target: 'patroni1', grace: new Duration(1000, '1s') },
    undo: 'start-container',
  },
  'major-upgrade': { step: { fault: 'major-upgrade', target: 'patroni1' }, undo: 'nothing' },
  'blue-green-upgrade': { step: { fault: 'blue-green-upgrade', target: 'patroni1' }, undo: 'nothing' },
  wipe: { step: { fault: 'wipe', target: 'patroni1', token: 'same' }, undo: 'start-container' },
  duplicate: { step: { fault: 'duplicate', target: 'patroni1', answer: 'any' }, undo: 'remove-container' },
  partition: {
    step: { fault: 'partition', target: 'patroni1', from: 'everyone', direction: 'both', action: 'drop', ports: [] },
    undo: 'delete-rules',
    again: true,
  },
  'packet-loss': {
    step: { fault: 'packet-loss', target: 'patroni1', percent: 5 },
    undo: 'delete-rules',
    again: true,
  },
  bandwidth: {
    step: { fault: 'bandwidth', target: 'patroni1', rate: '64kB/s' },
    undo: 'delete-rules',
    again: true,
  },
  latency: {
    step: { fault: 'latency', target: 'patroni1', delay: new Duration(50, '50ms'), jitter: new Duration(0, '0ms') },
    undo: 'stop-delay',
    again: true,
  },
  cpu: { step: { fault: 'cpu', target: 'patroni1', cores: 0.05 }, undo: 'lift-limits' },
  memory: { step: { fault: 'memory', target: 'patroni1', size: '64MB' }, undo: 'lift-limits' },
  'disk-full': { step: { fault: 'disk-full', target: 'patroni1' }, undo: 'execute' },
  'disk-stall': { step: { fault: 'disk-stall', target: 'patroni1' }, undo: 'restore-disk', again: true },
  'disk-slow': { step: { fault: 'disk-slow', target: 'patroni1', iops: 10 }, undo: 'restore-disk', again: true },
  'power-loss': { step: { fault: 'power-loss', target: 'patroni1' }, undo: 'start-container' },
  'etcd-quota': { step: { fault: 'etcd-quota', target: 'etcd1' }, undo: 'free-quota' },
  'replay-pause': { step: { fault: 'replay-pause', target: 'patroni1' }, undo: 'continue-process', again: true },
  'watchdog-missing': { step: { fault: 'watchdog-missing', target: 'patroni1' }, undo: 'execute', again: true },
  'archive-outage': {
    step: { fault: 'archive-outage', target: 'patroni1', action: 'stall' },
    undo: 'execute',
    again: true,
  },
  'missing-program': {
    step: { fault: 'missing-program', target: 'patroni1', program: 'pg_rewind' },
    undo: 'execute',
    again: true,
  },
  process: {
    step: { fault: 'process', target: 'patroni1', process: 'walwriter', signal: 'stop' },
    undo: 'continue-process',
    again: true,
  },
  operation: {
    step: { fault: 'operation', target: 'patroni1', operation: 'maintenance', answer: 'accepted' },
    undo: 'end-maintenance',
  },
  'dns-outage': {
    step: { fault: 'dns-outage', target: 'patroni1', action: 'drop' },
    undo: 'delete-rules',
    again: true,
  },
  'clock-jump': {
    step: { fault: 'clock-jump', target: 'patroni1', by: new Duration(-5000, '-5s') },
    undo: 'execute',
    again: true,
  },
  'certificate-expiry': {
    step: { fault: 'certificate-expiry', target: 'patroni1', certificate: 'all' },
    undo: 'execute',
    again: true,
  },
  'promote-site': { step: { fault: 'promote-site', target: 'second-site' }, undo: 'nothing' },
  'demote-site': { step: { fault: 'demote-site', target: 'first-site', rebuild: false }, undo: 'nothing' },
  'pgbouncer-pause': { step: { fault: 'pgbouncer-pause', target: 'patroni1' }, undo: 'execute' },
  'clients-terminated': { step: { fault: 'clients-terminated', target: 'patroni1' }, undo: 'nothing' },
  'commit-answer-lost': { step: { fault: 'commit-answer-lost', target: 'patroni1', commits: 1 }, undo: 'execute' },
};
const steps = Object.values(CASES);
/** The others need the DCS of a site: see the scenarios with the tag site. */
const ofNodes = steps.filter(({ step }) => !traitsOf(step).siteBecomes);

let run: FakeRun;
beforeEach(() => {
  run = fakeRun();
  run.context.cluster.topology.tls = ['rest'];
  const printed = `${PRINTED}full 1.05 12\nresolved etcd1\nended 12\nclosed 12\nshown noon\n`;
  run.engine.print = (script) => (script === 'pid' ? '-1\n' : printed);
});

describe('each fault', () => {
  it('has a case here', () => {
    expect(Object.keys(CASES).sort()).toEqual(FAULTS.map(({ name }) => name).sort());
  });

  it.each(steps)('$step.fault: its step passes its own schema', ({ step }) => {
    const written = JSON.parse(JSON.stringify(step)) as unknown;
    const [schema] = FAULTS.filter(({ name }) => name === step.fault).map((fault) => fault.step);
    expect(schema?.parse(written)).toEqual(step);
    expect(schema?.safeParse({ ...(written as object), surplus: 1 }).success).toBe(false);
  });

  it.each(ofNodes)(
    '$step.fault: prepares one injection a node, and does nothing yet',
    async ({ step, undo, again }) => {
      const nodes = run.context.cluster.nodes.filter(({ role }) => role === 'patroni');
      let tags = 0;
      const [resolve, newTag] = [() => Promise.resolve(nodes), () => `tag-${(tags += 1)}t`];
      const injections = await prepareFault(nodes, step, { ...run.context, resolve, newTag }, newTag);
      expect(injections.map(({ node }) => node)).toEqual(nodes);
      expect(injections.map((injection) => injection.undo.undo)).toEqual(nodes.map(() => undo));
      for (const injection of injections) {
        expect(injection.undo).toMatchObject({ ref: injection.node.ref, node: injection.node.name });
        expect(injection.again !== undefined).toBe(again ?? false);
      }
      expect(run.engine.log).toEqual([]);
    },
  );

  // An armed fault is over before the next step, which could restart its container.
  it.each(steps.filter(({ step }) => step.fault !== 'commit-answer-lost'))(
    '$step.fault: dies with its container only where it can be injected again, or a restart is refused',
    ({ step, undo, again }) => {
      const diesWithContainer = ['restore-disk', 'delete-rules', 'stop-delay', 'continue-process', 'execute'].includes(
        undo,
      );
      expect(again ?? traitsOf(step).endsWithRestart ?? false).toBe(diesWithContainer);
      expect(traitsOf(step).undoneInRunningNode).toBe(undo === 'execute');
      expect(undo === 'start-container').toBe(['ended', 'restarted'].includes(traitsOf(step).container));
    },
  );

  // These wait for answers of Patroni: see operation.test.ts, and the scenarios with the tag upgrade.
  const waiting = ['operation', 'minor-upgrade', 'major-upgrade', 'blue-green-upgrade'];
  // These need a kernel or an etcd: see subjects/faults/disks.test.ts, and the scenarios with the tag disk.
  waiting.push('disk-stall', 'disk-slow', 'power-loss', 'etcd-quota');
  // It takes effect after its step: see commit-answer-lost.test.ts.
  waiting.push('commit-answer-lost');
  const injectable = ofNodes.filter(({ step }) => !waiting.includes(step.fault));
  it.each(injectable)('$step.fault: takes effect with a proof, and is undone', async ({ step }) => {
    simulateTime();
    await run.injector.inject(step);
    expect(run.last(step.fault)).toMatchObject({ stage: 'effective', unc: expect.any(Number) as number });
    expect(run.last(step.fault)?.proof).toMatch(/\w/);
    expect(run.last(step.fault)?.proof).not.toMatch(/NaN|undefined/);
    await run.injector.heal('all');
    expect(run.last(step.fault)).toMatchObject({ stage: 'healed' });
    expect(run.injector.faultyNodes).toEqual([]);
  });
});

describe('what all nodes of a step share', () => {
  it('is a new cluster token of etcd', async () => {
    const two = fakeRun(['etcd1', 'etcd2']);
    await two.injector.inject({ fault: 'wipe', target: 'all-dcs', token: 'new' });
    const proofs = two.stages.flatMap(({ proof }) => proof ?? []).map((proof) => /token \((.*)\)/.exec(proof)?.[1]);
    expect(proofs).toEqual(['patroni-chaos-run-1t', 'patroni-chaos-run-1t']);
  });

  it('is not the tag of its rules', async () => {
    const two = fakeRun(['etcd1', 'etcd2']);
    await two.injector.inject({ fault: 'packet-loss', target: 'all-dcs', percent: 5 });
    await two.injector.heal('all');
    expect(two.injector.undone.map((record) => 'tag' in record && record.tag).sort()).toEqual([
      'patroni-chaos-run-1t',
      'patroni-chaos-run-2t',
    ]);
  });
});

describe('the heal of a program that a signal has ended', () => {
  const ended = { fault: 'process', signal: 'terminate' } as const;

  it('does not say healed of a Patroni that does not answer', async () => {
    simulateTime();
    await run.injector.inject({ ...ended, target: 'patroni1', process: 'patroni' });
    await run.injector.heal('all');
    expect(run.last('process')).toMatchObject({ isStillDown: true, proof: 'Patroni does not answer' });
    expect(run.stages.map(describeEvent).at(-1)).toContain('over, but not healed');
  });

  it("starts a user's container that has ended with it", async () => {
    run.context.cluster.isUserProject = true;
    const step = { ...ended, target: 'haproxy', process: 'haproxy' } as const;
    await run.injector.inject(step);
    await run.engine.docker.getContainer('haproxy').stop();
    await run.injector.heal('all');
    expect(run.engine.log).toContain('start haproxy');
    expect(run.last('process')).toMatchObject({ stage: 'healed', proof: 'HAProxy runs again' });
  });
});

describe('a limit that the load does not reach', () => {
  it('is proven for bandwidth by the packets that went through it', async () => {
    run.engine.print = () => 'before 1.0\nafter 1.1\nburst\npassed 12\n';
    await run.injector.inject({ fault: 'bandwidth', target: 'patroni1', rate: '4MB/s' });
    expect(run.last('bandwidth')?.proof).toBe('12 packets went through the limit: the traffic stays below the rate');
  });
});

describe('a partition from some peers', () => {
  it('has rules for their addresses as they are now', async () => {
    await run.injector.inject({ ...CASES.partition.step, from: 'patroni2' });
    expect(run.engine.storyOf('patroni1')[0]).toContain('-I INPUT 1 -s 10.0.0.9 ');
  });
});

describe('limits that the owner of a container has set', () => {
  const MB = 1024 * 1024;
  it.each([
    ['cpu', { NanoCpus: 2e9 }, { NanoCpus: 5e7 }, { NanoCpus: 2e9 }],
    ['cpu', { CpuPeriod: 50_000, CpuQuota: 25_000 }, { CpuPeriod: 100_000, CpuQuota: 5_000 }, undefined],
    ['memory', { Memory: 512 * MB, MemorySwap: 1024 * MB }, { Memory: 64 * MB, MemorySwap: 64 * MB }, undefined],
  ] as const)('are there again after %s with %j', async (fault, own, during, after) => {
    run.engine.limits = own;
    await run.injector.inject(CASES[fault].step);
    await run.injector.heal('all');
    const updates = run.engine.storyOf('patroni1').filter((line) => line.startsWith('update'));
    const told = [during, after ?? own].map((limits) => `update ${JSON.stringify(limits)} of patroni1`);
    expect(updates).toEqual(told);
  });
});

describe('a container of a user that has no limit', () => {
  it.each(['cpu', 'memory'] as const)('is spared the fault %s, which would leave a trace', async (fault) => {
    run.engine.labels = {};
    await expect(run.injector.inject(CASES[fault].step)).rejects.toMatchObject({ code: 'NOT_POSSIBLE_HERE' });
    expect(run.engine.storyOf('patroni1').filter((line) => line.startsWith('update'))).toEqual([]);
  });
});

describe('a process that is kept down', () => {
  it('is PostgreSQL without its program, or Patroni by its supervisor', async () => {
    simulateTime();
    const keepDown = { fault: 'process', target: 'patroni1', signal: 'keep-down' } as const;
    await run.injector.inject({ ...keepDown, process: 'postmaster' });
    expect(run.last('process')?.proof).toMatch(/^postmaster .*, and postgres cannot be started$/);
    await run.injector.inject({ ...keepDown, process: 'patroni' });
    expect(run.last('process')?.proof).toBe('Patroni is down and stays down');
    await run.injector.heal('all');
    expect(run.engine.log.at(-1)).toMatch(/^exec in patroni1/);
  });

  it('is a program that routes, by the supervisor that the topology says', async () => {
    const keepDown = { fault: 'process', target: 'haproxy', process: 'haproxy', signal: 'keep-down' } as const;
    await run.injector.inject(keepDown);
    expect(run.last('process')?.proof).toBe('haproxy is down and stays down');
    await run.injector.heal('all');
    expect(run.engine.log.at(-2)).toBe('exec in haproxy: start-haproxy');
    expect(run.last('process')?.proof).toBe('HAProxy runs again');
    const missing = { ...keepDown, process: 'keepalived' } as const;
    await expect(run.injector.inject(missing)).rejects.toMatchObject({ code: 'NO_SUPERVISOR' });
  });
});
