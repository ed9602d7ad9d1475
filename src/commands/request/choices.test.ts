import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
// Loaded on demand otherwise, within the first test's time.
import '../../deployment/input/read-config.js';
import { packageRoot } from '../../core/paths.js';
import { prepareJob, type FileJob } from '../../run/jobs/prepare.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import { parseScenario } from '../../scenario/file/load.js';
import { findScenario } from '../../scenario/file/find.js';
import { checkCampaign } from '../campaign/check-campaign.js';
import { formatSharedChoices } from '../campaign/report/command.js';
import { clusterScenario } from '../library/cluster-scenario.js';
import { resolveChoices } from './choices.js';
import { parseSet } from './set-option.js';
import type { StackOptions } from './parts.js';

const folder = mkdtempSync(join(tmpdir(), 'choices-'));

function write(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const PATRONI = `scope: orders
name: pg1
restapi: { listen: 0.0.0.0:8008 }
etcd3: { hosts: 192.0.2.1:2379 }
bootstrap:
  dcs: { ttl: 40, loop_wait: 5, retry_timeout: 8 }
postgresql: { listen: 0.0.0.0:5432, data_dir: /data }
`;
const patroni = write('cluster/patroni.yml', PATRONI);
const stackFile = write('stack.yaml', 'settings: { ttl: 40, loop_wait: 5, retry_timeout: 8 }\n');

const prepare = async (options: StackOptions, name = 'leader-kill') =>
  prepareJob(name, { ...(await resolveChoices(options)), out: folder, seed: 1 });

describe('a configuration without a proxy', () => {
  const service = { app: './serve', appUrl: 'http://127.0.0.1:8000/' };
  const findRoute = ({ scenario, topology }: FileJob) => (scenario.stack.routes ?? Object.keys(topology.routes))[0];

  it.each<[StackOptions, string]>([
    [{}, 'libpq'],
    [service, 'haproxy'],
    [{ routes: 'haproxy' }, 'haproxy'],
    [{ ...service, routes: 'libpq' }, 'libpq'],
  ])('with %o takes the route %s', async (options, route) => {
    const job = await prepare({ config: [patroni], ...options });
    expect([findRoute(job), hasAddedProxy(job.scenario.stack)]).toEqual([route, route === 'haproxy']);
  });

  it('gives a test of the library one host, unless it asks for the list', async () => {
    expect(hasAddedProxy((await clusterScenario({ config: patroni })).scenario.stack)).toBe(true);
    expect(hasAddedProxy((await clusterScenario({ config: patroni, routes: 'libpq' })).scenario.stack)).toBe(false);
  });

  it("adds no second proxy to the user's own", async () => {
    const { scenario } = await prepare({ config: [join(packageRoot(), 'compose/examples/audit')], ...service });
    expect(hasAddedProxy(scenario.stack)).toBe(false);
  });
});

describe('--config', () => {
  it.each<StackOptions>([
    { config: [patroni] },
    { config: [join(folder, 'cluster')] },
    { config: [stackFile] },
    { stack: patroni },
    { set: [`config=${patroni}`] },
  ])('takes %o', async (options) => {
    expect((await prepare(options)).settings).toMatchObject({ ttl: 40, loopWait: 5, retryTimeout: 8 });
  });

  it('is in the command that repeats the run, with the settings and the limits', async () => {
    const job = await prepare({ config: [patroni], set: ['ttl=25'], rtoMs: 30_000, rpoMs: 0 });
    expect(job.settings).toMatchObject({ ttl: 25, loopWait: 5 });
    expect(job.reproduce).toContain(`run leader-kill --config ${patroni} --set ttl=25 --rto 30s --rpo 0 --suite`);
  });

  it('takes the facts of the answers in its folder, as import does', async () => {
    write('answered/patroni.yml', PATRONI);
    write('answered/audit-answers.yaml', '--nodes: 2\n');
    const { topology } = await prepare({ config: [join(folder, 'answered')] });
    expect(topology.services.filter(({ role }) => role === 'patroni')).toHaveLength(2);
  });

  it.each([
    ['typo.yaml', 'topology: haproxy\nsettings: { ttl: soon }\n', /typo.yaml:2:18: /],
    ['scenario.yaml', 'name: a\nsteps: []\nexpect: {}\n', /got a scenario/],
    ['broken.yml', PATRONI.replace('ttl: 40', 'ttl: ${TTL}'), /broken.yml:6:\d+: /],
  ])('refuses %s for what is wrong with it', async (name, text, message) => {
    await expect(prepare({ config: [write(name, text)] })).rejects.toThrow(message);
  });

  it('lets --replication win over the files', async () => {
    expect((await prepare({ config: [patroni], replication: 'sync' })).settings.synchronousMode).toBe(true);
  });
});

describe('--set', () => {
  it('reads any spelling and any separator', async () => {
    const name = fc.constantFrom('loop_wait', 'loopWait', 'loop-wait');
    const check = fc.property(
      name,
      fc.integer({ min: 1, max: 9 }),
      fc.constantFrom('', 's'),
      fc.constantFrom(',', ', ', ' '),
      (written, seconds, unit, comma) => {
        const found = parseSet([`${written}=${seconds}${unit}${comma}ttl=40`]).dimensions.map((one) => [
          one.name,
          one.values,
        ]);
        expect(found).toEqual([
          ['loopWait', [seconds]],
          ['ttl', [40]],
        ]);
      },
    );
    await fc.assert(check, { seed: 1, numRuns: 30 });
  });

  it.each<[string, object, string]>([
    ['use_pg_rewind=false', { patroni: { postgresql: { use_pg_rewind: false } } }, 'use_pg_rewind=off'],
    ['postgresql.use_slots=no', { patroni: { postgresql: { use_slots: false } } }, 'use_slots=off'],
    ['checkTimeline=on', { patroni: { check_timeline: true } }, 'check_timeline=on'],
    ['member_slots_ttl=2min', { patroni: { member_slots_ttl: 120 } }, 'member_slots_ttl=120'],
    ['postgresql.parameters.work_mem=8MB', { postgresql: { work_mem: '8MB' } }, 'postgresql.parameters.work_mem=8MB'],
  ])('takes %s', async (pair, stack, recorded) => {
    const { scenario, reproduce } = await prepare({ set: [`loop_wait=1,${pair}`] });
    expect(scenario.stack).toMatchObject({ ...stack, settings: { loopWait: 1 } });
    expect(reproduce).toContain(`--set ${recorded}`);
  });

  it.each(['%t [%p]: user=%u,db=%d ', '%m app=%a', 'env PGHOST=db1 archive %p'])('keeps the text %j whole', (value) => {
    const pair = `postgresql.parameters.log_line_prefix=${value}`;
    for (const items of [[pair, 'ttl=40'], [`${pair},ttl=40`], [`ttl=40,${pair}`]])
      expect(parseSet(items)).toMatchObject({ further: [{ value }], dimensions: [{ name: 'ttl', values: [40] }] });
  });

  it("wins over a node's own file", async () => {
    const config = [write('own/patroni.yml', PATRONI.replace('data_dir', 'use_pg_rewind: true, data_dir'))];
    const findRule = async (set: string[]) => {
      const { stack, filesSay } = (await prepare({ config, set }, 'leader-network-loss')).scenario;
      return [
        JSON.stringify(stack).includes('"use_pg_rewind":true'),
        filesSay.warnings.find(({ rule }) => rule === 'no-rewind'),
      ];
    };
    expect(await findRule([])).toEqual([true, undefined]);
    expect(await findRule(['use_pg_rewind=off'])).toMatchObject([
      false,
      { lines: ['--set use_pg_rewind=off'], fix: { set: ['use_pg_rewind=on'] } },
    ]);
  });

  it('shows the rules a parameter of PostgreSQL', async () => {
    const listRules = async (set: string[]) =>
      (await prepare({ config: [patroni], set })).scenario.filesSay.untested.map(({ detail }) => detail).join();
    expect(await listRules([])).not.toMatch(/fsync/i);
    expect(await listRules(['postgresql.parameters.fsync=off'])).toMatch(/fsync/i);
  });

  it.each<[StackOptions, RegExp]>([
    [{ set: ['use_pg_rewind=maybe'] }, /expected on or off, got maybe/],
    [{ set: ['slots.orders.type=physical'] }, /other settings go under stack.patroni/],
    [{ set: ['use_pg_rewnd=on'] }, /did you mean use_pg_rewind/],
    [{ set: ['member_slots_ttl=long'] }, /expected whole seconds/],
    [{ set: ['use_slots=on,postgresql.use_slots=off'] }, /each setting once/],
    [{ set: ['postgresql.parameters.port=1'] }, /^--set: .*Patroni ignores it/],
    [{ set: ['ttl'] }, /one setting with one value/],
    [{ set: ['ttl=20,30'] }, /one setting with one value/],
    [{ set: ['tll=20'] }, /did you mean ttl/],
    [{ set: ['postgresql.parameters.work_mem=8MB,tll=20'] }, /did you mean ttl/],
    [{ set: ['ttl=20', 'ttl=30'] }, /each setting once/],
    [{ set: ['ttl=20'], config: [patroni] }, /^--set: expected loop_wait \+ 2 × retry_timeout ≤ ttl/],
    [{ set: ['topology=consull'] }, /^expected a topology .*did you mean consul/],
    [{ set: ['profile=fast'], profile: 'production' }, /got both/],
    [{ set: ['topology=consul'], config: [patroni] }, /got both/],
  ])('refuses %o', async (options, message) => {
    await expect(prepare(options)).rejects.toThrow(message);
  });

  it('fits a built-in scenario to the setting', async () => {
    const { scenario } = await prepare({ set: ['failsafe_mode=Yes'] }, 'etcd-quorum-loss');
    expect(scenario.departures?.map(({ kind }) => kind)).toEqual(['leader', 'pause']);
  });
});

it('a campaign and the library take the same options', async () => {
  const userOptions = { config: [patroni], set: ['ttl=25'], rtoMs: 30_000, rpoMs: 0 };
  const recorded = { ...userOptions, hasReleasesOfFiles: true };
  const { campaign, cells } = await checkCampaign('leader-kill', {
    ...userOptions,
    matrix: ['loop_wait=2,4'],
    out: folder,
    json: false,
  });
  expect(cells.map(({ settings, scenario }) => [settings.ttl, settings.loopWait, scenario.userOptions])).toEqual([
    [25, 2, recorded],
    [25, 4, recorded],
  ]);
  expect(formatSharedChoices(campaign)).toContain(`--config ${patroni} --set ttl=25 --rto 30s --rpo 0`);
  const { scenario } = await clusterScenario({ config: patroni, set: { ttl: 25 }, rto: '30s', rpo: 0 });
  expect([scenario.stack.settings.ttl, scenario.userOptions]).toEqual([25, recorded]);
});

describe("Patroni's spelling in a scenario", () => {
  const parse = (settings: string) =>
    parseScenario(`name: a\nstack:\n  settings: { ${settings} }\nexpect: { leader: any, writeOutage: any }`, 'a.yaml');

  it('gives the same settings as ours', async () => {
    const { scenario } = await parse('loop_wait: 5, synchronous_mode: on, failsafe_mode: on');
    expect(scenario.stack.settings).toEqual({ loopWait: 5, synchronousMode: true, failsafeMode: true });
  });

  it.each(['loopWait: 4, loop_wait: 5', 'ttl: 20,     loop_wait: 50'])('refuses %s at its place', async (settings) => {
    await expect(parse(settings)).rejects.toThrow(/^a.yaml:3:39: /);
  });
});

it('a missing scenario file is not taken for a mistyped name', async () => {
  const file = write('slo.yaml', '');
  await expect(findScenario(join(folder, 'slo.yml'))).rejects.toThrow(`there is no such file; did you mean ${file}?`);
});
