import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../core/paths.js';
import { pathHint } from './path-hint.js';

/** A clone that is not built, and a link to its command as npm makes it. */
function linkedClone() {
  const clone = mkdtempSync(join(tmpdir(), 'clone-'));
  const launcher = (
    JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { bin: Record<string, string> }
  ).bin['patroni-chaos'] as string;
  mkdirSync(dirname(join(clone, launcher)), { recursive: true });
  for (const file of ['package.json', launcher]) copyFileSync(join(packageRoot(), file), join(clone, file));
  const command = join(mkdtempSync(join(tmpdir(), 'bin-')), 'patroni-chaos');
  symlinkSync(join(clone, launcher), command);
  return { clone, command };
}

it('the command says that dist is missing, and works once it is rebuilt without the executable bit', async () => {
  const { clone, command } = linkedClone();
  expect(await execa(command, { reject: false })).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(`Run "npm ci" in ${clone}`) as string,
  });
  mkdirSync(join(clone, 'dist', 'cli'), { recursive: true });
  writeFileSync(join(clone, 'dist', 'cli', 'main.js'), 'process.stdout.write(process.argv[2])', { mode: 0o644 });
  expect((await execa(command, ['list'])).stdout).toBe('list');
});

it('only npm start says how to get the command, and only if the PATH lacks it', () => {
  const start = { npm_package_name: 'patroni-chaos', npm_lifecycle_event: 'start', PATH: tmpdir() };
  expect(pathHint(start)).toContain('npm install --global');
  expect(pathHint({ ...start, PATH: dirname(linkedClone().command) })).toBe('');
  expect(pathHint({ ...start, npm_package_name: 'shop' })).toBe('');
  expect(pathHint({ ...start, npm_lifecycle_event: 'test' })).toBe('');
});
