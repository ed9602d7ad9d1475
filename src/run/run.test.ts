import { expect, it } from 'vitest';
import { NotPossibleError } from '../core/errors.js';
import { abortReason } from './run.js';

it('a run that cannot go on is skipped only if no fault has begun', () => {
  const lostLease = new NotPossibleError('db1 was unreachable for too long');
  expect(abortReason(lostLease, [{ kind: 'phase' }])).toBe('skipped');
  expect(abortReason(lostLease, [{ kind: 'phase' }, { kind: 'fault' }])).toBe('inconclusive');
});
