import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { scenario } from '../../judge/testing/cases.js';
import { history } from '../../judge/testing/history.js';

const FAULT = { fault: 'pause', target: 'any-replica' } as const;
const STEPS = [{ ...FAULT, hold: '25s' }, { heal: 'all' }] as const;
const HEAL_MS = 35_000;

/** A fault from 10 s to 35 s. Writer 3 is refused every `everyMs` from 12 s on, and writes again at `backMs`. */
function judgeRefusals({ everyMs, lastMs, backMs }: Record<'everyMs' | 'lastMs' | 'backMs', number>, rtoMs: number) {
  const builder = history()
    .start()
    .config()
    .phase('steady', 1000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1000, to: 40_000 })
    .fault({ ...FAULT, node: 'patroni3' }, { effective: 10_000, healing: HEAL_MS, healed: 35_100 })
    .phase('drain', 40_000);
  const events = builder.events().flatMap((event) => {
    if (event.kind === 'run-start') return { ...event, load: { ...event.load, writers: 10 } };
    if (event.kind !== 'write' || event.writer !== 3 || event.t < 12_000 || event.t >= backMs) return event;
    const isDue = (event.t - 12_000) % everyMs < 100 && event.t < lastMs + 100;
    return isDue ? { ...event, outcome: 'indeterminate', code: 'CLOSED', stage: 'execute' } : [];
  });
  const expected = { leader: 'any', writeOutage: 'any', timeline: 'any' } as const;
  const { checks, outages } = judge(scenario({ steps: [...STEPS], userOptions: { rtoMs } }, expected), events);
  const { verdict, measured } = checks.find(({ name }) => name === 'hung-sessions') ?? {};
  const { measuredMs = 0, end } = outages.find(({ kind }) => kind === 'sessions') ?? {};
  return [verdict, Math.round(measuredMs / 1000), end, measured?.includes('at least')];
}

it.each([
  ['by itself', { everyMs: 1000, lastMs: 30_000, backMs: 31_000 }, 20_000, ['pass', 18, undefined, false]],
  ['by itself, too late', { everyMs: 1000, lastMs: 30_000, backMs: 31_000 }, 15_000, ['fail', 18, undefined, false]],
  ['after the heal', { everyMs: 1000, lastMs: 35_000, backMs: 36_000 }, 15_000, ['fail', 23, 'healed', true]],
  [
    'in a pause at the heal',
    { everyMs: 1000, lastMs: 34_000, backMs: 35_200 },
    30_000,
    ['inconclusive', 23, 'healed', true],
  ],
  [
    'for a moment before the heal',
    { everyMs: 1000, lastMs: 34_000, backMs: 34_300 },
    15_000,
    ['fail', 22, 'healed', true],
  ],
  ['after long pauses', { everyMs: 6000, lastMs: 30_000, backMs: 36_000 }, 20_000, ['fail', 23, 'healed', true]],
])('judges a writer that is refused beside others, and comes back %s', (_name, refusals, rtoMs, expected) => {
  expect(judgeRefusals(refusals, rtoMs)).toEqual(expected);
});
