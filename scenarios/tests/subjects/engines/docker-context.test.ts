import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import { findProgram } from '../../../../src/core/programs.js';
import { retry } from '../../../../src/core/wait.js';
import { connectEngine, type Engine } from '../../../../src/infra/docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../../../../src/infra/docker/labels.js';
import { listResources } from '../../../../src/infra/docker/sweep.js';
import { buildImage } from '../../../../src/infra/images/build.js';
import { baseImageName } from '../../../../src/infra/setup/base-image.js';
import { withParts } from '../../../../src/infra/images/parts.js';
import { skipWithout } from '../../support/platform.js';

const SMALL = `
name: small
title: A replica is cut off
stack: { topology: haproxy, profile: fast, nodes: 2, dcsNodes: 1 }
load: { writesPerSecond: 10, readsPerSecond: 5 }
steps: [{ fault: partition, target: any-replica, hold: 60s }, { heal: all }]
expect: { leader: stays, writeOutage: any, timeline: same }`;

let engine: Engine;
let folder: string;
let socket: string;

beforeEach(async (context) => {
  await skipWithout(context, 'host-engine', 'mounts');
  engine = await connectEngine();
  socket = engine.url.replace('unix://', '');
  folder = mkdtempSync(join(tmpdir(), 'context-'));
  return () => rmSync(folder, { recursive: true });
});

/** Makes `host` the current context of a configuration of the test's own. */
async function useContext(host: string): Promise<void> {
  const usual = process.env['DOCKER_CONFIG'] ?? join(homedir(), '.docker');
  symlinkSync(join(usual, 'cli-plugins'), join(folder, 'cli-plugins'));
  await execa('docker', ['--config', folder, 'context', 'create', 'far', '--docker', `host=${host}`]);
  writeFileSync(join(folder, 'config.json'), '{"currentContext":"far"}');
}

/** Starts `run` in a mount namespace in which the engine's socket has moved to moved.sock. */
function startRun(scenario: string, namespaces: string[] = []) {
  const move = 'touch moved.sock; mount --bind "$0" moved.sock; mount --bind /dev/null "$0"; exec "$@"';
  const run = [process.execPath, join(packageRoot(), 'dist/cli/main.js'), 'run', scenario, '--json', '--out', 'runs'];
  const env = {
    DOCKER_CONFIG: folder,
    DOCKER_HOST: undefined,
    DOCKER_CONTEXT: undefined,
    PATH: `${folder}/bin:${process.env['PATH']}`,
  };
  return execa('unshare', ['--mount', ...namespaces, 'sh', '-ec', move, socket, ...run], {
    cwd: folder,
    env,
    reject: false,
    detached: true,
    timeout: 600_000,
  });
}

async function leftBy(pid: number | undefined) {
  return (await listResources(engine.docker)).filter(({ run }) => run.includes(`.p${pid}.`));
}

/** Starts sshd beside the engine's socket. Only ssh_config knows how to get there, under the alias `far`. */
async function startSshd(ssh: string): Promise<void> {
  const name = 'patroni-chaos/test-sshd:local';
  const lines = [
    'RUN apt-get update && apt-get install -y --no-install-recommends openssh-server && mkdir -p /run/sshd',
  ];
  await buildImage(engine, {
    target: 'sshd',
    name,
    suite: '',
    context: await withParts('sshd', baseImageName(), [{ lines }]),
  });
  await execa('ssh-keygen', ['-t', 'ed25519', '-N', '', '-f', join(folder, 'key')]);
  const container = await engine.docker.createContainer({
    Image: name,
    Cmd: [
      'sh',
      '-c',
      'echo "$0" > /key; exec /usr/sbin/sshd -D -o AuthorizedKeysFile=/key',
      readFileSync(join(folder, 'key.pub'), 'utf8'),
    ],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)) },
    ExposedPorts: { '22/tcp': {} },
    HostConfig: { Binds: [`${socket}:/var/run/docker.sock`], PortBindings: { '22/tcp': [{ HostIp: '127.0.0.1' }] } },
  });
  onTestFinished(async () => {
    await container.remove({ force: true });
  });
  await container.start();
  const port = (await container.inspect()).NetworkSettings.Ports['22/tcp']?.[0]?.HostPort;
  const config = `Host far
    HostName 127.0.0.1
    Port ${port}
    IdentityFile ${folder}/key
    IdentitiesOnly yes
    UserKnownHostsFile ${folder}/known_hosts
    StrictHostKeyChecking accept-new`;
  writeFileSync(join(folder, 'ssh_config'), config);
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/ssh'), `#!/bin/sh\nexec ${ssh} -F ${folder}/ssh_config "$@"`, { mode: 0o755 });
  await retry('sshd', () => execa(join(folder, 'bin/ssh'), ['root@far', 'true']));
}

it('starts a stack through a context, and skips a moving address whose bridge is out of reach', async () => {
  await useContext(`unix://${folder}/moved.sock`);
  const run = startRun('reference-haproxy-kill', ['--net']);
  const { exitCode, stdout, stderr } = await run;
  expect(exitCode, stderr).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'skipped',
    cause: expect.stringContaining('needs the bridge') as string,
  });
  expect(await leftBy(run.pid)).toEqual([]);
});

it('injects a fault through ssh, and heals it after a Ctrl-C to the whole process group', async ({ skip }) => {
  await startSshd(findProgram('ssh') ?? skip('needs ssh'));
  await useContext('ssh://root@far');
  writeFileSync(join(folder, 'small.yaml'), SMALL);
  const run = startRun('small.yaml');
  const interrupt = (text: Buffer) => {
    if (!text.includes('effective') || run.pid === undefined) return;
    run.stderr.off('data', interrupt);
    process.kill(-run.pid, 'SIGINT');
  };
  run.stderr.on('data', interrupt);
  const { exitCode, stdout, stderr } = await run;
  expect(exitCode, stderr).toBe(130);
  expect(JSON.parse(stdout)).toMatchObject({ faults: [{ healedAtMs: expect.any(Number) as number }] });
  expect(await leftBy(run.pid)).toEqual([]);
});
