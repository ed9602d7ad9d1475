import { beforeEach, describe, expect, it } from 'vitest';
import { fakeRun, type FakeRun } from './testing/fake-run.js';
import { ownState } from './testing/own-state.js';

ownState();

let run: FakeRun;
beforeEach(() => {
  run = fakeRun();
});

const signal = (target: string, optional = true) =>
  ({ fault: 'process', target, process: 'walreceiver', signal: 'kill', optional }) as const;

describe('an optional fault', () => {
  it.for(['kill', 'pause'] as const)('is passed over after %s of its node, as is one that names it', async (fault) => {
    await run.injector.inject({ fault, target: 'patroni1' });
    await run.injector.inject({ ...signal('patroni1'), id: 'second' });
    await run.injector.inject(signal('step second'));
    expect(run.last('process')).toBeUndefined();
    await expect(run.injector.inject(signal('step second', false))).rejects.toThrow('has not been applied to any node');
  });

  it('is passed over where it fails on a node whose Patroni does not answer, and is healed all the same', async () => {
    run.engine.refuseHelpers = 'it went away';
    await run.injector.inject(signal('patroni1'));
    expect(run.last('process')).toMatchObject({ stage: 'failed', isPassedOver: true });
    await run.injector.heal('all');
    expect(run.last('process')).toMatchObject({ stage: 'healed' });
  });

  const cut = {
    fault: 'partition',
    target: 'etcd1',
    direction: 'both',
    action: 'drop',
    ports: [] as number[],
  } as const;

  it('is passed over where a node would be cut off from itself', async () => {
    await run.injector.inject({ ...cut, from: 'etcd1', optional: true });
    expect(run.seen()).toEqual([]);
    await expect(run.injector.inject({ ...cut, from: 'etcd1' })).rejects.toThrow('expected another node than etcd1');
  });

  it('is passed over where there is no traffic to stop', async () => {
    run.engine.print = () => 'before 1\nafter 2\nsilent 5\n';
    await run.injector.inject({ ...cut, from: 'everyone', optional: true });
    expect(run.last('partition')).toMatchObject({ isPassedOver: true });
    await expect(run.injector.inject({ ...cut, from: 'everyone' })).rejects.toThrow(
      'partition on etcd1 did not take effect: there is no packet that the rules have stopped in 5 s',
    );
  });

  it('is an error where it fails on a sound node, unless its process is missing', async () => {
    run.engine.refuseHelpers = 'no room for a helper';
    await expect(run.injector.inject(signal('etcd1'))).rejects.toThrow('did not take effect: no room for a helper');
    run.engine.refuseHelpers = 'there is no process walreceiver';
    await run.injector.inject(signal('etcd1'));
    expect(run.last('process')).toMatchObject({ isPassedOver: true });
  });
});
