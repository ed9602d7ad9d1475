import { beforeEach, expect, it, vi } from 'vitest';
import { EnvironmentError } from '../../core/errors.js';
import type { Host } from './host.js';
import { installPackages } from './packages.js';
import { StepFlow } from './setup-flow.js';
import { setupSteps } from './setup.js';

const machine = vi.hoisted(() => ({
  programs: [] as string[],
  /** What answers at the default socket. */
  product: null as string | null,
  /** The output of the commands that succeed. */
  outputs: {} as Record<string, string>,
}));

vi.mock('execa', () => ({
  execa: (file: string, args: string[]) => {
    const stdout = machine.outputs[[file, ...args].join(' ')];
    return Promise.resolve({ stdout: stdout ?? '', failed: stdout === undefined });
  },
}));
vi.mock(import('../../core/programs.js'), async (original) => ({
  ...(await original()),
  findProgram: (name: string) => (machine.programs.includes(name) ? `/usr/bin/${name}` : null),
}));
vi.mock(import('./packages.js'), async (original) => ({
  ...(await original()),
  installPackages: vi.fn(),
  updateLists: vi.fn(),
}));
vi.mock('./daemon.js', () => ({ startDaemon: () => Promise.reject(new Error('started')) }));
vi.mock('../docker/endpoint.js', () => ({ resolveEndpoint: () => ({ source: 'default' }) }));
vi.mock('../docker/engine.js', async (original) => ({
  ...(await original<object>()),
  connectEngine: () =>
    machine.product === null
      ? Promise.reject(new EnvironmentError('none', { code: 'ENGINE_UNREACHABLE' }))
      : Promise.resolve({ product: machine.product, serverVersion: '5.4.2', url: 'unix:///s', cgroupVersion: '2' }),
}));

const ROOT: Host = {
  isRoot: true,
  distribution: 'ubuntu',
  prettyName: '',
  usesApt: true,
  mirror: undefined,
  mayInstall: true,
};
const silent = () => ({ info: () => undefined, debug: () => undefined });
const setUp = (step: string, host = ROOT) => new StepFlow(setupSteps(host, ''), { dry: false }).run(step, silent);

beforeEach(() => {
  Object.assign(machine, { programs: ['podman'], product: null, outputs: {} });
  vi.mocked(installPackages).mockClear();
});

it('names the socket of an installed Podman, and installs no engine', async () => {
  expect((await setUp('Docker engine')).what).toContain('DOCKER_HOST=unix:///run/podman/podman.sock');
  expect((await setUp('Docker engine', { ...ROOT, isRoot: false })).what).toMatch(/--user.*\$XDG_RUNTIME_DIR\/podman/);
  expect(installPackages).not.toHaveBeenCalled();
});

it('names an engine of Podman, and installs neither the docker command nor Compose for it', async () => {
  Object.assign(machine, { programs: [], product: 'Podman', outputs: { 'docker compose version --short': '1.3.0' } });
  expect(await setUp('Docker engine')).toMatchObject({
    state: 'present',
    what: 'Podman 5.4.2 at unix:///s, cgroup v2',
  });
  expect((await setUp('docker command')).what).toContain('Install podman-docker');
  expect((await setUp('Docker Compose')).what).toContain('podman-compose is no substitute');
  expect(installPackages).not.toHaveBeenCalled();
});

it('accepts Compose v2 behind the docker command of Podman', async () => {
  machine.outputs = { 'docker compose version --short': '2.26.1' };
  expect(await setUp('Docker Compose')).toMatchObject({ state: 'present', what: 'Compose 2.26.1' });
});

it('starts a Docker that is installed beside Podman, and installs one where there is neither', async () => {
  machine.programs = ['podman', 'dockerd'];
  expect((await setUp('Docker engine')).what).toBe('started');
  machine.programs = [];
  await setUp('Docker engine');
  expect(installPackages).toHaveBeenCalledOnce();
});

it('starts no installed engine with PATRONI_CHAOS_NO_INSTALL=1, and uses one that runs', async () => {
  const host = { ...ROOT, mayInstall: false };
  machine.programs = ['dockerd'];
  expect(await setUp('Docker engine', host)).toMatchObject({ error: { code: 'ENGINE_START_FORBIDDEN' } });
  machine.product = 'Docker';
  expect(await setUp('Docker engine', host)).toMatchObject({ state: 'present' });
});
