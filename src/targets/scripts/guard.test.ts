import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { shellQuoted } from '../../core/shell.js';
import { armScript, leaseScript, releaseScript } from './guard.js';
import { skipUnlessLinux } from '../../core/testing/linux-only.js';

/** A host whose guard lives in a temporary folder, and which has no systemd. Its uptime is a file. */
function host() {
  const root = mkdtempSync(join(tmpdir(), 'guard-'));
  onTestFinished(() => {
    // A guard that outlived its fake `cut` would read the real uptime, and write into the folder while it is removed.
    const pidFile = join(root, 'guard', 'pid');
    if (existsSync(pidFile)) process.kill(-Number(readFileSync(pidFile, 'utf8')), 'SIGKILL');
    rmSync(root, { recursive: true, force: true });
  });
  for (const name of ['bin', 'proc']) mkdirSync(join(root, name));
  writeFileSync(join(root, 'bin', 'systemd-run'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  writeFileSync(join(root, 'bin', 'cut'), `#!/bin/sh\nexec /usr/bin/cut "$1" "$2" ${root}/"$3"\n`, { mode: 0o755 });
  writeFileSync(join(root, 'bin', 'sleep'), '#!/bin/sh\nexec /bin/sleep 0.05\n', { mode: 0o755 });
  const setUptime = (seconds: number) => writeFileSync(join(root, 'proc', 'uptime'), `${seconds}.25 7.50\n`);
  setUptime(1000);
  const options = { folder: join(root, 'guard'), leaseS: 60 };
  const env = { PATH: `${join(root, 'bin')}:${process.env['PATH'] ?? ''}` };
  const run = (script: string) => spawnSync('sh', ['-ec', script], { encoding: 'utf8', env, timeout: 10_000 });
  const log = join(root, 'log');
  return {
    setUptime,
    isTaken: () => existsSync(options.folder),
    take: (owner: string) => run(leaseScript(owner, options)),
    renewAtOnce: (owner: string) =>
      run(`for i in $(seq 100); do sh -ec ${shellQuoted(leaseScript(owner, options))} & done; wait`),
    release: (owner: string) => run(releaseScript(owner, options)),
    arm: (name: string, undo = `echo ${name} >> ${log}`) => run(armScript(name, undo, options)),
    undone: () => (existsSync(log) ? readFileSync(log, 'utf8') : ''),
  };
}

describe('the guard of a host', () => {
  beforeEach(skipUnlessLinux);

  it('undoes the faults, newest first, when the lease is not renewed, and tells their owner', async () => {
    const { take, arm, undone, isTaken, setUptime } = host();
    expect(take('one').status).toBe(0);
    arm('0001');
    arm('0002');
    setUptime(1060);
    await expect.poll(isTaken, { timeout: 15_000 }).toBe(false);
    expect(undone()).toBe('0002\n0001\n');
    expect(take('one')).toMatchObject({ status: 1, stderr: expect.stringContaining('its lease ran out') as string });
    expect(take('two').status).toBe(0);
  });

  it('takes renewals that overlap, as the periodic one and that of a fault can', () => {
    const { take, renewAtOnce } = host();
    take('one');
    expect(renewAtOnce('one')).toMatchObject({ stdout: '', stderr: '' });
  });

  it('refuses a second drill, whose release leaves the first alone', () => {
    const { take, arm, release, undone, isTaken } = host();
    take("it's one");
    arm('0001');
    expect(take('two')).toMatchObject({ status: 1, stderr: "patroni-chaos: another run has it: it's one\n" });
    release('two');
    expect([isTaken(), undone(), take("it's one").status]).toEqual([true, '', 0]);
    expect(release("it's one").status).toBe(0);
    expect([isTaken(), undone()]).toEqual([false, '0001\n']);
  });

  it('keeps the host and fails while an undo fails, and runs the others', () => {
    const { take, arm, release, undone, isTaken } = host();
    take('one');
    arm('0001');
    arm('0002', 'false; true');
    expect([release('one').status, isTaken(), undone()]).toEqual([1, true, '0001\n']);
  });
});
