import { afterAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { Diagnosis } from '../../../../../src/cli/machine/doctor.js';
import type { AuditResult } from '../../../../../src/audit/result.js';
import { connectEngine } from '../../../../../src/infra/docker/engine.js';
import { imageName } from '../../../../../src/infra/images/build-context.js';
import { ensureImages } from '../../../../../src/infra/images/images.js';
import { MIRROR_VARIABLE } from '../../../../../src/infra/images/mirror.js';
import { baseImageName } from '../../../../../src/infra/setup/base-image.js';
import { ensureLabImage } from '../../../../../src/targets/lab/image.js';
import { DEFAULT_SHAPE } from '../../../../../src/targets/lab/shapes.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { claimAddress, MIRROR, OUTSIDE, startNameServer, startProxy } from '../../../support/company-network.js';
import { skipWithout } from '../../../support/platform.js';
import { startRootless } from '../../../support/rootless.js';

const FAULTS = ['leader-kill', 'leader-network-loss', 'patroni-kill', 'etcd-quorum-loss'];
/** Not `tools`: set-up has to build that image itself. */
const STACK = ['etcd', 'haproxy', 'patroni'];

/** The images that a machine gets from this one's engine, which saves minutes of building. */
async function imagesFor(product: 'docker' | 'podman'): Promise<string[]> {
  const engine = await connectEngine();
  const targets = [...STACK, ...(product === 'podman' ? STACK.map((name) => `${name}.iptables`) : [])];
  const { tag } = await ensureImages(engine, { targets });
  const progress = { log: () => undefined, signal: new AbortController().signal };
  const lab = product === 'podman' ? [await ensureLabImage(engine, DEFAULT_SHAPE, progress)] : [];
  return [baseImageName(), ...targets.map((target) => imageName(target, tag)), ...lab];
}

/** A machine as in a company: no root, a proxy in every environment, and a mirror behind it. */
async function startWorkplace(engine: 'docker' | 'podman') {
  const { address, release } = await claimAddress();
  const [proxy, names] = await Promise.all([startProxy(address), startNameServer(address)]);
  const environment = { http_proxy: proxy.url, https_proxy: proxy.url, [MIRROR_VARIABLE]: MIRROR };
  const machine = await startRootless(engine, { images: await imagesFor(engine), environment, nameServer: address });
  const setup = await machine.cli('setup');
  const stop = async (): Promise<void> => {
    proxy.stop();
    names.stop();
    await Promise.all([machine.stop(), release()]);
  };
  return { ...machine, address, proxy, names, setup, stop };
}

describe.for(['docker', 'podman'] as const)('rootless %s', (engine) => {
  let starting: ReturnType<typeof startWorkplace> | undefined;
  let machine: Awaited<ReturnType<typeof startWorkplace>>;

  beforeEach(async (context) => {
    await skipWithout(context, 'mounts', 'cgroup-v2', 'user-namespaces', 'apt', 'host-engine');
    if (engine === 'podman') await skipWithout(context, 'conda');
    machine = await (starting ??= startWorkplace(engine));
    expect(machine.setup.exitCode, machine.setup.stderr).toBe(0);
    const { requests } = machine.proxy;
    const before = requests.length;
    // Only a build may use the proxy. With each one, Podman also asks the registry about the base image.
    return () => {
      const own = requests.slice(before);
      const hasBuilt = own.some((one) => one.startsWith(MIRROR));
      expect(own.filter((one) => !one.startsWith(MIRROR) && !(hasBuilt && one.endsWith(':443')))).toEqual([]);
    };
  }, 900_000);
  afterAll(async () => (await starting)?.stop());

  async function json<T>(...args: string[]): Promise<T> {
    const { stdout, stderr } = await machine.cli(...args, '--json');
    const result: unknown = JSON.parse(stdout);
    expect(result, stderr).not.toHaveProperty('error.hint');
    return result as T;
  }

  async function runOwn(scenario: object): Promise<RunResult> {
    const load = { writesPerSecond: 20, readsPerSecond: 10 };
    const expected = { leader: 'stays', writeOutage: 'any' };
    await machine.run(
      ['tee', 'own.yaml'],
      JSON.stringify({ name: 'own', title: 'Own', load, expect: expected, ...scenario }),
    );
    return json('run', 'own.yaml');
  }

  it('set-up builds an image through the proxy, from the named mirror', () => {
    expect(machine.setup.stderr).toContain('built 1 image');
    const fetched = machine.proxy.requests.filter((one) => one.startsWith('http:'));
    expect(fetched).toContainEqual(expect.stringMatching(/\/iptables_.*\.deb$/));
    expect(fetched.filter((one) => !one.startsWith(MIRROR))).toEqual([]);
  });

  it('doctor answers within half a minute, and what it crosses out is skipped at once', async () => {
    const startedAt = performance.now();
    const found = await json<Diagnosis>('doctor');
    expect(performance.now() - startedAt).toBeLessThan(30_000);
    expect(found).toMatchObject({
      ready: true,
      host: { isRoot: false },
      engine: { product: engine === 'docker' ? 'Docker' : 'Podman', cgroupVersion: '2' },
      capabilities: { partition: 'yes', 'power-loss': 'no' },
    });
    expect(Object.values(found.capabilities)).not.toContain('unknown');
    const topologies = Object.fromEntries(found.topologies.map(({ name, canRun }) => [name, canRun]));
    expect(topologies).toMatchObject({ haproxy: 'yes', reference: 'no' });

    const asked = machine.proxy.requests.length;
    expect(await json('run', 'power-loss')).toMatchObject({
      verdict: 'skipped',
      cause: `${found.obstacles['power-loss']}.`,
    });
    const { verdict, cause } = await json<RunResult>('run', 'reference-haproxy-kill');
    expect([verdict, cause]).toEqual(['skipped', expect.stringContaining('is rootless')]);
    expect(machine.proxy.requests, 'neither has built an image').toHaveLength(asked);
  });

  it.for(FAULTS)('%s passes', async (name) => {
    const { verdict, cause } = await json<RunResult>('run', name);
    expect(verdict, cause ?? '').toBe('pass');
  });

  if (engine !== 'podman') return;

  it('a cut holds when the peer restarts, and the peer streams again after it', async () => {
    const { verdict, cause } = await runOwn({
      stack: { firstLeader: 'patroni1' },
      steps: [
        { fault: 'partition', target: 'patroni1', from: 'patroni2', hold: '2s' },
        { id: 'dead', fault: 'kill', target: 'patroni2', hold: '1s' },
        { heal: 'dead' },
        { exec: 'pg_isready -h patroni1', target: 'patroni2', expect: { exitCode: 2, contains: 'no response' } },
        { heal: 'all' },
      ],
    });
    expect(verdict, cause ?? '').toBe('pass');
  });

  /** Without isolation the same attempts get through, which proves the listener and the name server. */
  it.for([
    { stack: { data: '1MB' }, outcome: 'closed' },
    { stack: {}, outcome: 'open' },
  ])('finds the way out of $stack $outcome', async ({ stack, outcome }) => {
    const { address, proxy, names } = machine;
    const before = names.lookups;
    const attempts = [`bash -c ': < /dev/tcp/${address}/${proxy.port}'`, `getent ahostsv4 ${OUTSIDE}`];
    const exec = attempts.map((one) => `timeout 3 ${one} > /dev/null 2>&1 && echo open || echo closed`).join('; ');
    const { verdict, cause } = await runOwn({
      stack: { nodes: 2, dcsNodes: 1, ...stack },
      steps: [{ exec, target: 'leader', expect: { output: `${outcome}\n${outcome}` } }],
    });
    expect(verdict, cause ?? '').toBe('pass');
    expect(names.lookups > before).toBe(outcome === 'open');
  });

  it('an audit breaks a twin of the samples', async () => {
    await machine.cli('samples', '.');
    const files = [
      ...['db1', 'db2', 'db3'].flatMap((name) => ['--patroni', `${name}.yml`]),
      '--haproxy',
      'haproxy.cfg',
    ];
    const { drills } = await json<AuditResult>('audit', ...files, '--drills', 'leader-kill', '--workers', '1');
    expect(drills).toMatchObject([{ name: 'leader-kill', state: 'passed' }]);
  });

  it('the lab offers only the way in that works, and a run takes it', async () => {
    onTestFinished(async () => {
      await machine.cli('lab', 'down');
    });
    const up = await machine.cli('lab', 'up');
    expect(up.exitCode, up.stderr).toBe(0);
    expect(up.stdout).not.toContain('--compose');
    const way = /Over SSH +(.*)/.exec(up.stdout)?.[1]?.split(' ') ?? [];
    const { verdict, cause } = await json<RunResult>('run', 'leader-stop', ...way, '--allow-faults', 'staging');
    expect(verdict, cause ?? '').toBe('pass');
  });
});
