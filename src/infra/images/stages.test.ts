import { readFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { buildInOrder, forSuite, sliceForTarget, stageNames } from './stages.js';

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

it('needs Debian 11 only for its own suite and for Consul, whose stages come last', () => {
  const dockerfile = readFileSync(new URL('../../../compose/images/Dockerfile', import.meta.url), 'utf8');
  const stages = stageNames(dockerfile);
  const needing = (suite: string) =>
    stages.filter((stage) => sliceForTarget(forSuite(dockerfile, suite), stage).includes('RUN /opt/use-bullseye'));
  expect(needing('trixie')).toEqual(['bullseye', 'consul', 'patroni-consul']);
  expect(needing('trixie')).toEqual(stages.slice(-3));
  expect(needing('bullseye')).toEqual(stages);
});
