import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { beginRun } from '../../judge/testing/parts.js';

function addStep(builder: HistoryBuilder, beganMs: number, last: object): HistoryBuilder {
  const known = {
    kind: 'step',
    action: 1,
    step: 0,
    name: 'sql',
    label: 'x',
    effect: 'change',
    unc: 0,
    src: 'step:sql',
  };
  return builder
    .add({ ...known, stage: 'began', t: beganMs })
    .add({ ...known, stage: 'ended', t: beganMs + 10, outcome: 'ok', ...last });
}

const undone = (atMs: number) => ({ stage: 'undone', t: atMs + 100, sinceMs: atMs });
const stopped = (atMs: number) => ({ t: atMs + 100, sinceMs: atMs });

/** A step begins at 5 s, and no write is acknowledged from 6 s until `backMs`. */
function judgeLock(backMs: number, last: object, rtoMs = 45_000) {
  const builder = beginRun()
    .acks({ from: 1010, to: 6000 })
    .fails({ from: 6000, to: backMs })
    .acks({ from: backMs, to: 40_000 })
    .phase('drain', 40_000);
  const written = scenario({ steps: [{ sql: 'x', undo: 'y' }] }, { leader: 'any', writeOutage: 'any' });
  const result = judge({ ...written, userOptions: { rtoMs } }, addStep(builder, 5000, last).events());
  const { verdict } = result.checks.find(({ name }) => name === 'write-outage');
  return { ...result, found: [result.outages[0].end, verdict] };
}

it.each([
  ['an undo after the cluster had time to act', 32_100, undone(32_000), 'endless', 'fail'],
  ['an earlier undo', 17_100, undone(17_000), 'healed', 'inconclusive'],
  ['a command that the heal or its timeout stops', 32_100, stopped(32_000), 'endless', 'fail'],
  ['a command that ends by itself', 32_100, { t: 32_000 }, undefined, 'pass'],
  ['an undo just after its end', 31_900, undone(32_000), undefined, 'pass'],
  ['the undo of a brief step', 14_100, undone(14_000), undefined, 'pass'],
])('an outage with %s', (_what, backMs, last, end, verdict) => {
  expect(judgeLock(backMs, last).found).toEqual([end, verdict]);
});

it('says that the end of a brief step has brought the writes back, and says so of no other outage', () => {
  expect(judgeLock(14_100, undone(14_000)).details).toContain('had ended the step, which lasted 9.00 s');
  expect(judgeLock(13_900, undone(14_000)).details ?? '').not.toContain('had ended');
});

it('an undo in the course of a usual failover leaves the outage its length', () => {
  const { outages } = judge(scenario(), addStep(leaderKill(), 2000, undone(AT.keyGone - 1000)).events());
  expect(outages.map(({ end }) => end)).toEqual([undefined]);
});

it.each([
  ['only waited for its turn in one heal', 14_000, undefined],
  ['was healed by a later step', 12_500, 'healed'],
])('gives an outage a length only if a brief fault %s', (_what, firstHealedMs, end) => {
  const kill = { fault: 'kill', target: 'all-dcs', step: 0 };
  const begin = { injecting: 5950, effective: 6000 };
  const builder = beginRun()
    .acks({ from: 1010, to: 6000 })
    .fails({ from: 6000, to: 18_000 })
    .acks({ from: 18_000, to: 40_000 })
    .fault({ ...kill, node: 'etcd1' }, { ...begin, healing: 11_000, healed: firstHealedMs + 3000 })
    .fault({ ...kill, node: 'etcd2', injection: 2 }, { ...begin, healing: 17_010, healed: 17_500 })
    .phase('drain', 40_000);
  const steps = [{ fault: 'kill', target: 'all-dcs', hold: '5s' }, { heal: 'all' }];
  const written = scenario({ steps }, { leader: 'any', writeOutage: 'any' });
  expect(judge({ ...written, userOptions: { rtoMs: 45_000 } }, builder.events()).outages[0].end).toBe(end);
});
