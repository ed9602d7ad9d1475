import { randomBytes } from 'node:crypto';
import { timeout } from '../../../core/timeouts.js';
import { waitFor } from '../../../core/wait.js';
import type { Cleanup } from '../../../core/cleanup.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { forceRemove } from '../../../infra/docker/force-remove.js';
import {
  newRunOwner,
  PROJECT,
  PROJECT_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
  runLabelOf,
} from '../../../infra/docker/labels.js';
import { relayPorts } from '../../../infra/setup/relay.js';
import { ensureImages } from '../../../infra/images/images.js';
import { parseQueueUrl, type QueueAddress } from './address.js';
import { RoundQueue } from './round-queue.js';

/** In the container. Nothing else listens there. */
const PORT = 6543;
const DATA = '/var/lib/postgresql/data';
// No fsync: what is lost with the machine is run again. Each worker holds up to three connections.
const START = `
initdb --no-sync --pgdata ${DATA} --username postgres --auth scram-sha-256 --pwfile <(echo "$QUEUE_PASSWORD")
echo 'host all all all scram-sha-256' >> ${DATA}/pg_hba.conf
exec postgres -D ${DATA} -c listen_addresses='*' -p ${PORT} -c fsync=off -c max_connections=1000`;

/**
 * Starts a PostgreSQL for the queue of this campaign; `cleanup` removes it, or the next sweep after a `kill -9`.
 * `reach` is the address of the engine for all workers, and the one that it listens at.
 * @throws EnvironmentError if it does not come up.
 */
export async function startQueueServer(
  engine: Engine,
  cleanup: Cleanup,
  signal: AbortSignal,
  { host, bindAddress }: { host: string; bindAddress: string } = engine,
): Promise<QueueAddress> {
  const { names } = await ensureImages(engine, { targets: ['patroni'], signal });
  const password = randomBytes(18).toString('base64url');
  const runId = runLabelOf(newRunOwner(false));
  const container = await engine.docker.createContainer({
    Image: names.patroni,
    User: 'postgres',
    Entrypoint: ['bash', '-c', START],
    Env: [`QUEUE_PASSWORD=${password}`],
    ExposedPorts: { [`${PORT}/tcp`]: {} },
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId, [ROLE_LABEL]: 'queue' },
    HostConfig: { PortBindings: { [`${PORT}/tcp`]: [{ HostIp: bindAddress, HostPort: '' }] } },
  });
  cleanup.add('the PostgreSQL of the queue', () => forceRemove(container));
  await container.start();
  const { NetworkSettings } = await container.inspect();
  const port = Number(NetworkSettings.Ports[`${PORT}/tcp`]?.[0]?.HostPort);
  if (host === engine.host) cleanup.add('the relay of the queue', await relayPorts(engine, [port], runId));
  const url = `postgres://postgres@${host}:${port}/postgres?sslmode=disable`;
  const address = { ...parseQueueUrl(url, { PGPASSWORD: password }), ownPassword: password };
  const look = async () => {
    await RoundQueue.open(address, 'none').then((queue) => queue.close());
    return { done: true as const, value: address };
  };
  return waitFor(look, { what: 'the PostgreSQL of the queue', timeoutMs: timeout('firstLeader'), signal });
}
