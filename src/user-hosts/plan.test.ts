import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { StackNode } from '../components/cluster.js';
import type { DrillHost } from '../components/host.js';
import { findScenario } from '../scenario/find.js';
import { loadScenarioFile } from '../scenario/load.js';
import { topologyOfProject } from '../topology/project.js';
import { describeProject } from '../user-compose/project.js';
import { otherUsers } from './dcs.js';
import { planOnHosts, requireFitOnHosts } from './plan.js';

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
  const topology = topologyOfProject(
    describeProject({ name: 'staging', file: '', options: '' }, { nodes, routes: {} }, access),
  );
  return { nodes, topology, drill: { hosts, dcsAddresses: ['192.0.2.9'], consent } };
}

const scenario = async (name: string) => (await loadScenarioFile(await findScenario(name))).scenario;
const plan = async (name: string, on = cluster()) => planOnHosts(await scenario(name), on);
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
    ['connections-used-up', 'is no fault'],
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
    expect(() => requireFitOnHosts(own, cluster(shared))).toThrow('it would also hit orders');
    expect(() => requireFitOnHosts(own, cluster(shared, { consent: ['staging', 'orders'] }))).not.toThrow();
  });

  it('are not asked about a fault of Patroni alone', async () => {
    expect((await plan('leader-stop', cluster(shared))).flatMap(({ hurts }) => hurts)).toEqual([]);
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
    expect(otherUsers([...ours, ...theirs], { scope: 'staging' })).toEqual(['db/staging', 'registry', 'staging2']);
  });
});
