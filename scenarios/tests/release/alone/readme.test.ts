import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { followPage, FOLLOWING, readPage } from '../../support/follow-page.js';

// Before these sections stand the commands for a clone, and after them those for the reader's own hosts.
const SECTIONS = /^## Install the command$.*^## Break your staging cluster$/ms;

it('the README works word for word, from the packed package, for a user who is not root', FOLLOWING, async () => {
  const { folder } = await followPage('readme', SECTIONS.exec(readPage('README.md'))?.[0] ?? '');
  const read = (path: string): unknown => JSON.parse(readFileSync(join(folder, 'samples', path), 'utf8'));
  expect(read('reports/leader-cut-off/latest/run.json')).toMatchObject({ verdict: 'pass' });
  expect(read('reports/switchover/latest/run.json')).toMatchObject({ userOptions: { config: ['.'], rtoMs: 45_000 } });
  expect(read('reports/leader-kill/latest/run.json')).toMatchObject({ clients: [{ name: 'app', state: 'recovered' }] });
  expect(read('reports/leader-kill/campaigns/latest/campaign.json')).toMatchObject({ counts: { counted: 6 } });
  expect(read('reports/audit/latest/audit.json')).toMatchObject({ verdict: 'pass', state: 'complete' });
});
