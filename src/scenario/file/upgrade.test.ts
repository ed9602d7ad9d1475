import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { scenarioFiles } from './files.js';
import { parseScenario } from './load.js';
import { parseStack } from './stack-file.js';
import { upgradeScenario, upgradeStack } from './upgrade.js';

const load = async (more: object) =>
  (await parseScenario(stringify({ name: 'old', expect: { leader: 'any', writeOutage: 'any' }, ...more }), 'a.yaml'))
    .scenario;

const kill = (target: unknown) => ({ fault: 'kill', target });

it.each<[object, object]>([
  [kill('etcd-leader'), kill('dcs-leader')],
  [kill(['leader', 'etcd-follower']), kill(['leader', 'dcs-follower'])],
  [kill('leader, etcd-majority'), kill(['leader', 'dcs-majority'])],
  [{ parallel: [kill('all-etcd'), kill('leader')] }, { parallel: [kill('all-dcs'), kill('leader')] }],
  [
    { fault: 'partition', target: 'leader', from: 'all-etcd' },
    { fault: 'partition', target: 'leader', from: 'all-dcs' },
  ],
  [
    { fault: 'memory', target: 'leader', megabytes: 256 },
    { fault: 'memory', target: 'leader', size: '256MB' },
  ],
  [
    { fault: 'bandwidth', target: 'leader', kilobytesPerSecond: 64 },
    { fault: 'bandwidth', target: 'leader', rate: '64kB/s' },
  ],
  [{ surge: { sessions: 5, walKilobytes: 8 } }, { surge: { sessions: 5, wal: '8kB' } }],
])('the stored step %j means %j', async (stored, today) => {
  expect(await load({ steps: [stored] })).toEqual(await load({ steps: [today] }));
});

const change = { at: 'a.cfg:1', was: 'x', why: 'left out' };

it.each<[object, object]>([
  [{ etcdQuotaMegabytes: 16 }, { etcdQuota: '16MB' }],
  [{ layout: { initdb: { walSegmentMegabytes: 4 } } }, { layout: { initdb: { walSegmentSize: '4MB' } } }],
  [{ changes: [change] }, { changes: [{ ...change, kind: 'equivalent' }] }],
  [{ changes: [{ ...change, replaces: 'dcs' }] }, { changes: [{ ...change, kind: 'changed', affects: 'dcs' }] }],
  [
    { changes: [{ ...change, kind: 'added', affects: 'way', replaces: 'way' }] },
    { changes: [{ ...change, kind: 'added', affects: 'way' }] },
  ],
])('the stored stack %j means %j, in its own file and in a scenario', async (stored, today) => {
  expect(await parseStack(stringify(stored), 'a.yaml')).toEqual(await parseStack(stringify(today), 'a.yaml'));
  expect(await load({ stack: stored })).toEqual(await load({ stack: today }));
});

it.each([
  [['own'], 5432],
  [['own', 'loopback'], 9],
])('a pooler beside a PostgreSQL that listens on %j asks the port %i', (listens, port) => {
  const pooler = (to: number) => ({
    program: 'pgbouncer',
    host: 'patroni1',
    file: `a = host=127.0.0.1 port=${to} x=1`,
  });
  const layout = { nodes: { patroni1: { postgres: { listens } } } };
  expect(upgradeStack({ layout, programs: [pooler(9)] })).toEqual({ layout, programs: [pooler(port)] });
});

it.each([2, 'many'])('refuses the former key with the value %j, at its line', async (megabytes) => {
  const steps = [{ fault: 'memory', target: 'leader', megabytes }];
  await expect(load({ steps })).rejects.toThrow(/^a.yaml:8:5: .*got megabytes/m);
});

it("leaves every built-in scenario as it is, since they have today's spellings", () => {
  const written = [...scenarioFiles().values()].map((file): unknown => parse(readFileSync(file, 'utf8')));
  expect(written.length).toBeGreaterThan(100);
  expect(written.map(upgradeScenario)).toEqual(written);
});

it('throws on no value, and changes nothing the second time', async () => {
  const key = fc.constantFrom(...'stack steps parallel target changes why replaces programs layout expect'.split(' '));
  const values = fc.anything({ key, values: [fc.constantFrom('all-etcd', 'way', 'assumed: x', 8, null)], maxDepth: 4 });
  await fc.assert(
    fc.property(values, (stored) => {
      const once = upgradeScenario(stored);
      expect(upgradeScenario(once)).toEqual(once);
    }),
    { seed: 1, numRuns: 500 },
  );
});

it.each<[object, object]>([
  [
    { takeover: true, oldLeaderReturns: true },
    { leader: 'fails-over', rejoin: 'eventually' },
  ],
  [
    { writesReturn: true, isRto: true },
    { beforeHeal: 'recovered', worstCase: true },
  ],
  [{ writesReturn: true, foretoldOutage: 'until-heal' }, { beforeHeal: 'up' }],
  [
    { writesReturn: 'any', hungSessions: 'any' },
    { beforeHeal: 'any', hungSessions: 'any' },
  ],
  [{ readersLeave: true, lagLimitBytes: 9 }, { readersLeave: { lagLimitBytes: 9 } }],
  [
    { rpo: '5s', excusedBugs: ['a'] },
    { lostWrites: '<= 5s', excusedBugs: ['a'] },
  ],
])('the stored drill %j means %j', async (drill, limits) => {
  const [steps, any] = [[kill('leader'), { heal: 'all' }], { leader: 'any', writeOutage: 'any' }];
  const today = await load({
    steps,
    isWorstCase: true,
    expect: { ...any, excusedBugs: [], ...limits },
  });
  expect(await load({ steps, expect: { ...any, drill } })).toEqual(today);
});

it('refuses a drill with an unknown key', async () => {
  const written = { leader: 'any', writeOutage: 'any', drill: { takover: true } };
  await expect(load({ expect: written })).rejects.toMatchObject({ code: 'SCENARIO_INVALID' });
});
