import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { pack } from 'tar-fs';
import { describe, expect, it } from 'vitest';
import { readCompose } from '../../../cluster/topology/compose-services.js';
import { topologyOf } from '../../../cluster/topology/topology.js';
import { scenarioFrom } from '../load.js';
import { readArchiveToc } from './archive-toc.js';
import { dumpNeedsOf, withDumpNeeds } from './dump-needs.js';

function file(content: string | Buffer, name = 'shop.sql'): string {
  const path = join(mkdtempSync(join(tmpdir(), 'needs-')), name);
  writeFileSync(path, content);
  return path;
}

const needsOf = (content: string | Buffer, stack = {}) => dumpNeedsOf({ data: [file(content)], ...stack });
const linesOf = ({ message }: { message: string | null }) => message?.replace(/^\S*\//gm, '').split('\n') ?? [];
const load = (stack: object, options = {}) =>
  scenarioFrom({ name: 'a', title: 'a', stack, expect: { leader: 'any', writeOutage: 'any' } }, options);

const ORDINARY = [
  '-- Dumped from database version 18.1\nCREATE TABLE t ();',
  '-- CREATE EXTENSION nothing;\n/* /* uuidv7() */ CREATE EXTENSION nothing; */ SELECT 1 /* uuidv7() */;',
  `SELECT 'uuidv7()', E'\\' uuidv7() COLLATE pg_catalog."x"', 'a'' uuidv7()', 1 AS "uuidv7() NULLS NOT DISTINCT";`,
  'CREATE FUNCTION f() RETURNS uuid AS $_$ SELECT $$;$$; CREATE EXTENSION postgis; SELECT uuidv7() $_$ LANGUAGE sql;',
  'COPY t FROM stdin;\nCREATE EXTENSION nothing;\tuuidv7()\n\\.',
  'CREATE TABLE t (id uuid DEFAULT public.uuidv7(), b int DEFAULT my_uuidv7(), c int DEFAULT "a"."uuidv7"());',
  'CREATE OR REPLACE FUNCTION "public"."uuidv4"() RETURNS uuid RETURN NULL; SELECT uuidv4();',
  'DO $$BEGIN CREATE FUNCTION casefold(text) RETURNS text RETURN 1; END$$; SELECT CASEFOLD(1);',
  'CREATE TABLE json_table (a int); INSERT INTO json_table (a) VALUES (1);',
  'WITH json_value(a) AS (SELECT 1) SELECT FROM f() any_value(a), t AS json_query(b);',
  'DROP EXTENSION IF EXISTS nothing; DROP FUNCTION IF EXISTS uuidv7(); GRANT ALL ON FUNCTION uuidv7() TO a;',
  'DO $$BEGIN CREATE EXTENSION nothing; EXCEPTION WHEN others THEN END$$;',
  '\\if :new\nCREATE EXTENSION nothing; SELECT uuidv7();\n\\endif',
  "CREATE TABLE t (a int GENERATED ALWAYS AS ((b + 1) * length(')')) STORED, b int GENERATED ALWAYS AS IDENTITY);",
  'CREATE TABLE t (a int CONSTRAINT n NOT NULL UNIQUE, enforced bool NOT NULL, CHECK (NOT enforced));',
  'ALTER TABLE t ADD b int NOT NULL UNIQUE, ADD c numeric(4, 2) NOT NULL UNIQUE;',
  'CREATE TABLE t (a text COLLATE pg_catalog."C", b text COLLATE "de-DE-x-icu", c text COLLATE public."de_DE");',
  "CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2'); SELECT 'a' COLLATE ci, 'b' COLLATE \"default\";",
  "CREATE DATABASE shop LOCALE = 'German_Germany.1252'; SET lc_messages = 'C'; UPDATE t SET lc_x = 'a', locale = 'de_DE';",
  'CREATE EXTENSION IF NOT EXISTS "uuid-ossp"; CREATE EXTENSION PG_STAT_STATEMENTS; CREATE EXTENSION plpgsql;',
];
const NOTHING = { extensions: [], locales: [], message: null };

describe('an ordinary script', () => {
  it.each(ORDINARY)('needs nothing, even of the oldest release: %s', async (sql) => {
    expect(await needsOf(sql, { suite: 'bullseye' })).toMatchObject(NOTHING);
  });

  it('hides no need that follows it, and does not move its place', async () => {
    const lines = ORDINARY.filter((sql) => !sql.startsWith('DROP'));
    const holds = fc.property(fc.shuffledSubarray(lines), fc.nat(70_000), async (chosen, padding) => {
      const before = `${' '.repeat(padding)}${chosen.join('\n')}\n`;
      const [line] = linesOf(await needsOf(`${before}SELECT 'ä', uuidv7();`));
      expect(line).toContain(`shop.sql:${before.split('\n').length}:13: expected what PostgreSQL 17 can load`);
    });
    await fc.assert(holds, { seed: 1, numRuns: 40 });
  });
});

it.each([
  [18, 'ALTER TABLE t ALTER id SET DEFAULT "pg_catalog"."uuidv7"();'],
  [18, 'INSERT INTO t VALUES (UUIDV7 ());'],
  [18, 'CREATE TABLE t (a int GENERATED ALWAYS AS ((b + 1)), c int GENERATED ALWAYS AS (b) STORED);'],
  [18, 'CREATE TABLE t (\n  CONSTRAINT t_a_not_null NOT NULL a\n) INHERITS (u);'],
  [18, 'ALTER TABLE t ADD PRIMARY KEY (id, during WITHOUT OVERLAPS);'],
  [18, 'ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES u(a) NOT ENFORCED;'],
  [17, "CREATE VIEW v AS SELECT * FROM JSON_TABLE(j, '$' COLUMNS (a int));"],
  [17, "CREATE COLLATION c (provider = builtin, locale = 'C.UTF-8');"],
  [15, "CREATE VIEW v WITH (security_invoker='true') AS SELECT;"],
  [14, 'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; END;'],
])('finds the need for PostgreSQL %i in %s', async (version, sql) => {
  expect(linesOf(await needsOf(sql, { suite: 'bullseye' }))[0]).toContain(`which needs PostgreSQL ${version}`);
  expect(await needsOf(sql, { suite: 'forky' })).toMatchObject(NOTHING);
});

it('names everything that cannot be installed in one message, with the release that has the rest', async () => {
  const sql = [
    'CREATE EXTENSION vector; CREATE EXTENSION aws_s3;',
    'CREATE EXTENSION IF NOT EXISTS pg_ivm;',
    "CREATE COLLATION german (locale = 'German_Germany.1252');",
    'CREATE TABLE t (a uuid DEFAULT uuidv7(), b uuid DEFAULT uuidv7());',
    "/* ö */ INSERT INTO t VALUES ('ö');",
  ];
  expect(linesOf(await needsOf(gzipSync(Buffer.from(sql.join('\r\n'), 'latin1'))))).toEqual([
    expect.stringMatching(/^shop.sql:1:43: .* got aws_s3: .*--exclude-extension=aws_s3/),
    expect.stringMatching(/^shop.sql:2:32: .* got pg_ivm: only --suite forky has it/),
    expect.stringMatching(/^shop.sql:3:35: expected a locale of Linux, got German_Germany.1252/),
    expect.stringMatching(/^shop.sql:4:32: .* got uuidv7\(\), which needs PostgreSQL 18/),
    expect.stringMatching(/^shop.sql:5:32: expected UTF-8, got the byte 0xf6/),
    expect.stringMatching(/^For PostgreSQL 18, use --suite forky/),
  ]);
});

it('warns of a dump whose header alone is newer than the server', async () => {
  const sql = '--\n-- Dumped from database version 18.1\nSELECT;';
  const warning = /shop.sql:2:1: warning: The dump is of PostgreSQL 18, and the stack has 17.*--suite forky/;
  expect(await needsOf(sql)).toMatchObject({ message: null, warnings: [expect.stringMatching(warning)] });
  expect(await needsOf(sql, { versions: { postgresql: 'forky' } })).toMatchObject({ warnings: [] });
});

it('takes a function that another file defines, and Latin-1 where the file declares it', async () => {
  const declared = Buffer.from("SET client_encoding = 'LATIN1'; SELECT 'ö', uuidv7();", 'latin1');
  const data = [file('CREATE FUNCTION uuidv7() RETURNS int RETURN 1;'), file(declared)];
  expect(await dumpNeedsOf({ data })).toMatchObject(NOTHING);
});

describe('an archive', () => {
  /** The directory format of pg_dump 17, without the rows. It has the same objects as the custom archive of 17. */
  const folder = fileURLToPath(new URL('testing', import.meta.url));
  const custom = readFileSync(join(folder, 'postgresql-17.dump'));

  it.each([
    ['custom', () => file(custom, 'shop')],
    ['custom and gzipped', () => file(gzipSync(custom), 'shop')],
    ['directory', () => folder],
    ['tar', async () => file(await buffer(pack(folder, { entries: ['toc.dat'] })), 'shop')],
  ])('is read without pg_restore: %s', async (_format, make) => {
    const data = [await make()];
    expect(linesOf(await dumpNeedsOf({ data, suite: 'bullseye' }))).toEqual([
      expect.stringContaining('got an archive of format 1.16, which needs PostgreSQL 17'),
      expect.stringMatching(/\(EXTENSION pg_walinspect\): .* only --suite bookworm, trixie or forky/),
      expect.stringMatching(/\(TABLE orders\): .* the collation unicode, which needs PostgreSQL 16/),
      expect.stringMatching(/\(CONSTRAINT orders orders_id_key\): .* NULLS NOT DISTINCT/),
      expect.stringContaining('use --suite trixie'),
    ]);
    expect(await dumpNeedsOf({ data })).toMatchObject(NOTHING);
  });

  it('of an older server may need that one', async () => {
    expect(linesOf(await dumpNeedsOf({ data: [join(folder, 'postgresql-15.dump')] }))).toEqual([
      expect.stringContaining('got adminpack: only --suite bullseye or bookworm has it'),
      expect.stringContaining('For PostgreSQL 15, use --suite bookworm'),
    ]);
  });

  it('is read in any chunks, and left to pg_restore if it is damaged', async () => {
    const whole = await readArchiveToc(Readable.from([custom]));
    const holds = fc.property(fc.nat(custom.length - 1), fc.nat(255), async (at, byte) => {
      expect(await readArchiveToc(Readable.from([custom.subarray(0, at), custom.subarray(at)]))).toEqual(whole);
      await readArchiveToc(Readable.from([Buffer.from(custom).fill(byte, at, at + 1)]));
    });
    await fc.assert(holds, { seed: 1, numRuns: 150 });
    expect(await dumpNeedsOf({ data: [file(custom.subarray(0, 400))] })).toMatchObject(NOTHING);
  });
});

describe('a stack', () => {
  const data = file(`CREATE EXTENSION pgrouting CASCADE; CREATE EXTENSION pg_stat_kcache CASCADE;
    DO $$BEGIN CREATE EXTENSION plpython3u; END$$; CREATE TABLE t (a text COLLATE pg_catalog."en_US.utf8");`);

  it('gets the packages, libraries and locales of its data beside those that it names', async () => {
    const { stack } = (await load({ data, extensions: 'pgvector' }, { locale: ['de_DE.UTF-8'] })).scenario;
    expect(stack.extensions).toEqual(['vector', 'pgrouting', 'pg_stat_kcache', 'plpython3u']);
    expect(readCompose((await topologyOf(stack)).composeFile).services['patroni2']).toMatchObject({
      image: expect.stringContaining(
        '.ext-pg-stat-kcache.ext-pgrouting.ext-pgvector.ext-plpython3.ext-postgis-3.iptables.locales-all:',
      ) as string,
      environment: {
        CHAOS_LOCALES: 'de_DE.UTF-8 en_US.utf8',
        CHAOS_ADD_ON_CONFIG: expect.stringContaining('"pg_stat_statements,pg_stat_kcache"') as string,
      },
    });
    expect((await load(stack)).scenario.stack).toEqual(stack);
  });

  it('keeps its own preloaded libraries, and gets their packages', async () => {
    const postgresql = { shared_preload_libraries: 'auto_explain, pg_partman_bgw' };
    expect(await withDumpNeeds({ extensions: ['pg_cron'], postgresql })).toEqual({
      extensions: ['pg_cron', 'pg_partman'],
      postgresql: { shared_preload_libraries: 'auto_explain,pg_partman_bgw,pg_cron' },
    });
  });

  it('may name a package for an extension that is not known here', async () => {
    const stack = { extensions: ['postgresql-17-pg-rrule'] };
    expect(await needsOf('CREATE EXTENSION pg_rrule;', stack)).toMatchObject(NOTHING);
  });

  it.each([
    [
      { extensions: ['postgiss'] },
      /:\d+:\d+: expected an extension that Debian packages, such as postgis, got "postgiss"/,
    ],
    [{ extensions: ['postgresql-17-a;b'] }, /expected an extension that Debian packages/],
    [{ locales: ['de_DE $(x)'] }, /expected a locale of glibc/],
    [{ extensions: ['vector'], suite: 'bookworm' }, /got vector: only --suite trixie or forky has it/],
    [{ extensions: ['vector'], postgresqlUpgrade: 'forky' }, /in a stack with postgresqlUpgrade, got vector/],
  ])('is refused with %j', async (stack, message) => {
    await expect(load(stack, { checksVersions: true })).rejects.toThrow(message);
  });

  it('is not refused for a release that the command chose, so that a matrix goes on', async () => {
    const stack = { data: file('SELECT uuidv7();') };
    await expect(load(stack)).rejects.toThrow('use --suite forky');
    await expect(load(stack, { suite: 'bookworm' })).resolves.toBeDefined();
    await expect(load({ data: file('CREATE EXTENSION nothing;') }, { suite: 'forky' })).rejects.toThrow('got nothing');
  });
});
