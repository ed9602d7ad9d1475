import { describe, expect, it } from 'vitest';
import { exampleRun } from './testing/example.js';
import { listCards } from './cards.js';
import { range, roughly } from './format.js';

describe('roughly', () => {
  it.each([
    [300, '5 s'],
    [67_900, '70 s'],
    [101_800, '2 min'],
    [405_000, '7 min'],
  ])('says %i ms no finer than an estimate is', (ms, words) => {
    expect(roughly(ms)).toBe(words);
  });
});

describe('a range', () => {
  it.each([
    [18_000, 20_500, '18.0 – 20.5 s'],
    [800, 2000, '800 ms – 2.00 s'],
    [0, 1000, '0 – 1.00 s'],
    [110_000, 125_000, '110.0 s – 2 min 05 s'],
    [125_000, 185_000, '2 min 05 s – 3 min 05 s'],
  ])('from %i to %i ms', (from, to, text) => {
    expect(range(from, to)).toBe(text);
  });
});

describe('how the member that was hit came back', () => {
  const { result } = exampleRun();
  const gone = { ...result, rejoin: { ...result.rejoin, node: 'patroni1', means: 'none' as const, ms: null } };

  const describeRejoin = (run: typeof result) => listCards(run).find(({ name }) => name === 'rejoin')?.note;

  it('did not', () => expect(describeRejoin(gone)).toContain('patroni1 did not come back'));
  it('has nothing to come back to where it leads', () =>
    expect(describeRejoin({ ...gone, leader: { ...result.leader, after: 'patroni1' } })).toContain(
      'patroni1 is the leader at the end',
    ));
});
