import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { buildInOrder } from './stages.js';

const DOCKERFILE = `
FROM debian AS base
FROM base AS etcd
FROM base AS patroni
FROM patroni AS patroni-pgbouncer
`;

async function orderOf(targets: string[]): Promise<string> {
  const seen: string[] = [];
  await buildInOrder(DOCKERFILE, targets, async (stage) => {
    seen.push(`+${stage}`);
    await nextTurn();
    seen.push(`-${stage}`);
  });
  return seen.join(' ');
}

it('builds a shared stage once, and then the images at the same time', async () => {
  expect(await orderOf(['etcd', 'patroni'])).toBe('+base -base +etcd +patroni -etcd -patroni');
});

it('builds an image before one that is made from it', async () => {
  expect(await orderOf(['patroni-pgbouncer', 'patroni'])).toBe(
    '+base -base +patroni -patroni +patroni-pgbouncer -patroni-pgbouncer',
  );
});

it('builds a single image in one go', async () => {
  expect(await orderOf(['patroni-pgbouncer'])).toBe('+patroni-pgbouncer -patroni-pgbouncer');
});
