import { expect, it } from 'vitest';
import { judge } from '../judge.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../testing/timed-outage.js';

const config = { patroni: { synchronousMode: true, synchronousModeStrict: true } };

it('in strict mode, a result tells of the wait for a standby that had to rewind', () => {
  const events = timeOutage({ config, firstWrite: 44_500 })
    .log(FAULT_MS + 41_000, 'patroni3', 'rewind-start')
    .events();
  const { verdict, notes, notTested } = judge(askWorstCase(40_000), events);
  expect([verdict, notTested]).toEqual(['fail', undefined]);
  expect(notes).toContain(
    'After the promotion, commits waited 14.0 s for patroni3, which was ahead and needed pg_rewind.',
  );
});

it('a run without that wait names it as not tested, with its size', () => {
  const { checks, notTested } = judge(askWorstCase(40_000), timeOutage({ config }).events());
  expect(checks.find(({ name }) => name === 'write-outage').verdict).toBe('pass');
  expect(notTested).toMatchObject([{ text: expect.stringMatching(/rewind, which can add 15 s/) }]);
});
