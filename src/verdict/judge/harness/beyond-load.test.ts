import { describe, expect, it } from 'vitest';
import type { LogError } from '../../../history/log-error.js';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { judge } from '../judge.js';
import { replicasOnReadWrite, scenario, steady, STEADY_SCENARIO } from '../testing/cases.js';
import { checkOf } from '../testing/check-of.js';
import { history, type HistoryBuilder } from '../testing/history.js';
import { paused } from '../testing/red-histories.js';
import { replicaStop, stuckReplica } from '../testing/stuck-replica.js';

it.each<[Partial<LogError>, string]>([
  [{ program: 'command', message: 'pg_basebackup: error: could not create directory "x": File exists' }, 'fail'],
  [{ message: 'could not map anonymous shared memory: Cannot allocate memory' }, 'fail'],
  [{ message: 'could not connect to the primary server: password authentication failed for user "r"' }, 'fail'],
  [{ message: 'could not connect to the primary server: timeout expired' }, 'inconclusive'],
  [{ message: 'could not connect to the primary server: the database system is starting up' }, 'inconclusive'],
  [{ message: 'could not start WAL streaming: replication slot "p3" is active for PID 7' }, 'inconclusive'],
  [{ program: 'patroni', message: 'Error communicating with DCS', tag: 'dcs-error' }, 'inconclusive'],
])('on a busy machine, a node that stays out with %j is: %s', (error, verdict) => {
  const builder = stuckReplica({ error: null }).machine({ from: 5_000, to: 30_000 });
  const usual = { kind: 'log-error', unc: 0, src: 'log', node: 'patroni3', program: 'postgresql', count: 1 } as const;
  for (const t of [12_000, 17_000, 22_000, 27_000]) builder.add({ ...usual, t, lineNumber: 1, message: '', ...error });
  expect(judge(replicaStop({ rejoin: {} }), builder.events()).verdict).toBe(verdict);
});

describe('a leader whose port is blocked from 5 s to 35 s, on a busy machine', () => {
  const all = { from: 1_000, to: 40_000 };
  const member = { kind: 'member', unc: 0, src: 'patroni-rest', node: 'patroni1' } as const;
  const blocked = (fault = 'partition') =>
    history()
      .start()
      .config()
      .phase('steady', 1_000)
      .keyPut(500, 'patroni1')
      .add({ ...member, t: 600, reachable: true, role: 'primary', state: 'running' })
      .acks({ from: 1_010, to: 5_000 })
      .fault({ fault, target: 'leader', node: 'patroni1' }, { effective: 5_000, healing: 35_000, healed: 35_100 })
      .fails({ from: 5_010, to: 35_200, code: 'CLOSED' })
      .acks({ from: 35_200, to: 40_000 })
      .primary('patroni1', all, 1)
      .loopDelay(all)
      .machine(all)
      .phase('drain', 40_000)
      .phase('tear-down', 41_000);
  const expecting = (step: object = { fault: 'partition', ports: [5432] }) =>
    scenario({ steps: [{ ...step, target: 'leader' }] as ScenarioInput['steps'] }, { writeOutage: '< 20s' });

  it.each<[string, (builder: HistoryBuilder) => HistoryBuilder, string, string]>([
    ['kept renewing its key', (builder) => builder, 'fail', 'fail'],
    ['missed the last poll', (builder) => builder.add({ ...member, t: 34_000, reachable: false }), 'fail', 'fail'],
    ['was dropped by the proxy', (builder) => builder.server(7_000, 'patroni1', false), 'fail', 'inconclusive'],
    [
      'was silent, so that its key may just have been slow to expire',
      (builder) => builder.add({ ...member, t: 6_000, reachable: false }),
      'inconclusive',
      'inconclusive',
    ],
    [
      'was silent, and logged that it renewed its key',
      (builder) =>
        builder
          .add({ ...member, t: 6_000, reachable: false })
          .log(34_000, 'patroni1', 'holdup', 'INFO: updated leader lock during starting primary after failure'),
      'fail',
      'fail',
    ],
    [
      'lost its key and took it again',
      (builder) => builder.keyDelete(25_000).keyPut(26_000, 'patroni1'),
      'inconclusive',
      'inconclusive',
    ],
    [
      'got no answer from a successor',
      (builder) => builder.log(6_000, 'patroni1', 'holdup', 'INFO: Member patroni2 is not reachable'),
      'inconclusive',
      'inconclusive',
    ],
  ])('%s', (_what, change, ...verdicts) => {
    const found = ['leader', 'write-outage'].map((name) => checkOf(name, expecting(), change(blocked())).verdict);
    expect(found).toEqual(verdicts);
  });

  it('is excused if it was asked for a switchover, which load can spoil', () => {
    const asked = expecting({ fault: 'operation', operation: 'switchover' });
    expect(checkOf('leader', asked, blocked('operation')).verdict).toBe('inconclusive');
  });
});

it('fails a run that had proven its harm when the machine broke it off', () => {
  const aborted = { kind: 'aborted', t: 19_000, unc: 0, src: 'runner', reason: 'inconclusive' } as const;
  const events = replicasOnReadWrite()
    .add({ ...aborted, code: 'BASELINE_NOT_REACHED', message: 'too slow' })
    .events();
  const { verdict, cause } = judge(STEADY_SCENARIO, events);
  expect([verdict, cause]).toEqual(['fail', expect.stringContaining('write sessions to read-only nodes')]);
});

it('blames a pause in the writes on the machine if no core was idle, not on the measurement', () => {
  const { checks } = judge(STEADY_SCENARIO, steady(paused).machine({ from: 14_000, to: 16_000 }).events());
  expect(checks[0]).toMatchObject({
    explainedByMachine: true,
    reason: expect.stringMatching(/waited for a core/) as string,
  });
  expect(checks.at(-1)?.reason).toBe('the machine was busy for a moment, which may explain write-outage');
});
