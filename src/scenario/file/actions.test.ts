import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { requireCommandsAllowed } from './commands.js';
import { parseScenario, scenarioFrom } from './load.js';
import type { Scenario } from './schema.js';
import { ANY, issuesOf, killLeader } from './testing/issues.js';

async function read(steps: string): Promise<Scenario> {
  return (
    await parseScenario(`name: x\ntitle: X\nexpect: { leader: any, writeOutage: any }\nsteps: [${steps}]`, 'x.yaml')
  ).scenario;
}

it.each([
  ['{ sql: " " }', 'not empty'],
  ['{ sql: x, exec: y }', 'each is a step of its own'],
  ['{ sql: x, timout: 1s }', 'did you mean timeout?'],
  ['{ sql: x, timeout: 0s }', 'above 0'],
  ['{ sql: x, target: haproxy }', 'expected a Patroni node'],
  ['{ sql: x, expect: { sqlstate: 08006 } }', 'in quotes'],
  ['{ sql: x, expect: { output: true } }', 'in quotes'],
  ['{ sql: x, expect: { exitCode: 1 } }', 'sqlstate'],
  ['{ exec: [chmod, 0755, a] }', 'in quotes'],
  ['{ exec: x, target: host }', 'expected a target of topology'],
  ['{ exec: x, id: a }, { heal: a }', 'nothing to heal'],
  ['{ exec: x, id: a }, { fault: kill, target: leader, id: a }', 'no earlier step has'],
  ['{ fault: kill, target: patroni1 }, { exec: x, target: patroni1 }', 'which step 1 has stopped'],
  ['{ waitForLog: { matches: "(" } }', 'a regular expression'],
  ['{ surge: { sessions: 0 } }', 'at least 1'],
  ['{ surge: { sessions: 1 }, id: a }, { exec: x, target: { step: a } }', 'the id of an earlier'],
  ['{ configure: {} }', 'at least one'],
  ['{ configure: { ttl: 5 } }', '20'],
  ['{ configure: { loop_wait: 19 } }', 'ttl'],
  ['{ configure: { loop_wiat: 2 } }', 'did you mean loop_wait?'],
  ['{ configure: { max_connections: 50 } }', 'below configure.postgresql.parameters'],
  ['{ configure: { postgresql: { work_mem: 8MB } } }', 'below configure.postgresql.parameters'],
  ['{ configure: { nofailover: true } }', 'below configure.tags'],
  ['{ configure: { postgresql: { parameters: { port: 1 } } } }', 'Patroni ignores it'],
  ['{ configure: { ttl: 30 }, target: patroni1 }', 'expected no target'],
  ['{ configure: { tags: { nofailover: true } } }', 'the node that gets the tags'],
  ['{ configure: { tags: { no_failover: true } }, target: leader }', 'did you mean nofailover?'],
  ['{ configure: { tags: { nofailover: off } }, target: leader }', 'true or false'],
  ['{ configure: { synchronous_mode: on } }, { heal: all }, { sql: x, target: sync-standby }', 'synchronousMode'],
  ['{ fault: operation, operation: restart, target: leader, candidate: patroni2 }', 'a switchover or failover'],
  ['{ fault: operation, operation: switchover, target: leader, candidate: etcd1 }', 'a Patroni node'],
])('refuses %s', async (steps, message) => {
  await expect(read(steps)).rejects.toThrow(/^x\.yaml:4:\d+: /);
  await expect(read(steps)).rejects.toThrow(message);
});

it.each([
  '{ sql: x, expect: { sqlstate: 25006 }, undo: y, id: a }, { exec: [y], target: { step: a } }, { heal: a }',
  '{ exec: x, hold: until-failover }, { waitForLog: y, target: old-leader }',
  '{ surge: { sessions: 5 } }, { heal: all }',
  '{ configure: { ttl: 60 } }, { configure: { loop_wait: 19, failsafe_mode: null } }',
  '{ configure: { synchronous_mode: on } }, { fault: kill, target: sync-standby }',
])('takes %s, and the copy that a run writes of it', async (steps) => {
  const copy = stringify(await read(steps));
  expect(stringify((await parseScenario(copy, 'copy.yaml')).scenario)).toBe(copy);
});

it('keeps the text of any command', async () => {
  const texts = fc.string({ unit: fc.constantFrom('a', ' ', '\n', "'", '"', '$', '\\', '#', ':', 'é') });
  const keeps = fc.property(texts, async (text) => {
    const steps = [{ sql: `x${text}` }, { exec: ['x', text] }];
    expect((await scenarioFrom({ name: 'x', title: 'X', expect: ANY, steps })).scenario.steps).toMatchObject(steps);
  });
  await fc.assert(keeps, { seed: 1, numRuns: 30 });
});

it.each([
  [{}, { firstLeader: 'patroni9' }, 'stack.firstLeader: expected a Patroni node'],
  [{}, { firstLeader: 'patroni1', tags: { patroni1: { failover_priority: 0 } } }, 'whose tags forbid it'],
  [{ winner: 'etcd1' }, {}, 'expect.winner: expected a Patroni node'],
  [{ winner: 'patroni1', leader: 'changes' }, { firstLeader: 'patroni1' }, 'another node than the first leader'],
] as const)('refuses to expect %j of %j', (expected, stack, message) => {
  expect(issuesOf([killLeader], { ...ANY, ...expected }, stack)).toEqual([expect.stringContaining(message)]);
});

describe('--allow-commands', () => {
  it.each(['{ sql: x }', '{ exec: x }', '{ configure: { postgresql: { parameters: { archive_command: x } } } }'])(
    'is needed for %s on a project and on a worker, and nowhere else',
    async (step) => {
      const own = await read(step);
      const users = { ...own, stack: { ...own.stack, project: { name: 'shop' } } } as Scenario;
      expect(() => requireCommandsAllowed(own, undefined)).not.toThrow();
      expect(() => requireCommandsAllowed(own, false)).toThrow('only on a worker that was started with');
      expect(() => requireCommandsAllowed(users, undefined)).toThrow('on the project shop only with');
      expect(() => requireCommandsAllowed(users, true)).not.toThrow();
    },
  );

  it('is not needed for the other steps', async () => {
    const scenario = await read('{ configure: { ttl: 30 } }, { surge: { sessions: 1 } }, { waitForLog: x }');
    expect(() => requireCommandsAllowed(scenario, false)).not.toThrow();
  });
});
