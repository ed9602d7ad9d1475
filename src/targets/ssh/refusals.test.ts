import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Cleanup } from '../../core/cleanup.js';
import { OWN_LINE } from '../../core/command-failure.js';
import { IN_PROJECT } from '../compose/effects.js';
import { RENEW_EVERY_MS } from '../scripts/guard.js';
import { planOf } from '../shared/plan.js';
import { findOnHosts } from './find.js';
import type { DrillHost } from './hosts.js';
import { leaseHosts } from './lease.js';
import { chooseScope, requireAllOf } from '../find/members.js';
import { buildScenario, buildStaging, serveStaging } from './testing/staging.js';

const signal = (process: string, sent: string) => ({ fault: 'process', target: 'leader', process, signal: sent });
const patroni = { name: 'patroni', argv: ['patroni'], unit: 'patroni.service' };
const withPrograms = (...programs: object[]) => ({ host: { programs } as Partial<DrillHost> });
const CUT = { fault: 'partition', target: 'leader' };

describe('a plan', () => {
  it.each<[string, object, Parameters<typeof buildStaging>[0]]>([
    ['would change its files', signal('postmaster', 'keep-down'), {}],
    ['no signal goes to walwriter', signal('walwriter', 'kill'), {}],
    ['names no data_dir', signal('postmaster', 'kill'), withPrograms(patroni)],
    ['process of db1-etcd was not found', { fault: 'stop', target: 'db1-etcd' }, withPrograms(patroni)],
    ['addresses of the DCS are not known', CUT, { dcsAddresses: [] }],
    [
      'virtual IP on two hosts',
      signal('keepalived', 'kill'),
      withPrograms(patroni, { name: 'keepalived', argv: [], unit: 'k.service', virtualIps: ['192.0.2.100'] }),
    ],
    ['needs containers', { fault: 'commit-answer-lost', target: 'leader' }, {}],
  ])('is refused on hosts: %s', (reason, step, shape) => {
    expect(() => planOf(buildScenario([step]), buildStaging(shape))).toThrow(reason);
  });

  it.each([{ clients: 'all' }, { stack: { data: '1GB' } }])('is refused on hosts with %j', (more) => {
    expect(() => planOf(buildScenario([], more), buildStaging())).toThrow('need Docker');
  });

  it('keeps no proxy down in a container without systemd', () => {
    const project = { ...buildStaging(), target: IN_PROJECT };
    expect(() => planOf(buildScenario([signal('haproxy', 'keep-down')]), project)).toThrow('no systemd service');
  });
});

describe('hosts', () => {
  it('are refused while another run has locked one, before anything else is asked', async () => {
    const exec = (_argv: string[], { onOutput }: { onOutput: (text: string) => void }) => {
      onOutput('other-run\n');
      return Promise.resolve({ exitCode: 0, stdout: 'other-run\n', stderr: '' });
    };
    const hosts = [{ name: 'db1', ref: { via: 'none', id: 'db1' }, remote: { exec }, programs: [] }];
    const finding = findOnHosts({ map: [], consent: ['staging'] } as never, () => Promise.resolve(hosts as never));
    await expect(finding).rejects.toMatchObject({ code: 'PROJECT_IN_USE' });
  });

  it('are taken in the order of their addresses, and all freed if one cannot be taken', async () => {
    const calls: string[] = [];
    const remoteOf = ({ id }: { id: string }) => ({
      state: () => Promise.resolve({ is: 'up' }),
      exec: ([, , script = '']: string[]) => {
        const what = script.includes('mkdir') ? 'take' : script.includes('release') ? 'free' : undefined;
        if (what) calls.push(`${what} ${id}`);
        return Promise.resolve({ exitCode: what === 'take' && id === 'db2' ? 1 : 0, stdout: '', stderr: '' });
      },
    });
    const hosts = [3, 1, 2].map((n) => ({ name: `db${n}`, ref: { id: `db${n}` }, addresses: [`192.0.2.${n}`] }));
    const cleanup = new Cleanup();
    const context = {
      remotes: { remoteOf },
      runId: 'run',
      cleanup,
      journal: { open: () => 1, close: () => undefined },
    };
    await expect(leaseHosts(hosts as never, context as never)).rejects.toMatchObject({ code: 'PROJECT_IN_USE' });
    await cleanup.close();
    expect(calls).toEqual(['take db1', 'take db2', 'free db2', 'free db1']);
  });

  it.each([
    ['its lease ran out, and it has undone its faults', 1],
    ['another run has it: other', 1],
    ['its guard does not start', 0],
  ])('that answer a renewal with "%s" end the run %i times', async (said, times) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const exec = vi.fn().mockResolvedValue({ exitCode: 1, stdout: '', stderr: OWN_LINE + said });
    exec.mockResolvedValueOnce({ exitCode: 0, stdout: '', stderr: '' });
    const remotes = { remoteOf: () => ({ exec, state: () => Promise.resolve({ is: 'up' }) }) };
    const context = { remotes, runId: 'run', cleanup: new Cleanup(), journal: { open: () => 1 }, crash: vi.fn() };
    await leaseHosts([{ name: 'db1', ref: {}, addresses: [] }] as never, context as never);
    await vi.advanceTimersByTimeAsync(RENEW_EVERY_MS);
    expect([exec.mock.calls.length, context.crash.mock.calls.length]).toEqual([2, times]);
  });

  it('with two clusters need the name of one', () => {
    const patronis = ['staging', 'orders'].map((scope) => ({ values: { scope } })) as never;
    expect(() => chooseScope(patronis, ['other'])).toThrow('got several: staging, orders');
    expect(chooseScope(patronis, ['orders', 'staging'])).toBe('orders');
  });
});

describe('the members on them', () => {
  async function require(count: number, cluster: object = {}, values: object = {}) {
    const nodes = buildStaging({ ports: await serveStaging(cluster) }).nodes.filter(({ role }) => role === 'patroni');
    return requireAllOf('staging', nodes.slice(0, count).map((node) => ({ node, values })) as never);
  }

  it('must all be named', async () => {
    await expect(require(2)).rejects.toMatchObject({ code: 'MEMBER_NOT_NAMED' });
    await expect(require(3)).resolves.toBeUndefined();
  });

  it('must not be paused, a standby cluster, or of Citus', async () => {
    await expect(require(3, { pause: true })).rejects.toMatchObject({ code: 'CLUSTER_PAUSED' });
    const members = ['standby_leader', 'replica'].map((role, n) => ({ name: `db${n + 1}`, role, state: 'running' }));
    await expect(require(2, { members })).rejects.toMatchObject({ code: 'STANDBY_CLUSTER' });
    await expect(require(3, {}, { citus: {} })).rejects.toThrow('Citus');
  });
});
