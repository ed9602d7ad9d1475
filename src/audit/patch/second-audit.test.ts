import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, assert, expect, it } from 'vitest';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { Knowledge } from '../findings/knowledge.js';
import { planAudit } from '../plan/plan.js';
import { above, all, drop, OBJECTIVES, replace, writeCluster, type Variation } from '../../rules/testing/sample.js';
import { chooseAllFixes, auditStatically, formsOf } from '../testing/static-audit.js';

const root = mkdtempSync(join(tmpdir(), 'second-audit-'));
afterAll(() => rmSync(root, { recursive: true }));

const SLOW: Variation = { change: replace(/ttl: 20/g, 'ttl: 30'), objectives: { rtoMs: 23_000 } };
const OLD_NAME = replace('primary_start_timeout: 0', 'master_start_timeout: 300');
const STRAY = { change: all(drop('failsafe_mode'), above('scope', 'failsafe_mode: false')) };

/** Audits, applies the patch, and audits the files again. */
async function auditTwice(variation: Variation) {
  const directory = mkdtempSync(join(root, 'files-'));
  const files = writeCluster(directory, variation);
  const { objectives = OBJECTIVES } = variation;
  const first = await new Knowledge(chooseAllFixes(await planAudit(await readInput(files), objectives))).conclude(
    'audit.patch',
  );
  assert(first.runbookPatch !== null && first.runbook);
  execFileSync('patch', ['--binary', '-p1', '-d', directory], { input: first.runbookPatch });
  const second = (await warningsOf(await readInput(files), objectives)).filter(({ isGuess }) => !isGuess);
  return { ...first, patch: first.runbookPatch, runbook: first.runbook, second };
}

it.for<[string, Variation]>([
  ['an RTO out of reach', SLOW],
  ['a stray key that the fix contradicts', STRAY],
  ['a warning that only a person can fix', { change: all(drop('failsafe_mode'), above('scope', 'ttl: 77')) }],
])('announces exactly the warnings of the patched files, for %s', async ([, variation]) => {
  const { runbook, second } = await auditTwice(variation);
  expect(runbook.warningsAfter?.map(({ rule }) => rule)).toEqual(second.map(({ about }) => about));
});

it.for([
  ['alone', OLD_NAME],
  ['beside the new one', all(OLD_NAME, above('failsafe_mode', 'primary_start_timeout: 300'))],
] as const)('removes the old name of a setting, %s, from the files and the cluster', async ([, change]) => {
  const { patch, second, runbook } = await auditTwice({ change });
  expect(second).toEqual([]);
  expect(patch).toMatch(/^- +master_start_timeout: 300$/m);
  expect(runbook.steps.flatMap(({ operation }) => operation ?? [])).toContainEqual({
    do: 'edit-config',
    set: ['primary_start_timeout=0', 'master_start_timeout=null'],
  });
});

it('names the outage that a fix leaves', async () => {
  const { warnings, second } = await auditTwice(SLOW);
  const [left] = second;
  assert(left?.outageMs);
  expect(warnings.find(({ rule }) => rule === 'slow-failover')?.fix?.cost).toMatch(
    new RegExp(`does not meet the objective: .* ${Math.ceil(left.outageMs / 1000)} s of writes`),
  );
});

it('calls a fix needed for an objective only if it meets that objective', async () => {
  const describeFix = async (rtoMs: number) => formsOf(await auditStatically({ ...SLOW, objectives: { rtoMs } }))[1];
  expect(await describeFix(35_000)).toMatch(/\(needed for [^)]*RTO/);
  expect(await describeFix(23_000)).toMatch(/^(?![^]*\(needed for)[^]*is not enough for [^)]*RTO/);
});

it('shows a new warning on the page, and keeps the fix that causes it', async () => {
  const result = await auditStatically(STRAY);
  expect(result.runbook?.fixes.map(({ rule, leftOut }) => [rule, leftOut])).toEqual([['no-failsafe', undefined]]);
  expect(formsOf(result)[1]).toMatch(/What a second audit will say\s+- `ignored-settings` \(new\): .*failsafe_mode/);
});
