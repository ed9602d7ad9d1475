import { expect, it } from 'vitest';
import { history } from '../../verdict/judge/testing/history.js';
import { failedOver } from '../steps/conditions.js';
import { ClusterView } from './view.js';

/** patroni1 died at 10 s, and patroni2 has the leader key. */
function taken(members: number, promoted: boolean) {
  const builder = history()
    .start({ members })
    .config({ patroni: { synchronousModeStrict: true } })
    .keyPut(500, 'patroni1')
    .keyPut(30_000, 'patroni2');
  if (promoted) builder.primary('patroni2', { from: 31_000, to: 31_100 }, 2);
  const view = new ClusterView();
  builder.events().forEach(view.follow);
  return failedOver(view, 'patroni1', 10_000);
}

it('a failover is over with the first write of the new leader', () => {
  expect(taken(3, true)).toEqual({
    done: false,
    saw: 'patroni2 has the leader key, which has acknowledged no write yet',
  });
});

it('a failover is over with the promotion, if the new leader waits for the old one', () => {
  expect(taken(2, false).done).toBe(false);
  expect(taken(2, true)).toEqual({
    done: true,
    value: 'patroni2 is the leader, and takes no write before the old leader is back',
  });
});

it('a write counts as answered if the leader acknowledged it or a replica refused it', () => {
  const refused = { every: 10, code: '25006', stage: 'execute' } as const;
  const view = new ClusterView();
  history()
    .start()
    .fails({ ...refused, from: 100, to: 200, node: 'patroni2' })
    .keyPut(500, 'patroni1')
    .acks({ from: 1000, to: 1050 })
    .fails({ ...refused, from: 2000, to: 2030, node: 'patroni2' })
    .fails({ ...refused, from: 3000, to: 3100, node: 'patroni1' })
    .fails({ from: 4000, to: 4100 })
    .events()
    .forEach(view.follow);
  expect(view.answered).toBe(5 + 3);
});
