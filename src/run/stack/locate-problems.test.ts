import { expect, it } from 'vitest';
import { layoutSchema } from '../../cluster/topology/layout.js';
import { NoClusterError } from '../../targets/stack/no-cluster.js';
import { locateProblems } from './locate-problems.js';

it.for([
  ['ours', undefined, 3],
  ["the user's", [{ type: 'host', databases: ['all'], users: ['all'], method: 'password' }], 1],
] as const)('a pg_hba that is %s and refuses a replica has its exit code', async ([, hba, exitCode]) => {
  const problem = { node: 'patroni2', text: 'it may not replicate', setting: 'nodes.patroni1.postgres.hba' };
  const layout = layoutSchema.parse({ nodes: { patroni1: { postgres: { hba } } } });
  const error = new NoClusterError({ primaries: ['patroni1'], problems: [problem] });
  expect(await locateProblems(error, { layout, places: {} })).toMatchObject({ exitCode });
});
