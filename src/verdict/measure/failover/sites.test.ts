import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import type { RunResult } from '../../explain/run-result.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';

const siteOf = (node: string): string => (node.endsWith('1') ? 'first-site' : 'second-site');
const verdictOf = ({ checks }: RunResult, check: string) => checks.find(({ name }) => name === check)?.verdict;

/** patroni1 and etcd1 are the first site, and patroni2 takes over by a promotion of the second. */
function judgeSites(builder: HistoryBuilder): RunResult {
  const second = { kind: 'site', unc: 0, src: 'etcd-watch', site: 'second-site', holder: 'patroni2' } as const;
  const placed = (event: HistoryEvent): HistoryEvent =>
    event.kind === 'run-start'
      ? { ...event, nodes: event.nodes.map((node) => ({ ...node, site: siteOf(node.name) })) }
      : event;
  builder.add({ ...second, t: 500, role: 'standby' }).add({ ...second, t: AT.keyTaken, role: 'primary' });
  const steps = [{ fault: 'kill' as const, target: 'leader' }];
  return judge(scenario({ steps }, { lostWrites: { sync: 0, async: 'bounded' } }), builder.events().map(placed));
}

it('gives the loss of a promotion in writes and seconds, and predicts no outage', () => {
  const { sitePromotions, details, timings } = judgeSites(leaderKill({ lost: 300 }));
  expect(sitePromotions).toEqual([{ site: 'second-site', atMs: AT.keyTaken, lostWrites: 300, lostMs: 3000 }]);
  expect(details).toMatch(/second site .* 3\.00 s \(300 writes\)/);
  expect(timings.writeOutagePredicted).toBeNull();
  expect(judgeSites(leaderKill()).sitePromotions).toMatchObject([{ lostWrites: 0, lostMs: 0 }]);
});

it('sets no bound on what the standby cluster had not received', () => {
  const config = { patroni: { ttlMs: 1000, maximumLagOnFailoverBytes: 0 } };
  expect(verdictOf(judgeSites(leaderKill({ lost: 300, config })), 'lost-writes')).toBe('pass');
});

it('holds synchronous mode to its promise, except for what the standby cluster had not received', () => {
  const lossy = { lost: 30, config: { patroni: { synchronousMode: true } } };
  expect(verdictOf(judgeSites(leaderKill(lossy)), 'lost-writes')).toBe('pass');
  const ledger = (builder: HistoryBuilder) => builder.acks({ from: 40_000, to: 40_100, lost: true });
  const split = judgeSites(leaderKill({ ...lossy, ledger }));
  expect([verdictOf(split, 'lost-writes'), verdictOf(split, 'routed-split-brain')]).toEqual(['fail', 'fail']);
  expect(split.sitePromotions).toMatchObject([{ lostWrites: 30, lostMs: 300 }]);
});

it.each([
  ['first-site', 'pass'],
  ['second-site', 'inconclusive'],
])('with the first DCS dead, no sight of that of %s is a %s', (site, verdict) => {
  const dead = { fault: 'kill', target: 'leader', node: 'etcd1', injection: 2 };
  const gap = { kind: 'gap', unc: 0, src: 'etcd-watch', observer: 'etcd-watch', reason: 'silent' } as const;
  const builder = leaderKill().fault(dead, { injecting: AT.killed, effective: AT.killed, healed: AT.healed });
  expect(verdictOf(judgeSites(builder.add({ ...gap, site, fromMs: AT.killed, t: AT.healed })), 'observation')).toBe(
    verdict,
  );
});

it.each([
  ['primary', 'pass'],
  ['standby', 'fail'],
] as const)('a write routed to the read-only leader of a returned %s site is a %s', (role, verdict) => {
  const refused = {
    kind: 'write',
    unc: 0,
    src: 'writer',
    outcome: 'rejected',
    stage: 'execute',
    code: '25006',
  } as const;
  const builder = leaderKill()
    .add({ kind: 'site', t: 500, unc: 0, src: 'etcd-watch', site: 'first-site', holder: 'patroni1', role })
    .add({ ...refused, node: 'patroni1', writer: 99, seq: 1, startMs: AT.drain - 20, t: AT.drain - 10 });
  expect(verdictOf(judgeSites(builder), 'misroutes')).toBe(verdict);
});
