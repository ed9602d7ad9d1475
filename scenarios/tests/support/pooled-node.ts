import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import getPort from 'get-port';
import { expect, vi } from 'vitest';
import type { Cleanup } from '../../../src/core/cleanup.js';
import { ReopeningSession } from '../../../src/core/postgres.js';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../../../src/infra/docker/labels.js';
import { imageName } from '../../../src/infra/images/build-context.js';
import { ensureImages } from '../../../src/infra/images/images.js';
import { stackImages } from '../../../src/infra/setup/stack-images.js';

type Ports = Record<'postgres' | 'pgbouncer' | 'rest', number>;

export interface PooledNode {
  /** The same on this machine's loopback as in the container. */
  ports: Ports;
  superuser: ReopeningSession;
  run: (...command: string[]) => Promise<{ failed: boolean; stdout: string }>;
  patch: (config: object) => Promise<void>;
}

const start = ({ postgres, pgbouncer, rest }: Ports, folder: string) => `
umask 077; mkdir -p ${folder}; cd ${folder}
for name in db.test holder; do
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name -keyout $name.key -out $name.crt
done
openssl pkey -in holder.key -aes256 -passout pass:phrase -out locked.key
echo '"app" "secret"' > users
cat > pgbouncer.ini <<END
[databases]
postgres = host=127.0.0.1 port=${postgres}
by_session = host=127.0.0.1 port=${postgres} dbname=postgres pool_mode=session
[pgbouncer]
listen_addr = 0.0.0.0
listen_port = ${pgbouncer}
auth_type = scram-sha-256
auth_file = users
pool_mode = transaction
END
cat > patroni.yml <<END
scope: pooled
name: one
restapi: {listen: '0.0.0.0:${rest}', connect_address: '127.0.0.1:${rest}'}
etcd3: {host: '127.0.0.1:2379'}
bootstrap: {dcs: {ttl: 120, loop_wait: 1, retry_timeout: 50}, initdb: [no-sync]}
postgresql:
  listen: 0.0.0.0:${postgres}
  connect_address: 127.0.0.1:${postgres}
  data_dir: /var/lib/postgresql/data
  authentication: {superuser: {username: postgres, password: secret}, replication: {username: copy, password: secret}}
  parameters:
    ssl: on
    ssl_cert_file: ${folder}/db.test.crt
    ssl_key_file: ${folder}/db.test.key
    ssl_ca_file: ${folder}/holder.crt
    ssl_max_protocol_version: TLSv1.2
  pg_hba: [host all postgres all trust, host all plain all password, hostssl all holder all cert, host all app all scram-sha-256]
END
/usr/sbin/pgbouncer pgbouncer.ini &
exec /usr/bin/patroni patroni.yml`;

/**
 * One Patroni with TLS, and a PgBouncer with its default pools that nothing restarts. The roles: app (SCRAM), plain
 * (password) and holder (certificate). The certificates are in `folder`, here and in the container.
 */
export async function pooledNode(suite: 'bookworm' | 'trixie', folder: string, cleanup: Cleanup): Promise<PooledNode> {
  const engine = await connectEngine();
  await stackImages(engine, { composeFiles: [], packages: { suite } });
  const { tag } = await ensureImages(engine, { suite, targets: ['etcd', 'patroni-pgbouncer'] });
  const ports = { postgres: await getPort(), pgbouncer: await getPort(), rest: await getPort() };
  const labels = [`--label=${PROJECT_LABEL}=${PROJECT}`, `--label=${RUN_LABEL}=${runLabelOf(newRunOwner(false))}`];
  const container = async (...words: string[]) => {
    const { stdout: id } = await execa('docker', ['run', '--detach', ...labels, ...words]);
    cleanup.add(id, () => engine.docker.getContainer(id).remove({ force: true, v: true }));
    return id;
  };
  const published = Object.values(ports).map((port) => `--publish=127.0.0.1:${port}:${port}`);
  const etcd = await container(...published, imageName('etcd', tag), 'etcd', '--data-dir=/var/lib/etcd');
  const beside = [`--network=container:${etcd}`, '--user=postgres', '--entrypoint=bash'];
  const id = await container(...beside, imageName('patroni-pgbouncer', tag), '-ec', start(ports, folder));
  const rest = (path: string, init: RequestInit = {}) =>
    fetch(`http://127.0.0.1:${ports.rest}/${path}`, { ...init, signal: AbortSignal.timeout(20_000) });
  await vi.waitFor(async () => expect((await rest('primary')).status).toBe(200), { timeout: 180_000, interval: 500 });
  const superuser = new ReopeningSession({
    host: '127.0.0.1',
    port: ports.postgres,
    user: 'postgres',
    database: 'postgres',
  });
  cleanup.add('the session', () => superuser.close());
  await superuser.query(`CREATE USER app PASSWORD 'secret'; CREATE USER plain PASSWORD 'secret'; CREATE USER holder;
    GRANT CREATE ON DATABASE postgres TO app`);
  const run = (...command: string[]) => execa('docker', ['exec', id, ...command], { reject: false });
  for (const path of ['db.test.crt', 'holder.crt', 'locked.key'].map((name) => join(folder, name))) {
    writeFileSync(path, (await run('cat', path)).stdout, { mode: 0o600 });
  }
  const patch = async (config: object) => {
    expect((await rest('config', { method: 'PATCH', body: JSON.stringify(config) })).status).toBe(200);
  };
  return { ports, superuser, run, patch };
}
