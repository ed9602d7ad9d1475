import { availableParallelism } from 'node:os';
import { z } from 'zod';

const variables = z
  .object({
    PATRONI_CHAOS_SUITE: z.enum(['quick', 'audit', 'catalogue', 'release', 'groups', 'all']).default('all'),
    PATRONI_CHAOS_STACKS: z.coerce.number().int().positive().optional(),
  })
  .parse(process.env);

/** Which command runs: `npm test`, `test:audit`, `test:catalogue`, `test:release`, `test:groups` or `test:all`. */
export const SUITE = variables.PATRONI_CHAOS_SUITE;

/** The test files that run on real stacks beside the scenarios. All other files are in groups.ts. */
export const FILES_BY_SUITE = {
  quick: ['config-short'],
  audit: ['drill-short', 'audit-short'],
  catalogue: [],
  release: [
    'config-short',
    'drill-short',
    'audit-short',
    'commands',
    'unwritable-output',
    'merge',
    'bisect',
    'heal',
    'targets',
    'targets-alone',
    'laptop',
    'job-in-container',
    'exclusive',
    'library',
    'own-application',
    'services',
    'running-stack',
    'ordinary-login',
    'readme',
    'pack',
    // These protect the users' machines and clusters.
    'hosts-safety',
    'kube-safety',
    'ansible-safety',
    'cluster-state',
    'dead-route',
    'isolation',
    'proxy',
    'clean-up',
    'kill-9',
  ],
};

/** How many stacks run at a time. A stack under load takes half a core, and a bring-up takes two. */
export const STACKS =
  variables.PATRONI_CHAOS_STACKS ?? Math.min(SUITE === 'quick' || SUITE === 'audit' ? 2 : 6, availableParallelism());

/** `npm test` runs its scenarios on one stack, beside the README's example and the unit tests. */
export const CATALOGUE_STACKS = SUITE === 'quick' ? 1 : STACKS;

/** The items of a shard such as `2/3`: every third, from the second on. */
export function ofShard<T>(items: readonly T[], shard = process.env['PATRONI_CHAOS_SHARD'] ?? '1/1'): T[] {
  const [index = 0, count = 0] = shard.split('/').map(Number);
  if (!(index >= 1 && index <= count)) throw new Error(`expected a shard such as 1/3, got ${shard}`);
  return items.filter((_item, position) => position % count === index - 1);
}
