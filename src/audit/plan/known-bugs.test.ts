import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { withNearestPackages } from '../../deployment/versions.js';
import { shutdownSessionsCaveats } from '../../rules/kinds/frozen-connections.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { combineFixes } from '../patch/combine-fixes.js';
import { AuditStore } from '../twin/store.js';
import { writeCase } from '../../rules/testing/cases.js';

const directory = mkdtempSync(join(tmpdir(), 'known-bugs-'));
afterAll(() => rmSync(directory, { recursive: true }));
const files = writeCase(directory, 'sound');

it.each([
  [undefined, 'trixie', false, 1],
  ['2.6.12', 'bookworm', false, 0],
  ['2.8.5', 'trixie', true, 1],
  ['3.0.11', 'trixie', true, 1],
  ['3.0.20', 'trixie', false, 1],
  ['3.2.4', 'forky', false, 0],
])('gives HAProxy %s a twin of %s, and blames it: %s', async (haproxy, suite, isBlamed, caveats) => {
  const input = await readInput({ ...files, running: { haproxy } });
  const configuration = await configurationOf(input);
  const warnings = (await warningsOf(input, {})).filter(({ about }) => about.startsWith('known-bug'));
  expect(input.stack.versions?.['haproxy'] ?? input.stack.suite).toBe(suite);
  expect(warnings).toHaveLength(Number(isBlamed));
  expect(shutdownSessionsCaveats(configuration)).toHaveLength(caveats);
});

it.each([
  [undefined, undefined],
  ['2.6.12', undefined],
  ['3.0.11', false],
  ['3.0.20', undefined],
  ['3.2.4', undefined],
])('gives the twin of HAProxy %s haproxyWorkaround: %s, and no filter in its file', async (haproxy, workaround) => {
  const stack = join(directory, 'stack.yaml');
  writeFileSync(stack, 'topology: haproxy\n');
  for (const source of [files, { stack }]) {
    const input = await readInput({ ...source, running: { haproxy } });
    expect(input.stack.settings.haproxyWorkaround).toBe(workaround);
    expect(input.stack.haproxy ?? '').not.toContain('filter');
    expect((await configurationOf(input)).proxy !== undefined).toBe(source === files);
  }
});

it('resumes an audit whose twin had the bug without asking for it', async () => {
  for (const source of [files, {}]) {
    const { stack } = await readInput({ ...source, running: { haproxy: '3.0.11' } });
    const store = AuditStore.open(mkdtempSync(join(directory, 'audit-')));
    await store.storeTwin({ ...stack, settings: { ...stack.settings, haproxyWorkaround: undefined } });
    await store.storeTwin(stack);
    await expect(store.storeTwin({ ...stack, nodes: 5 })).rejects.toMatchObject({ code: 'AUDIT_CHANGED' });
  }
});

it('fixes frozen connections by a filter, which the rule then accepts', async () => {
  const input = await readInput({ ...files, running: { haproxy: '3.0.11' } });
  const warnings = (await warningsOf(input, {})).filter(({ isGuess }) => !isGuess);
  const { edits, stack } = await combineFixes(input, {}, warnings);
  expect(stack.haproxy?.match(/filter trace quiet/g)).toHaveLength(
    stack.haproxy?.match(/^listen postgres/gm)?.length ?? 0,
  );
  expect((await warningsOf(input, {}, edits)).filter(({ isGuess }) => !isGuess)).toEqual([]);
});

it("goes by the user's Patroni, not by the twin's", async () => {
  const input = await readInput({ ...files, running: { patroni: '3.3.10' } });
  expect(input.stack.suite).toBe('bookworm');
  expect((await warningsOf(input, {})).filter(({ about }) => about.startsWith('known-bug'))).toEqual([]);
});

it('moves only the stated programs of a stack file', async () => {
  const { stack } = await readInput(files);
  expect(withNearestPackages(stack, { patroni: '4.1.0' }).versions).toEqual({ patroni: '4.1.0' });
});

it.each([
  ['4.0.7', 'nodes: 3', true],
  ['4.1.0', 'nodes: 3', true],
  ['4.0.8', 'nodes: 3', false],
  [undefined, 'nodes: 3', false],
  ['4.0.7', 'nodes: 2', false],
  ['4.0.7', 'patroni: { postgresql: { use_pg_rewind: false } }', false],
])('warns Patroni %s with %s of the replica that is never rewound: %s', async (patroni, text, warns) => {
  const stack = join(directory, 'replicas.yaml');
  writeFileSync(stack, text);
  const warnings = await warningsOf(await readInput({ stack, running: { patroni } }), {});
  expect(warnings.some(({ about }) => about === 'known-bug-killed-replica-ahead')).toBe(warns);
});
