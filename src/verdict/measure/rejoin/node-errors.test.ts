import { expect, it } from 'vitest';
import type { LogError } from '../../../history/log-error.js';
import { judge } from '../../judge/judge.js';
import { AT, frozenLeader, FROZEN_SCENARIO, leaderKill, scenario } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { replicaStop, stuckReplica } from '../../judge/testing/stuck-replica.js';

const UNTIL_END = [12, 17, 22, 27];

function addErrors(builder: HistoryBuilder, seconds: number[], error: Partial<LogError> = {}): HistoryBuilder {
  const usual = { kind: 'log-error', unc: 0, src: 'log', node: 'patroni3', program: 'postgresql', count: 2 } as const;
  for (const second of seconds)
    builder.add({ ...usual, t: second * 1000, lineNumber: second, message: 'no luck', ...error });
  return builder;
}

it('quotes the error of a node that does not stream, once, with count and place', () => {
  const events = addErrors(stuckReplica({ error: null }), UNTIL_END, { source: '/var/log/pg.log' }).events();
  const { cause, nodeErrors } = judge(replicaStop({ rejoin: {} }), events);
  expect(cause).toMatch(/^patroni3 [^“]* 8 times: “no luck” \(logs\/patroni3\.log:27, from \/var\/log\/pg\.log\)\.$/);
  expect(nodeErrors).toMatchObject([{ node: 'patroni3', failedTo: 'stream', message: 'no luck', count: 8, line: 27 }]);
  // It does not explain another expectation.
  expect(judge(replicaStop({ timeline: '+1' }), events).cause).not.toContain('“no luck”');
});

it.each([
  ['came before the fault too', () => addErrors(stuckReplica(), [3, ...UNTIL_END])],
  ['has stopped', () => addErrors(stuckReplica(), [11, 13, 15])],
  ['came once', () => addErrors(stuckReplica(), [29])],
  ['a healthy node logs too', () => addErrors(addErrors(stuckReplica(), UNTIL_END), UNTIL_END, { node: 'patroni2' })],
  ['the node got over', () => addErrors(stuckReplica({ backMs: 28_000 }), UNTIL_END)],
  [
    'answered our probe',
    () => addErrors(stuckReplica(), UNTIL_END).probes('patroni3', { from: 12_000, to: 12_001 }, { message: 'no luck' }),
  ],
])('quotes no error that %s', (_what, build) => {
  expect(judge(replicaStop(), build().events()).nodeErrors).toBeUndefined();
});

it('prefers what keeps Patroni from a rewind to the divergence, also if all standbys log it', () => {
  const builder = addErrors(stuckReplica({ error: 'timeline-forked' }), UNTIL_END, { tag: 'timeline-forked' });
  const message = 'Exception when working with leader: no password supplied';
  for (const node of ['patroni2', 'patroni3'])
    addErrors(builder, [3, ...UNTIL_END], { node, program: 'patroni', message });
  expect(judge(replicaStop(), builder.events()).nodeErrors).toMatchObject([{ node: 'patroni3', message }]);
});

it('does not say that a node took over which only took the leader key', () => {
  const rest = { from: AT.keyTaken, to: AT.drain };
  const builder = leaderKill()
    .without(({ kind, t }) => ['write', 'direct-write', 'log', 'probe', 'final-read'].includes(kind) && t >= rest.from)
    .fails(rest)
    .replica('patroni2', rest, 1);
  addErrors(builder, [31, 36, 41], { node: 'patroni2', message: 'could not connect to the primary server' });
  addErrors(builder, [31], { node: 'patroni2', program: 'command', count: 1 });
  builder
    .keyDelete(AT.drain + 10)
    .keyPut(AT.drain + 20, 'patroni2')
    .add({ kind: 'final-read', t: AT.finalRead, unc: 0, src: 'read', node: 'patroni2', ok: false });
  const { details, cause, failovers } = judge(scenario(), builder.events());
  expect(details).not.toContain('took over');
  expect(cause).toMatch(/^patroni2 .* not promoted\. .* once: “no luck”/);
  expect(failovers).toMatchObject([{ wasPromoted: false }, { wasPromoted: false }]);
});

it('tells a primary that was started without Patroni from one that was never stopped', () => {
  const builder = frozenLeader().add({
    kind: 'member',
    t: 10_500,
    unc: 0,
    src: 'rest',
    node: 'patroni1',
    reachable: false,
  });
  expect(checkOf('stale-writes', FROZEN_SCENARIO, builder).reason).toContain('it was not fenced');
  builder
    .log(10_400, 'patroni1', 'shutdown')
    .probes('patroni1', { from: 11_000, to: 11_001 }, { outcome: 'rejected', code: 'ECONNREFUSED' });
  expect(checkOf('stale-writes', FROZEN_SCENARIO, builder).reason).toContain(
    'started again on patroni1 while no Patroni',
  );
});

it('does not blame replication for writes that a second primary took', () => {
  const builder = frozenLeader((all) =>
    all.acks({ from: 35_000, to: 35_100, node: 'patroni1', timeline: 1, lost: true }),
  );
  expect(checkOf('lost-writes', scenario({}, { lostWrites: 0 }), builder).reason).toMatch(
    / the fault as a second primary, after/,
  );
});
