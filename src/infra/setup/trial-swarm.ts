import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { NotPossibleError } from '../../core/errors.js';
import { stateDirectory } from '../../core/paths.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { connectEngine, type Engine } from '../docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL, runLabelOf } from '../docker/labels.js';
import { listResources, removeRuns } from '../docker/sweep.js';
import { imageName } from '../images/build-context.js';
import { ensureImages, hasImage, type ImageOptions } from '../images/images.js';
import { ensureEngineImage, ensureWorkerImage } from '../images/swarm-images.js';
import { baseImageName } from './base-image.js';

type Progress = Pick<ImageOptions, 'log' | 'signal'>;

/** In the containers: the folder of this machine with the sockets of all nodes. */
const SOCKETS = '/run/patroni-chaos';
/**
 * `--privileged` would do most of this, but it fails where the machine itself lacks a capability. With cgroup v2, only
 * groups without processes of their own can have groups below them (moby's hack/dind does the same).
 */
const START = `
for folder in $(findmnt --raw --noheadings --output TARGET | grep ^/sys); do mount -o remount,bind,rw $folder; done
cd /sys/fs/cgroup
if [ -f cgroup.controllers ]; then
  mkdir init
  xargs -rn1 < cgroup.procs > init/cgroup.procs
  sed 's/ / +/g; s/^/+/' cgroup.controllers > cgroup.subtree_control
fi
exec dockerd "$@"`;
const CAPABILITIES = ['SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE', 'SYS_NICE'];

/** Where the sockets of a trial Swarm are, by its run label. */
export function socketFolder(run: string): string {
  return join(stateDirectory(), 'swarm', run.slice(0, 8));
}

/**
 * Makes a Swarm on this machine: each node is a Docker engine in a container, with the images of stacks and workers.
 * Returns the address of the node that manages it. `down` removes the containers.
 * @throws EnvironmentError if an image cannot be built or an engine does not start.
 */
export async function startTrialSwarm(engine: Engine, count: number, progress: Progress): Promise<string> {
  if (engine.isRootless) throw new NotPossibleError('a Swarm is not possible here: the engine is rootless');
  const stack = await ensureImages(engine, progress);
  // With the base image, nodes can build those of other topologies.
  const base = (await hasImage(engine, baseImageName())) ? [baseImageName()] : [];
  const stacks = stack.ready.map((target) => imageName(target, stack.tag));
  const images = [...base, ...stacks, await ensureWorkerImage(engine, progress)];
  const image = await ensureEngineImage(engine, progress);
  const run = runLabelOf(newRunOwner(true));
  mkdirSync(socketFolder(run), { recursive: true, mode: 0o700 });
  const start = async (name: string) => {
    const node = await startNode(engine, { name, image, run }, progress.signal);
    progress.log?.(`${name}: loading ${images.length} images`);
    const saved = execa('docker', ['save', ...images], { env: engine.environment, buffer: false });
    await saved.pipe('docker', ['load'], { env: { DOCKER_HOST: node.url } });
    return node;
  };
  const names = Array.from({ length: count }, (_none, index) => `node${index + 1}`);
  try {
    const [manager, ...others] = await Promise.all(names.map(start));
    if (!manager) throw new Error('a Swarm needs a node');
    await joinAll(manager, others);
    return manager.url;
  } catch (error) {
    await removeRuns(engine.docker, await listResources(engine.docker, run));
    throw error;
  }
}

async function joinAll({ docker }: Engine, others: readonly Engine[]): Promise<void> {
  const listen = { ListenAddr: '0.0.0.0', AdvertiseAddr: 'eth0' };
  await docker.swarmInit(listen);
  const { JoinTokens } = (await docker.swarmInspect()) as { JoinTokens: { Worker: string } };
  const { Swarm } = (await docker.info()) as { Swarm: { RemoteManagers: { Addr: string }[] } };
  const RemoteAddrs = Swarm.RemoteManagers.map(({ Addr }) => Addr);
  for (const node of others) await node.docker.swarmJoin({ ...listen, RemoteAddrs, JoinToken: JoinTokens.Worker });
}

async function startNode(
  { docker }: Engine,
  { name, image, run }: { name: string; image: string; run: string },
  signal: AbortSignal | undefined,
): Promise<Engine> {
  const socket = `${name}.sock`;
  // The group: so that this user may use it.
  const args = ['unix:///var/run/docker.sock', `unix://${SOCKETS}/${socket}`].map((host) => `--host=${host}`);
  const container = await docker.createContainer({
    Image: image,
    Hostname: name,
    Entrypoint: ['bash', '-c', START, 'dockerd'],
    Cmd: [...args, `--group=${process.getgid?.() ?? 0}`],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: run, [ROLE_LABEL]: 'swarm-node' },
    // An engine cannot keep its images in the file system of a container.
    Volumes: { '/var/lib/docker': {} },
    HostConfig: {
      Init: true,
      CapAdd: CAPABILITIES,
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined'],
      MaskedPaths: [],
      ReadonlyPaths: [],
      DeviceCgroupRules: ['a *:* rwm'],
      Binds: [`${socketFolder(run)}:${SOCKETS}`],
    },
  });
  await container.start();
  const look = async () => {
    const node = await connectEngine({ DOCKER_HOST: `unix://${join(socketFolder(run), socket)}` });
    return { done: true as const, value: node };
  };
  const onTimeout = async () => (await container.logs({ stdout: true, stderr: true, tail: 10 })).toString();
  return waitFor(look, { what: `the engine of ${name}`, timeoutMs: timeout('engineStart'), signal, onTimeout });
}
