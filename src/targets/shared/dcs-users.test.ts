import { expect, it, onTestFinished } from 'vitest';
import { portOf, type StackNode } from '../../cluster/components/cluster.js';
import { FakeConsul } from '../../cluster/components/consul/testing/consul.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import { FakeZooKeeper } from '../../cluster/components/zookeeper/testing/zookeeper.js';
import { dcs as dcsState } from '../../cluster/state/kinds/dcs.js';
import { usersOfDcs } from '../compose/dcs-members.js';
import { findDcs } from '../ssh/dcs.js';

const CLUSTER = { scope: 'Billing_stg' };
const OWN = 'service/Billing_stg/';

function startConsul(facts: object, ...foreignKeys: string[]) {
  const consul = Object.assign(new FakeConsul(), facts);
  onTestFinished(() => consul.close());
  for (const key of [`${OWN}leader`, ...foreignKeys]) consul.put(key, 'db1');
  return consul.server('consul1');
}

/** Finds a Consul whose only server is on the one named host. */
function findOnHost(node: StackNode, section = {}, addresses = ['198.51.100.1', '192.0.2.1']) {
  const host = {
    ...{ name: 'db1', addresses, login: { serverAddress: addresses[0] } },
    programs: [{ name: 'consul', listens: [{ address: '127.0.0.1', port: 8500 }] }],
    remote: { exec: () => Promise.resolve({ exitCode: 0, stdout: JSON.stringify([`${addresses[1]}:8300`]) }) },
    reach: () => Promise.resolve(portOf(node, 'client')),
  };
  const values = { consul: { host: '127.0.0.1:8500', ...section } };
  return findDcs([host] as never, { host, program: { executable: 'python3' }, values } as never, CLUSTER);
}

function listConsents(dcsUsers: unknown, impact: object = { hitsDcs: true, disconnects: [] }) {
  return dcsState.stakes?.({ dcsUsers } as never, impact as never).map(({ consent }) => consent);
}

it.each([
  ['no ACLs, and only its own service', { services: ['consul', 'billing-stg'] }, [], []],
  ['no ACLs, and a neighbour', {}, ['service/crm/leader'], ['crm']],
  ['no ACLs, and a foreign service', { services: ['consul', 'web'] }, [], ['consul']],
  ['ACLs that silently hide a neighbour', { acls: { '': OWN } }, ['service/crm/leader'], ['consul']],
  ['ACLs that show a neighbour', { acls: { '': 'service/' } }, ['service/crm/leader', 'app/x'], ['crm', 'consul']],
])('asks the right consents for a Consul with %s', async (_case, facts, foreignKeys, consents) => {
  const node = await startConsul(facts, ...foreignKeys);
  expect(listConsents(await usersOfDcs([node], CLUSTER, []))).toEqual(consents);
  const { others, whyUnlisted } = await findOnHost(node);
  expect([...others, ...(whyUnlisted ? ['consul'] : [])]).toEqual(consents);
});

it.each([
  [undefined, ['crm']],
  ['/service/crm', ['zookeeper']],
  ['/', ['zookeeper']],
])('asks the right consents for a ZooKeeper with an ACL on %s', async (guarded, consents) => {
  const zookeeper = Object.assign(new FakeZooKeeper(), { guarded });
  onTestFinished(() => zookeeper.close());
  for (const key of [`/${OWN}leader`, '/service/crm/leader']) zookeeper.put(key, 'db1');
  expect(listConsents(await usersOfDcs([await zookeeper.server('zookeeper1')], CLUSTER, []))).toEqual(consents);
});

it("asks consent for a DCS in a member's container that has not let us in, and none for one in another", async () => {
  const consentsFor = async (...containers: string[][]) => {
    const running = containers.map((names) => ({ programs: names.map((name) => ({ name })) }));
    return listConsents(await usersOfDcs([], CLUSTER, running as never), { hitsDcs: false, disconnects: ['db1'] });
  };
  expect(await consentsFor(['patroni', 'etcd'])).toEqual(['etcd']);
  expect(await consentsFor(['patroni'], ['etcd'])).toEqual([]);
});

it("reads Consul with Patroni's token, which may not read the agent, and still finds its leader", async () => {
  const node = await startConsul({ acls: { secret: OWN } });
  expect(await findOnHost(node)).toMatchObject({
    members: [],
    whyNoMembers: expect.stringContaining('login') as string,
  });
  const findMember = async (addresses?: string[]) =>
    (await findOnHost(node, { token: 'secret' }, addresses)).members[0]?.node as StackNode;
  expect(await DCS.consul.leads(await findMember())).toBe(true);
  expect(await DCS.consul.leads(await findMember(['198.51.100.2', '192.0.2.2']))).toBe(false);
  expect(await DCS.consul.version(await findMember())).toBe('unknown');
});
