import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { followsRequests, type Trial } from './follows-requests.js';

/** Ten requests. `isActive` decides each time by itself, and the service uses the cluster from the request `from` on. */
function findProof(isActive: (request: number) => boolean, from = Infinity): number {
  const trials: Trial[] = [];
  for (let request = 1; request <= 10; request++) {
    const see = (): string[] => (isActive(request) ? ['agent', 'any'] : []);
    const withRequest = new Set([...see(), ...(request >= from ? ['insert', 'any'] : [])]);
    trials.push({ withRequest, without: Array.from({ length: 5 }, () => new Set(see())) });
    if (followsRequests(trials)) return request;
  }
  return Infinity;
}

it.each([0, 0.05, 0.15, 0.3, 0.5, 0.9, 1])(
  'tells a service from an agent that is active %d of the time',
  async (share) => {
    const draws = await fc.sample(fc.noBias(fc.nat(999)), { seed: 1, numRuns: 24_000 });
    const isActive = (): boolean => (draws.pop() ?? 0) < 1000 * share;
    for (let count = 0; count < 200; count++) {
      expect(findProof(isActive)).toBe(Infinity);
      expect(findProof(isActive, 1)).toBe(4);
    }
  },
);

it('accepts a service that connects late, and no polling that begins late', () => {
  expect(findProof(() => false, 7)).toBe(10);
  expect(findProof((request) => request >= 7)).toBe(Infinity);
});
