import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../../../src/core/paths.js';
import { writeTree } from '../../../../src/deployment/sources/testing/write-tree.js';
import { runScenario } from '../../../../src/index.js';
import { contentHash, imageNames, tagOf } from '../../../../src/infra/images/build-context.js';
import { CREATE_TABLES, DROP_OWN } from '../../../../src/scenario/workload/tables.js';
import { REPORTS, startCli } from '../../support/cli.js';

const IMAGES = imageNames(tagOf(contentHash()));
const BIN = '/usr/local/lib/postgresql-bin';
const PASSWORD = 'made-up';

const formatMember = (name: string): string => `  ${name}:
    image: ${IMAGES.patroni}
    user: postgres
    entrypoint: [patroni, /etc/patroni.yml]
    volumes: [./patroni.yml:/etc/patroni.yml:ro]
    ports: ['127.0.0.1::5432']
    environment:
      PATRONI_NAME: ${name}
      PATRONI_RESTAPI_CONNECT_ADDRESS: ${name}:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${name}:5432
`;

const COMPOSE = `services:
  etcd:
    image: ${IMAGES.etcd}
    entrypoint: [etcd, --data-dir=/tmp/kv, '--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://etcd:2379']
${formatMember('db1')}${formatMember('db2')}  reporting:
    image: ${IMAGES.patroni}
    user: postgres
    entrypoint: [sh, -c, '${BIN}/initdb -N /tmp/data && exec ${BIN}/postgres -D /tmp/data -c wal_retrieve_retry_interval=500']
`;

const PATRONI = `scope: shop
restapi: { listen: '0.0.0.0:8008' }
etcd3: { host: 'etcd:2379' }
bootstrap:
  initdb: [data-checksums]
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 6
    ignore_slots: [{ type: logical }]
    postgresql: { use_pg_rewind: true, parameters: { wal_level: logical } }
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/data
  bin_dir: ${BIN}
  pgpass: /tmp/pgpass
  pg_hba: [local all all trust, host replication all all scram-sha-256, host all all all scram-sha-256]
  authentication:
    superuser: { username: postgres, password: ${PASSWORD}-superuser }
    replication: { username: replicator, password: ${PASSWORD}-replication }
`;

const ADD_NEW_TABLES = `CREATE PUBLICATION growing;
CREATE FUNCTION publish() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
  EXECUTE 'ALTER PUBLICATION growing ADD TABLE ' || (SELECT object_identity FROM pg_event_trigger_ddl_commands() LIMIT 1);
END $$;
CREATE EVENT TRIGGER on_create ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION publish()`;

/** By database: what it has, and the name that a refusal gives. */
const OUTLETS = {
  by_schema: [
    'CREATE SCHEMA patroni_chaos_hatest AUTHORIZATION app; CREATE PUBLICATION ours FOR TABLES IN SCHEMA patroni_chaos_hatest',
    'ours',
  ],
  by_slot: ["SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')", 'cdc'],
  by_trigger: [ADD_NEW_TABLES, 'on_create'],
} as const;

/** A subscriber of this database gets only the user's tables. */
const HARMLESS = `CREATE TABLE orders (id int); CREATE SCHEMA sales;
CREATE PUBLICATION chosen FOR TABLE orders, TABLES IN SCHEMA sales`;

it('keeps our tables from subscribers, and repairs one that they have stopped', { timeout: 400_000 }, async () => {
  const project = writeTree({ 'compose.yaml': COMPOSE, 'patroni.yml': PATRONI });
  const compose = async (...args: string[]): Promise<string> =>
    (await execa('docker', ['compose', ...args], { cwd: project, stdin: 'ignore', timeout: 120_000 })).stdout;
  onTestFinished(async () => {
    await compose('down', '--volumes', '--timeout', '1');
  }, 120_000);
  const sql = (service: string, database: string, ...texts: string[]): Promise<string> =>
    compose(
      'exec',
      '-T',
      service,
      'psql',
      '-qAtX',
      '-vON_ERROR_STOP=1',
      database,
      ...texts.flatMap((text) => ['-c', text]),
    );
  const patiently = { timeout: 120_000, interval: 1000 };
  await compose('up', '--detach', 'etcd', 'db1', 'reporting');
  await expect
    .poll(() => sql('db1', 'postgres', "SELECT 1 FROM pg_roles WHERE rolname = 'replicator'"), patiently)
    .toBe('1');
  await compose('up', '--detach');
  await expect.poll(() => sql('db1', 'postgres', 'SELECT state FROM pg_stat_replication'), patiently).toBe('streaming');

  const databases = ['shop', 'spare', ...Object.keys(OUTLETS)].map((name) => `CREATE DATABASE ${name} OWNER app`);
  await sql('db1', 'postgres', `CREATE ROLE app LOGIN PASSWORD '${PASSWORD}'`, ...databases);
  const orders = 'CREATE TABLE orders (id int PRIMARY KEY)';
  await sql('db1', 'shop', orders, 'CREATE PUBLICATION everything FOR ALL TABLES');
  await sql('db1', 'spare', HARMLESS, "SELECT pg_create_logical_replication_slot('chosen', 'pgoutput')");
  for (const [database, [statements]] of Object.entries(OUTLETS)) await sql('db1', database, statements);
  await sql('db1', 'postgres', 'CREATE PUBLICATION unused FOR ALL TABLES');
  const publisher = `host=db1 user=postgres password=${PASSWORD}-superuser dbname=shop`;
  await sql(
    'reporting',
    'postgres',
    orders,
    `CREATE SUBSCRIPTION reporting CONNECTION '${publisher}' PUBLICATION everything`,
  );
  const expectArrival = async (id: number): Promise<void> => {
    await sql('db1', 'shop', `INSERT INTO orders VALUES (${id})`);
    await expect.poll(() => sql('reporting', 'postgres', 'SELECT max(id) FROM orders'), patiently).toBe(`${id}`);
  };

  const file = join(project, 'compose.yaml');
  const out = ['--out', join(REPORTS, 'subscribers')];
  const target = (database: string): string[] => ['--compose', file, '--via', `postgresql://app@/${database}`, ...out];
  const address = await compose('port', 'db1', '5432');
  const [host = '', port = ''] = address.split(':');
  const hatest = (database: string): string[] => [
    'hatest',
    port,
    '--host',
    host,
    '--user',
    'app',
    '--dbname',
    database,
    '--duration',
    '2s',
  ];
  const start = (args: string[]) => startCli(args, { PGPASSWORD: PASSWORD });
  const inVia = /everything is FOR ALL TABLES[^]*--via '?postgresql:\/\/app@\/by_schema/;
  for (const [args, said] of [
    [['run', 'replica-kill', ...target('shop'), '--allow-faults'], inVia],
    [['campaign', 'replica-kill', ...target('shop'), '--allow-faults'], inVia],
    [['drill', ...target('shop'), '--allow-faults'], inVia],
    [['drill', ...target('shop')], inVia],
    [hatest('shop'), /everything is FOR ALL TABLES[^]*--dbname spare/],
    [['worker', '--queue', `postgresql://app@${address}/shop`], /everything is FOR ALL TABLES/],
    ...Object.entries(OUTLETS).map(([database, [, name]]) => [hatest(database), new RegExp(` ${name} `)] as const),
  ] as const) {
    const { exitCode, stderr } = await start([...args]);
    expect([exitCode, stderr], args.join(' ')).toEqual([3, expect.stringMatching(said)]);
  }
  const library = runScenario('replica-kill', {
    compose: file,
    allowFaults: true,
    dsn: 'postgresql:///shop',
    out: out[1],
  });
  await expect(library).rejects.toMatchObject({
    code: 'TABLE_PUBLISHED',
    hint: expect.stringMatching(/--dsn '?postgresql:\/\/\/by_schema/) as string,
  });
  expect(await sql('db1', 'shop', "SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'patroni%'")).toBe('0');

  for (const args of [hatest('spare'), ['run', 'steady', ...target('spare'), '--allow-faults']]) {
    const { exitCode, stdout, stderr } = await start(args);
    expect(exitCode, stdout + stderr).toBe(0);
  }
  await expectArrival(1);

  // What a run of an earlier release did.
  const rows = "INSERT INTO patroni_chaos.ledger VALUES (0, 1, 1); INSERT INTO patroni_chaos.direct VALUES ('db1', 1)";
  await sql('db1', 'shop', CREATE_TABLES, rows, `${DROP_OWN}DROP SCHEMA patroni_chaos`);
  await expect.poll(() => compose('logs', 'reporting'), patiently).toContain('"patroni_chaos.ledger" does not exist');
  const changelog = readFileSync(join(packageRoot(), 'CHANGELOG.md'), 'utf8');
  await sql(
    'reporting',
    'postgres',
    /```sql\s+(CREATE SCHEMA patroni_chaos;[^`]*)```/.exec(changelog)?.[1] ?? 'no repair',
  );
  await expectArrival(2);
  await sql('reporting', 'postgres', 'DROP SCHEMA patroni_chaos CASCADE');
  await expectArrival(3);
});
