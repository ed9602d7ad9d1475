import { expect, it } from 'vitest';
import { span } from '../../judge/testing/parts.js';
import { findStalls } from './stalls.js';

const probe = (startMs: number, t: number, outcome = 'indeterminate') => ({ target: 'patroni3', startMs, t, outcome });
const late = (t: number, maxMs: number) => ({ thread: 'workload', t, maxMs });
const SLOW = probe(5000, 6000);

it.each([
  ['a probe of 100 ms', { probes: [probe(5000, 5100)] }, [span(5000, 5100)]],
  ['a timer that is 100 ms late', { loopDelays: [late(5100, 100)] }, [span(5000, 5100)]],
  ['delays after the shortage', { probes: [probe(9000, 9500)], loopDelays: [late(9500, 500)] }, []],
  [
    'a node that a fault hits only later',
    { probes: [SLOW], faults: [{ node: 'patroni3', t: 7000 }] },
    [span(5000, 6000)],
  ],
  ['an answer meanwhile', { probes: [probe(5900, 5940, 'ok'), SLOW] }, []],
  ['an answer as the stall ends', { probes: [probe(5900, 5950, 'ok'), SLOW] }, [span(5000, 6000)]],
  ['an answer to an earlier probe', { probes: [probe(5000, 5010, 'ok'), SLOW] }, [span(5000, 6000)]],
  ['a refusal meanwhile', { probes: [probe(5500, 5510, 'rejected'), SLOW] }, [span(5000, 6000)]],
  ['a long probe that is tried again', { probes: [SLOW, probe(6250, 7000)] }, [span(5000, 7000)]],
  ['two short delays', { probes: [probe(5000, 5500), probe(5600, 6000)] }, [span(5000, 5500), span(5600, 6000)]],
  [
    'a probe before a late timer',
    { probes: [SLOW], loopDelays: [late(8000, 500)] },
    [span(5000, 6000), span(7500, 8000)],
  ],
])('the stalls of a machine that is short of cores until 9 s, with %s', (_what, seen, stalls) => {
  const facts = { faults: [], steps: [], probes: [], directWrites: [], loopDelays: [], suspensions: [], ...seen };
  expect(findStalls(facts, { any: [span(0, 9000)], disk: [] })).toEqual(stalls);
});
