import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { withLock, acquireLock } from './machine-lock.js';

// Linux has the socket files of macOS too.
describe.each([...new Set([process.platform, 'darwin'] as const)])('a lock on %s', (platform) => {
  beforeEach(() => {
    const folder = mkdtempSync(join(tmpdir(), 'lock-'));
    const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    vi.stubEnv('TMPDIR', folder);
    return () => {
      spy.mockRestore();
      vi.unstubAllEnvs();
      rmSync(folder, { recursive: true });
    };
  });

  it('lets one work at a time and says when it waits', async () => {
    const trace: string[] = [];
    const work = (name: string) =>
      withLock(
        `test-${process.pid}`,
        () => trace.push(`${name} waits`),
        async () => {
          trace.push(`${name} begins`);
          await new Promise((resolve) => setTimeout(resolve, 30));
          trace.push(`${name} ends`);
          return name;
        },
      );
    expect(await Promise.all([work('a'), work('b')])).toEqual(['a', 'b']);
    expect(trace.filter((line) => line !== 'b waits')).toEqual(['a begins', 'a ends', 'b begins', 'b ends']);
    expect(trace).toContain('b waits');
  });

  it('admits as many holders as it is told, and the next when any of them leaves', async () => {
    const waits: string[] = [];
    const take = (who: string) => acquireLock(`several-${process.pid}`, { holders: 2, onWait: () => waits.push(who) });
    const [first, second] = [await take('first'), await take('second')];
    const third = take('third');
    await expect.poll(() => waits).toEqual(['third']);
    second();
    (await third)();
    first();
  });

  it('is free again after work that failed', async () => {
    const name = `failing-${process.pid}`;
    await expect(
      withLock(
        name,
        () => undefined,
        () => Promise.reject(new Error('no')),
      ),
    ).rejects.toThrow('no');
    expect(
      await withLock(
        name,
        () => undefined,
        () => Promise.resolve(1),
      ),
    ).toBe(1);
  });

  it('goes to one waiter at a time as soon as its owner is killed', async () => {
    const name = `killed-${process.pid}`;
    const script = `
      const { acquireLock } = await import('${new URL('machine-lock.ts', import.meta.url).href}');
      Object.defineProperty(process, 'platform', { value: '${platform}' });
      await acquireLock('${name}', { onWait() {} });
      process.stdout.write('taken');`;
    const options = ['--import', 'tsx', '--input-type=module', '-e', script];
    const owner = spawn(process.execPath, options, { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(owner.stdout, 'data');
    const trace: string[] = [];
    const onWait = (): void => {
      if (trace.push('waits') === 2) owner.kill('SIGKILL');
    };
    const work = async (): Promise<void> => {
      trace.push('begins');
      await new Promise((resolve) => setTimeout(resolve, 30));
      trace.push('ends');
    };
    await Promise.all([withLock(name, onWait, work), withLock(name, onWait, work)]);
    expect(trace).toEqual(['waits', 'waits', 'begins', 'ends', 'begins', 'ends']);
  });

  it('rejects with the reason of an abort while it waits', async () => {
    const name = `for-ever-${process.pid}`;
    const release = await acquireLock(name, { onWait: () => undefined });
    const waiting = acquireLock(name, { onWait: () => undefined, signal: AbortSignal.timeout(20) });
    await expect(waiting).rejects.toThrow(/timeout/);
    release();
  });
});
