import { expect, it } from 'vitest';
import { listProfiles } from '../../cluster/topology/profile.js';
import { TYPED_PROFILES } from './testing/public-types.js';

it('the types know every profile', async () => {
  expect(Object.keys(TYPED_PROFILES)).toEqual(await listProfiles());
});
