import { expect, it } from 'vitest';
import { newRunOwner, runLabelOf } from '../../docker/labels.js';
import { Journal, openEntries } from '../../faults/journal.js';
import { FakeEngine } from '../../faults/testing/fake-engine.js';
import { ownState } from '../../faults/testing/own-state.js';
import type { UndoRecord } from '../../faults/undo/registry.js';
import { restoreProjects, runsToHeal } from './restore-projects.js';

ownState();

const HERE = 'lab /var/lib/docker';
const on = ({ docker }: FakeEngine) => ({ docker, place: HERE });
const deadRun = () => runLabelOf({ ...newRunOwner(false), pid: 999_999_999 });
const rules = { undo: 'delete-rules', containerId: 'a', node: 'a', toolsImage: '', runId: '', tag: 't1t' } as const;
const started: UndoRecord = {
  ...{ undo: 'restore-project', containerId: '', node: 'project demo', project: 'demo' },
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
  for (const node of ['b', 'a']) journal.open({ ...rules, containerId: node, node });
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
