import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withTemporaryFolder } from './temporary-folder.js';

it('removes its folder, also after an error', async () => {
  let folder = '';
  const failing = withTemporaryFolder((given) => {
    folder = given;
    writeFileSync(join(folder, 'file'), '');
    return Promise.reject(new Error('planted'));
  });
  await expect(failing).rejects.toThrow('planted');
  expect(folder).toContain(tmpdir());
  expect(existsSync(folder)).toBe(false);
});

it('removes the folder of a process that was killed, and no other', async () => {
  const made = (name: string) => {
    const folder = join(tmpdir(), name);
    mkdirSync(folder);
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    return folder;
  };
  const { pid } = spawnSync('true');
  const abandoned = made(`patroni-chaos-${pid}-Ab3xYz`);
  const inUse = made(`patroni-chaos-${process.ppid}-Ab3xYz`);
  const other = made(`patroni-chaos-${pid}-mine`);
  await withTemporaryFolder(() => Promise.resolve());
  expect([abandoned, inUse, other].map((folder) => existsSync(folder))).toEqual([false, true, true]);
});

it('removes many folders when the process ends, without a warning of Node', () => {
  const script = `const { folderUntilExit } = await import(process.argv[1]);
    for (let count = 0; count < 12; count += 1) process.stdout.write(await folderUntilExit() + '\\n');`;
  const module = new URL('temporary-folder.ts', import.meta.url).href;
  const args = ['--import=tsx', '--input-type=module', '-e', script, module];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 15_000 });
  const folders = stdout.trim().split('\n');
  expect(folders, stderr).toHaveLength(12);
  expect(folders.filter((folder) => existsSync(folder))).toEqual([]);
  expect(stderr).not.toContain('MaxListenersExceededWarning');
});
