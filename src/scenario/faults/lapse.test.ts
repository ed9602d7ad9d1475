import { beforeEach, describe, expect, it } from 'vitest';
import { Duration } from '../../core/duration.js';
import type { FaultParameters } from './registry.js';
import { PRINTED } from './testing/fake-engine.js';
import { fakeRun, type FakeRun } from './testing/fake-run.js';
import { ownState } from './testing/own-state.js';

ownState();

let run: FakeRun;
beforeEach(() => void (run = fakeRun()));

const target = 'patroni1';
const grace = new Duration(1000, '1s');
const CUT = {
  fault: 'partition',
  target,
  from: 'patroni2',
  direction: 'both',
  action: 'drop',
  ports: [],
} as FaultParameters;
const FREEZE = { fault: 'process', target, process: 'patroni', signal: 'stop' } as const;

const container = () => run.engine.docker.getContainer(target);
/** From now on, each check in a node finds its fault gone. */
const undoInside = () => void (run.engine.print = (script) => (script.includes('echo lapsed') ? 'lapsed\n' : PRINTED));

async function endsAtHeal(): Promise<(string | undefined)[]> {
  await run.injector.heal('all');
  const healing = run.stages.filter(({ stage }) => stage === 'healing');
  return healing.map(
    ({ lapse, unchecked, checkedMs }) => lapse ?? unchecked ?? (checkedMs === undefined ? undefined : 'held'),
  );
}

describe.each<[FaultParameters, () => unknown, string]>([
  [{ fault: 'kill', target }, () => container().start(), 'something else had started patroni1'],
  [{ fault: 'stop', target, grace }, () => container().start(), 'something else had started patroni1'],
  [{ fault: 'pause', target }, () => container().unpause(), 'something else had thawed patroni1'],
  [FREEZE, undoInside, 'something else had continued patroni'],
  [CUT, undoInside, 'its packet rules were removed'],
  [CUT, () => run.engine.addresses.set('patroni2', '10.0.0.77'), 'patroni2 came back at another address, 10.0.0.77'],
])('the check before a heal, %#', (step, end, why) => {
  it(`finds that ${why}`, async () => {
    await run.injector.inject(step);
    await end();
    expect(await endsAtHeal()).toEqual([why]);
  });

  it(`finds ${step.fault} in force if nothing has ended it`, async () => {
    await run.injector.inject(step);
    expect(await endsAtHeal()).toEqual(['held']);
  });
});

it('heals a fault whose check fails, and records why', async () => {
  await run.injector.inject(CUT);
  run.engine.print = (script) => {
    if (script.includes('echo lapsed')) throw new Error('no iptables');
    return PRINTED;
  };
  expect(await endsAtHeal()).toEqual([expect.stringContaining('no iptables')]);
  expect(run.injector.faultyNodes).toEqual([]);
});

it('does not delay the heal after Ctrl-C', async () => {
  await run.injector.inject(CUT);
  run.context.signal = AbortSignal.abort();
  expect(await endsAtHeal()).toEqual([undefined]);
});

it('raises no alarm for a cut whose node a later step has killed', async () => {
  await run.injector.inject(CUT);
  await run.injector.inject({ fault: 'kill', target });
  undoInside();
  expect((await endsAtHeal()).sort()).toEqual(['held', undefined]);
});

it('raises no alarm for a kill that the heal of another one has ended', async () => {
  await run.injector.inject({ fault: 'kill', target });
  await run.injector.inject({ fault: 'kill', target, id: 'second' });
  await run.injector.heal('second');
  expect(await endsAtHeal()).toEqual(['held', undefined]);
});

it('raises no alarm for a frozen process whose container its supervisor has restarted', async () => {
  await run.injector.inject(FREEZE);
  await container().restart();
  undoInside();
  expect(await endsAtHeal()).toEqual(['held']);
});

it('raises no alarm for a node that the demotion of its site may have started', async () => {
  await run.injector.inject({ fault: 'kill', target });
  await run.injector.inject({ fault: 'demote-site', target, rebuild: false });
  await container().start();
  expect(await endsAtHeal()).toEqual([undefined]);
});

it('lets a command of the scenario end a fault of its node, but not remove rules', async () => {
  await run.injector.inject(CUT);
  await run.injector.inject(FREEZE);
  run.injector.excuse(await run.injector.nodesOf(target));
  undoInside();
  expect(await endsAtHeal()).toEqual([undefined, 'its packet rules were removed']);
});

it('moves a cut to the new address of a peer that a heal has started, and only then', async () => {
  await run.injector.inject(CUT);
  for (const address of ['10.0.0.9', '10.0.0.77']) {
    await run.injector.inject({ fault: 'kill', target: 'patroni2', id: 'dead' });
    run.engine.addresses.set('patroni2', address);
    await run.injector.heal('dead');
  }
  const renewed = run.stages.filter(({ stage }) => stage === 'reapplied').map(({ proof }) => proof);
  expect(renewed).toEqual(['2 rules inserted again after patroni2 came back at another address, 10.0.0.77']);
  expect(run.engine.storyOf(target).at(-1)).toContain('-I INPUT 1 -s 10.0.0.77');
  expect(await endsAtHeal()).toEqual(['held', 'held', 'held']);
});

it('checks a fault again once it was injected again in its restarted node', async () => {
  await run.injector.inject(CUT);
  await run.injector.inject(FREEZE);
  await run.injector.inject({ fault: 'kill', target, id: 'dead' });
  await run.injector.heal('dead');
  undoInside();
  expect(await endsAtHeal()).toEqual(['held', 'something else had continued patroni', 'its packet rules were removed']);
});

it('does not let one fault excuse another on its node, unless it ends the node', async () => {
  await run.injector.inject(FREEZE);
  await run.injector.inject(CUT);
  undoInside();
  expect(await endsAtHeal()).toContain('something else had continued patroni');
});
