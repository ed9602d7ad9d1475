import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { findScenario } from '../../../scenario/file/find.js';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { loadToRun } from '../../../scenario/file/to-run.js';
import { analyse } from '../analyse.js';
import { AT, leaderKill } from '../../judge/testing/cases.js';

/** The limits of leader-network-loss on a user's files, where patroni1 is hit and patroni2 takes over. */
async function listInForce(events: HistoryEvent[], stack: object = {}): Promise<Record<string, unknown>> {
  const userStack = scenarioSchema.shape.stack.parse({ file: 'patroni.yml', ...stack });
  const scenario = await loadToRun(await findScenario('leader-network-loss'), { userStack });
  return JSON.parse(JSON.stringify(analyse(scenario, events).scenario.expect)) as Record<string, unknown>;
}

it.each<[roCheck: string, answeredBy: string, inRecovery: boolean, limit: string]>([
  ['GET /replica', 'patroni3', true, '< 6s'],
  // The only replica becomes the leader, which fails that check.
  ['GET /replica', 'patroni2', true, 'any'],
  ['GET /read-only', 'patroni2', true, '< 31s'],
  ['GET /async', 'patroni3', true, 'any'],
  // There is no port for reads.
  ['GET /primary', 'patroni1', false, 'any'],
])('reads behind %s that %s answers (in recovery: %s) are limited to %s', async (roCheck, node, inRecovery, limit) => {
  const events = leaderKill({ config: { haproxy: { roCheck } } })
    .events()
    .map((event) => (event.kind === 'read' ? { ...event, node, inRecovery } : event));
  expect(await listInForce(events)).toMatchObject({ readOutage: limit });
});

it('sets no limit on reads without a port of their own, although the demoted leader has answered some', async () => {
  const events = leaderKill({ config: { haproxy: { roCheck: 'GET /primary' } } })
    .events()
    .map((event) => (event.kind === 'read' ? { ...event, node: 'patroni3', inRecovery: event.t > AT.killed } : event));
  expect(await listInForce(events)).toMatchObject({ readOutage: 'any' });
});

it.each([{ topology: 'minimal' }, { routes: 'libpq' }])(
  'our figure for reads does not hold with %j',
  async (choices) => {
    const scenario = await loadToRun(await findScenario('leader-network-loss'), choices);
    expect(analyse(scenario, leaderKill().events()).limits.readOutage?.origin).toBe('prediction');
  },
);

it.each([
  [{ use_pg_rewind: true }, ['restart', 'rewind']],
  [{ use_pg_rewind: false, remove_data_directory_on_diverged_timelines: true }, 'any'],
])('with %j, a diverged leader may come back by %j', async (postgresql, means) => {
  expect(await listInForce(leaderKill().events(), { patroni: { postgresql } })).toMatchObject({ rejoin: { means } });
});
