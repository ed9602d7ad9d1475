import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-fs';
import { expect, it } from 'vitest';
import type { CampaignResult } from '../../../../src/commands/campaign/campaign.js';
import { nodeOf } from '../../../../src/cluster/components/cluster.js';
import { MB } from '../../../../src/core/size.js';
import { withStack } from '../../../../src/dev/bench/bench-stack.js';
import { loadContextOf } from '../../../../src/dev/bench/data.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { ask } from '../../../../src/run/data/database.js';
import { loadData, primaryOf } from '../../../../src/run/data/load-data.js';
import { containerIdOf } from '../../../../src/infra/remote/docker.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { leftBy } from '../../support/engine.js';

const folder = mkdtempSync(join(tmpdir(), 'data-'));
function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** Dumps a database in every format, then removes it with its roles and its tablespace. */
const MAKE_DUMPS = String.raw`mkdir /tmp/dumps; cd /tmp/dumps
psql -v ON_ERROR_STOP=1 <<'SQL'
CREATE ROLE "Shop Owner"; CREATE ROLE reader;
SET allow_in_place_tablespaces = on; CREATE TABLESPACE fast LOCATION '';
CREATE DATABASE "my-shop" OWNER "Shop Owner" ENCODING LATIN1 LOCALE 'C' TEMPLATE template0;
ALTER DATABASE "my-shop" SET search_path = shop, public;
\c my-shop
SET client_encoding = UTF8;
CREATE SCHEMA shop AUTHORIZATION "Shop Owner"; CREATE EXTENSION pageinspect;
CREATE TABLE orders (id serial PRIMARY KEY, note text DEFAULT 'GRANT Zoë;') TABLESPACE fast;
INSERT INTO orders SELECT generate_series(1, 20000);
CREATE MATERIALIZED VIEW notes AS SELECT note, count(*)::int FROM orders GROUP BY 1;
CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink;
CREATE SERVER source FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '/run/postgresql', dbname 'postgres');
CREATE USER MAPPING FOR PUBLIC SERVER source OPTIONS (user 'postgres', password 'secret');
CREATE FOREIGN TABLE remote (name text OPTIONS (column_name 'datname')) SERVER source
  OPTIONS (schema_name 'pg_catalog', table_name 'pg_database');
CREATE MATERIALIZED VIEW copied AS TABLE remote;
CREATE MATERIALIZED VIEW linked AS SELECT * FROM dblink('source', 'SELECT 1') AS t (a int);
CREATE MATERIALIZED VIEW relinked AS TABLE linked;
CREATE POLICY own ON orders TO reader USING (true);
ALTER TABLE orders OWNER TO "Shop Owner"; GRANT SELECT ON orders TO reader;
SQL
pg_dump --create my-shop > create.sql; pg_dump --clean my-shop | gzip > clean.sql.gz
for format in custom directory tar; do pg_dump -F $format -f $format my-shop; done
pg_dumpall --clean | sed "s/PASSWORD '.*'/PASSWORD 'another'/" > all.sql
psql -c 'DROP DATABASE "my-shop"' -c 'DROP ROLE "Shop Owner", reader' -c 'DROP TABLESPACE fast'`;

/** The foreign server of the dumps is the node itself, which would answer. */
const FROM_SOURCE = `SELECT name FROM shop.copied
  UNION SELECT matviewname FROM pg_matviews WHERE matviewname LIKE '%linked' AND ispopulated
  UNION SELECT unnest(umoptions) FROM pg_user_mapping`;

it('loads every format of pg_dump, and names what it cannot load', () =>
  withStack(
    async (stack) => {
      const context = await loadContextOf(stack);
      const { docker, cluster, direct, signal } = context;
      const leader = await primaryOf(context);
      const replica = Object.values(direct).find((target) => target !== direct[leader]);
      const containerId = containerIdOf(nodeOf(cluster, leader));
      const shell = (script: string) => execute(docker, containerId, ['sh', '-ec', script], { user: 'postgres' });
      const load = (source: string) => loadData({ data: [source] }, context);
      await shell(MAKE_DUMPS);
      await pipeline(await docker.getContainer(containerId).getArchive({ path: '/tmp/dumps/.' }), extract(folder));
      const found = `SELECT notes.*, rolname, rolsuper FROM shop.notes, pg_class JOIN pg_roles r ON r.oid = relowner
        WHERE relname = 'orders'`;
      for (const name of ['custom', 'directory', 'tar', 'clean.sql.gz', 'create.sql', 'all.sql']) {
        await load(join(folder, name));
        const wanted = { note: 'GRANT Zoë;', count: 20_000, rolname: 'app', rolsuper: false };
        expect(await ask(replica, found, signal), name).toEqual([wanted]);
        expect(await ask(replica, FROM_SOURCE, signal), name).toEqual([]);
        await shell("psql app -c 'DROP SCHEMA shop CASCADE; DROP ROLE reader'");
      }
      const wrong = file('wrong.sql', `GRANT x\nTO y;\nSELECT FROM nothing;\n${'SELECT 1;\n'.repeat(300_000)}`);
      await expect(load(wrong)).rejects.toThrow('wrong.sql:3: ERROR:  relation "nothing" does not exist');
      const half = file('half', readFileSync(join(folder, 'custom')).subarray(0, 20_000));
      await expect(load(half)).rejects.toThrow(/half: pg_restore: error: .* end of file/);
      await expect(load('900TB')).rejects.toMatchObject({ code: 'DISK_SPACE' });
    },
    {},
    'minimal',
  ));

file('items.sql', 'CREATE TABLE items AS SELECT generate_series(1, 1000) AS id, 0 AS sold;');
file('sell.sql', '\\set id random(1, 1000)\r\nUPDATE items SET sold = sold + 1 WHERE id = :id;\r\n');
const scenario = file(
  'crash.yaml',
  `name: crash-with-data
title: A crash with data
stack: { topology: minimal, data: items.sql, background: { rate: 20, scripts: sell.sql }, walToReplay: 20MB }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps: [{ fault: process, target: leader, process: postmaster, signal: kill, hold: until-recovered }]
expect: { leader: stays, writeOutage: any }`,
);

it('loads once for a campaign, and gives each round the same WAL to replay', async () => {
  const child = startCli(['campaign', scenario, '--runs', '2', '--out', REPORTS, '--json']);
  const { stdout, stderr } = await child;
  expect(stderr.match(/loading .*items\.sql/g), stderr).toHaveLength(1);
  const rounds = (JSON.parse(stdout) as CampaignResult).cells[0]?.rounds ?? [];
  expect(rounds).toHaveLength(2);
  for (const { data } of rounds) {
    expect(data?.amcheck).toEqual([expect.not.objectContaining({ unchecked: expect.anything() as unknown })]);
    expect((data?.walToReplayBytes ?? 0) / MB).toBeCloseTo(20, -1);
    expect((data?.work.find(({ kind }) => kind === 'crash-recovery')?.bytes ?? 0) / MB).toBeCloseTo(20, -1);
  }
  expect(await leftBy(child.pid)).toEqual([]);
});

it('injects no fault when a script of the background load fails', async () => {
  const child = startCli(['run', scenario, '--background-script', file('bad.sql', 'TABLE nothing;'), '--out', REPORTS]);
  const { exitCode, stderr } = await child;
  expect(stderr).toMatch(/the background load failed: .*bad\.sql .*relation "nothing" does not exist/);
  expect(stderr).not.toContain(' effective');
  expect(exitCode).toBe(64);
  expect(await leftBy(child.pid)).toEqual([]);
});

file(
  'cold.sql',
  `CREATE TABLE orders AS SELECT generate_series(1, 5000) AS id;
CREATE TABLE parts AS SELECT generate_series(1, 100) AS id; CREATE INDEX parts_id ON parts (id);
CREATE TABLE others AS SELECT generate_series(101, 200) AS id; CREATE INDEX others_id ON others (id);`,
);
/** A page that fails its checksum, and an index with sound pages that belong to another table. */
const damaging = file(
  'damage.yaml',
  `name: planted-damage
title: A replica crashes with damaged files
stack: { topology: minimal, data: cold.sql }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - id: planted
    target: any-replica
    user: postgres
    exec: |
      path() { echo "$PGDATA/$(psql -At app -c "SELECT pg_relation_filepath('$1')")"; }
      printf damage | dd of="$(path orders)" bs=1 seek=12000 conv=notrunc
      cp "$(path others_id)" "$(path parts_id)"
  - { fault: process, target: { step: planted }, process: postmaster, signal: kill, hold: until-recovered }
expect: { leader: stays, writeOutage: any }`,
);

it('fails a run whose crashed node is damaged, and names the relations', async () => {
  const child = startCli(['run', damaging, '--out', REPORTS, '--json']);
  const { exitCode, stdout, stderr } = await child;
  expect(exitCode, stderr).toBe(1);
  const { checks, data } = JSON.parse(stdout) as RunResult;
  expect(checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name)).toEqual(['amcheck']);
  expect(data?.amcheck).toMatchObject([{ damaged: [{ relation: 'public.orders' }, { relation: 'public.parts_id' }] }]);
  expect(await leftBy(child.pid)).toEqual([]);
});
