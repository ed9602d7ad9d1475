import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from './run.js';

describe('run', () => {
  it('refuses an unknown scenario among good ones, with 64, before anything is started', async () => {
    const out = mkdtempSync(join(tmpdir(), 'run-cli-'));
    const refused = runCommand(['steady', 'leader-kil'], { out, keep: false, json: false });
    await expect(refused).rejects.toMatchObject({
      exitCode: 64,
      message: expect.stringMatching(/did you mean leader-kill/) as string,
    });
    expect(readdirSync(out)).toEqual([]);
  });

  it('refuses a JUnit file that cannot be written, with 3, before anything is started', async () => {
    const out = mkdtempSync(join(tmpdir(), 'run-cli-'));
    writeFileSync(join(out, 'file'), 'kept');
    const refused = runCommand(['steady'], { out, keep: false, json: false, junit: join(out, 'file', 'junit.xml') });
    await expect(refused).rejects.toMatchObject({ exitCode: 3, code: 'REPORT_WRITE' });
    expect(readdirSync(out)).toEqual(['file']);
    expect(readFileSync(join(out, 'file'), 'utf8')).toBe('kept');
  });

  it('refuses to keep a stack that runs share', async () => {
    const refused = runCommand(['steady'], { out: 'unused', keep: true, reuseStacks: true, json: false });
    await expect(refused).rejects.toThrow('--keep without --reuse-stacks');
  });
});
