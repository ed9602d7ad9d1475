import { realpathSync } from 'node:fs';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureWorkerImage } from '../../../../src/infra/images/swarm-images.js';
import { skipWithout } from '../../support/platform.js';

const MAIN = '/opt/harness/dist/cli/main.js';

beforeEach((context) => skipWithout(context, 'host-engine'));

/** Runs a script as a CI job does: in a container with the engine's socket. A worker's image has Node and Docker's client. */
async function runInJob(script: string, options: string[] = []) {
  const engine = await connectEngine();
  const mounts = [
    `${engine.url.replace('unix://', '')}:/var/run/docker.sock`,
    `${realpathSync(packageRoot())}:/opt/harness:ro`,
  ];
  const args = [
    ...mounts.flatMap((mount) => ['--volume', mount]),
    ...options,
    '--workdir',
    '/tmp',
    '--entrypoint',
    'sh',
  ];
  return execa('docker', ['run', '--rm', ...args, await ensureWorkerImage(engine), '-c', script], {
    reject: false,
    all: true,
  });
}

it('runs a scenario with the mounted socket, and publishes its ports on the loopback only', async () => {
  const ports = `docker ps --filter name="$(grep -om1 'patroni-chaos-[0-9a-f]*' out)" --format 'published {{.Ports}}'`;
  const script = `node ${MAIN} run switchover --keep > out; code=$?; cat out; ${ports}; node ${MAIN} down; exit $code`;
  const { exitCode, all } = await runInJob(script, ['--env', `PATRONI_CHAOS_SCOPE=job-${process.pid}`]);
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/psql -h [\d.]+ -p \d+ -U app app/);
  expect(new Set(all.match(/[\d.]+(?=:\d+->)/g))).toEqual(new Set(['127.0.0.1']));
});

it('blames the network, not the cluster, where the published ports are out of reach', async () => {
  const { exitCode, all } = await runInJob(`node ${MAIN} run switchover`, ['--network', 'none']);
  expect(exitCode, all).toBe(3);
  expect(all).toContain('STACK_UNREACHABLE');
});
