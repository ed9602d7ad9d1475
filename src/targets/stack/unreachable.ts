import { once } from 'node:events';
import { connect } from 'node:net';
import { portOf, type PublishedPort, type StackNode } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep, within } from '../../core/wait.js';
import type { Engine } from '../../infra/docker/engine.js';
import { runCommand } from '../../infra/docker/exec.js';
import { isInContainer } from '../../infra/docker/job-container.js';
import { containerIdOf } from '../../infra/remote/docker.js';

const LOOK_EVERY_MS = 500;
/** One failure may come from a stall of this process. */
const FAILURES_IN_A_ROW = 3;

/**
 * Waits until the published port of a member's REST API accepts a connection; where a tunnel leads to that, the
 * port of its PostgreSQL.
 * @throws EnvironmentError `STACK_UNREACHABLE` if it does not, although the member accepts one inside its container.
 */
export async function awaitReachable(engine: Engine, member: StackNode, signal: AbortSignal): Promise<void> {
  const own = portOf(member, portOf(member, 'rest').enginePort === undefined ? 'rest' : 'postgres');
  let failures = 0;
  for (;;) {
    const failure = await tryConnecting(own);
    if (failure === null) return;
    failures = (await listensInside(engine, member, own.container)) ? failures + 1 : 0;
    if (failures === FAILURES_IN_A_ROW) {
      const message = `${member.name} is running, but patroni-chaos cannot reach it at ${own.host}:${own.port} (${failure})`;
      throw new EnvironmentError(message, { code: 'STACK_UNREACHABLE', hint: suggestRemedy(engine) });
    }
    await sleep(LOOK_EVERY_MS, signal);
  }
}

/** Returns why no connection was made, or null. */
async function tryConnecting({ host, port }: PublishedPort): Promise<string | null> {
  const socket = connect(port, host);
  try {
    await within(once(socket, 'connect'), 'connecting', timeout('attempt'));
    return null;
  } catch (error) {
    return error instanceof EnvironmentError
      ? 'no answer'
      : ((error as NodeJS.ErrnoException).code ?? messageOf(error));
  } finally {
    socket.destroy();
  }
}

async function listensInside({ docker }: Engine, member: StackNode, port: number): Promise<boolean> {
  const command = ['bash', '-c', `: < /dev/tcp/${member.ip}/${port}`];
  return runCommand(docker, containerIdOf(member), command).then(
    ({ exitCode }) => exitCode === 0,
    () => false,
  );
}

function suggestRemedy({ isLocal, isSibling, host }: Engine): string {
  if (isSibling)
    return `A firewall on the engine's machine may keep containers from connecting to ${host}. Allow that, or start this container with --network host.`;
  if (!isLocal)
    return `The ports 15000 to 30999 of the engine's machine have to be open at ${host}. If that is the wrong address, set TESTCONTAINERS_HOST_OVERRIDE.`;
  const shareNetwork = isInContainer()
    ? 'Start this container with --network host'
    : "Run the command on the engine's machine";
  return `The engine publishes ports on a loopback that this process does not share. ${shareNetwork}, or set TESTCONTAINERS_HOST_OVERRIDE to the address of the engine's machine, which publishes the ports on all its addresses.`;
}
