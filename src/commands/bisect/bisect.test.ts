import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { seededRandom } from '../../core/random.js';
import { bisect, type RunCommit } from './bisect.js';
import { GitSearch } from './git-search.js';
import { decide, rateOf } from './sequential.js';

/**
 * A repository with commits "change 1" to "change 12"; every third one changes only the documentation. A release branch
 * of "change 4" goes on with "change 13" to "change 15", and "change 16" has no history in common with them.
 */
let folder: string;
const hashes: string[] = [];
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'pc-bisect-'));
  const checkout = join(folder, 'checkout');
  mkdirSync(join(checkout, 'patroni'), { recursive: true });
  const git = (...args: string[]) =>
    execa('git', ['-C', checkout, '-c', 'user.name=A', '-c', 'user.email=a@localhost', ...args]);
  const commit = async (number: number) => {
    writeFileSync(join(checkout, number % 3 === 0 ? 'README' : 'patroni/ha.py'), String(number));
    await git('add', '.');
    await git('commit', '--quiet', '--message', `change ${number}`);
    hashes.push((await git('rev-parse', 'HEAD')).stdout);
  };
  await git('init', '--quiet');
  for (let number = 1; number <= 12; number += 1) await commit(number);
  await git('checkout', '--quiet', '-b', 'release', hashes[3] ?? '');
  for (let number = 13; number <= 15; number += 1) await commit(number);
  await git('checkout', '--quiet', '--orphan', 'unrelated');
  await commit(16);
});
afterAll(() => rmSync(folder, { recursive: true }));

let clones = 0;
async function search(good: number, bad: number, run: (number: number) => ReturnType<RunCommit>, rounds = 5) {
  const refs = { good: hashes[good - 1] ?? '', bad: hashes[bad - 1] ?? '' };
  const opened = await GitSearch.open(join(folder, 'checkout'), refs, join(folder, `clone${(clones += 1)}`));
  const runCommit: RunCommit = (commit) => run(hashes.indexOf(commit) + 1);
  return bisect({ search: opened, run: runCommit, rounds, log: () => undefined });
}
const failsFrom = (first: number) => (number: number) =>
  Promise.resolve(number >= first ? ('failed' as const) : ('passed' as const));

describe('bisect', () => {
  it('finds the commit that brought a bug in', async () => {
    const { found, isFix, sides, log } = await search(1, 12, failsFrom(7));
    expect(found.map(({ subject }) => subject)).toEqual([expect.stringContaining('change 7')]);
    expect(isFix).toBe(false);
    expect(sides.good.failed + sides.bad.passed).toBe(0);
    expect(log).toContain('git bisect start');
  });

  it('finds the commit that fixed a bug', async () => {
    const fixed = (number: number) => Promise.resolve(number >= 5 ? ('passed' as const) : ('failed' as const));
    const { found, isFix } = await search(12, 1, fixed);
    expect(found.map(({ subject }) => subject)).toEqual([expect.stringContaining('change 5')]);
    expect(isFix).toBe(true);
  });

  it('finds the fix of one branch where the other branch never had it', async () => {
    const fixed = (number: number) =>
      Promise.resolve(number >= 7 && number <= 12 ? ('passed' as const) : ('failed' as const));
    const { found, isFix, tested } = await search(12, 14, fixed);
    expect(found.map(({ subject }) => subject)).toEqual([expect.stringContaining('change 7')]);
    expect(isFix).toBe(true);
    expect(tested[2]?.subject).toContain('change 4');
  });

  it('finds the commit of one branch that brought a bug in', async () => {
    const { found, isFix } = await search(12, 14, failsFrom(13));
    expect(found.map(({ subject }) => subject)).toEqual([expect.stringContaining('change 13')]);
    expect(isFix).toBe(false);
  });

  it('runs a commit more often if the bug shows only sometimes', async () => {
    const random = seededRandom(5);
    const sometimes = (number: number) =>
      Promise.resolve(number >= 8 && random() < 0.5 ? ('failed' as const) : ('passed' as const));
    const { found, tested } = await search(1, 12, sometimes, 12);
    expect(found.map(({ subject }) => subject)).toEqual([expect.stringContaining('change 8')]);
    expect(Math.max(...tested.slice(2).map(({ tally }) => tally.passed))).toBeGreaterThan(3);
  });

  it('names all that are left if the commits between cannot be tested', async () => {
    const broken = (number: number) => (number === 7 ? Promise.resolve(null) : failsFrom(7)(number));
    const { found } = await search(1, 12, broken);
    expect(found.map(({ subject }) => subject.replace(/.*change/, 'change')).sort()).toEqual(['change 7', 'change 8']);
  });

  it('runs the ends as often as it is told', async () => {
    const { tested } = await search(1, 12, failsFrom(7), 45);
    expect(tested.slice(0, 2).map(({ tally }) => tally)).toEqual([
      { failed: 45, passed: 0 },
      { failed: 0, passed: 45 },
    ]);
  });

  it('refuses ends that the runs do not tell apart, a ref that is not there, and an empty range', async () => {
    await expect(search(1, 12, () => Promise.resolve('passed'))).rejects.toThrow(/0 of 5 runs failed at .*change 12/);
    // Both ends are clear, but the other way round.
    await expect(search(12, 1, failsFrom(7))).rejects.toThrow(/expected runs that fail at --bad and pass at --good/);
    await expect(search(1, 17, failsFrom(7))).rejects.toThrow(/expected a git checkout of Patroni with/);
    await expect(search(2, 3, failsFrom(7))).rejects.toThrow(/expected commits between/);
    await expect(search(12, 16, failsFrom(13))).rejects.toThrow(/expected a common history of/);
  });
});

it('decides after as many runs as the rates need', () => {
  const clear = { bad: rateOf({ failed: 5, passed: 0 }), good: rateOf({ failed: 0, passed: 5 }) };
  expect(decide({ failed: 1, passed: 0 }, clear, 0.05)).toBeNull();
  expect(decide({ failed: 2, passed: 0 }, clear, 0.05)).toBe('bad');
  expect(decide({ failed: 0, passed: 2 }, clear, 0.05)).toBe('good');
  expect(decide({ failed: 0, passed: 4 }, { bad: 0.35, good: 0.06 }, 0.05)).toBeNull();
});
