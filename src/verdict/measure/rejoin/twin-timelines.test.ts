import { expect, it } from 'vitest';
import type { LogTag } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';

/** patroni3 is a primary on timeline 2 for a moment, before patroni2 is promoted to that timeline. Then it follows. */
function promoteTwice(tags: readonly LogTag[]): HistoryBuilder {
  const history = leaderKill()
    .without((event) => event.kind === 'probe' && event.target === 'patroni3' && event.t > 20_000 && event.t < 31_000)
    .probes('patroni3', { from: 20_100, to: 22_000 }, { inRecovery: false, timeline: 2, walReceiver: null });
  for (const tag of tags) history.log(30_800, 'patroni3', tag, 'INFO: a line');
  return history.machine({ from: 0, to: AT.drain });
}

it.each([
  [['following'], 'fail'],
  [['rewind-start', 'rewind-not-needed', 'rewind-done'], 'fail'],
  [['rewind-start', 'rewind-done'], 'pass'],
  [['basebackup-done'], 'pass'],
  [[], 'inconclusive'],
] as const)('after two promotions to one timeline, a replica that logs %j is a %s', (tags, verdict) => {
  const { checks } = judge(scenario(), promoteTwice(tags).events());
  expect(checks.find(({ name }) => name === 'convergence')?.verdict).toBe(verdict);
});
