import { expect, it, vi } from 'vitest';
import { openPod } from '../../pods/open.js';
import { fakeKubectl } from '../../remote/testing/fake-kubectl.js';
import { patronisOf } from './read-pods.js';
import { readPatroni } from './read-node.js';

vi.mock('../../pods/open.js', { spy: true });
vi.mock('./read-node.js', { spy: true });

/** The scope that `orders` selects among pods, each of which is named after the scope of its Patroni. */
async function select(labels: Record<string, object>) {
  const items = Object.entries(labels).map(([name, own]) => ({ metadata: { name, labels: own } }));
  const { access } = await fakeKubectl({ pod: { items } });
  vi.mocked(openPod).mockImplementation((_access, pod) =>
    Promise.resolve({ name: pod.metadata.name, pod, programs: [{}] } as never),
  );
  vi.mocked(readPatroni).mockImplementation(({ name }) => Promise.resolve({ values: { scope: name } } as never));
  return (await patronisOf(access, 'orders')).scope;
}

const OF_CRUNCHY = { 'postgres-operator.crunchydata.com/cluster': 'orders' };

it("a name selects the scope with -ha only by Crunchy's label, and not by that of a team", async () => {
  await expect(select({ 'orders-ha': { team: 'orders' } })).rejects.toMatchObject({ code: 'NO_PATRONI' });
  await expect(select({ 'orders-ha': { team: 'orders' }, other: OF_CRUNCHY })).rejects.toThrow('got orders-ha, other');
  expect(await select({ 'orders-ha': OF_CRUNCHY })).toBe('orders-ha');
  expect(await select({ 'orders-ha': { team: 'orders' }, orders: { 'cluster-name': 'orders' } })).toBe('orders');
});
