import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { packPatroniSource, pinPatroniSource } from './patroni-source.js';

let checkout: string;
const git = (...args: string[]) => execFileSync('git', ['-C', checkout, ...args], { encoding: 'utf8' }).trim();
const write = (version: string) =>
  writeFileSync(join(checkout, 'patroni', 'version.py'), `__version__ = '${version}'\n`);

beforeAll(() => {
  checkout = mkdtempSync(join(tmpdir(), 'pc-patroni-'));
  mkdirSync(join(checkout, 'patroni'));
  write('4.0.0');
  git('init', '--quiet');
  git('add', '.');
  git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--quiet', '--message', 'first');
  git('tag', 'v4.0.0');
  write('4.1.0');
});
afterAll(() => rmSync(checkout, { recursive: true }));

describe('a checkout of Patroni', () => {
  it('is pinned to the commit that a ref names', async () => {
    expect(await pinPatroniSource(`${checkout}@v4.0.0`)).toBe(`${checkout}@${git('rev-parse', 'HEAD')}`);
    expect(await pinPatroniSource(checkout)).toBe(checkout);
  });

  it('is packed as of that commit, or as it is', async () => {
    const pinned = await pinPatroniSource(`${checkout}@v4.0.0`);
    expect((await packPatroniSource(pinned)).toString()).toContain("'4.0.0'");
    expect((await packPatroniSource(checkout)).toString()).toContain("'4.1.0'");
    expect(await packPatroniSource(checkout)).toEqual(await packPatroniSource(checkout));
  });

  it('is refused without Patroni in it, or without the ref', async () => {
    await expect(pinPatroniSource(tmpdir())).rejects.toThrow(/expected a git checkout of Patroni/);
    await expect(pinPatroniSource(`${checkout}@v9`)).rejects.toThrow(/with v9/);
  });
});
