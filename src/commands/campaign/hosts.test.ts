import { describe, expect, it } from 'vitest';
import { analyse } from './analyse.js';
import { compareHosts, machineTimeOf } from './hosts.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';
import type { Round } from './campaign.js';

/** Rounds of one host, with numbers of their own. */
function on(host: string, ms: number, count: number, from: number): Round[] {
  const rounds = roundsAround(ms, count, { spreadMs: 400, seed: from });
  return rounds.map((round, index) => ({ ...round, host, round: from + index }));
}

/** The same by a host that has measured itself before: its four baseline rounds are around the same length. */
function measuredOn(host: string, ms: number, count: number, from: number): Round[] {
  const about = { kernel: '6.8.0', engine: '29.1.0', storage: 'overlay2', cores: 2, memoryBytes: 8e9 };
  const baselineMs = [-150, -50, 50, 150].map((more) => ms + more);
  const hostFacts = { host, ...about, stealShare: 0.012, baselineMs, baselineDurationMs: 180_000 };
  return on(host, ms, count, from).map((round) => ({ ...round, hostFacts }));
}

describe('hosts that shared a campaign', () => {
  it('are pooled where they agree', () => {
    const cell = cellByHand([...on('a', 22_000, 8, 1), ...on('b', 22_100, 8, 9)]);
    const result = analyse(campaignByHand([cell]));
    expect(result.hosts.map(({ host, rounds, isLeftOut }) => [host, rounds, isLeftOut])).toEqual([
      ['a', 8, false],
      ['b', 8, false],
    ]);
    expect(result.counts.counted).toBe(16);
  });

  it('are not pooled with one that is slower: its rounds are shown, and do not count', () => {
    const cell = cellByHand([...on('a', 22_000, 8, 1), ...on('b', 22_000, 8, 9), ...on('slow', 24_000, 8, 17)]);
    const result = analyse(campaignByHand([cell]));
    expect(result.hosts.filter(({ isLeftOut }) => isLeftOut).map(({ host }) => host)).toEqual(['slow']);
    expect(result.hosts[2]?.sentence).toMatch(
      /^slow ran 8 rounds, with writes down .* longer than .*\. Its rounds are not in the distributions\.$/,
    );
    expect(result.counts).toMatchObject({ done: 24, counted: 16 });
    expect(result.analysis[0]?.distributions[0]?.maxMs).toBeLessThan(22_300);
  });

  it('keep the larger part of two that differ', () => {
    const cell = cellByHand([...on('a', 22_000, 12, 1), ...on('b', 24_000, 6, 13)]);
    expect(compareHosts([cell]).map(({ isLeftOut }) => isLeftOut)).toEqual([false, true]);
  });

  it('are told apart by their baseline rounds, and described', () => {
    const each = [measuredOn('a', 22_000, 1, 1), measuredOn('b', 22_000, 1, 2), measuredOn('slow', 24_000, 1, 3)];
    const hosts = compareHosts([cellByHand(each.flat())]);
    expect(hosts.map(({ isLeftOut }) => isLeftOut)).toEqual([false, false, true]);
    expect(hosts[2]?.sentence).toMatch(
      /^slow ran 1 round, .* Its rounds are not in the distributions\. Kernel 6\.8\.0, Docker 29\.1\.0, /,
    );
    expect(hosts[2]?.sentence).toMatch(/, overlay2, 2 cores, 1 % steal\.$/);
  });

  it('say which combinations of a matrix only others have measured', () => {
    const both = cellByHand([...on('a', 22_000, 4, 1), ...on('b', 22_000, 4, 5)], 'ttl=20');
    const unsure = on('b', 32_000, 1, 5).map((round) => ({ ...round, leftOut: 'too busy' }));
    const [a, b] = compareHosts([both, cellByHand([...on('a', 32_000, 4, 1), ...unsure], 'ttl=30')]);
    expect([a?.unmeasured, b?.unmeasured]).toEqual([[], ['ttl=30']]);
    expect(b?.sentence).toMatch(/\. Not measured there: ttl=30\.$/);
  });

  it('cost the time of their rounds, and once that of their baseline rounds', () => {
    const rounds = [...measuredOn('a', 22_000, 2, 1), ...measuredOn('b', 22_000, 1, 3)];
    expect(machineTimeOf([cellByHand(rounds)])).toBe(3 * 45_000 + 2 * 180_000);
  });

  it('stay while their difference may be chance', () => {
    const wide = [20, 22, 24, 26].flatMap((seconds, index) => [
      roundByHand(index + 1, seconds * 1000, { host: 'a' }),
      roundByHand(index + 5, (seconds + 1) * 1000, { host: 'b' }),
    ]);
    const [, b] = compareHosts([cellByHand(wide)]);
    expect(b).toMatchObject({ isLeftOut: false, shift: { estimate: 1000, interval: { low: -5000, high: 7000 } } });
    const few = compareHosts([cellByHand([...on('a', 22_000, 2, 1), ...on('b', 24_000, 2, 3)])]);
    expect(few.map(({ isLeftOut }) => isLeftOut)).toEqual([false, false]);
    expect(few[1]?.sentence).toBe('b ran 2 rounds; not compared with the others.');
  });

  it('are not told for a campaign of one machine', () => {
    expect(analyse(campaignByHand([cellByHand(roundsAround(22_000, 8))])).hosts).toEqual([]);
  });
});
