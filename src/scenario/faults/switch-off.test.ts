import { beforeEach, expect, it } from 'vitest';
import { switchedOff } from '../../infra/docker/switched-off.js';
import { fakeRun, type FakeRun } from './testing/fake-run.js';
import { ownState } from './testing/own-state.js';
import { undoOfEndedRun } from './undo/registry.js';

ownState();
let run: FakeRun;
beforeEach(() => {
  run = fakeRun();
});

const KILL = { fault: 'kill', target: 'patroni1' } as const;
const remote = () => run.context.remoteOf({ via: 'docker', id: 'patroni1' });
const listActions = () =>
  run.engine.log.flatMap((line) => {
    if (line.includes('-I OUTPUT 1 -d 0.0.0.0/0')) return 'silence';
    if (line.includes('pkill -KILL')) return 'kill processes';
    return /^(kill|start|switch off) /.exec(line)?.[1] ?? [];
  });

it('silences a node before its processes die, and ends its container only at the heal', async () => {
  await run.injector.inject(KILL);
  expect(listActions()).toEqual(['silence', 'switch off', 'kill processes']);
  expect(run.last('kill')).toMatchObject({ stage: 'effective', isSilent: true });
  expect(await remote().state()).toEqual({ is: 'down' });
  await expect(remote().exec(['true'])).rejects.toThrow('not running');
  await run.injector.heal('all');
  expect(listActions().slice(3)).toEqual(['kill', 'start']);
  expect((await remote().state()).is).toBe('up');
});

it.each([
  ['only its programs are to die', { silent: false }, false],
  ["it is the user's", {}, true],
])('ends a container at once if %s, and does not call that silent', async (_why, more, isUserProject) => {
  Object.assign(run.context.cluster, { isUserProject });
  await run.injector.inject({ ...KILL, ...more });
  expect(listActions()).toEqual(['kill']);
  expect(run.last('kill')).not.toHaveProperty('isSilent');
});

it.each([
  ['2', ['kill', 'start']],
  ['0', []],
])('is healed by another process that finds %s of its rules', async (count, actions) => {
  await run.injector.inject(KILL);
  switchedOff.clear();
  run.engine.print = () => count;
  const record = { undo: 'start-container', ref: { via: 'docker', id: 'patroni1' }, node: 'patroni1', silenceTag: 't' };
  await undoOfEndedRun(run.engine.remotes, record);
  expect(listActions().slice(3)).toEqual(actions);
});

it.each([
  ['everyone', true],
  ['patroni2', false],
])("a cut from %s closes the node's port to our clients: %s", async (from, isCut) => {
  run.context.listClientPorts = () => [5432];
  await run.injector.inject({
    fault: 'partition',
    target: 'patroni1',
    from,
    direction: 'both',
    action: 'drop',
    ports: [],
  });
  const rules = run.engine.log.join('\n');
  const ofClients = ['-s 10.0.0.1 -p tcp --dport 5432 ! --sport', '-d 10.0.0.1 -p tcp --sport 5432 ! --dport'];
  expect(ofClients.map((rule) => rules.includes(`${rule} 512:1023`))).toEqual([isCut, isCut]);
  expect(run.last('partition')?.isSilent ?? false).toBe(isCut);
});
