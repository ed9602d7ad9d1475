import { expect, it } from 'vitest';
import { exampleRun } from '../../report/testing/example.js';
import { writeHeadline } from './heading.js';

it('heads a run of growing cuts with the harmless one, and not with the outage that the cuts caused', () => {
  const { result } = exampleRun();
  const harmlessCut = { longestMs: 1910, demotedByMs: 3550, predictedMs: 5000, cuts: 3 };
  expect(writeHeadline({ ...result, verdict: 'pass', timings: { ...result.timings, harmlessCut } })).toEqual({
    text: 'The longest harmless cut was 1.91 s; a cut of 3.55 s demoted the leader (retry_timeout is 5 s).',
    tells: undefined,
  });
});
