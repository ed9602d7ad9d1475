import { execa } from 'execa';
import { expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { imageName } from '../../../../src/infra/images/build-context.js';
import { ensureImages } from '../../../../src/infra/images/images.js';

/** The secret takes longer than the first look at the hosts' addresses, as on a busy machine. */
const SLOW_START = `
sed -i '2i sleep 3' /opt/pgbouncer/scram-secret
/opt/pgbouncer/start > /tmp/log 2>&1 &
timeout 60 sh -c 'until grep -qs "process up" /tmp/log; do sleep 0.1; done'
cat /tmp/log`;

it('PgBouncer starts with its users, however long it takes to write them', async () => {
  const engine = await connectEngine();
  const { tag } = await ensureImages(engine, { targets: ['pgbouncer'] });
  const variables = ['CHAOS_PGBOUNCER_HOST=localhost', 'CHAOS_APP_PASSWORD=a', 'CHAOS_SUPERUSER_PASSWORD=b'];
  const options = ['--rm', '--network=none', '--entrypoint=sh', ...variables.map((one) => `--env=${one}`)];
  const { stdout } = await execa('docker', ['run', ...options, imageName('pgbouncer', tag), '-c', SLOW_START], {
    env: engine.environment,
  });
  expect(stdout).toContain('process up');
  expect(stdout).not.toContain('auth_file');
});
