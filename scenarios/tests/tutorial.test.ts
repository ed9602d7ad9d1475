import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../src/audit/result.js';
import { followPage, FOLLOWING, readPage } from './support/follow-page.js';

it('the tutorial works word for word, from the packed package, for a user who is not root', FOLLOWING, async () => {
  const { folder } = await followPage('tutorial', readPage('docs/guides/tutorial.md'));
  const audits = join(folder, 'samples', 'reports', 'audit');
  const [, flawed, fixed] = readdirSync(audits)
    .toSorted()
    .map((name) => JSON.parse(readFileSync(join(audits, name, 'audit.json'), 'utf8')) as AuditResult);
  expect(flawed).toMatchObject({
    findings: [{ cause: { rule: 'no-rewind', fix: { status: 'proven' } } }],
    runbook: { status: 'rehearsed' },
  });
  expect(fixed).toMatchObject({ verdict: 'pass', findings: [], warnings: [] });
});
