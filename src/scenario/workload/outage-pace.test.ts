import { expect, it } from 'vitest';
import { PollRate } from '../../history/poll-rate.js';
import { outagePace } from './outage-pace.js';

it('an outage is probed fast from the first fault on, and from the start where there is no such phase', () => {
  const pollRate = new PollRate({ now: () => 0 });
  const paces = [outagePace(undefined, pollRate), outagePace(25, pollRate), outagePace()];
  pollRate.speedUp();
  expect(paces.map((pace) => pace())).toEqual([200, 200, 8]);
  pollRate.follow({ kind: 'phase', phase: 'faults', t: 0, unc: 0, src: 'runner' });
  expect(paces.map((pace) => pace())).toEqual([8, 25, 8]);
});
