import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { createCommandDirectory, createRunDirectory } from './directory.js';

const began = new Date('2026-01-01T12:00:00Z');

it('gives runs with one seed in one second a directory each', () => {
  const out = mkdtempSync(join(tmpdir(), 'runs-'));
  const names = [1, 2, 3].map(() => basename(createRunDirectory(out, 'leader-kill', 7, began).path));
  expect(names).toEqual(['20260101T120000Z-7', '20260101T120001Z-7', '20260101T120002Z-7']);
  expect(readlinkSync(join(out, 'leader-kill/latest'))).toBe(names[2]);
});

it('refuses a folder that cannot be made', () => {
  const out = mkdtempSync(join(tmpdir(), 'runs-'));
  writeFileSync(join(out, 'leader-kill'), '');
  expect(() => createRunDirectory(out, 'leader-kill', 7, began)).toThrow('cannot create the run directory');
});

it.each<[string, (path: string) => void]>([
  ['file', (path) => writeFileSync(path, 'notes')],
  ['folder', (path) => mkdirSync(path)],
  ['link', (path) => symlinkSync('2026-report', path)],
])("keeps the user's %s with the name latest, and makes nothing", (_kind, make) => {
  const out = mkdtempSync(join(tmpdir(), 'runs-'));
  const parent = join(out, 'audit');
  mkdirSync(parent);
  make(join(parent, 'latest'));
  expect(() => createRunDirectory(out, 'audit', 7, began)).toThrow('would replace');
  expect(() => createCommandDirectory(parent, { startedAt: began.toISOString(), seed: 7 })).toThrow('would replace');
  expect(readdirSync(parent)).toEqual(['latest']);
});
