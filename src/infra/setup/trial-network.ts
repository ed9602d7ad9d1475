import { once } from 'node:events';
import { connect } from 'node:net';
import { messageOf, NotPossibleError } from '../../core/errors.js';
import { retry, within } from '../../core/wait.js';
import type { Engine } from '../docker/engine.js';
import { statusOf } from '../docker/engine-errors.js';
import { runCommand } from '../docker/exec.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../docker/labels.js';
import { relayPorts } from './relay.js';
import { listResources, removeRuns } from '../docker/sweep.js';

const NUMBER = 7070;
const PORT = `${NUMBER}/tcp`;
const ALIAS = 'trial-node';
const GREETER = `$s = IO::Socket::INET->new(LocalPort => ${NUMBER}, Listen => 5); print $c "hello" while $c = $s->accept`;
const GREETING_MS = 2000;

/**
 * Tries what every stack needs: a container on a bridge of its own, whose name resolves and whose published port answers.
 * @throws NotPossibleError with what is missing.
 */
export async function tryStackNetwork(engine: Engine, image: string): Promise<void> {
  const { docker, host, bindAddress } = engine;
  const runId = runLabelOf(newRunOwner(false));
  const Name = `patroni-chaos-${runId.slice(0, 8)}-trial`;
  const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId };
  try {
    await docker.createNetwork({ Name, Driver: 'bridge', Labels });
    const container = await docker.createContainer({
      Image: image,
      Entrypoint: ['perl', '-MIO::Socket::INET', '-e', GREETER],
      Labels,
      ExposedPorts: { [PORT]: {} },
      HostConfig: { NetworkMode: Name, PortBindings: { [PORT]: [{ HostIp: bindAddress, HostPort: '' }] } },
      NetworkingConfig: { EndpointsConfig: { [Name]: { Aliases: [ALIAS] } } },
    });
    await container.start();
    const { exitCode } = await runCommand(docker, container.id, ['getent', 'ahostsv4', ALIAS]);
    if (exitCode !== 0)
      throw new NotPossibleError('containers are not found by name; Podman needs aardvark-dns for that');
    const port = Number((await container.inspect()).NetworkSettings.Ports[PORT]?.[0]?.HostPort);
    await relayPorts(engine, [port], runId);
    await retry('a greeting', () => awaitGreeting(host, port)).catch((cause: unknown) => {
      throw new NotPossibleError(`a port that the engine publishes does not answer at ${host}`, { cause });
    });
  } catch (cause) {
    throw statusOf(cause) >= 400 ? new NotPossibleError(messageOf(cause), { cause }) : cause;
  } finally {
    await removeRuns(docker, await listResources(docker, runId));
  }
}

/** An engine's forwarder accepts a connection even if it cannot pass it on, so only an answer counts. */
async function awaitGreeting(host: string, port: number): Promise<void> {
  const socket = connect(port, host);
  await within(once(socket, 'data'), 'the greeting', GREETING_MS).finally(() => socket.destroy());
}
