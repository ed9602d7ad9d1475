import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { DrillPods, PodMember } from './pods.js';
import { refOf } from '../../infra/remote/kube/kubectl.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { inForce } from '../../verdict/judge/testing/in-force.js';
import { describeProject } from '../find/describe.js';
import { planOf } from '../shared/plan.js';
import { onPods } from './effects.js';

const access = { namespace: 'staging', kubeconfig: '' };
const port = (container: number) => ({ host: '127.0.0.1', port: 1, container });

/** A scenario of the catalogue on three pods of a user's cluster, and what it would do to the first. */
async function plan(name: string, own: Partial<DrillPods> = {}, { failsafeMode = false, steps = [] as object[] } = {}) {
  const members = [0, 1, 2].map((number): StackNode => ({
    name: `orders-${number}`,
    role: 'patroni',
    ref: refOf(access, `orders-${number}`, 'postgres'),
    ip: `192.0.2.${number}`,
    ports: new Map([
      ['rest', port(8008)],
      ['postgres', port(5432)],
    ]),
    program: { name: 'patroni', argv: ['patroni'], dataDirectory: '/data' },
  }));
  const api: StackNode = {
    name: 'kubernetes',
    role: 'kubernetes',
    ref: { via: 'kube', id: 'api', access },
    ip: '',
    ports: new Map(),
  };
  const nodes = [...members, api];
  const login = { user: 'postgres', password: '', database: 'postgres', needsTls: false };
  const described = describeProject({ name: 'orders', file: '', options: '' }, { nodes, routes: {} }, login);
  const project = { ...described, hosts: [], namespace: 'staging' };
  const userStack = scenarioSchema.shape.stack.parse({ project, settings: { failsafeMode } });
  const { scenario } = await loadScenarioFile(await findScenario(name), { userStack });
  if (steps.length > 0) scenario.steps = scenarioSchema.shape.steps.parse(steps);
  const client = { ref: refOf(access, 'load', 'client'), manifest: {} };
  const pods = {
    client,
    api: [{ address: '198.51.100.1', port: 443 }],
    members: {},
    toolsImage: 'tools',
    obstacles: {},
    ...own,
  };
  return { scenario, action: planOf(scenario, { nodes, description: project, target: onPods(pods, []) })[0]?.action };
}

const withMember = (isLeader: boolean, own: Partial<PodMember>): Partial<DrillPods> => ({
  members: { 'orders-0': { isLeader, probes: { addresses: [], ports: [] }, ...own } },
});

const LAB = { lab: { controlPlane: 'control', nodeOf: {} } };

it.each<[string, Partial<DrillPods>, string]>([
  ['leader-kill', {}, 'only in the lab'],
  ['etcd-quorum-loss', {}, 'only in the lab'],
  ['reinit', {}, 'deletes data'],
  ['leader-wiped', {}, 'deletes data'],
  ['patroni-kill-stays-down', {}, 'nothing keeps a process down'],
  ['patroni-kill', { obstacles: { kill: 'no supervisor' } }, 'no supervisor'],
  ['patroni-freeze', { obstacles: { signal: 'no volume' } }, 'no volume'],
  ['leader-stop', withMember(true, { whyNotReplaced: 'pending' }), 'pending'],
  [
    'leader-kill',
    {
      ...withMember(true, { whyNotReplaced: 'pending' }),
      lab: { controlPlane: '', nodeOf: { 'orders-0': 'a', 'orders-1': 'b', 'orders-2': 'c' } },
    },
    'pending',
  ],
  ['leader-restart', withMember(true, { whyNotEvicted: 'budget' }), 'budget'],
  ['leader-restart', { obstacles: { deletion: 'no claim' } }, 'no claim'],
  ['leader-network-loss', { obstacles: { rules: 'forbidden' } }, 'forbidden'],
])('skips %s with %j', async (name, own, reason) => {
  await expect(plan(name, own)).rejects.toThrow(reason);
});

it.each<[object[], string]>([
  [[{ fault: 'pause', target: 'leader' }], 'can pause neither'],
  [[{ fault: 'process', target: 'leader', process: 'walwriter', signal: 'kill' }], 'no signal goes to walwriter'],
  [[{ fault: 'stop', target: 'kubernetes' }], 'not a pod of the cluster'],
  [[{ fault: 'stop', target: 'leader', hold: '1min' }], 'a deleted pod returns at once'],
])('refuses %j', async (steps, reason) => {
  await expect(plan('leader-stop', {}, { steps })).rejects.toThrow(reason);
});

it.each(['patroni-kill', 'patroni-freeze'])(
  '%s spares PID 1, and so hits the daemon that it has forked',
  async (name) => {
    expect(JSON.stringify((await plan(name)).action)).toContain('[ $f != /proc/1/cmdline ]');
  },
);

it('refuses a replacement only for a pod that the step can hit', async () => {
  const restart = (target: string) => ({ fault: 'restart', target });
  const evicts = async (own: Partial<DrillPods>, ...steps: object[]) =>
    (await plan('leader-restart', own, { steps })).action?.by;
  const guardedLeader = withMember(true, { whyNotEvicted: 'budget' });
  expect(await evicts(guardedLeader, restart('any-replica'), restart('any-replica'))).toBe('eviction');
  await expect(evicts(guardedLeader, restart('orders-0'))).rejects.toThrow('budget');
  expect((await plan('leader-stop', guardedLeader)).action?.by).toBe('deletion');
  const outdatedReplica = withMember(false, { whyNotReplaced: 'pending' });
  expect(await evicts(outdatedReplica, restart('leader'))).toBe('eviction');
  await expect(evicts(outdatedReplica, restart('leader'), restart('leader'))).rejects.toThrow('pending');
});

it('leaves a guard that starts a supervised Patroni again', async () => {
  const { action } = await plan('patroni-kill', withMember(true, { service: '/run/service/patroni' }));
  expect(action).toMatchObject({
    by: 'supervised-kill',
    scripts: { undo: expect.stringContaining('printf u 1<> /run/service/patroni/supervise/control') as string },
  });
});

it("cuts a pod off from everyone but the loopback and the kubelet's probes, or from the API alone", async () => {
  const probes = { addresses: ['203.0.113.1'], ports: [8008] };
  const { action: alone } = await plan('leader-network-loss', withMember(true, { probes }));
  const script = alone?.by === 'rules' ? alone.scripts.inject.replaceAll(/ +/g, ' ') : '';
  const chain = (...rules: string[]) =>
    `priority -10;\n ${rules.join('\n ')}\n meta l4proto 58 return\n counter drop\n}`;
  expect(script).toContain(chain('iif lo return', 'ip saddr 203.0.113.1 tcp dport 8008 return'));
  expect(script).toContain(chain('oif lo return', 'ip daddr 203.0.113.1 tcp sport 8008 return'));
  expect(script).toContain('-A chaos_0001_RUN_out -j DROP');
  const { action } = await plan('leader-etcd-cut');
  expect(action).toMatchObject({ cutFrom: [{ address: '198.51.100.1' }] });
  expect(JSON.stringify(action)).not.toMatch(/192\.0\.2|dport/);
});

it("gives no advice to rebuild Kubernetes' etcd, and expects the same leader only in failsafe mode", async () => {
  const { scenario } = await plan('etcd-quorum-loss', LAB);
  expect([scenario.act, inForce(scenario).expect.leader]).toEqual([undefined, 'any']);
  expect((await plan('etcd-quorum-loss-failsafe', LAB, { failsafeMode: true })).scenario.expect.leader).toBe('stays');
  expect((await plan('postmaster-kill')).scenario.expect.leader).toBe('stays');
});
