import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { samplesCommand } from './samples.js';
import { validateCommand } from './validate.js';

const empty = () => mkdtempSync(join(tmpdir(), 'samples-'));

it('copies the cluster, a valid scenario and the project into a new folder', async () => {
  const folder = join(empty(), 'a', 'b');
  const { stdout } = await samplesCommand(folder);
  const names = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg', 'haproxy.service', 'scenario.yaml'];
  const project = [
    '.github/workflows/failover.yml',
    'README.md',
    'failover.test.ts',
    '.gitignore',
    'orders.test.ts',
    'orders.ts',
    'package.json',
    'stack.yaml',
    'vitest.config.js',
  ];
  names.push(...project.map((name) => join('failover-tests', name)));
  expect(stdout).toContain(join(folder, 'services', 'knex', 'shop.js'));
  expect(stdout).toContain(join(folder, 'pytest', 'conftest.py'));
  expect(stdout.trim().split('\n').slice(0, names.length)).toEqual(names.map((name) => join(folder, name)));
  expect(await validateCommand({ files: [join(folder, 'scenario.yaml')] })).toMatchObject({ exitCode: 0 });
});

it("copies nothing beside a user's file of the same name", async () => {
  const folder = empty();
  writeFileSync(join(folder, 'haproxy.cfg'), 'mine');
  await expect(samplesCommand(folder)).rejects.toThrow(/haproxy\.cfg exists already/);
  expect(readdirSync(folder)).toEqual(['haproxy.cfg']);
  expect(readFileSync(join(folder, 'haproxy.cfg'), 'utf8')).toBe('mine');
});

it('refuses a file as the folder', async () => {
  const file = join(empty(), 'file');
  writeFileSync(file, '');
  await expect(samplesCommand(file)).rejects.toMatchObject({ exitCode: 64 });
});

it('the manual shows test_orders.py as it is', () => {
  const read = (path: string) => readFileSync(join(packageRoot(), path), 'utf8');
  expect(read('docs/guides/other-languages.md')).toContain(read('compose/examples/pytest/test_orders.py'));
});
