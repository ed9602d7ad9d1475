import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readHoldupLine } from '../../../history/holdup-lines.js';
import { judge } from '../../judge/judge.js';
import type { RunResult } from '../../explain/run-result.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import { history, type HistoryBuilder } from '../../judge/testing/history.js';
import { tellRun } from '../../judge/testing/tell-run.js';
import { analyse } from '../../checks/analyse.js';

const END = 60_000;
const NOT_HEALTHIEST = 'INFO: following a different leader because i am not the healthiest node';
const LAGS = 'INFO: My wal position exceeds maximum replication lag';
const SEEN = { unc: 5, src: 'test' };

/** The leader is killed, its key expires, and no node takes it. */
function leaderless(): HistoryBuilder {
  return history()
    .start()
    .config()
    .phase('steady', AT.steady)
    .keyPut(500, 'patroni1')
    .acks({ from: AT.steady + 10, to: AT.killed })
    .fault({ fault: 'kill', target: 'leader', node: 'patroni1' }, { injecting: AT.killed - 50, effective: AT.killed })
    .fails({ from: AT.killed + 5, to: END })
    .keyDelete(AT.keyGone)
    .phase('drain', END)
    .phase('tear-down', END + 1000);
}

/** The nodes log these lines in one cycle. */
function saying(builder: HistoryBuilder, nodes: string[], lines: string[], ms = END - 2000): HistoryBuilder {
  for (const node of nodes) for (const [index, line] of lines.entries()) builder.log(ms + index, node, 'holdup', line);
  return builder;
}

const judged = (builder: HistoryBuilder): RunResult => judge(scenario(), builder.events());
const kindsOf = (builder: HistoryBuilder): string[] =>
  analyse(scenario(), builder.events()).holdups.map(({ node, kind }) => `${node} ${kind}`);

describe('where no node takes over', () => {
  it.each([
    [[LAGS, NOT_HEALTHIEST], 'exceeded the allowed lag (maximum_lag_on_failover)'],
    [['INFO: My timeline 1 is behind last known cluster timeline 2', NOT_HEALTHIEST], 'did not pass check_timeline'],
    [['INFO: following a different leader because I am not allowed to promote'], 'had the tag nofailover'],
    [['WARNING: Watchdog device is not usable', NOT_HEALTHIEST], 'had no usable watchdog'],
    [['WARNING: Primary (patroni1) is still alive', NOT_HEALTHIEST], 'still saw a primary on patroni1'],
    [['INFO: Wal position of patroni1 is ahead of my wal position', NOT_HEALTHIEST], 'had less WAL than patroni1'],
    [['INFO: Promotion cancelled because the pre-promote script failed'], 'failed in the pre_promote script'],
    [['INFO: PAUSE: no action. I am (patroni2)'], 'did nothing in pause mode'],
    [['INFO: failed to start postgres', 'INFO: Still starting up as a standby.'], 'failed to start PostgreSQL'],
  ])('%j is the cause', (lines, predicate) => {
    const { cause } = judged(saying(leaderless(), ['patroni2', 'patroni3'], lines));
    expect(cause).toContain(`No node took over from patroni1: patroni2 and patroni3 ${predicate}`);
  });

  it('only the last cycle of a node counts', () => {
    const earlier = saying(leaderless(), ['patroni2'], [LAGS], 31_000);
    expect(kindsOf(saying(earlier, ['patroni2'], [NOT_HEALTHIEST]))).toEqual(['patroni2 not-healthiest']);
  });

  it.each([
    ['{"leader":"patroni1","quorum":0,"sync_standby":"patroni3"}', 'not-synchronous'],
    ['{"leader":"patroni1","quorum":0,"sync_standby":"patroni2,patroni3"}', 'not-healthiest'],
    ['{"leader":"patroni1","quorum":1,"sync_standby":"patroni3,patroni4"}', 'not-healthiest'],
    ['{}', 'not-healthiest'],
  ])('with the key sync at %s a replica is %s', (value, kind) => {
    const builder = leaderless().add({ kind: 'dcs-key', ...SEEN, t: 600, key: 'sync', op: 'put', value });
    expect(kindsOf(saying(builder, ['patroni2'], [NOT_HEALTHIEST]))).toEqual([`patroni2 ${kind}`]);
  });

  it('a Patroni that does not answer is silent, unless it logs', () => {
    const builder = leaderless();
    for (const node of ['patroni1', 'patroni2'])
      builder.add({ kind: 'member', ...SEEN, t: AT.killed + 500, node, reachable: false });
    expect(kindsOf(saying(builder, ['patroni2'], [LAGS]))).toEqual(['patroni1 silent', 'patroni2 lag']);
  });

  it('writes count as lost only if every data directory is empty', () => {
    const wiped = (nodes: string[]): RunResult =>
      judged(saying(leaderless(), nodes, ['INFO: waiting for leader to bootstrap']));
    expect(tellRun(wiped(['patroni2', 'patroni3']))).toContain('Whether writes were lost is unknown');
    const { writes, checks } = wiped(['patroni1', 'patroni2', 'patroni3']);
    expect([writes.lost, checks.find(({ name }) => name === 'lost-writes')?.verdict]).toEqual([899, 'fail']);
  });
});

describe('where the leader stays', () => {
  const BACK = 24_000;
  /** Its PostgreSQL is down from the fault until BACK. */
  const stays = (): HistoryBuilder =>
    leaderless()
      .without((event) => event.t > AT.killed && (event.kind === 'leader-key' || event.kind === 'write'))
      .fails({ from: AT.killed + 5, to: BACK + 1000 })
      .acks({ from: BACK + 1000, to: END, timeline: 2 })
      .primary('patroni1', { from: AT.steady, to: AT.killed }, 1)
      .probes('patroni1', { from: AT.killed, to: BACK }, { outcome: 'rejected', code: 'ECONNREFUSED' })
      .primary('patroni1', { from: BACK, to: END }, 2);

  it('its own lines tell why no replica could take over', () => {
    const lines = ['patroni2', 'patroni3'].map((name) => `INFO: Member ${name} exceeds maximum replication lag`);
    const recovers = 'INFO: doing crash recovery in a single user mode';
    const { cause, checks } = judged(saying(stays(), ['patroni1'], [...lines, recovers], AT.killed + 900));
    const why = 'patroni2 and patroni3 exceeded the allowed lag (maximum_lag_on_failover)';
    expect(cause).toContain(`${why}.`);
    expect(checks.find(({ name }) => name === 'write-outage')?.reason).toContain(why);
  });

  it('a key that it takes again was not taken by a replica', () => {
    const builder = stays()
      .keyDelete(AT.killed + 1000)
      .keyPut(BACK - 500, 'patroni1')
      .server(BACK + 500, 'patroni1', true);
    for (const node of ['patroni1', 'patroni2', 'patroni3']) {
      builder.add({ kind: 'member', ...SEEN, t: AT.killed + 1000, node, reachable: false });
      builder.add({ kind: 'member', ...SEEN, t: AT.killed + 13_000, node, reachable: true });
    }
    const { cause, timings } = judged(builder);
    expect(cause).toContain('no Patroni answered for 12.0 s.');
    expect(timings.dominant?.sentence).toContain(
      'until the old leader, patroni1, took its key again: no Patroni answered for 12.0 s.',
    );
  });
});

it('the loser of a usual election is no cause', () => {
  const lost = ['INFO: Wal position of patroni2 is ahead of my wal position', NOT_HEALTHIEST];
  expect(kindsOf(saying(leaderKill(), ['patroni3'], lost, AT.keyGone + 100))).toEqual([]);
});

it('nothing is a cause while the leader serves', () => {
  const builder = leaderless()
    .without(({ kind, t }) => kind === 'leader-key' && t > AT.killed)
    .primary('patroni1', { from: AT.steady, to: END }, 1);
  expect(kindsOf(saying(builder, ['patroni2'], ['INFO: Still starting up as a standby.']))).toEqual([]);
});

it("a leader's line is about the member that it names, in any format of the log", () => {
  const formats = fc.constantFrom(
    (text: string) => `2026-01-01 00:00:00,000 INFO: ${text}`,
    (text: string) => JSON.stringify({ levelname: 'INFO', message: text }),
  );
  const property = fc.property(fc.stringMatching(/^[\w.-]{1,20}$/), formats, (name, format) => {
    const read = (text: string): unknown => readHoldupLine(format(text));
    expect(read(`Member ${name} exceeds maximum replication lag`)).toEqual({ kind: 'lag', about: name });
    expect(read(`${name} has equally tolerable WAL position and priority 2`)).toEqual({
      kind: 'priority',
      other: name,
    });
    expect(read(`PAUSE: no action. I am (${name}), the leader with the lock`)).toBeNull();
  });
  fc.assert(property, { seed: 1, numRuns: 50 });
});
