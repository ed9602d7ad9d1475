import { mkdtempSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parseQueueUrl } from '../../../../src/commands/campaign/queue/address.js';
import { abandonedRuns } from '../../../../src/commands/campaign/queue/coordinators.js';
import { holdRound } from '../../../../src/commands/campaign/queue/hold.js';
import { RoundQueue } from '../../../../src/commands/campaign/queue/round-queue.js';
import { settingsOf } from '../../../../src/cli/watch/hatest-options.js';
import { withPasswords } from '../../../../src/cli/watch/password.js';
import { Cleanup } from '../../../../src/core/cleanup.js';
import { checkAccess } from '../../../../src/audit/watch/check-access.js';
import { startCli } from '../../support/cli.js';
import { pooledNode, type PooledNode } from '../../support/pooled-node.js';

const PATIENTLY = { timeout: 90_000, interval: 200 };
/** The limits that the manual states. */
const [WAITING_WRITES, SESSIONS_OF_A_ROUTE] = [8, 10];

describe.each(['bookworm', 'trixie'] as const)('with PostgreSQL and PgBouncer of %s', (suite) => {
  const cleanup = new Cleanup();
  let folder: string;
  let node: PooledNode;
  beforeAll(async () => {
    folder = mkdtempSync('/tmp/patroni-chaos-pooled-');
    node = await pooledNode(suite, folder, cleanup);
  }, 900_000);
  afterAll(async () => {
    expect(await cleanup.close()).toEqual([]);
    rmSync(folder, { recursive: true });
  });

  const backends = (condition: string) =>
    node.superuser.query<{ id: string }>(
      `SELECT concat(pid, query_start) AS id FROM pg_stat_activity WHERE usename = 'app' AND ${condition}`,
    );
  const commits = () => backends(`wait_event = 'SyncRep'`);
  const lockWaits = () => backends(`wait_event_type = 'Lock'`);
  const needStandby = async (on: boolean) => {
    await node.patch({ synchronous_mode: on, synchronous_mode_strict: on });
    const isOn = () => node.superuser.query(`SELECT current_setting('synchronous_standby_names') <> '' AS on`);
    await expect.poll(isOn, PATIENTLY).toEqual([{ on }]);
  };

  /** Starts a command with two routes through PgBouncer. */
  function start(command: 'hatest' | 'watch', ...more: string[]) {
    const { pgbouncer, rest } = node.ports;
    const url = `postgres://app@127.0.0.1:${pgbouncer}`;
    const own =
      command === 'watch'
        ? [`--route=b=${url}/postgres`, `--patroni=http://127.0.0.1:${rest}`, `--out=${folder}`]
        : [`--route=b=${url}/by_session`];
    const limits = ['--statement-timeout=1s', '--connect-timeout=10s'];
    const child = startCli([command, `--route=a=${url}/postgres`, ...own, ...limits, ...more], {
      PGPASSWORD: 'secret',
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
    const saysAfter = async (action: () => Promise<unknown>, ...signs: RegExp[]) => {
      text = '';
      await action();
      for (const sign of signs) await expect.poll(() => text, PATIENTLY).toMatch(sign);
    };
    return { child, saysAfter };
  }

  /** The most backends that waited at once, by the time that `count` different statements have. */
  async function mostAtOnce(waiting: typeof commits, count: number): Promise<number> {
    const seen = new Set<string>();
    let most = 0;
    const look = async () => {
      const now = await waiting();
      for (const { id } of now) seen.add(id);
      most = Math.max(most, now.length);
      return seen.size;
    };
    await expect.poll(look, PATIENTLY).toBeGreaterThanOrEqual(count);
    return most;
  }

  const BACK = [/^a .*BACK after/m, /^b .*BACK after/m];

  it('hatest piles up nothing behind a CREATE TABLE that waits, nor behind a lock', async () => {
    await needStandby(true);
    const { child, saysAfter } = start('hatest');
    expect(await mostAtOnce(lockWaits, 8)).toBeLessThanOrEqual(4);
    expect(await commits()).toHaveLength(1);
    await saysAfter(() => needStandby(false), /^a .*PRIMARY/m, /^b .*PRIMARY/m);
    await node.superuser.query('BEGIN; LOCK patroni_chaos_hatest.ledger');
    const fresh = () => node.superuser.query('SELECT pg_stat_clear_snapshot()').then(lockWaits);
    const most = await mostAtOnce(fresh, 45);
    await saysAfter(() => node.superuser.query('COMMIT'), ...BACK);
    expect(most).toBeLessThanOrEqual(2 * SESSIONS_OF_A_ROUTE);
    child.kill('SIGINT');
    expect(await child).toMatchObject({ exitCode: 0 });
  });

  it.each(['hatest', 'watch'] as const)(
    '%s keeps few commits waiting, sees the end, and leaves none',
    async (command) => {
      const { child, saysAfter } = start(command);
      await saysAfter(() => needStandby(false), command === 'watch' ? /died now/ : /PRIMARY/);
      await needStandby(true);
      expect(await mostAtOnce(commits, 30)).toBeLessThanOrEqual(WAITING_WRITES);
      // From here on nothing can be cancelled.
      const mayCancel = (change: string) => node.superuser.query(`SET synchronous_commit = local; ${change} PUBLIC`);
      await mayCancel('REVOKE ALL ON FUNCTION pg_cancel_backend FROM');
      await expect
        .poll(() => backends(`wait_event = 'SyncRep' AND query_start < now() - '4s'::interval`), PATIENTLY)
        .toHaveLength(WAITING_WRITES);
      expect(await commits()).toHaveLength(WAITING_WRITES);
      expect((await backends('true')).length).toBeLessThanOrEqual(WAITING_WRITES + 2 * SESSIONS_OF_A_ROUTE + 2);
      await saysAfter(() => needStandby(false), ...BACK);
      await mayCancel('GRANT ALL ON FUNCTION pg_cancel_backend TO');

      await needStandby(true);
      await mostAtOnce(commits, WAITING_WRITES);
      child.kill('SIGINT');
      expect(await child).toMatchObject({ exitCode: 0 });
      await expect.poll(commits, PATIENTLY).toEqual([]);
      await needStandby(false);
    },
  );

  const conninfo = (more: string) =>
    `host=db.test hostaddr=127.0.0.1 port=${node.ports.postgres} dbname=postgres user=app ${more.replaceAll('~', folder)}`;

  it.each<readonly [string, boolean]>([
    ['sslmode=verify-full sslrootcert=~/db.test.crt channel_binding=require', true],
    ['sslmode=verify-full sslrootcert=~/db.test.crt host=other.test', false],
    ['sslmode=verify-ca sslrootcert=~/db.test.crt host=other.test', true],
    ['sslmode=require sslrootcert=~/holder.crt', false],
    ['sslmode=prefer sslrootcert=~/holder.crt', true],
    ['sslmode=require ssl_min_protocol_version=TLSv1.3', false],
    ['sslmode=disable channel_binding=require', false],
    ['user=plain channel_binding=require', false],
    ['user=holder sslmode=allow sslcert=~/holder.crt sslkey=~/locked.key sslpassword=phrase', true],
    ['target_session_attrs=primary', true],
    ['target_session_attrs=standby', false],
    ...(suite === 'bookworm'
      ? []
      : ([
          ['sslrootcert=system', false],
          ['sslmode=require sslnegotiation=direct require_auth=scram-sha-256', true],
          ['user=plain require_auth=!password', false],
          ['user=plain require_auth=md5,password', true],
          ['user=postgres require_auth=!none', false],
        ] as const)),
  ])('connects exactly if psql does: %s', async (more, connects) => {
    const text = conninfo(`password=secret ${more}`);
    const times = { interval: '1s', connectTimeout: '20s', statementTimeout: '20s' };
    const options = { ...times, dbname: text, rate: '1', readOnly: true, drop: false, json: false };
    const routes = await withPasswords(settingsOf(undefined, options, { HOME: folder }), false);
    const said = String(await Promise.all(routes.map(checkAccess)).catch(String));
    const { failed } = await node.run('psql', text, '-c', 'SELECT');
    expect({ psql: !failed, ours: !/cannot log in|does not answer/.test(said) }, said).toEqual({
      psql: connects,
      ours: connects,
    });
  });

  it('protects every session of the queue', async () => {
    const addressOf = (more: string) =>
      parseQueueUrl(conninfo(more), { PGPASSWORD: 'secret', PGCHANNELBINDING: 'require' });
    await expect(RoundQueue.open(addressOf('user=plain'), 'test')).rejects.toThrow('without the channel binding');
    const address = addressOf('sslmode=verify-full sslrootcert=~/db.test.crt');
    const queue = await RoundQueue.open(address, 'test');
    onTestFinished(() => queue.close());
    onTestFinished(holdRound(address, 'round'));
    expect([await queue.take(), await abandonedRuns(address)]).toEqual([null, []]);
    const sessions = `SELECT ssl, count(DISTINCT application_name)::int AS kinds
      FROM pg_stat_activity JOIN pg_stat_ssl USING (pid) WHERE application_name ~ 'queue|lock' GROUP BY ssl`;
    await expect.poll(() => node.superuser.query(sessions), PATIENTLY).toEqual([{ ssl: true, kinds: 2 }]);
  });
});
