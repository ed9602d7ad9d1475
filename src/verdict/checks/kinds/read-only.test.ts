import { expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { runCheck } from '../run-check.js';
import { scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { abortAt, beginRun, replaceParts } from '../../judge/testing/parts.js';
import { readOnly } from './read-only.js';

const KILL = { fault: 'kill', target: 'dcs-majority', node: 'etcd1' };

/** The fault lasts from 10 s to 30 s. The leader takes a write at each of `acceptedMs`, and refuses at `refusedMs`. */
function ask(acceptedMs: number[], refusedMs: number[], stages = { healing: 30_000 }) {
  const run = beginRun().fault(KILL, { injecting: 10_000, ...stages });
  const write = (node: string, from: number, timeline: number | null) =>
    run.directWrites(node, { from, to: from + 1 }, timeline);
  for (const ms of acceptedMs) write('patroni1', ms, 1);
  for (const ms of refusedMs) write('patroni1', ms, null);
  for (const node of ['patroni2', 'patroni3']) write(node, 11_000, null);
  return run;
}

const analyseRun = (run: HistoryBuilder) => analyse(scenario({}, { readOnly: 'everywhere' }), run.events());

it.each([
  ['refuses for the last 3 s', ask([11_000, 31_000], [27_000]), 'pass'],
  ['refuses for less', ask([11_000], [27_001]), 'fail'],
  ['takes a write again after its refusals', ask([11_000, 20_000], [15_000]), 'fail'],
  ['refused only before the fault', ask([], [9000]), 'inconclusive'],
  ['refuses only until an early heal', ask([], [20_000]).fault({ ...KILL, injection: 2 }, { healing: 21_000 }), 'fail'],
  [
    'refuses beside a fault that stays',
    ask([], [20_000]).fault({ ...KILL, injection: 2 }, { effective: 12_000 }),
    'pass',
  ],
  ['is never healed', ask([11_000], [], {}), 'inconclusive'],
  ['takes writes until an abort', abortAt(ask([11_000], []), 30_000), 'inconclusive'],
  ['takes writes until the heal, before an abort', abortAt(ask([11_000], []), 31_000), 'fail'],
  [
    'takes writes after a stall has demoted it',
    ask([11_000], []).stall({ from: 12_000, to: 16_000 }).log(16_000, 'patroni1', 'demoting'),
    'inconclusive',
  ],
])('a leader that %s', (_what, run, verdict) => {
  expect(runCheck(readOnly, analyseRun(run)).verdict).toBe(verdict);
});

it('does not pass while a probe was blind', () => {
  const blindness = [{ kind: 'probe', node: null, totalMs: 2000 }];
  expect(runCheck(readOnly, replaceParts(analyseRun(ask([], [20_000])), { blindness })).verdict).toBe('inconclusive');
});

it('a failure of the replicas is excused by no load, but by an abort, also after the heal', () => {
  const analysis = analyse(scenario({}, { readOnly: 'replicas' }), abortAt(ask([], []), 31_000).events());
  expect([readOnly.machineCanExplain(analysis), readOnly.abortCanExplain(analysis)]).toEqual([false, true]);
});

it('is not checked unless the scenario asks for it', () => {
  expect(runCheck(readOnly, analyse(scenario(), ask([11_000], []).events()))).toBeNull();
});
