import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import type { Host } from '../inspect/connect.js';
import type { Patroni } from '../inspect/patroni.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { describeProject } from '../find/describe.js';
import { otherUsers } from '../shared/dcs-users.js';
import { findDcs } from './dcs.js';
import { dryRunOf, formatDryRun } from '../shared/dry-run.js';
import type { DrillHost } from './hosts.js';
import type { FoundProject } from '../shared/target.js';
import { onHosts } from './effects.js';
import { planOf, requireConsentedPlan } from '../shared/plan.js';
import { IN_PROJECT } from '../compose/effects.js';

/** Three hosts with Patroni, etcd and HAProxy each. */
function cluster(change: Partial<DrillHost> = {}, { consent = ['staging'], text = 'patroni' } = {}) {
  const programs = [
    { name: 'patroni', argv: ['python3', text], unit: `${text}.service`, dataDirectory: `/${text}` },
    { name: 'etcd', argv: ['etcd'], unit: 'etcd.service' },
    { name: 'haproxy', argv: ['haproxy', '-sf', '7'], unit: 'haproxy.service' },
  ] as const;
  const hosts = [1, 2, 3].map((number): DrillHost => ({
    name: `db${number}`,
    ref: { via: 'ssh', id: `db${number}` },
    addresses: [`192.0.2.${number}`, '172.17.0.1', `2001:db8::${number}`],
    sshPort: 2222,
    programs,
    ports: [5432],
    notEnabled: [],
    others: { onHost: [], inDcs: [] },
    ...change,
  }));
  const nodes = hosts.flatMap(({ name, ref, programs }) =>
    programs.map((program): StackNode => ({
      name: program.name === 'patroni' ? name : `${name}-${program.name}`,
      role: program.name as StackNode['role'],
      ref,
      ip: '',
      ports: new Map(),
      program,
    })),
  );
  const access = { user: 'postgres', password: '', database: 'postgres', needsTls: false };
  const description = describeProject({ name: 'staging', file: '', options: '' }, { nodes, routes: {} }, access);
  return {
    nodes,
    description,
    target: onHosts({ hosts, dcsAddresses: ['192.0.2.9'] }, consent),
  };
}

const scenario = async (name: string) => (await loadScenarioFile(await findScenario(name))).scenario;
const plan = async (name: string, on = cluster()) => planOf(await scenario(name), on);
const DRILLS = [
  'leader-stop',
  'leader-kill',
  'leader-network-loss',
  'patroni-kill',
  'patroni-kill-stays-down',
  'patroni-freeze',
  'postmaster-kill',
  'etcd-quorum-loss',
  'leader-restart',
];

describe('with an enclosed Patroni', () => {
  const supervisor = {
    ...{ policy: 'a policy', start: 'box start', restart: 'box restart', hasStarted: 'box old' },
    ...{ stop: "box stop 'pg'", stopTitle: 'box stop', stopMs: 10_000, wasKilled: 'box killed' },
  };
  const controls = { title: 'the box', processes: 'box top', kill: 'box kill', supervisor, logs: [] };
  const enclosed = (isForwarded: boolean) => {
    const own = { ...controls, isForked: true, isForwarded, startsAtBoot: true };
    const etcd = { name: 'etcd', argv: ['etcd'], unit: 'etcd.service' } as const;
    return cluster({ programs: [{ name: 'patroni', argv: ['patroni'], controls: own }, etcd] });
  };

  it.each(DRILLS)('%s has valid scripts', async (name) => {
    const [{ action } = {}] = await plan(name, enclosed(true));
    const { inject, undo, left } = action ?? {};
    expect(inject).toContain('before');
    expect(spawnSync('sh', ['-n'], { input: [inject, undo, left].join('\n') }).status).toBe(0);
  });

  it('a cut drops what the host forwards to it, and only those packets prove it', async () => {
    const injected = async (isForwarded: boolean) =>
      (await plan('leader-network-loss', enclosed(isForwarded)))[0]?.action?.inject;
    expect(await injected(true)).toMatch(
      /hook forward[^}]*tcp dport 2222 return[^}]*saddr 192.0.2.2[^]*nft list chain \S+ \S+ forward/,
    );
    expect(await injected(false)).not.toMatch(/forward/i);
  });
});

describe('a plan for hosts', () => {
  it.each([
    ['leader-stop', 'db1', undefined],
    ['leader-kill', 'db1', true],
    ['leader-network-loss', 'db1', true],
    ['leader-restart', 'db1', true],
    ['etcd-quorum-loss', 'db1-etcd', undefined],
    ['haproxy-kill', 'db1-haproxy', undefined],
  ])('lets %s hit %s, and its whole host: %s', async (name, node, isWholeHost) => {
    const all = await plan(name);
    expect([all.length, all[0]?.node.name, all[0]?.action?.isWholeHost]).toEqual([3, node, isWholeHost]);
  });

  it.each([
    ['leader-wiped', 'wipe deletes data'],
    ['reinit', 'reinit deletes data'],
    ['packet-loss', 'needs containers'],
    ['leader-pause', 'could not thaw itself'],
    ['pause-mode-leader-kill', 'end the pause'],
    ['leader-etcd-cut', 'shares its host'],
    ['connections-used-up', 'is not a fault'],
  ])('skips %s: %s', async (name, reason) => {
    await expect(plan(name)).rejects.toMatchObject({ exitCode: 2, message: expect.stringContaining(reason) as string });
  });

  it('does nothing that a host could not undo by itself', async () => {
    const power = { off: 'off', on: 'on' };
    const notAtBoot = cluster({ notEnabled: ['patroni.service'], power });
    await expect(plan('leader-restart', notAtBoot)).rejects.toThrow('does not start patroni.service at boot');
    await expect(plan('leader-kill', notAtBoot)).rejects.toThrow('does not start patroni.service at boot');
    const withoutUnit = cluster({ programs: [{ name: 'patroni', argv: ['patroni'] }] });
    await expect(plan('patroni-kill', withoutUnit)).rejects.toThrow('no systemd service of its own');
  });

  it('cuts a host off from its peers and the DCS, but not from SSH or from its own addresses', async () => {
    const inject = (await plan('leader-network-loss'))[0]?.action?.inject ?? '';
    const dropped = [...inject.matchAll(/saddr (\S+) +counter drop/g)].map(([, address]) => address);
    expect(dropped).toEqual(['192.0.2.2', '2001:db8::2', '192.0.2.3', '2001:db8::3', '192.0.2.9']);
    expect(inject.indexOf('tcp dport 2222 return')).toBeGreaterThan(0);
    expect(inject.indexOf('tcp dport 2222 return')).toBeLessThan(inject.indexOf('counter drop'));
  });

  it.each(DRILLS)("keeps a host's text out of the shell in %s", async (name) => {
    const text = `a'"; echo $(echo INJ\`echo\`ECTED) \\ #`;
    const { inject = '', undo = '', left = '' } = (await plan(name, cluster({}, { text })))[0]?.action ?? {};
    for (const script of [inject, undo, left]) {
      expect(spawnSync('sh', ['-n', '-c', script], { encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
    }
    // With no program on the PATH, only the shell's own echo can run.
    const { stdout } = spawnSync('/bin/sh', ['-c', left], { encoding: 'utf8', env: { PATH: '/none' } });
    expect(stdout).not.toContain('INJECTED');
  });
});

describe('others in the same DCS', () => {
  const shared = { others: { onHost: [], inDcs: ['orders'] } };

  it.each(['etcd-quorum-loss', 'leader-kill', 'leader-network-loss'])('have to consent to %s', async (name) => {
    const own = await scenario(name);
    expect(() => requireConsentedPlan(own, cluster(shared))).toThrow('it would also hit orders');
    expect(() => requireConsentedPlan(own, cluster(shared, { consent: ['staging', 'orders'] }))).not.toThrow();
  });

  it('are not asked about a fault of Patroni alone', async () => {
    expect((await plan('leader-stop', cluster(shared))).flatMap(({ action }) => action?.hurts)).toEqual([]);
  });

  it('are named by their scope, or by the first part of their keys', () => {
    const ours = ['/service/staging/leader', '/service/staging/members/db1'];
    const theirs = [
      '/service/staging2/status',
      '/service/staging2/members/a',
      '/db/staging/config',
      '/registry/pods/x',
    ];
    expect(otherUsers(ours, { scope: 'staging' })).toEqual([]);
    expect(otherUsers([...ours, ...theirs], { scope: 'staging' })).toEqual(['db/staging', 'kubernetes', 'staging2']);
    const citus = ['/service/shards/0/leader', '/service/shards/1/members/a', '/service/15/leader', 'compact_rev_key'];
    expect(otherUsers(citus, { scope: 'staging' })).toEqual(['15', 'kubernetes', 'shards']);
  });
});

/** The programs of a host, each with these facts. */
function programsWith(facts: Partial<Record<RunningProgram['name'], Partial<RunningProgram>>>): RunningProgram[] {
  const names = new Set(['patroni', 'etcd', 'haproxy', ...Object.keys(facts)] as RunningProgram['name'][]);
  return [...names].map((name) => ({
    name,
    argv: [name],
    unit: `${name}.service`,
    dataDirectory: '/d',
    ...facts[name],
  }));
}

const dryRun = async (name: string, on: ReturnType<typeof cluster>): Promise<string> =>
  formatDryRun(dryRunOf([await scenario(name)], { ...on, scope: 'staging' } as unknown as FoundProject, []));

describe('a watchdog', () => {
  const programs = programsWith({ patroni: { watchdog: '/dev/watchdog' } });
  const STARVING = DRILLS.filter((name) => !['postmaster-kill', 'leader-restart'].includes(name));

  it.each([...STARVING, 'postmaster-freeze'])('makes %s a reboot, with its consent and its check', async (name) => {
    const own = await scenario(name);
    const shared = cluster({ programs, others: { onHost: ['orders'], inDcs: [] } });
    expect(() => requireConsentedPlan(own, shared)).toThrow(/would also hit orders.*a watchdog may reset db1/);
    const notAtBoot = cluster({ programs, notEnabled: ['etcd.service'] });
    expect(() => requireConsentedPlan(own, notAtBoot)).toThrow(
      /watchdog may reset db1.*not start etcd.service at boot/,
    );
    const printed = await dryRun(name, cluster({ programs }));
    expect(printed).toContain('# a watchdog may reset db1');
    expect(printed).not.toContain('kept its power');
  });

  it.each(['postmaster-kill', 'switchover', 'haproxy-kill'])('does not stand in the way of %s', async (name) => {
    const all = await plan(name, cluster({ programs, notEnabled: ['etcd.service'] }));
    expect(all.map(({ action }) => action?.resets ?? [])).toEqual([[], [], []]);
  });

  it("in a container is never starved, since it would reset the engine's machine", async () => {
    const { nodes, description } = cluster({ programs });
    const own = await scenario('patroni-freeze');
    expect(() => planOf(own, { nodes, description, target: IN_PROJECT })).toThrow("would reset the engine's machine");
  });
});

describe('units that stop with a program', () => {
  const programs = programsWith({ etcd: { dependants: ['patroni.service', 'app.service'] } });

  it.each(['etcd-quorum-loss', 'leader-kill'])('are started again after %s, and need consent', async (name) => {
    const [first] = await plan(name, cluster({ programs }));
    expect(first?.action?.hurts).toEqual(['app.service']);
    expect(first?.action?.undo).toMatch(/systemctl start .*patroni.service.* app.service/);
    expect(first?.action?.left).toContain('app.service');
    expect(await dryRun(name, cluster({ programs }))).toMatch(/app.service may stop with it[^]*staging,app.service/);
  });

  it.each(['etcd-quorum-loss', 'leader-kill'])('rule out %s if systemd would forget one', async (name) => {
    const fleeting = programsWith({ etcd: { dependants: ['app.service'], transientDependants: ['app.service'] } });
    await expect(plan(name, cluster({ programs: fleeting }))).rejects.toThrow(/transient unit app.service/);
  });

  it('are not awaited after a reboot, which starts only what is enabled', async () => {
    expect((await plan('leader-restart', cluster({ programs })))[0]?.action?.left).not.toContain('app.service');
  });
});

describe('a virtual IP', () => {
  const programs = programsWith({ keepalived: { virtualIps: ['192.0.2.1'] } });

  it.each([...DRILLS, 'switchover', 'haproxy-kill'])('is named in the plan of %s', async (name) => {
    expect(await dryRun(name, cluster({ programs }))).toContain('# keepalived may move the virtual IP 192.0.2.1');
  });

  it.each(['leader-network-loss', 'leader-kill'])('is given up before %s, and cut off too', async (name) => {
    const { inject = '', undo = '' } = (await plan(name, cluster({ programs })))[0]?.action ?? {};
    expect(inject).toMatch(/stop --no-block keepalived.service[^]*saddr 192.0.2.1 +counter drop[^]*ip address del/);
    expect(inject).not.toMatch(/kill .*keepalived/);
    expect(undo).toMatch(/nft delete[^]*systemctl start .*keepalived.service/);
    expect(spawnSync('sh', ['-n', '-c', inject]).status).toBe(0);
  });

  it.each([
    ['is not known', { programs: programsWith({ 'vip-manager': { virtualIps: [] } }) }],
    ['ssh reaches db1 at the virtual IP', { programs, sshAddress: '192.0.2.1' }],
    ['no systemd service', { programs: programsWith({ keepalived: { virtualIps: ['192.0.2.1'], unit: undefined } }) }],
  ])('forbids a cut: %s', async (reason, change) => {
    await expect(plan('leader-network-loss', cluster(change))).rejects.toThrow(reason);
  });

  it('forbids the heal of one cut while another is in force', async () => {
    const own = await scenario('leader-network-loss');
    const cut = (id: string) => ({ ...own.steps[0], id });
    const planWith = (...steps: object[]) => planOf({ ...own, steps } as typeof own, cluster({ programs }));
    expect(() => planWith(cut('a'), cut('b'), { heal: 'a' })).toThrow('step 3 could give a virtual IP to a host');
    expect(planWith(cut('a'), { heal: 'a' }, cut('b'), { heal: 'b' })).toHaveLength(6);
    expect(planWith(cut('a'), cut('b'), { heal: 'all' })).toHaveLength(6);
  });
});

it('waits for a stop as long as systemd may', async () => {
  const [first] = await plan('leader-stop', cluster({ programs: programsWith({ patroni: { stopMs: 240_000 } }) }));
  expect(first?.action).toMatchObject({ stopMs: 240_000, inject: expect.stringContaining('timeout 245 ') as string });
});

it('prints no power command', async () => {
  const power = { off: 'ipmitool -P hunter2 off', on: 'ipmitool -P hunter2 on' };
  const printed = await dryRun('leader-kill', cluster({ power }));
  expect(printed).toContain('your command of --power-off');
  expect(printed).not.toContain('hunter2');
});

it("counts each Patroni's proxy among the addresses of the DCS", async () => {
  const stdout = JSON.stringify({ members: [{ clientURLs: ['http://192.0.2.21:2379'] }] });
  const host = { addresses: [], remote: { exec: () => Promise.resolve({ exitCode: 0, stdout }) } } as unknown as Host;
  const behind = (etcd3: object) =>
    ({ host, program: { executable: 'python3' }, values: { etcd3 } }) as unknown as Patroni;
  const first = behind({ hosts: '192.0.2.30:2379', use_proxies: true });
  const found = await findDcs(
    [],
    first,
    { scope: 'staging' },
    { own: [first, behind({ proxy: 'http://192.0.2.31:2379' })], foreign: [] },
  );
  expect(found.addresses).toEqual(['192.0.2.21', '192.0.2.30', '192.0.2.31']);
});

it('names a forced failover as such in a dry run', async () => {
  expect(await dryRun('failover-api', cluster())).toContain('POST /failover: a forced failover');
  expect(await dryRun('switchover', cluster())).not.toContain('forced');
});
