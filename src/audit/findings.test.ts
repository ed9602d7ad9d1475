import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { exampleRun } from '../report/testing/example.js';
import { diagnose } from './diagnose.js';
import { conclude } from './findings.js';
import { readInput } from './input.js';
import { occurred } from './measure.js';
import { drillOutcomes, harmsOf } from './outcomes.js';
import { drillTrials, planAudit } from './plan.js';
import { rowsOf } from './report/words.js';
import { planChange } from './runbook/change.js';
import { proofOf } from './runbook/proof.js';
import { CASES } from './testing/cases.js';
import { all, writeCluster } from './testing/sample.js';

const change = all(
  CASES['hba-lacks-node'].change,
  CASES['hba-lacks-rewind'].change,
  CASES['socket-in-data-dir'].change,
);
const plan = await planAudit(await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), { change })), {});

function drillsWith(logLine?: string) {
  const measures = [{ ...occurred('stuck', true, 'stays out', 'db1 did not follow db2'), logLine }];
  return [{ name: 'every-node-leads' as const, title: '', state: 'harm' as const, run: 'run', measures }];
}

const findingsOf = (logLine?: string) => conclude(plan, drillsWith(logLine), new Map()).findings;

it.for([
  ['no pg_hba.conf entry for replication connection from host "192.0.2.11"', 'hba-replication'],
  ['no pg_hba.conf entry for host "192.0.2.11", user "postgres", database "postgres"', 'hba-rewind'],
  ['pg_rewind: error: could not open target file "data/.s.PGSQL.5432"', 'socket-in-data-dir'],
  ['requested WAL segment has already been removed', undefined],
])('of three mistakes, the line %s blames %s', ([logLine, rule]) => {
  const findings = findingsOf(logLine);
  expect(findings.map(({ cause }) => cause?.rule)).toEqual([rule]);
  expect(findings.flatMap(rowsOf)).toContainEqual(['Log', `\`${logLine}\``]);
});

it('calls each mistake a possible cause where no line tells', () => {
  const causes = findingsOf()
    .flatMap(rowsOf)
    .filter(([label]) => label === 'Cause');
  expect(causes.map(([, text]) => text.endsWith('one of several possible causes.'))).toEqual([true, true, true]);
});

it('names a change once that several nodes need', () => {
  expect(findingsOf('.s.PGSQL.5432')[0]?.cause?.fix?.changes).toEqual([
    '`postgresql.parameters.unix_socket_directories: /run/postgresql` on db1, db2 and db3',
  ]);
});

it.for([
  ['.s.PGSQL.5432', 'no-help'],
  [undefined, 'not-tried'],
])('where a node stays out with the line %s, the fix of its socket is %s', async ([logLine, status]) => {
  const before = harmsOf(drillsWith('.s.PGSQL.5432'));
  const diagnoses = diagnose(plan.warnings, before);
  const known = { change: await planChange(plan, plan.warnings), diagnoses, before, whyNot: undefined, spreadMs: 0 };
  expect(diagnoses.map((one) => proofOf(one, { ...known, after: drillsWith(logLine) }).status)).toEqual([status]);
});

it.for([
  [true, [['no-rewind', 'stuck', 'outage']]],
  [
    undefined,
    [
      ['no-rewind', 'stuck'],
      [undefined, 'outage'],
    ],
  ],
] as const)('counts an outage to the cause of a stuck node only for lack of a standby (%s)', async ([lacks, all]) => {
  const files = writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), CASES['rewind-without-hints']);
  const flawed = await planAudit(await readInput(files), {}, 'diverged-leader-returns');
  const { result: example } = exampleRun();
  const result = {
    ...example,
    checks: [],
    harness: { ...example.harness, phasesMs: { 'final-read': 1 } },
    timings: { ...example.timings, writeOutages: { count: 1, longestMs: 230_000, totalMs: 230_000, downAtEnd: true } },
    writes: { ...example.writes, lost: 0 },
    rejoin: { ...example.rejoin, ms: null, ...(lacks && { lacksStandby: lacks }) },
  };
  const endings = new Map(drillTrials(flawed).map((trial) => [trial.key, { trial, result, run: 'run' }]));
  const { findings } = conclude(flawed, drillOutcomes(flawed, endings), endings);
  expect(
    findings.map(({ cause, harm, others }) => [cause?.rule, harm.kind, ...others.map(({ kind }) => kind)]),
  ).toEqual(all);
});
