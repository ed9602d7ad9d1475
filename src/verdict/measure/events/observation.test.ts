import { expect, it } from 'vitest';
import type { FailureMode } from '../../../history/failure-mode.js';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { scenario, steady } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';

type Step = NonNullable<ScenarioInput['steps']>[number];

const target = 'dcs-majority';

/**
 * The verdict on the leader where the watch of etcd was blind for 10 s. Meanwhile two of its three members had the
 * fault of that name in the history.
 */
function verdictDuring(fault: string, step: Step, seen: { seenMode?: FailureMode } = {}) {
  const builder = steady().gap('etcd-watch', 6_000, 16_000);
  for (const [index, node] of ['etcd1', 'etcd2'].entries()) {
    const base = { kind: 'fault', unc: 0, src: 'fault', injection: index + 1, fault, target, node } as const;
    builder.add({ ...base, t: 5_000, stage: 'effective', ...seen }).add({ ...base, t: 17_000, stage: 'healed' });
  }
  const expected = { leader: 'stays', writeOutage: 'any', timeline: 'same' } as const;
  return checkOf('leader', scenario({ steps: [step, { heal: 'all' }] }, expected), builder).verdict;
}

it('a blind watch of etcd is explained by faults that take its majority away', () => {
  expect(verdictDuring('kill', { fault: 'kill', target })).toBe('pass');
  expect(verdictDuring('partition', { fault: 'partition', target, from: 'all-dcs' })).toBe('pass');
  expect(verdictDuring('process', { fault: 'process', target, process: 'etcd', signal: 'stop' })).toBe('pass');
});

it('a blind watch of etcd is not explained by faults that it goes on under, nor by unknown ones', () => {
  expect(verdictDuring('latency', { fault: 'latency', target, delay: '50ms' })).toBe('inconclusive');
  expect(verdictDuring('partition', { fault: 'partition', target, from: 'leader' })).toBe('inconclusive');
  expect(verdictDuring('evaporate', { fault: 'kill', target })).toBe('inconclusive');
});

it('a failure that was seen, and not injected, explains a blind observer', () => {
  expect(verdictDuring('failure', { fault: 'kill', target }, { seenMode: 'gone' })).toBe('pass');
});

it.for([
  ['pass', 'etcd1', { fromMs: 11_300, hasElected: true }],
  ['inconclusive', 'etcd1', { fromMs: 11_300 }],
  ['inconclusive', 'etcd1', { fromMs: 6_000, hasElected: true }],
  ['inconclusive', 'patroni3', { fromMs: 11_300, hasElected: true }],
] as const)(
  'the leader is judged %s where %s returns at 12 s, and the watch has the gap %o',
  ([verdict, node, gap]) => {
    const base = { kind: 'fault', unc: 0, src: 'fault', injection: 1, fault: 'partition', target: node, node } as const;
    const builder = steady()
      .add({ ...base, t: 5_000, stage: 'effective' })
      .add({ ...base, t: 12_000, stage: 'healed' })
      .add({ kind: 'gap', t: 15_200, unc: 0, src: 'etcd-watch', observer: 'etcd-watch', reason: 'silent', ...gap });
    const steps: Step[] = [{ fault: 'partition', target: node, from: 'all-dcs' }, { heal: 'all' }];
    expect(checkOf('leader', scenario({ steps }, { leader: 'stays', writeOutage: 'any' }), builder).verdict).toBe(
      verdict,
    );
  },
);
