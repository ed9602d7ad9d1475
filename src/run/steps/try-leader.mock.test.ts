import { expect, it, vi } from 'vitest';
import { history } from '../../verdict/judge/testing/history.js';
import type { SwitchContext } from './switch-over.js';
import { tryLeader } from './try-leader.js';

const { sleep, switchOver } = vi.hoisted(() => ({ sleep: vi.fn(), switchOver: vi.fn() }));
vi.mock('../../core/wait.js', async (original) => ({ ...(await original<object>()), sleep }));
vi.mock('./switch-over.js', () => ({ switchOver }));
vi.mock('./conditions.js', () => ({ recovery: () => () => Promise.resolve({ done: true, value: '' }) }));

/** Hands the lead to db3, by way of db2. Returns the times of both switchovers. The cluster is whole at once. */
async function timeSwitchovers(earlier: object[]): Promise<number[]> {
  let nowMs = 0;
  const timesMs: number[] = [];
  const view = { leader: 'db1' };
  sleep.mockImplementation((ms: number) => void (nowMs += ms));
  switchOver.mockImplementation(async (_node, { awaitWhole }: SwitchContext) => {
    timesMs.push(nowMs);
    await awaitWhole();
    timesMs.push(nowMs);
    view.leader = 'db3';
    return { via: ['db2'] };
  });
  const recorder = { events: [...history().config().events(), ...earlier] };
  const run = { view, recorder, clock: { now: () => nowMs }, cluster: { isUserProject: true } };
  await tryLeader({ ...run, signal: new AbortController().signal } as never, { name: 'db3' } as never, 1000);
  return timesMs;
}

it("lets a user's cluster serve for more than 5 s before each switchover but the first", async () => {
  const [firstMs, detourMs = 0] = await timeSwitchovers([]);
  expect(firstMs).toBe(0);
  expect(detourMs).toBeGreaterThan(5000);
  expect(await timeSwitchovers([{ kind: 'step', stage: 'ended' }])).toEqual([detourMs, 2 * detourMs]);
});
