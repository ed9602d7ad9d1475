import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { stateDirectory } from '../core/paths.js';
import type { Engine } from '../infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../infra/docker/labels.js';
import { Journal, openEntries } from '../scenario/faults/journal.js';
import { FakeEngine } from '../scenario/faults/testing/fake-engine.js';
import { ownState } from '../scenario/faults/testing/own-state.js';
import { restoreProjects, runsToHeal } from './restore-projects.js';
import type { UndoTarget } from '../scenario/faults/undo/define-undo.js';
import type { RestoreProject } from './compose/restore-project.js';

ownState();

const HERE = 'lab /var/lib/docker';
const on = ({ docker }: FakeEngine) => ({ docker, place: HERE }) as Engine;
const deadRun = () => runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
const rules = {
  undo: 'delete-rules',
  ref: { via: 'docker', id: 'a' },
  node: 'a',
  toolsImage: '',
  runId: '',
  tag: 't1t',
} as const;
const started: UndoTarget & RestoreProject = {
  ...{ undo: 'restore-project', ref: { via: 'none', id: 'node' }, node: 'project demo', project: 'demo' },
  before: { containers: [], running: [], networks: [], volumes: [] },
};

/** The journal of a run that was killed on the user's own project. */
function killed(engine?: string) {
  const journal = new Journal(deadRun(), engine);
  journal.open(started);
  journal.open(rules);
}

it('undoes all that a killed run left in a project, the latest first', async () => {
  killed();
  expect(await restoreProjects(on(new FakeEngine(['a'])))).toEqual({
    lines: ['healed a: no rule of ours is left', 'healed project demo: what was started of demo is gone'],
    isDone: true,
  });
  expect(openEntries()).toEqual([]);
});

it('leaves living runs alone, and stacks of ours, which the sweep removes', async () => {
  new Journal(runLabelOf(newRunOwner(false))).open(started);
  new Journal(deadRun()).open(rules);
  expect(await restoreProjects(on(new FakeEngine([])))).toEqual({ lines: [], isDone: true });
  expect(openEntries()).toHaveLength(2);
});

it('undoes the rest where one undo fails', async () => {
  const journal = new Journal(deadRun());
  for (const node of ['b', 'a']) journal.open({ ...rules, ref: { via: 'docker', id: node }, node });
  journal.open(started);
  const engine = new FakeEngine(['a', 'b']);
  engine.before = (what) => (what.includes(' a') ? Promise.reject(new Error('busy')) : undefined);
  const { lines, isDone } = await restoreProjects(on(engine));
  expect(isDone).toBe(false);
  expect(lines).toContainEqual(expect.stringMatching(/^could not heal a: /));
  expect(lines).toContainEqual(expect.stringMatching(/^healed b: /));
});

it('keeps the journal of what it could not undo, for the next command', async () => {
  killed();
  const engine = new FakeEngine(['a']);
  engine.refuseHelpers = 'no such image';
  expect(await restoreProjects(on(engine))).toMatchObject({
    lines: [expect.stringMatching(/^could not heal a: .*no such image/)],
    isDone: false,
  });
  expect(openEntries()).toHaveLength(1);
});

it('leaves a project up whose owner may use it by now, and says how to take it down', async () => {
  killed();
  const { lines, isDone } = await restoreProjects(on(new FakeEngine(['a'])), () => false);
  expect(isDone).toBe(true);
  expect(lines).toEqual([
    'healed a: no rule of ours is left',
    'project demo was started by a killed run: `patroni-chaos heal` takes it down, with its data',
  ]);
  expect(openEntries()).toHaveLength(1);
});

it('leaves the journals of other engines alone: what they name is not here', async () => {
  killed('other /var/lib/docker');
  expect(await restoreProjects(on(new FakeEngine([])))).toEqual({ lines: [], isDone: true });
  expect(openEntries()).toHaveLength(1);
  expect(runsToHeal({ place: HERE }, { all: false })).toEqual([]);
  killed(HERE);
  expect(runsToHeal({ place: HERE }, { all: false })).toHaveLength(1);
});

it('leaves a run alone whose processes are not visible here, unless it is told to', async () => {
  new Journal(runLabelOf({ ...newRunOwner(false), host: '00000000' })).open(started);
  const engine = on(new FakeEngine([]));
  expect(await restoreProjects(engine)).toEqual({ lines: [], isDone: true });
  const { lines } = await restoreProjects(engine, undefined, { all: true });
  expect(lines).toEqual(['healed project demo: what was started of demo is gone']);
});

it('heals by the journal of a version that named containers by containerId', async () => {
  const runId = deadRun();
  new Journal(runId);
  const before = '{"containers":[],"running":[],"networks":[],"volumes":[]}';
  const lines = [
    `{"engine":"${HERE}"}`,
    `{"open":1,"record":{"undo":"restore-project","containerId":"","node":"project demo","project":"demo","before":${before}}}`,
    '{"up":true}',
    `{"open":2,"record":{"undo":"delete-rules","containerId":"a","node":"db1","toolsImage":"tools:old","runId":"${runId}","tag":"t1t"}}`,
    '{"open":3,"record":{"undo":"start-container","containerId":"b","node":"db2"}}',
    '{"open":4,"record":{"undo":"users-undo","containerId":"a","node":"db1","command":{"argv":["true"],"user":"root"},"mark":"m","timeoutMs":9000,"members":[{"node":"db2","containerId":"b"}]}}',
  ];
  writeFileSync(join(stateDirectory(), 'journal', `${runId}.ndjson`), `${lines.join('\n')}\n`);
  expect(openEntries()[0]?.records[0]).toMatchObject({ members: [{ node: 'db2', ref: { via: 'docker', id: 'b' } }] });
  const engine = new FakeEngine(['a', 'b']);
  await engine.docker.getContainer('b').kill();
  const here = on(engine);
  const created = vi.spyOn(here.docker, 'createContainer');
  expect(await restoreProjects(here)).toEqual({
    isDone: true,
    lines: [
      expect.stringContaining("healed db1: the step's undo on db1: ok"),
      'healed db2: started again',
      'healed db1: no rule of ours is left',
      'healed project demo: what was started of demo is gone',
    ],
  });
  expect(created.mock.calls).toMatchObject([[{ Image: 'tools:old', HostConfig: { NetworkMode: 'container:a' } }]]);
  expect(openEntries()).toEqual([]);
});

describe('scripts that a killed run left', () => {
  const script = (id: string, name: string, more: object = {}) => ({
    ...{ undo: 'host-script', ref: { via: 'docker', id } as const, node: `${name} of ${id}` },
    ...{ script: `undo ${name}`, late: `release ${name}`, left: 'left', ...more },
  });

  async function restore(records: ReturnType<typeof script>[], failing = '') {
    const journal = new Journal(deadRun());
    for (const record of records) journal.open(record);
    const engine = new FakeEngine(['a', 'b']);
    engine.print = (command) => {
      if (command.endsWith(`release ${failing}`)) throw new Error('it does not start');
      return '';
    };
    const result = await restoreProjects(on(engine));
    return { ...result, ran: engine.log.map((line) => line.replace(/^exec in (.): sh -ec/, '$1')) };
  }

  it('are all undone before any program is awaited, since one may need another', async () => {
    const { ran } = await restore([script('a', 'guard'), ...['a', 'b'].map((id) => script(id, 'etcd', { asked: [] }))]);
    expect(ran.slice(0, 4)).toEqual(['b release etcd', 'a release etcd', 'b release etcd', 'b left']);
    expect(ran.filter((line) => line.endsWith('guard'))).toEqual(['a release guard']);
  });

  it('do not call a host healed whose program stays down, though its guard is released', async () => {
    const { lines, isDone } = await restore([script('b', 'guard'), script('a', 'guard'), script('a', 'etcd')], 'etcd');
    expect(lines).toEqual([expect.stringMatching(/^could not heal etcd of a: /), 'healed guard of b: nothing is left']);
    expect([isDone, openEntries().length]).toEqual([false, 1]);
  });
});

it('takes a project down last, and not while a fault in it could not be healed', async () => {
  new Journal(deadRun()).open(started);
  const journal = new Journal(deadRun());
  const script = { undo: 'host-script', ref: rules.ref, node: 'a', script: '', late: 'release', left: '' };
  journal.open(script);
  const engine = new FakeEngine(['a']);
  engine.before = () => Promise.reject(new Error('busy'));
  expect((await restoreProjects(on(engine))).lines).toEqual([expect.stringMatching(/^could not heal a: /)]);
  expect(openEntries()).toHaveLength(2);
});

it('without an engine, heals only runs whose hosts are all named', async () => {
  const journal = new Journal(deadRun());
  for (const id of ['db1', 'db2']) journal.open({ undo: 'nothing', ref: { via: 'ssh', id }, node: id });
  new Journal(deadRun()).open({ undo: 'nothing', ref: { via: 'docker', id: 'db1' }, node: 'a container' });
  const restore = (...names: string[]) =>
    restoreProjects(undefined, undefined, { all: false, isNamed: ({ id }) => names.includes(id) });
  expect((await restore('db1')).lines).toEqual([]);
  expect((await restore('db1', 'db2')).lines).toHaveLength(2);
});
