import { expect, it } from 'vitest';
import { NotPossibleError } from './errors.js';
import { simulateTime } from './testing/simulate-time.js';
import { waitFor } from './wait.js';

it('waits through any error but one that says that it is not possible here', async () => {
  const errors = [new Error('not yet'), new NotPossibleError('never')];
  const check = () => Promise.reject(errors.shift() ?? new Error('asked again'));
  await expect(waitFor(check, { what: 'it', timeoutMs: 1000, intervalMs: 1 })).rejects.toThrow(/^never$/);
});

it('gives up once a deciding error has been repeated for 2 s without a break', async () => {
  simulateTime();
  const [refusal, beganMs] = [new Error('refused'), performance.now()];
  const elapsedMs = (): number => performance.now() - beganMs;
  const check = () => Promise.reject(elapsedMs() > 1500 && elapsedMs() < 3000 ? new Error('other') : refusal);
  const options = { what: 'it', timeoutMs: 60_000, isDeciding: (error: unknown) => error === refusal };
  await expect(waitFor(check, options)).rejects.toMatchObject({ code: 'WAIT_TIMEOUT', cause: refusal });
  expect(Math.round(elapsedMs() / 1000)).toBe(5);
});
