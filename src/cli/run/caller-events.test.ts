import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { judge } from '../../verdict/judge/judge.js';
import { steady } from '../../verdict/judge/testing/cases.js';
import { splitAttach, type RunFlags } from './attach-option.js';
import { adaptToCaller, addCallerEvents, type CallerEvent } from './caller-events.js';

const HIT = { injection: 1, fault: 'commit-answer-lost', node: 'patroni1' };
const ARMED = { kind: 'fault-armed', ...HIT };
const INJECTING = { kind: 'fault', stage: 'injecting', ...HIT };
const EFFECTIVE = { kind: 'fault', stage: 'effective', ...HIT };
const DRAIN = { kind: 'phase', phase: 'drain' };
const recovered = (reached: boolean) => ({ kind: 'waited', what: 'recovered', reached });

it.for([
  ['nothing before the fault is in effect', [INJECTING], []],
  ['an armed fault at once', [INJECTING, ARMED], ['fault']],
  ['each fault once', [ARMED, EFFECTIVE], ['fault']],
  ['the recovery after the last step', [EFFECTIVE, recovered(true), recovered(true), DRAIN], ['fault', 'recovered']],
  ['no recovery that did not last', [EFFECTIVE, recovered(true), recovered(false), DRAIN], ['fault']],
] as const)('tells a caller %s', async ([, events, told]) => {
  const lines: CallerEvent[] = [];
  const listener = addCallerEvents({ onEnd: () => undefined }, (line) => lines.push(line));
  const view = await listener.openView?.({} as never);
  for (const event of events) view?.event(event as unknown as HistoryEvent);
  expect(lines.map(({ event }) => event)).toEqual(told);
  for (const line of lines.slice(0, 1)) expect(line).toMatchObject({ node: 'patroni1' });
});

it("lets the caller's commit lose its answer in the place of the load's, and only once", async () => {
  const job = await prepareJob('commit-answer-lost', { out: 'reports' });
  const { scenario, isRepeatedByCaller } = adaptToCaller(job);
  expect([job.scenario.expect.failedWrites, scenario.expect.failedWrites].map(Boolean)).toEqual([true, false]);
  expect([scenario.testExpects?.includes('writeOutage'), isRepeatedByCaller]).toEqual([true, true]);
  // Its report would say that the test had no error.
  expect(judge(scenario, steady().events())).not.toHaveProperty('isApplicationTest');
});

it.for([
  ['a --attach patroni-chaos-0123abcd', ['a'], 'patroni-chaos-0123abcd'],
  ['--attach b a', ['b', 'a'], undefined],
  ['a --attach patroni-chaos-mine.yaml', ['a', 'patroni-chaos-mine.yaml'], undefined],
] as const)('tells the cluster from the scenarios in `run %s`', ([line, scenarios, cluster]) => {
  const words = line.split(' ');
  const { names, options } = splitAttach(['a'], { attach: words[words.indexOf('--attach') + 1] } as RunFlags, words);
  expect([names, options.attach, options.attachTo]).toEqual([scenarios, true, cluster]);
});
