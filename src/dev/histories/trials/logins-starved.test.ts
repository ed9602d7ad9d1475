import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { readStoredRun } from '../stored-run.js';

// The README's sound cluster, with 30 tasks waiting for each core. After the failover, logins timed out for 15 s.
const { scenario, events } = readStoredRun('trials/logins-starved');
const isInPause = ({ t }: HistoryEvent) => t > 62_000 && t < 70_000;

it.each<[string, (event: HistoryEvent) => object | false, string]>([
  ['as they were', () => false, 'inconclusive'],
  ['on an idle machine', (one) => one.kind === 'machine' && { idleShare: 0.8, cpuStalledShare: 0.1 }, 'fail'],
  ['with logins that were quick once answered', (one) => one.kind === 'write' && { firstByteMs: one.t - 20 }, 'fail'],
  ['beside refusals', (one) => one.kind === 'write' && isInPause(one) && { code: 'ECONNREFUSED' }, 'fail'],
  [
    'with a leader that refused direct writes',
    (one) => one.kind === 'direct-write' && isInPause(one) && { outcome: 'rejected' },
    'fail',
  ],
])('judges timeouts of logins %s', (_what, edit, verdict) => {
  const edited = events.map((event) => ({ ...event, ...edit(event) }));
  const { checks } = judge(scenarioSchema.parse(scenario), edited);
  expect(checks.find(({ name }) => name === 'write-outage')?.verdict).toBe(verdict);
});
