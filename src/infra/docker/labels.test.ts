import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { isKeptElsewhere, newRunOwner, ownerState, parseRunLabel, reasonToLeave, runLabelOf } from './labels.js';

afterEach(() => void vi.unstubAllEnvs());

describe('the owner of a run, by its label', () => {
  it('is read back as it was written', () => {
    for (const kept of [false, true]) {
      const owner = newRunOwner(kept);
      expect(parseRunLabel(runLabelOf(owner))).toEqual(owner);
    }
  });

  it.each(['manual', 'unknown', '', 'deadbeef', 'deadbeef.hx.p1.t2'])('no version of ours wrote %j', (label) => {
    expect(parseRunLabel(label)).toBeNull();
  });

  it('names the scope that keeps a stack; another scope leaves it alone; no run is kept by any scope', () => {
    vi.stubEnv('PATRONI_CHAOS_SCOPE', 'job-7');
    const [kept, run] = [true, false].map((keep) => parseRunLabel(runLabelOf(newRunOwner(keep))));
    expect([kept?.scope, run?.scope]).toEqual(['job-7', '']);
    expect([kept, run].map((owner) => isKeptElsewhere(owner ?? null))).toEqual([false, false]);
    vi.stubEnv('PATRONI_CHAOS_SCOPE', '');
    expect([kept, run].map((owner) => isKeptElsewhere(owner ?? null))).toEqual([true, false]);
  });

  it("leaves another user's kept stack alone without any variable", ({ onTestFinished }) => {
    vi.stubEnv('PATRONI_CHAOS_SCOPE', undefined);
    const user = vi.spyOn(process, 'getuid').mockReturnValue(1000);
    onTestFinished(() => user.mockRestore());
    const run = runLabelOf({ ...newRunOwner(true), pid: 999_999_999 });
    expect(reasonToLeave(run, { all: false })).toBeNull();
    user.mockReturnValue(1001);
    expect(reasonToLeave(run, { all: false })).toContain('user-1000');
    expect(reasonToLeave(run, { all: true })).toBeNull();
    expect(reasonToLeave('manual', { all: false })).toContain('made by hand');
  });

  it('gives a stack that was kept without a scope to the user who has its files', () =>
    withTemporaryFolder((folder) => {
      vi.stubEnv('PATRONI_CHAOS_SCOPE', undefined);
      vi.stubEnv('PATRONI_CHAOS_STATE', folder);
      const owner = { ...newRunOwner(true), scope: '' };
      expect(isKeptElsewhere(owner)).toBe(true);
      mkdirSync(join(folder, 'stacks', owner.id), { recursive: true });
      expect(isKeptElsewhere(owner)).toBe(false);
      return Promise.resolve();
    }));

  it('has a scope that fits into a label', () => {
    vi.stubEnv('PATRONI_CHAOS_SCOPE', 'Job 7');
    expect(() => newRunOwner(true)).toThrow(/PATRONI_CHAOS_SCOPE/);
  });

  it('is not known to a process that sees others: a container with the name of the host', () => {
    const owner = newRunOwner(false);
    vi.stubEnv('PATRONI_CHAOS_HOST', 'another-place');
    expect(ownerState(owner)).toBe('unknown');
    expect(ownerState(newRunOwner(false))).toBe('alive');
  });

  it('this process is alive', () => {
    expect(ownerState(newRunOwner(false))).toBe('alive');
  });

  it('a process with the same pid that was started at another time is another one: the owner is dead', ({ skip }) => {
    skip(!existsSync('/proc/self'), 'start times need /proc');
    const owner = newRunOwner(false);
    expect(ownerState({ ...owner, startTicks: owner.startTicks + 1 })).toBe('dead');
  });

  it('a pid that no process has is dead', () => {
    expect(ownerState({ ...newRunOwner(false), pid: 2 ** 22 + 1 })).toBe('dead');
  });

  it('of another host’s processes nothing is known', () => {
    expect(ownerState({ ...newRunOwner(false), host: '00000000' })).toBe('unknown');
  });
});

it('a Mac knows its runs under a new host name, and those that it labelled by its name', async ({ onTestFinished }) => {
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  vi.stubEnv('PATRONI_CHAOS_HOST', undefined);
  await withTemporaryFolder((folder) => {
    writeFileSync(join(folder, 'ioreg'), `#!/bin/sh\necho '  "IOPlatformUUID" = "0A1B-2C3D"'`, { mode: 0o755 });
    vi.stubEnv('PATH', folder);
    vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    const owner = newRunOwner(false);
    vi.spyOn(os, 'hostname').mockReturnValue('in-another-network');
    syncBuiltinESMExports();
    expect(ownerState(owner)).toBe('alive');
    return Promise.resolve();
  });
});
