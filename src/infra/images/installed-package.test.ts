import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { dependenciesOf, packInstalled } from './installed-package.js';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'patroni-chaos-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, content: unknown): void {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), JSON.stringify(content));
}

it('finds what a clone needs at run time, and no tools', () => {
  const names = [...dependenciesOf(packageRoot())].map((path) => path.replace(/.*node_modules\//, ''));
  expect(names).toEqual(expect.arrayContaining(['pg', 'pg-pool', 'dockerode', 'docker-modem']));
  expect(names).not.toContain('typescript');
});

it('finds the peers that a dependency requires, and not the optional ones', () => {
  const peers = { peerDependencies: { needed: '1', extra: '1' }, peerDependenciesMeta: { extra: { optional: true } } };
  write('package.json', peers);
  for (const name of ['needed', 'extra']) write(`node_modules/${name}/package.json`, {});
  expect([...dependenciesOf(folder)]).toEqual([join(folder, 'node_modules', 'needed')]);
});

it('packs a package that is installed in another project, with its dependencies beside and below it', async () => {
  const own = 'node_modules/patroni-chaos';
  write(`${own}/package.json`, { dependencies: { beside: '1' }, optionalDependencies: { missing: '1' } });
  const files = ['dist/cli/main.js', 'dist/cli/main.js.map', 'compose/a', 'compose/.env', 'scenarios/a'];
  for (const name of files) write(`${own}/${name}`, 1);
  write('node_modules/beside/package.json', { dependencies: { below: '1' } });
  write('node_modules/beside/node_modules/below/package.json', {});
  write('node_modules/another/package.json', {});
  const { archive, main } = await packInstalled(join(folder, own));
  expect(main).toBe(`${own}/dist/cli/main.js`);
  expect(archive.equals((await packInstalled(join(folder, own))).archive)).toBe(true);
  const paths: string[] = [];
  const ignore = (_path: string, header?: { name: string }) => paths.push(header?.name ?? '') > 0;
  await pipeline(Readable.from([archive]), extract(join(folder, 'unpacked'), { ignore }));
  expect(paths).toEqual([
    'node_modules/beside/node_modules/below/package.json',
    'node_modules/beside/package.json',
    `${own}/compose/a`,
    `${own}/dist/cli/main.js`,
    `${own}/package.json`,
    `${own}/scenarios/a`,
  ]);
});
