import { assert, describe, expect, it } from 'vitest';
import { readCompose } from '../../cluster/topology/compose-services.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import type { Edit } from '../../cluster/source/edit.js';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../weigh/configuration.js';
import { forecastOf } from '../../audit/game-day/forecast.js';
import { planAudit } from '../../audit/plan/plan.js';
import { prepareDrill } from '../../audit/twin/drill-job.js';
import { program, sampleHosts } from '../testing/hosts.js';
import { expectFixed } from '../testing/make-fix.js';
import { all, drop, replace, type Change } from '../testing/sample.js';
import { listOpenParts } from '../weigh/untested.js';

const TOKEN = 'token-of-the-agent';
const SERVER = `server = true\nacl { tokens { agent = "${TOKEN}" } }\nperformance { raft_multiplier = 1 }\n`;

/** Three hosts, each with Patroni and Consul. */
interface Setup {
  hcl?: string;
  args?: string[];
  /** Patroni's section. */
  section?: string;
  /** The last part of each server's address. */
  servers?: number[];
  /** What Consul tells of its autopilot; by default it refuses. */
  autopilot?: object;
  change?: Change;
}

async function read({ hcl = SERVER, args = [], section = '', servers = [11, 12, 13], autopilot, change }: Setup) {
  const peers = JSON.stringify(servers.map((last) => `192.0.2.${last}:8300`));
  const ofAutopilot = autopilot ? `echo '${JSON.stringify(autopilot)}'` : 'echo Forbidden >&2; exit 1';
  const { hosts } = await sampleHosts({
    change: all(
      replace(/etcd3:\n.*/g, `consul:\n  host: 127.0.0.1:8500\n  ${section}`),
      change ?? drop('synchronous_mode'),
    ),
    files: {
      'consul.d/consul.hcl': hcl,
      'consul.d/consul.hcl.bak': 'server = false',
      'bin/python': `#!/bin/sh\ncase $4 in *autopilot*) ${ofAutopilot};; *) echo '${peers}';; esac`,
    },
    programs: (usual, _host, root) => [
      ...usual,
      program(root, 'consul', ['consul', 'agent', '-config-dir=consul.d', ...args], 8500),
    ],
  });
  const imported = await importWithDefaults({ hosts: await readHosts(hosts, {}) });
  return { stack: await parseImported(imported, {}), imported, running: imported.running };
}

const audit = async (setup: Setup, edits: readonly Edit[] = []) => warningsOf(await read(setup), {}, edits);
const findWarning = async (setup: Setup, rule: string) => (await audit(setup)).find(({ about }) => about === rule);

describe("Consul's timers", () => {
  it.each<[string, Setup, number, boolean]>([
    ['are read from the directory on its command line', {}, 4000, false],
    ['are its defaults where the files have none', { hcl: 'server = true' }, 20_000, false],
    ['are overruled by -hcl', { args: ['-hcl', 'performance { raft_multiplier = 2 }'] }, 8000, false],
    ['are assumed if a server is on no named host', { servers: [11, 12, 13, 14, 15] }, 20_000, true],
    ['are not taken from client agents', { hcl: SERVER.replace('true', 'false') }, 20_000, true],
    ['are assumed if a file is not understood', { hcl: `${SERVER}}` }, 20_000, true],
  ])('%s', async (_what, setup, dcsElectionMs, isAssumed) => {
    const input = await read(setup);
    expect(await configurationOf(input)).toMatchObject({ dcsElectionMs });
    expect(input.stack.changes?.some(({ was }) => was === "Consul's timers")).toBe(isAssumed);
    expect(JSON.stringify(input.stack)).not.toContain(TOKEN);
  });
});

it.each([
  ['blames the elections of servers on the nodes', [11, 12, 13], undefined],
  ['blames ttl where the servers have their own hosts', [21, 22, 23], { of: 'dynamic', path: ['ttl'] }],
])('a fix with quicker elections %s', async (_what, servers, cause) => {
  const change = all(
    drop('synchronous_mode'),
    replace(/ttl: \d+/g, 'ttl: 60'),
    replace(/retry_timeout: \d+/g, 'retry_timeout: 20'),
  );
  const warnings = await warningsOf(await read({ hcl: 'server = true', servers, change }), { rtoMs: 40_000 });
  const warning = warnings.find(({ about }) => about === 'slow-failover');
  expect(warning?.fix?.edits).toContainEqual(expect.objectContaining({ of: 'hand' }));
  expect(warning?.cause).toEqual(cause);
});

describe('autopilot', () => {
  const SHORT_TIMERS = all(
    drop('synchronous_mode'),
    replace(/loop_wait: \d+/g, 'loop_wait: 1'),
    replace(/retry_timeout: \d+/g, 'retry_timeout: 3'),
  );

  it.each<[string, Setup, string | undefined]>([
    ['can make two primaries where the agent is a server', {}, 'data-loss'],
    ['loses no write in synchronous mode', { change: all() }, 'advice'],
    ['comes too late for a leader that demotes itself within 4 s', { change: SHORT_TIMERS }, 'advice'],
    ['is harmless beside client agents', { servers: [21, 22, 23], hcl: '' }, undefined],
    ['is harmless without its clean-up', { hcl: `${SERVER}autopilot { cleanup_dead_servers = false }` }, undefined],
    ['removes one of three with a min_quorum of 2', { hcl: `${SERVER}autopilot { min_quorum = 2 }` }, 'data-loss'],
    ['removes none of two', { servers: [11, 12] }, undefined],
    ['is harmless if Consul says so', { autopilot: { CleanupDeadServers: true, MinQuorum: 3 } }, undefined],
    [
      'counts as Consul has it, whatever the files say',
      { hcl: `${SERVER}autopilot { min_quorum = 3 }`, autopilot: { CleanupDeadServers: true, MinQuorum: 0 } },
      'data-loss',
    ],
  ])('%s', async (_what, setup, severity) => {
    expect((await findWarning(setup, 'consul-autopilot'))?.severity).toBe(severity);
  });

  it("is the twin's too, whose Patroni asks the server on its host", async () => {
    const { topology } = await resolveStack((await read({})).stack);
    expect(JSON.stringify(readCompose(topology.composeFile).services['patroni2'])).toMatch(/host[\\":]+consul2:8500/);
  });

  it('has a fix', async () => {
    await expectFixed<Setup>({
      setup: {},
      audit,
      rule: 'consul-autopilot',
      steps: {
        "run `consul operator autopilot set-config -min-quorum=3`, and then add `autopilot { min_quorum = 3 }` to each server's configuration, which alone changes nothing in a running Consul":
          () => ({ hcl: `${SERVER}autopilot { min_quorum = 3 }` }),
      },
    });
  });
});

it('the loss of the server that the leader asks is predicted to move the primary role', async () => {
  const forecast = async (setup: Setup) => {
    const input = await read({ ...setup, change: drop('synchronous_mode|failsafe_mode') });
    const plan = await planAudit(input, {}, 'etcd-leader-loss');
    const [drill] = plan.drills;
    assert(drill);
    const { scenario } = await prepareDrill({ ...plan, drill }, {});
    return forecastOf(drill, scenario, input.stack, plan.standard);
  };
  expect(await forecast({})).toMatchObject({ canLoseWrites: true });
  expect(await forecast({ servers: [21, 22, 23] })).toMatchObject({ canLoseWrites: false });
});

it('a server on another host as the agent is a difference of the twin', async () => {
  const input = await read({ servers: [21, 22, 23], change: replace('127.0.0.1:8500', '192.0.2.21:8500') });
  expect(listOpenParts(input).map(({ name }) => name)).toContain('dcs-agent');
});

it('a health check of the session has a fix', async () => {
  await expectFixed<Setup>({
    setup: { section: 'checks: [serfHealth]' },
    audit,
    rule: 'consul-health-check',
    steps: {
      'set `checks: []` under consul on each node, and restart each Patroni in a paused cluster': () => ({
        section: 'checks: []',
      }),
    },
  });
});

describe("Consul's DNS", () => {
  const section = 'register_service: true';

  it.each([
    [section, ['way']],
    ['register_service: false', []],
  ])('with %s leaves untested: %j', async (line, parts) => {
    const setup = { section: line };
    expect([...new Set(listOpenParts(await read(setup)).map(({ affects }) => affects))]).toEqual(parts);
    expect(await findWarning(setup, 'consul-service')).toBeUndefined();
  });

  it('lacks the primary while a node leads that registers no service', async () => {
    const setup = { section, change: drop('register_service', 'db3.yml') };
    const { text, severity, fix, deadRoutes } = (await findWarning(setup, 'consul-service')) ?? {};
    expect(deadRoutes).toEqual([{ route: 'primary.shop.service.consul', leaders: ['db3'] }]);
    expect([severity, text]).toEqual(['no-failover', expect.stringMatching(/primary\.shop\.service\.consul .* db3/)]);
    expect((await audit(setup, fix?.edits)).map(({ about }) => about)).not.toContain('consul-service');
  });
});
