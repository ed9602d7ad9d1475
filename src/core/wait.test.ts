import { expect, it } from 'vitest';
import { NotPossibleError } from './errors.js';
import { waitFor } from './wait.js';

it('waits through any error but one that says that it is not possible here', async () => {
  const errors = [new Error('not yet'), new NotPossibleError('never')];
  const check = () => Promise.reject(errors.shift() ?? new Error('asked again'));
  await expect(waitFor(check, { what: 'it', timeoutMs: 1000, intervalMs: 1 })).rejects.toThrow(/^never$/);
});
