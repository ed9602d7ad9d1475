import { expect, it } from 'vitest';
import type { StackNode } from '../components/cluster.js';
import type { DrillPods } from '../components/pods.js';
import { refOf } from '../remote/kube/kubectl.js';
import { findScenario } from '../scenario/find.js';
import { loadScenarioFile } from '../scenario/load.js';
import { scenarioSchema } from '../scenario/schema.js';
import { topologyOfProject } from '../topology/project.js';
import { describeProject } from '../user-compose/project.js';
import { planOnPods } from './plan.js';

const access = { namespace: 'staging', kubeconfig: '' };
const port = (container: number) => ({ host: '127.0.0.1', port: 1, container });

/** A scenario of the catalogue on three pods of a user's cluster, and what it would do to the first. */
async function plan(name: string, own: Partial<DrillPods> = {}, { isInit = false, failsafeMode = false } = {}) {
  const members = [0, 1, 2].map((number): StackNode => ({
    name: `orders-${number}`,
    role: 'patroni',
    ref: refOf(access, `orders-${number}`, 'postgres'),
    ip: `192.0.2.${number}`,
    ports: new Map([
      ['rest', port(8008)],
      ['postgres', port(5432)],
    ]),
    program: { name: 'patroni', argv: ['patroni'], dataDirectory: '/data', isInit },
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
  const client = { ref: refOf(access, 'load', 'client'), manifest: {} };
  const pods = {
    client,
    api: [{ address: '198.51.100.1', port: 443 }],
    clientPorts: [7432],
    toolsImage: 'tools',
    obstacles: {},
    ...own,
  };
  return { scenario, action: planOnPods(scenario, { nodes, pods, topology: topologyOfProject(project) })[0]?.action };
}

const LAB = { lab: { controlPlane: 'control', nodeOf: {} } };

it.each<[string, Partial<DrillPods>, string]>([
  ['leader-kill', {}, 'only in the lab'],
  ['etcd-quorum-loss', {}, 'only in the lab'],
  ['reinit', {}, 'deletes data'],
  ['leader-wiped', {}, 'deletes data'],
  ['patroni-kill-stays-down', {}, 'nothing keeps a process down'],
  ['patroni-kill', { obstacles: { kill: 'no supervisor' } }, 'no supervisor'],
  ['leader-restart', { obstacles: { deletion: 'no claim' } }, 'no claim'],
  ['leader-network-loss', { obstacles: { rules: 'forbidden' } }, 'forbidden'],
])('skips %s with %j', async (name, own, reason) => {
  await expect(plan(name, own)).rejects.toThrow(reason);
});

it.each(['patroni-kill', 'patroni-freeze'])('skips %s where Patroni is PID 1', async (name) => {
  await expect(plan(name, {}, { isInit: true })).rejects.toThrow('PID 1');
});

it('cuts a pod off from its peers, the API and the ports of its clients, or from the API alone', async () => {
  const alone = JSON.stringify((await plan('leader-network-loss')).action);
  for (const rule of ['saddr 192.0.2.1', 'daddr 192.0.2.2', 'daddr 198.51.100.1', 'dport 5432', 'dport 7432'])
    expect(alone).toContain(rule);
  const { action } = await plan('leader-etcd-cut');
  expect(action).toMatchObject({ cutFrom: [{ address: '198.51.100.1' }] });
  expect(JSON.stringify(action)).not.toMatch(/192\.0\.2|dport/);
});

it("gives no advice to rebuild Kubernetes' etcd, and expects the same leader only in failsafe mode", async () => {
  const { scenario } = await plan('etcd-quorum-loss', LAB);
  expect([scenario.act, scenario.expect.leader]).toEqual([undefined, 'any']);
  expect((await plan('etcd-quorum-loss-failsafe', LAB, { failsafeMode: true })).scenario.expect.leader).toBe('stays');
  expect((await plan('postmaster-kill')).scenario.expect.leader).toBe('stays');
});
