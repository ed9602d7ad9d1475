import { describe, expect, it } from 'vitest';
import type { NewEvent } from '../../../history/events.js';
import { leaderKill, scenario, steady } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';

describe('a promised outage', () => {
  const promised = scenario({}, { writeOutage: 'promised' });
  const judge = (history: HistoryBuilder, missing?: string) =>
    checkOf(
      'write-outage',
      promised,
      history.without(({ kind }) => kind === missing),
    );

  it.each(['config', 'leader-key'])('is unknown without the events %s, unless there was none', (kind) => {
    expect(judge(leaderKill(), kind)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('the promise is unknown') as string,
    });
    expect([judge(leaderKill()).verdict, judge(steady(), kind).verdict]).toEqual(['pass', 'pass']);
  });
});

describe('the last read of a replica', () => {
  const FEWER = { present: { '0': [[1, 5]] } };

  /** Null: there is no such read. A watched failure is one that we did not inject. */
  function judge(read: object | null, isWatched: boolean) {
    const isChanged = (event: NewEvent) =>
      (event.kind === 'final-read' && event.node === 'patroni3') || (event.kind === 'fault' && isWatched);
    const history = leaderKill();
    const changed = history.events().filter(isChanged);
    history.without(isChanged);
    for (const event of changed) {
      const change = event.kind === 'fault' ? { seenMode: 'gone' } : read;
      if (change) history.add({ ...event, ...change });
    }
    return checkOf('convergence', scenario(), history).verdict;
  }

  it.each([
    [{}, 'pass', 'pass'],
    [FEWER, 'fail', 'inconclusive'],
    [null, 'fail', 'inconclusive'],
    [{ ...FEWER, inRecovery: false }, 'fail', 'fail'],
    [{ timeline: 1 }, 'fail', 'fail'],
  ])('with %j is a %s in a run, and a %s in a watched cluster, which is not awaited', (read, ...verdicts) => {
    expect([judge(read, false), judge(read, true)]).toEqual(verdicts);
  });
});
