import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, assert, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { setDynamic, type Edit } from '../../cluster/source/edit.js';
import { importSource } from '../../deployment/sources/import-stack.js';
import { editInput } from '../../deployment/input/edit-input.js';
import { withEdits } from '../../deployment/input/edit-stack.js';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { planAudit } from '../plan/plan.js';
import {
  all,
  drop,
  OBJECTIVES,
  replace,
  sampleText,
  writeCluster,
  type Variation,
} from '../../rules/testing/sample.js';
import { essenceOf, chooseAllFixes, writeStatically } from '../testing/static-audit.js';

const root = mkdtempSync(join(tmpdir(), 'edit-input-'));
afterAll(() => rmSync(root, { recursive: true }));

const write = (variation?: Variation) => writeCluster(mkdtempSync(join(root, 'files-')), variation);
const showConfig = join(root, 'shown.yml');
writeFileSync(showConfig, stringify(valueAt(parse(sampleText('db1.yml')), ['bootstrap', 'dcs'])));
const envFile = join(root, 'whole.env');
writeFileSync(envFile, `PATRONI_CONFIGURATION='${JSON.stringify(parse(sampleText('db1.yml')))}'\n`);

const EDITS: Edit[] = [
  setDynamic('ttl', 44),
  setDynamic('postgresql.parameters.wal_keep_size', '2GB'),
  { of: 'node', node: 'patroni1', path: ['tags', 'nosync'], value: true },
];

it.for<[string, InputOptions]>([
  ['a file for each node', write()],
  ['one file for all nodes', write({ nodes: 1 })],
  ['files in braces', write({ change: (text, file) => (file.endsWith('yml') ? JSON.stringify(parse(text)) : text) })],
  ['files without a dynamic configuration', write({ change: replace(/^bootstrap:\n( .*\n)*/gm, '') })],
  ['files with --show-config', { ...write(), showConfig }],
  ['only the dynamic configuration', { patroni: [showConfig] }],
  ['PATRONI_CONFIGURATION', { envFile: [envFile] }],
  ['no file', {}],
])('changes only the edited settings, and moves no line, for %s', async ([, options]) => {
  const input = await readInput(options);
  const edited = await editInput(input, EDITS);
  expect(essenceOf(edited.stack)).toEqual(essenceOf(await withEdits(input.stack, EDITS)));
  expect(edited.imported?.deployment.patroni.dynamic?.values['ttl']).toBe(44);
  const placed = EDITS.filter((edit) => placeOf(input, edit) !== null);
  expect(placed.map((edit) => placeOf(edited, edit))).toEqual(placed.map((edit) => placeOf(input, edit)));
});

it.for(['Ansible', 'Compose'] as const)(
  'names the line of a file that %s renders, and patches none',
  async (renderedBy) => {
    const files = write({
      change: all(
        drop('failsafe_mode'),
        replace('mode: required', 'mode: off'),
        replace(' on-marked-down shutdown-sessions', ''),
      ),
    });
    const input = await readInput(files);
    assert(input.imported);
    const { source } = input.imported;
    const launches = source.launches.map((one) => ({
      ...one,
      files: one.files.map((file) => ({ ...file, renderedBy, deployedAt: `/srv/${one.program}/main.yml` })),
    }));
    const plan = await planAudit({ ...input, imported: await importSource({ ...source, launches }) }, OBJECTIVES);
    const { result, patch } = await writeStatically(chooseAllFixes(plan), files);
    const line =
      readFileSync(files.patroni[0] ?? '', 'utf8')
        .split('\n')
        .findIndex((one) => one.includes('mode: off')) + 1;
    const steps = result.runbook?.steps.map(({ text }) => text).join('\n');
    expect(patch).toBeNull();
    expect(steps).toContain(`db1.yml:${line}`);
    expect(steps).toMatch(/haproxy\.cfg:\d+/);
    expect(steps).toMatch(/in `\/srv\/patroni\/main.yml`.*Pause the cluster/s);
    expect(result.runbook?.steps[0]?.commands.join()).toContain('patronictl -c /srv/patroni/main.yml');
    expect(result.runbook?.warningsAfter).toEqual([]);
  },
);
