import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { followPage, FOLLOWING, readPage } from '../../../support/follow-page.js';

it('the tutorial works word for word, from the packed package, for a user who is not root', FOLLOWING, async () => {
  const { folder } = await followPage('tutorial', readPage('docs/guides/tutorial.md'));
  const lastRun = join(folder, 'samples', 'reports', 'leader-kill', 'latest', 'run.json');
  expect(JSON.parse(readFileSync(lastRun, 'utf8'))).toMatchObject({ verdict: 'pass' });
});
