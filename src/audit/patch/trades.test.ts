import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { chooseFixes, planAudit } from '../plan/plan.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { above, all, drop, replace, sampleText, writeCluster, type Variation } from '../../rules/testing/sample.js';
import { writeStatically } from '../testing/static-audit.js';

const NO_WATCHDOG = replace('mode: required', "mode: 'off'");
const KEEPS_SESSIONS = replace(' on-marked-down shutdown-sessions', '');
const ASYNCHRONOUS = drop('synchronous_mode');

/** Audits a variation of the sample, applies audit.patch, and audits again. */
async function audit(variation: Variation, chosen: string[] = [], options: InputOptions = {}) {
  const folder = writeTree({});
  const files = { ...writeCluster(folder, variation), ...options };
  const write = async () => {
    const plan = await planAudit(await readInput(files), variation.objectives ?? {});
    return writeStatically(chooseFixes(plan, chosen), files);
  };
  const { result, patch } = await write();
  if (patch) execFileSync('patch', ['-p1', '-d', folder], { input: patch });
  const later = (await write()).result.warnings.map(({ rule }) => rule);
  return {
    result,
    patch,
    made: result.runbook?.fixes.flatMap(({ rule, leftOut }) => (leftOut ? [] : rule)),
    added: later.filter((rule) => !result.warnings.some((one) => one.rule === rule)),
  };
}

it.for<[string, Variation]>([
  ['slow-crash-recovery', { change: drop('primary_start_timeout'), objectives: { rtoMs: 60_000 } }],
  ['not-strict', { change: drop('mode_strict'), objectives: { rpoMs: 0 } }],
  ['no-watchdog', { change: NO_WATCHDOG }],
  ['no-shutdown-sessions', { change: KEEPS_SESSIONS }],
  ['failover-lag', { change: all(ASYNCHRONOUS, above('ttl', 'maximum_lag_on_failover: 9000000000')) }],
])('leaves the fix of %s to the user where no objective is missed', async ([rule, variation]) => {
  const { result, patch, made } = await audit(variation);
  expect([patch, made, result.remedies.editConfig]).toEqual([null, [], null]);
  expect(result.warnings[0]?.fix?.whyNotTried).toContain(`--with-fix ${rule}`);
  expect((await audit(variation, [rule])).made).toEqual([rule]);
});

it.for<[string, Variation]>([
  ['no-watchdog', { change: all(NO_WATCHDOG, ASYNCHRONOUS) }],
  ['no-shutdown-sessions', { change: KEEPS_SESSIONS, objectives: { rtoMs: 60_000 } }],
  ['no-rewind', { change: drop('use_pg_rewind') }],
  ['asynchronous', { change: all(ASYNCHRONOUS, NO_WATCHDOG), objectives: { rpoMs: 0 } }],
])('makes the fix of %s, and no other trade, where a missed objective needs it', async ([rule, variation]) => {
  expect(await audit(variation)).toMatchObject({ made: [rule], added: [] });
});

it('never patches a crash into a failover without pg_rewind', async () => {
  const change = all(drop('primary_start_timeout|use_pg_rewind'), replace('/run/postgresql', "'.'"));
  const { patch } = await audit({ change, objectives: { rtoMs: 60_000 } }, ['slow-crash-recovery']);
  expect(patch).toBeNull();
});

it.for<[string, Variation, InputOptions]>([
  ['no-failsafe', { change: all(drop('failsafe_mode'), above('scope', 'failsafe_mode: false')) }, {}],
  ['no-rewind', { change: drop('use_pg_rewind') }, { running: { patroni: '4.0.7' } }],
])('leaves the fix of %s to the runbook where it causes a mild warning', async ([rule, variation, options]) => {
  expect(await audit(variation, [], options)).toMatchObject({ made: [rule], added: [] });
});

it('refuses to choose the fix of an unknown warning', async () => {
  await expect(audit({}, ['no-wachdog'])).rejects.toThrow(/got no-wachdog.*no-watchdog/);
});

it('names the files from the audited folder', async () => {
  const text = drop('failsafe_mode')(sampleText('db1.yml'), 'db1.yml');
  const options = { paths: [writeTree({ 'conf/patroni/db1.yml': text })] };
  const { patch } = await writeStatically(await planAudit(await readInput(options), {}), options);
  expect(patch).toMatch(/^--- a\/conf\/patroni\/db1\.yml$/m);
});
