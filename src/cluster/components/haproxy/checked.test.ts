import { expect, it } from 'vitest';
import { awaitChecked } from './checked.js';
import { proxyWith } from './testing/proxy.js';
import { simulateTime } from '../../../core/testing/simulate-time.js';

const { signal } = new AbortController();

it.each(['UP 1/3,INI,', 'UP,* INI,', 'UP 2/3,L7STS,503'])('waits while a server is %s', async (doubtful) => {
  simulateTime();
  const states = [doubtful, doubtful, 'DOWN,L7STS,503'];
  await awaitChecked([await proxyWith(states)], signal);
  expect(states).toEqual(['DOWN,L7STS,503']);
});

it.each(['UP,L7OK,200', 'DOWN 1/2,L7OK,200', 'MAINT (resolution),INI,'])('does not wait for %s', async (state) => {
  const states = [state, 'UP,L7OK,200', 'UP,L7OK,200'];
  await awaitChecked([await proxyWith(states)], signal);
  expect(states).toHaveLength(2);
});
