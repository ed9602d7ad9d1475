import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { diagnose } from './diagnose.js';
import { conclude } from './findings.js';
import { readInput } from '../../deployment/input/input.js';
import { drillOutcomes, harmsOf } from './outcomes.js';
import { planAudit, type Plan } from '../plan/plan.js';
import { occurred } from './readings.js';
import { rowsOf } from '../report/words.js';
import { planChange } from '../runbook/change.js';
import { proofOf } from '../runbook/proof.js';
import { CASES } from '../../rules/testing/cases.js';
import { endingsOf, type Shown } from '../testing/runs.js';
import { all, drop, OBJECTIVES, writeCluster, type Change } from '../../rules/testing/sample.js';

const change = all(
  CASES['hba-lacks-node'].change,
  CASES['hba-lacks-rewind'].change,
  CASES['socket-in-data-dir'].change,
);
const plan = await planAudit(await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), { change })), {});

function drillsWith(logLine?: string) {
  const measures = [{ ...occurred('stuck', true, 'stays out', 'db1 did not follow db2'), isHarm: true, logLine }];
  return [
    {
      name: 'every-node-leads' as const,
      title: '',
      situations: ['each-node-leads'] as const,
      state: 'harm' as const,
      run: 'run',
      measures,
    },
  ];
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

it('names one possible cause where no line tells, and leaves the others as warnings', () => {
  const { findings, warnings } = conclude(plan, drillsWith(), new Map());
  const causes = findings.flatMap(rowsOf).filter(([label]) => label === 'Cause');
  expect(causes).toEqual([['Cause', expect.stringMatching(/one of several possible causes\.$/)]]);
  expect(warnings.map(({ rule }) => rule)).toEqual(['hba-rewind', 'socket-in-data-dir']);
});

describe('a cause can produce its harm:', async () => {
  const mistakes = [
    ...(['namespace-differs', 'paused', 'rest-loopback', 'haproxy-checks-wrong-port', 'hba-lacks-rewind'] as const),
    ...(['password-differs', 'haproxy-mode-http', 'fsync-off'] as const),
  ];
  const planWith = async (...changes: Change[]) =>
    planAudit(
      await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), { change: all(...changes) })),
      OBJECTIVES,
    );
  const eight = await planWith(...mistakes.map((name) => CASES[name].change));
  const concluded = async (of: Plan, drill: string, shown: Shown) => {
    const endings = await endingsOf(of, (name) => (name === drill ? shown : undefined));
    const { findings, warnings } = conclude(of, drillOutcomes(of, endings), endings);
    return {
      said: findings.flatMap(rowsOf).filter(([label]) => label === 'The run'),
      causes: findings.map(({ cause }) => cause?.rule),
      warnings: warnings.length,
    };
  };

  it('of eight mistakes, only one makes a second cluster', async () => {
    const text = 'patroni3 has formed a cluster of its own, and is a primary beside patroni1';
    const problems = [{ node: 'patroni3', text, setting: 'nodes.patroni3.cluster' }];
    expect(
      await concluded(eight, 'leader-kill', { noCluster: { primaries: ['patroni1', 'patroni3'], problems } }),
    ).toEqual({
      said: [],
      causes: ['two-clusters'],
      warnings: eight.warnings.filter(({ isGuess }) => !isGuess).length - 1,
    });
  });

  it('a dead end of HAProxy is known by its sign, whatever its text says', async () => {
    const causeOf = async (sign: 'speaks-http' | 'write-dead-end') => {
      const problems = [{ node: 'haproxy', text: 'it is broken', setting: 'haproxy:3', sign }];
      const flawed = await planWith(CASES['haproxy-checks-wrong-port'].change, CASES['haproxy-mode-http'].change);
      return (await concluded(flawed, 'leader-kill', { noCluster: { primaries: [], problems } })).causes;
    };
    expect([await causeOf('speaks-http'), await causeOf('write-dead-end')]).toEqual([
      ['proxy-mode'],
      ['write-servers'],
    ]);
  });

  it('none of them duplicates a row', async () => {
    expect((await concluded(eight, 'leader-kill', { checks: { 'duplicated-writes': 'fail' } })).causes).toEqual([
      undefined,
    ]);
  });

  it('a refused rewind does not prevent a failover, but a pause does', async () => {
    const endless = { downMs: 60_000, untilHeal: true, moves: false };
    const { change: rewind } = CASES['hba-lacks-rewind'];
    expect((await concluded(await planWith(rewind), 'leader-kill', endless)).causes).toEqual([undefined]);
    expect((await concluded(await planWith(rewind, CASES.paused.change), 'leader-kill', endless)).causes).toEqual([
      'pause',
    ]);
  });

  it.for([
    [140, undefined],
    [50_000, 'slow-crash-recovery'],
  ] as const)('a crash recovery of %i ms in an outage of 60 s blames %s', async ([ms, rule]) => {
    const work = [{ kind: 'crash-recovery' as const, node: 'patroni1', fromMs: 7000, ms, bytes: 1 }];
    const data = { databaseBytes: 1, walBytesPerSecond: 1, walToReplayBytes: 1, maxWalSize: '1GB', work };
    const waiting = await planWith(drop('primary_start_timeout'));
    expect((await concluded(waiting, 'postmaster-kill', { downMs: 60_000, other: { data } })).causes).toEqual([rule]);
  });

  it('the timers explain no outage beyond their bound', async () => {
    const sound = await planWith();
    expect(await concluded(sound, 'leader-kill', { downMs: 120_000 })).toMatchObject({
      causes: [undefined],
      said: [['The run', expect.stringMatching(/^Writes were down for 2 min 00 s, but .*45/)]],
    });
  });
});

it('names a change once that several nodes need', () => {
  expect(findingsOf('.s.PGSQL.5432')[0]?.cause?.fix?.changes).toEqual([
    '`unix_socket_directories: /run/postgresql` under postgresql.parameters on db1, db2 and db3',
  ]);
});

it.for([
  ['.s.PGSQL.5432', 'no-help'],
  [undefined, 'not-tried'],
])('where a node stays out with the line %s, the fix of its socket is %s', async ([logLine, status]) => {
  const before = harmsOf(drillsWith('.s.PGSQL.5432'));
  const diagnoses = diagnose(plan.warnings, before);
  const known = {
    change: await planChange(plan, plan.warnings),
    before: { observations: before, findSpreadMs: () => 0 },
    whyNot: undefined,
  };
  expect(diagnoses.map((one) => proofOf(one, { ...known, after: drillsWith(logLine) }).status)).toEqual([status]);
});

it.for([
  [true, [['no-rewind', 'stuck', 'outage']]],
  [
    undefined,
    [
      [undefined, 'outage'],
      ['no-rewind', 'stuck'],
    ],
  ],
] as const)(
  'counts an outage to the cause of a stuck node only for lack of a standby (%s)',
  async ([lacks, expected]) => {
    const files = writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), CASES['rewind-without-hints']);
    const flawed = await planAudit(await readInput(files), {}, 'leader-diverged');
    const shown = { isDownForGood: true, downMs: 230_000, staysOut: true };
    const rejoin = {
      node: 'patroni1',
      means: 'none' as const,
      ms: null,
      evidence: [],
      ...(lacks && { lacksStandby: lacks }),
    };
    const endings = await endingsOf(flawed, () => ({ ...shown, other: { rejoin } }));
    const { findings } = conclude(flawed, drillOutcomes(flawed, endings), endings);
    expect(
      findings.map(({ cause, harm, others }) => [cause?.rule, harm.kind, ...others.map(({ kind }) => kind)]),
    ).toEqual(expected);
  },
);
