import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readInput } from '../../deployment/input/input.js';
import { limitsOf } from './limits.js';
import { planAudit } from '../plan/plan.js';
import { writeCase } from '../../rules/testing/cases.js';

it.for([
  ['allowlist-of-members', /^Before Patroni 4\.0/],
  ['not-strict', /^The RPO holds for one failure/],
] as const)('the first limit of %s is %s', async ([name, limit]) => {
  const input = await readInput(writeCase(mkdtempSync(join(tmpdir(), 'audit-')), name));
  expect(limitsOf(await planAudit(input, { rpoMs: 0 }), new Map())[0]).toMatch(limit);
});
