import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Remote } from '../../remote/remote.js';
import { undo, undoOfEndedRun, type UndoRecord } from '../undo/registry.js';
import { powerOff, powerOn } from './power-switch.js';

afterEach(() => vi.unstubAllEnvs());

const record: UndoRecord = {
  undo: 'host-script',
  ref: { via: 'ssh', id: 'db1' },
  node: 'db1',
  script: 'start',
  left: 'look',
  late: 'release',
};
const remotesWith = (exec: Remote['exec']) => ({
  remoteOf: () => ({ exec, state: () => Promise.resolve({ is: 'unknown' }) }) as Remote,
});

it('never counts an unreachable host as healed, and says how it is freed', async () => {
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const remotes = remotesWith(() => Promise.reject(new Error('no route')));
  for (const heal of [undo, undoOfEndedRun]) {
    await expect(heal(remotes, record)).rejects.toThrow(/no route.*30 s after.*sudo sh \/run\/patroni-chaos\/release/);
  }
});

it('does not count an undo whose fault is still there', async () => {
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const remotes = remotesWith(() => Promise.resolve({ exitCode: 0, stdout: 'patroni is stopped\n', stderr: '' }));
  await expect(undo(remotes, record)).rejects.toThrow('patroni is stopped');
});

it('starts nothing after its run has ended, and says what does not run', async () => {
  const scripts: string[] = [];
  const remotes = remotesWith((argv) => {
    scripts.push(argv.at(-1) ?? '');
    return Promise.resolve({ exitCode: 0, stdout: 'patroni.service does not run\n', stderr: '' });
  });
  expect(await undoOfEndedRun(remotes, record)).toContain('patroni.service does not run');
  expect(scripts).toEqual(['release\nlook']);
});

it('switches a host on once, also after its switching off has failed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'power-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const on = `echo on >> ${folder}/log`;
  await expect(powerOff({ off: 'echo no such host; exit 4', on })).rejects.toThrow('(exit code 4): no such host');
  await powerOn(on);
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('on\n');
  await expect(powerOn('echo busy >&2; false')).rejects.toThrow('(exit code 1): busy');
});
