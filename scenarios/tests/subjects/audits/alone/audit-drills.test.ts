import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Audit } from '../../../../../src/audit/audit.js';
import { readInput } from '../../../../../src/deployment/input/input.js';
import { planAudit } from '../../../../../src/audit/plan/plan.js';
import { AuditStore } from '../../../../../src/audit/twin/store.js';
import { writeCase } from '../../../../../src/rules/testing/cases.js';
import { REPORTS } from '../../../support/cli.js';

const TURNS = 'every-node-leads';
const quiet = () => undefined;

it.for([
  ['hba-lacks-node', 'trixie', TURNS, { kind: 'stuck', text: 'pg_hba of db2 does not let db1 replicate' }],
  ['rest-loopback', 'trixie', TURNS, { kind: 'no-lead' }],
  [
    'haproxy-wrong-address',
    'trixie',
    TURNS,
    { kind: 'no-route', text: 'clients were not served while db3 was the leader' },
  ],
  ['allowlist-blocks-failsafe', 'trixie', 'etcd-quorum-loss', { kind: 'outage', lastsUntilHeal: true }],
  // Since Patroni 4.0, allowlist_include_members alone no longer guards POST /failsafe.
  ['allowlist-of-members', 'bookworm', 'etcd-quorum-loss', { kind: 'outage', lastsUntilHeal: true }],
  ['namespace-differs', 'trixie', 'leader-kill', { kind: 'split-brain', misses: 'one-primary' }],
] as const)('without the rules, %s is found on %s by %s', async ([name, suite, drill, harm], { signal }) => {
  const files = writeCase(mkdtempSync(join(tmpdir(), 'audit-')), name);
  const request = { ...files, suite, rtoMs: 30_000, seed: 56, startedAt: new Date().toISOString() };
  const plan = await planAudit(await readInput(request), request, drill);
  const store = await AuditStore.create(join(REPORTS, 'audit', name), request);
  const audit = new Audit({ ...plan, warnings: [] }, request, store);
  await audit.run({ isStatic: false, execution: {} }, () => ({ signal, log: quiet }), {
    onPlan: quiet,
    onStage: quiet,
    onRun: quiet,
  });
  const { verdict, findings, drills } = await audit.write();
  expect(findings[0]?.harm, JSON.stringify(drills)).toMatchObject(harm);
  expect(findings[0]?.cause).toBeUndefined();
  expect(verdict).toBe('fail');
});
