import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { Campaign } from '../../../../../src/commands/campaign/campaign.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import {
  BILLING,
  kubeDrill,
  kubeLabUp,
  membersOf,
  ORDERS,
  startOn,
  statesOf,
  WHOLE,
  type TestLab,
} from '../../../support/kube.js';
import { labDown } from '../../../support/lab.js';
import { withReducedLoad } from '../../../support/reduced-load.js';

let lab: TestLab;
beforeAll(async () => {
  lab = await kubeLabUp('pods');
}, 1_500_000);
afterAll(() => labDown('pods'));

/** Also finds a pod of the load that was left. */
const whole = (cluster: string) =>
  expect.poll(() => statesOf(lab, cluster), { timeout: 120_000, interval: 2000 }).toEqual(WHOLE);
const failed = ({ checks }: RunResult) => checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);

it('follows the pod of a deleted leader to its new address, twice', async () => {
  const before = await membersOf(lab, ORDERS);
  const args = ['campaign', withReducedLoad('leader-stop'), '--runs', '2', '--allow-faults', 'orders', '--json'];
  const { stdout, stderr } = await startOn(lab, ORDERS, args);
  const rounds = (JSON.parse(stdout) as Campaign).cells[0]?.rounds;
  expect(
    rounds?.map(({ verdict }) => verdict),
    stderr,
  ).toEqual(['pass', 'pass']);
  await whole(ORDERS);
  const leader = before.find(({ state }) => state === WHOLE[0]);
  expect((await membersOf(lab, ORDERS)).map(({ ip }) => ip)).not.toContain(leader?.ip);
});

it.each([
  ['leader-network-loss', ORDERS, 'packets stopped'],
  ['patroni-kill', ORDERS, 'gone'],
  ['etcd-quorum-loss', ORDERS, 'the API answers no read'],
  ['etcd-quorum-loss', BILLING, 'the API answers no read'],
  ['leader-restart', BILLING, 'the eviction of its pod'],
  ['postmaster-kill', BILLING, 'gone'],
  ['switchover', BILLING, 'switched over'],
  ['leader-kill', BILLING, 'its node is killed'],
  ['leader-kill', ORDERS, 'its node is killed'],
])('%s passes on %s', async (name, cluster, proof) => {
  // The death of a node, or an outage of the API, also hits the other cluster.
  await Promise.all([whole(ORDERS), whole(BILLING)]);
  const { verdict, cause, faults } = await kubeDrill(lab, cluster, name);
  expect([verdict, cause]).toEqual(['pass', null]);
  expect(JSON.stringify(faults)).toContain(proof);
});

it('expects PostgreSQL to end with a Patroni that is the main process of its container', async () => {
  await whole(BILLING);
  const result = await kubeDrill(lab, BILLING, 'patroni-kill');
  expect([result.verdict, result.cause]).toEqual(['pass', null]);
  expect(result.leader.timelineAfter).toBeGreaterThan(result.leader.timelineBefore ?? Infinity);
  expect(result.adapted?.map(({ why }) => why).join()).toContain('Patroni is the main process of the container');
});

it('finds the second primary of a frozen Patroni, also behind the Service', async () => {
  await whole(ORDERS);
  const result = await kubeDrill(lab, ORDERS, 'planted/frozen-patroni');
  expect(result.verdict).toBe('fail');
  expect(failed(result)).toEqual(expect.arrayContaining(['stale-writes', 'routed-split-brain']));
});

it('finds that a leader without the API keeps its label, and gets writes that it refuses', async () => {
  await whole(ORDERS);
  const file = join(lab.kubeconfig, '..', 'long-api-cut.yaml');
  const steps = [{ fault: 'partition', target: 'leader', from: 'all-dcs', hold: 'until-failover' }, { wait: '10s' }];
  const expected = { leader: 'changes', writeOutage: 'any', lostWrites: '>= 0' };
  writeFileSync(file, stringify({ name: 'long-api-cut', steps, expect: expected }));
  const result = await kubeDrill(lab, ORDERS, file);
  expect(failed(result)).toEqual(['misroutes']);
  await whole(ORDERS);
});
