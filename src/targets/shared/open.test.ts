import { afterEach, describe, expect, it, vi } from 'vitest';
import { EnvironmentError } from '../../core/errors.js';
import { buildStaging } from '../ssh/testing/staging.js';
import { awaitProxies, openRemote, type RemoteCluster } from './open.js';
import type { FoundProject } from './target.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

afterEach(() => void vi.unstubAllEnvs());

const signal = new AbortController().signal;

function open(cluster: Partial<RemoteCluster>, hasRestored = false) {
  const context = { log: () => undefined, signal, restore: () => Promise.resolve(hasRestored) };
  return openRemote({ isNamed: () => true, ...cluster } as RemoteCluster, context as never);
}

const finding = (consent: string[]) => () => Promise.resolve(buildStaging({ consent }));

describe("consent by the cluster's name", () => {
  it.each([[[]], [['production']], [['stag']], [['STAGING']], [['table:*', 'etcd']]])('is not %j', async (consent) => {
    await expect(open({ find: finding(consent) })).rejects.toMatchObject({
      code: 'NOT_ALLOWED',
      exitCode: 64,
      hint: expect.stringContaining('--allow-faults staging') as string,
    });
  });

  it('is lacking where a target has none at all', async () => {
    const found = buildStaging();
    const find = () => Promise.resolve({ ...found, target: { ...found.target, consent: undefined } } as never);
    await expect(open({ find })).rejects.toMatchObject({ code: 'NOT_ALLOWED' });
  });

  it.each([[['staging']], [['orders', 'staging']], [['shop/staging']]])('is %j', async (consent) => {
    const { stack } = await open({ find: finding(consent), name: 'shop/staging' });
    expect(stack.project?.name).toBe('staging');
  });
});

describe('a cluster that is not healthy', () => {
  function failingOnce(code: string) {
    return vi.fn(finding(['staging'])).mockRejectedValueOnce(new EnvironmentError('not now', { code }));
  }

  it('is refused at once', async () => {
    await expect(open({ find: failingOnce('CLUSTER_UNHEALTHY') })).rejects.toThrow('not now');
  });

  it('is waited for if a killed run of ours had broken it', async () => {
    simulateTime();
    const find = failingOnce('CLUSTER_UNHEALTHY');
    await open({ find }, true);
    expect(find).toHaveBeenCalledTimes(2);
  });

  it.each(['CLUSTER_PAUSED', 'PROJECT_IN_USE'])('is not waited for at %s, even then', async (code) => {
    await expect(open({ find: failingOnce(code) }, true)).rejects.toMatchObject({ code });
  });
});

it('finds the cluster anew for each run after the first', async () => {
  const find = vi.fn(finding(['staging']));
  const project = await open({ find });
  await project.find();
  expect(find).toHaveBeenCalledTimes(1);
  await project.find();
  expect(find).toHaveBeenCalledTimes(2);
});

describe('proxies', () => {
  const [ready, late] = [{ unready: [] }, { unready: ['proxy1'] }] as unknown as [FoundProject, FoundProject];
  const seeing = (value: FoundProject) => vi.fn(() => Promise.resolve({ done: true as const, value }));

  it('that all lead to the cluster are not looked at again', async () => {
    const look = seeing(late);
    expect(await awaitProxies(ready, look, signal)).toBe(ready);
    expect(look).not.toHaveBeenCalled();
  });

  it('are looked at until they do', async () => {
    simulateTime();
    const look = seeing(ready).mockResolvedValueOnce({ done: true, value: late });
    expect(await awaitProxies(late, look, signal)).toBe(ready);
  });

  it('are waited for, and listed if they stay out', async () => {
    simulateTime();
    expect(await awaitProxies(late, seeing(ready), signal)).toBe(ready);
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.001');
    const latest = { ...late };
    expect(await awaitProxies(late, seeing(latest), signal)).toBe(latest);
  });
});
