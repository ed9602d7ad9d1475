import { expect, it } from 'vitest';
import type { Facts } from '../measure/events/facts.js';
import { holdingsOf } from '../measure/routes/two-holders.js';
import { describeWay } from './way.js';

const route = { name: 'vip', router: 'address', write: '10.0.0.100:5000', read: '10.0.0.100:5001' };

function said(moves: [t: number, node: string, held: boolean][], containers: object[] = []): string | undefined {
  const vipMoves = moves.map(([t, node, held]) => ({ t, node, held, address: '10.0.0.100' }));
  const facts = { vipMoves, containers, phases: [{ phase: 'faults', t: 5000 }] } as unknown as Facts;
  return describeWay({ route, projectOptions: '--ssh db1', virtualIps: holdingsOf(facts) })[1];
}

it('says which host had the virtual IP when, also where one died with it', () => {
  expect(said([[300, 'db1', true]])).toContain('10.0.0.100 was on db1 throughout');
  const moves: Parameters<typeof said>[0] = [
    [300, 'db1', true],
    [9000, 'db2', true],
    [20_000, 'db2', false],
    [20_000, 'db1', true],
  ];
  expect(said(moves, [{ t: 6000, node: 'db1', action: 'die' }])?.match(/db\d.*?(?=, |\.$)/g)).toEqual([
    `db1 until 6.000 s`,
    `db2 from 9.000 s until 20.000 s`,
    `db1 from 20.000 s`,
  ]);
});

it('says nothing of a stack of our own', () => {
  expect(describeWay({ route })).toEqual([]);
});
