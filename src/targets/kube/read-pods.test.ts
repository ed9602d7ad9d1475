import { expect, it } from 'vitest';
import { membersNamed, type PodPatroni } from './members.js';

/** The scopes that `orders` selects among Patronis with these scopes and labels. */
function select(labelsOf: Record<string, object>) {
  const all = Object.entries(labelsOf).map(([scope, labels]) => ({
    values: { scope },
    host: { pod: { metadata: { labels } } },
  }));
  return membersNamed(all as unknown as PodPatroni[], 'orders').map(({ values }) => values['scope']);
}

const OF_CRUNCHY = { 'postgres-operator.crunchydata.com/cluster': 'orders' };

it("a name selects the scope with -ha only by Crunchy's label, and not by that of a team", () => {
  expect(select({ 'orders-ha': { team: 'orders' }, other: OF_CRUNCHY })).toEqual([]);
  expect(select({ 'orders-ha': OF_CRUNCHY })).toEqual(['orders-ha']);
  expect(select({ 'orders-ha': OF_CRUNCHY, orders: { 'cluster-name': 'orders' } })).toEqual(['orders']);
});
