import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { dcsInForce } from '../../run/config/effective.js';
import { assumedBeyondRto } from '../../verdict/hazards/promises.js';
import type { Warning } from '../../rules/rule.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { readInput, type Input, type InputOptions } from '../../deployment/input/input.js';
import { combineFixes } from '../patch/combine-fixes.js';
import { auditStatically, terminalOf } from '../testing/static-audit.js';
import { above, all, drop, replace, writeCluster, type Change, type Variation } from '../../rules/testing/sample.js';

const root = mkdtempSync(join(tmpdir(), 'bounds-'));
afterAll(() => rmSync(root, { recursive: true }));

function inputOf(variation: Variation, options: InputOptions = {}): Promise<Input> {
  return readInput({ ...writeCluster(mkdtempSync(join(root, 'case-')), variation), ...options });
}

async function warned(input: Input, rtoS: number): Promise<Warning[]> {
  return (await warningsOf(input, { rtoMs: rtoS * 1000 })).filter(({ isGuess }) => !isGuess);
}

function timers(ttl: number, loop: number, retry: number): Change {
  return replace(
    /ttl: 20\n.*\n.*retry_timeout: 9/g,
    `ttl: ${ttl}\n    loop_wait: ${loop}\n    retry_timeout: ${retry}`,
  );
}

const NOT_STRICT = drop('synchronous_mode_strict');
const checks = (options: string): Change => replace('inter 1s fall 3 rise 2', options);
const SLOW_FALL = all(NOT_STRICT, drop('timeout check'), checks('inter 10s fall 3 rise 1'));
const SLOW_LOOP = all(NOT_STRICT, timers(20, 10, 5), checks('inter 1s fall 3 rise 1'));
const LONG_SESSION = all(NOT_STRICT, timers(90, 5, 20), replace('etcd3:', 'zookeeper:'));

describe('slow-failover', () => {
  it.for<[string, Variation, number, string, Warning['rulesOut']]>([
    [
      'slow checks',
      { change: SLOW_FALL },
      40,
      'drop a silent server (inter 10 s, fall 3), the death of the leader costs an estimated 60 s',
      'rto',
    ],
    [
      'many checks',
      { change: all(NOT_STRICT, checks('inter 1s fall 30 rise 2')) },
      45,
      "60 s for HAProxy's checks",
      'rto',
    ],
    [
      'checks that timeout connect ends',
      { change: all(NOT_STRICT, checks('inter 10s fall 3 rise 1')) },
      38,
      "39 s for HAProxy's",
      'rto',
    ],
    ['a silent standby', { change: SLOW_LOOP }, 28, 'commits can wait 31 s for a silent synchronous standby', 'rto'],
    ['a long session in ZooKeeper', { change: LONG_SESSION }, 60, 'maxSessionTimeout allows the whole ttl', undefined],
    ['a session that ZooKeeper grants anyway', { change: LONG_SESSION }, 40, 'with ttl 90 s', 'rto'],
    [
      "etcd's shortest lease",
      { env: 'ETCD_HEARTBEAT_INTERVAL=5000\nETCD_ELECTION_TIMEOUT=50000\n' },
      45,
      'which the DCS raises to 75 s',
      'rto',
    ],
  ])('knows %s', async ([, variation, rtoS, says, rulesOut]) => {
    const warnings = await warned(await inputOf(variation), rtoS);
    expect(warnings.map(({ about }) => about)).toEqual(['slow-failover']);
    expect(warnings[0]?.text).toContain(says);
    expect(warnings[0]?.rulesOut).toBe(rulesOut);
  });

  it.for<[Change, number, string[]]>([
    [SLOW_FALL, 40, ['inter', 'fastinter']],
    [all(NOT_STRICT, checks('inter 1s fall 30 rise 2')), 45, ['fall']],
    [SLOW_LOOP, 28, ['loop_wait']],
  ])('has a fix that changes only what is too slow (%#)', async ([change, rtoS, changed]) => {
    const [input, objectives] = [await inputOf({ change }), { rtoMs: rtoS * 1000 }];
    const { edits } = await combineFixes(input, objectives, await warned(input, rtoS));
    const names = edits.map((edit) => (edit.of === 'proxy' ? edit.option : edit.of === 'dynamic' && edit.path[0]));
    expect(new Set(names)).toEqual(new Set(changed));
    expect((await warningsOf(input, objectives, edits)).filter(({ isGuess }) => !isGuess)).toEqual([]);
  });

  it.for([
    ['inter 20s downinter 1s', '69 s to drop'],
    ['inter 1s downinter 30s', '30 s to admit'],
  ])('names a further port for writes with %s', async ([pauses, takes]) => {
    const servers = [1, 2, 3].map((node) => `    server db${node} 192.0.2.1${node}:5432 check port 8008\n`).join('');
    const options = `default-server ${pauses} fall 3 rise 1 on-marked-down shutdown-sessions`;
    const port = `\nlisten batch\n    bind *:5436\n    option httpchk GET /primary\n    ${options}\n${servers}`;
    const warnings = await warned(await inputOf({ change: replace(/$/g, port, 'haproxy.cfg') }), 45);
    expect(warnings).toMatchObject([{ text: expect.stringContaining(`port 5436 take ${takes}`) as string }]);
  });
});

it.for<[string, Variation, number]>([
  ['a named standby', {}, 22_500],
  ['asynchronous replication', { change: drop('synchronous_mode') }, 0],
  ['a quorum with a spare', { change: replace('synchronous_mode: true', 'synchronous_mode: quorum') }, 0],
  [
    'a quorum without one',
    { change: all(replace('synchronous_mode: true', 'synchronous_mode: quorum'), drop('server db3')), nodes: 2 },
    22_500,
  ],
  ['a short wal_sender_timeout', { change: above('max_connections', 'wal_sender_timeout: 10s') }, 12_000],
])('bounds the wait for a silent standby with %s', async ([, variation, ms]) => {
  expect((await configurationOf(await inputOf(variation))).standbyLostMs).toBe(ms);
});

describe("a user's DCS", () => {
  it("leaves the RTO open, and says why, where the twin's grants less than the ttl", async () => {
    const result = await auditStatically({ change: LONG_SESSION, objectives: { rtoMs: 60_000 } });
    expect(terminalOf(result)).toContain('slow-failover');
    expect(result.objectives.find(({ name }) => name === 'rto')?.state).toBe('unknown');
    const configuration = await configurationOf(await inputOf({ change: LONG_SESSION }));
    expect(assumedBeyondRto(configuration, 60_000)).toContain('maxSessionTimeout');
    expect(assumedBeyondRto(configuration, 120_000)).toBeUndefined();
  });

  it("has Consul's default election, not that of our stack", async () => {
    const input = await inputOf({
      change: all(replace('etcd3:', 'consul:'), replace(/hosts: .*/g, 'host: 127.0.0.1:8500')),
    });
    const layout = { nodes: {}, ...input.stack.layout, sharedHosts: [['patroni1', 'dcs1']] };
    expect(await configurationOf({ ...input, stack: { ...input.stack, layout } })).toMatchObject({
      dcsLeaderMs: 20_000,
      assumed: { ms: 16_000, text: 'Consul has its default raft_multiplier of 5' },
    });
    expect(input.stack.changes?.map(({ why }) => why)).toContain(
      'assumed: Consul has its default raft_multiplier of 5',
    );
  });

  it("does not get the profile's election timeout", async () => {
    const { settings, topology } = await resolveStack({
      ...(await inputOf({})).stack,
      profile: 'production',
      settings: {},
    });
    expect(dcsInForce(settings, topology)).toEqual({ dcs: { electionMs: 5000 } });
    expect(dcsInForce(settings, topology, {})).toEqual({ dcs: { isUnread: true } });
  });
});

it.for([
  ['4.1.4', ['ignored-settings']],
  ['5.0.0', ['slow-failover']],
] as const)('knows whether Patroni %s reads primary_race_backoff', async ([patroni, rules]) => {
  const input = await inputOf({ change: all(NOT_STRICT, above('ttl', 'primary_race_backoff: 30')) });
  expect((await warned({ ...input, running: { patroni } }, 27)).map(({ about }) => about)).toEqual(rules);
});

it('says of two nodes that an RPO of 0 holds for one failure, and advises no strict mode', async () => {
  const warnings = await warningsOf(await inputOf({ change: all(NOT_STRICT, drop('server db3')), nodes: 2 }), {
    rpoMs: 0,
  });
  const warning = warnings.find(({ about }) => about === 'not-strict');
  expect([warning?.whyNoFix, warning?.fix]).toEqual([expect.stringContaining('Add a node'), undefined]);
});
