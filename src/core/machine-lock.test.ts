import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { beforeEach, describe, expect, it } from 'vitest';
import { withLock, acquireLock } from './machine-lock.js';

describe('exclusively', () => {
  beforeEach(({ skip }) => skip(process.platform !== 'linux', 'the lock is an abstract socket of Linux'));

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

  it('is free again as soon as its owner is killed', async () => {
    const name = `killed-${process.pid}`;
    const address = `\\0patroni-chaos-${process.getuid?.() ?? 0}-${name}`;
    const script = `require('net').createServer().listen('${address}', () => process.stdout.write('taken'))`;
    const owner = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(owner.stdout, 'data');
    let waited = false;
    const working = withLock(
      name,
      () => {
        waited = true;
        owner.kill('SIGKILL');
      },
      () => Promise.resolve('mine'),
    );
    expect(await working).toBe('mine');
    expect(waited).toBe(true);
  });

  it('rejects with the reason of an abort while it waits', async () => {
    const name = `for-ever-${process.pid}`;
    const release = await acquireLock(name, { onWait: () => undefined });
    const waiting = acquireLock(name, { onWait: () => undefined, signal: AbortSignal.timeout(20) });
    await expect(waiting).rejects.toThrow(/timeout/);
    release();
  });
});
