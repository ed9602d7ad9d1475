import { expect, it } from 'vitest';
import { bugSchema } from './bug.js';

it.each(['bookwrm', '4.1'])('says what is expected instead of the release %s', (presentIn) => {
  const { error } = bugSchema.safeParse({ numbers: [1], fails: ['leader'], presentIn, absentIn: 'trixie' });
  expect(error?.issues.map(({ path }) => path)).toEqual([['presentIn']]);
  expect(error?.issues[0]?.message).toMatch(/^expected a Debian release .* or a release of Patroni/);
});
