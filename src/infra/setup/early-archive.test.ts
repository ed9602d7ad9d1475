import { once } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { sleep } from '../../core/wait.js';
import { EarlyArchive } from './early-archive.js';

describe('EarlyArchive', () => {
  it('makes nothing unless it is begun', async () => {
    const make = vi.fn(() => Promise.resolve(Buffer.from('files')));
    const early = new EarlyArchive(make);
    expect(await early.result()).toBeNull();
    expect(make).not.toHaveBeenCalled();
    early.begin();
    expect(await early.result()).toEqual(Buffer.from('files'));
  });

  it('has no result, and no error, if the work fails', async () => {
    const early = new EarlyArchive(() => Promise.reject(new Error('no Perl')));
    early.begin();
    expect(await early.result()).toBeNull();
  });

  it('stops the work on release, and waits for its clean-up', async () => {
    let isClean = false;
    const early = new EarlyArchive(async (signal) => {
      await once(signal, 'abort');
      await sleep(1);
      isClean = true;
      throw new Error('stopped');
    });
    early.begin();
    await early.release();
    expect(isClean).toBe(true);
  });
});
