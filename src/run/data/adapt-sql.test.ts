import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SqlAdapter } from './adapt-sql.js';
import { SqlPieces } from '../../scenario/file/dumps/sql-pieces.js';

const DUMP = '-- PostgreSQL database dump\n';

function adapted(sql: string, chunkBytes = 65_536): Promise<string> {
  const bytes = Buffer.from(sql);
  const length = Math.ceil(bytes.length / chunkBytes);
  const chunks = Array.from({ length }, (_, index) => bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes));
  return text(new SqlAdapter('app').adapt(Readable.from(chunks), 'shop.sql'));
}

const KEPT = [
  "INSERT INTO t VALUES ('it''s;\nGRANT x;', 'C:\\', 'Zoë à');",
  "INSERT INTO t VALUES (E'a''\\';\nGRANT x;');",
  'CREATE FUNCTION f() RETURNS void AS $_$ SELECT $$;\nGRANT x; $$; $_$ LANGUAGE sql;',
  'CREATE TABLE "a;\nGRANT ""x;" (a$b$ int); -- it\'s; GRANT x;',
  "/* a /* b */ ;\nGRANT x; ' */",
  "COPY t (a) FROM stdin;\nGRANT x;\n\\connect it's\n\\\\.\n\\.",
  'COPY t (a) FROM stdin;\r\n\\.\r',
  'COPY t ("it\'s") FROM stdin;\nGRANT x;\n\\.',
  '\\copy t from stdin\nGRANT x;\n\\.',
  "SELECT 'SELECT 1' \\gexec",
  'ALTER TABLE t RENAME COLUMN owner TO keeper;',
  'ALTER TABLE t RENAME owner TO keeper;',
  'ALTER TABLE t ADD x int, OWNER TO app;',
  "SET default_tablespace = '';",
  'DROP TABLE IF EXISTS t;',
];
const DROPPED = [
  'ALTER TABLE public.t OWNER TO "Shop ""Admin""";',
  'alter function f(a int, b text)\n  owner to shop;',
  'GRANT SELECT\nON t TO reader;',
  "ALTER ROLE postgres WITH PASSWORD 'x;y';",
  "CREATE DATABASE shop WITH LOCALE = 'en_US.utf8';",
  'DROP DATABASE app;',
  "SET SESSION AUTHORIZATION 'shop';",
  'SET default_tablespace = fast;',
  'SET transaction_timeout = 0;',
  "CREATE SUBSCRIPTION s CONNECTION 'host=localhost' PUBLICATION p;",
  '\\restrict abc',
  '\\unrestrict abc',
];

it('drops only what is about the old server and keeps each line in place, however the file is cut', async () => {
  const script = fc.array(fc.constantFrom(...KEPT, ...DROPPED));
  const holds = fc.property(script, fc.integer({ min: 1, max: 200 }), async (parts, chunkBytes) => {
    const wanted = parts.map((part) => (KEPT.includes(part) ? part : part.replace(/[^\n]/g, '')));
    expect(await adapted(parts.join('\n'), chunkBytes)).toBe(wanted.join('\n'));
  });
  await fc.assert(holds, { seed: 1, numRuns: 300 });
});

it('loses no byte of any text when it splits it', async () => {
  const unit = fc.constantFrom(
    ..."' E' \" $$ $a$ -- /* */ ; \\ \\. \n \r x \xa0".split(' '),
    ' ',
    'copy t from stdin;',
  );
  const holds = fc.property(fc.array(fc.string({ unit })), (chunks) => {
    const splitter = new SqlPieces();
    const pieces = [...chunks.flatMap((chunk) => splitter.push(chunk)), ...splitter.end()];
    expect(pieces.map((piece) => piece.text).join('')).toBe(chunks.join(''));
  });
  await fc.assert(holds, { seed: 1, numRuns: 500 });
});

it('takes Latin-1 out of comments, which the server would refuse, and out of nothing else', async () => {
  const sql = '/* ö */ SELECT \'ö\' -- ö\n, $$ -- ö $$ AS "/* ö */";\nCOPY t FROM stdin;\n-- ö\n\\.\n';
  const sent = await buffer(new SqlAdapter('app').adapt(Readable.from([Buffer.from(sql, 'latin1')]), 'shop.sql'));
  expect(sent.toString('latin1')).toBe(sql.replace('/* ö', '/* ?').replace('-- ö', '-- ?'));
});

it('passes rows on before their COPY has ended', () => {
  expect(new SqlPieces().push('COPY t FROM stdin;\n1\n2').at(-1)).toEqual({ kind: 'other', text: '\n1\n' });
});

it('gives the first database with objects to the application, and each further one its own', async () => {
  const lines = [
    '\\connect template1',
    '\\c shop',
    'CREATE TABLE t ();',
    `\\connect -reuse-previous=on "dbname='a-b'"`,
  ];
  expect((await adapted([...lines, 'CREATE TABLE t ();', '\\c "a-b"', '\\c shop;'].join('\n'))).split('\n')).toEqual([
    '\\connect app',
    '\\connect app',
    'CREATE TABLE t ();',
    'CREATE DATABASE app_2; \\connect app_2',
    'CREATE TABLE t ();',
    '\\connect app_2',
    '\\connect app',
  ]);
});

it.each([
  ['CREATE POLICY p ON t FOR SELECT TO reader, "A b", PUBLIC USING (a SIMILAR TO b);', ['reader', '"A b"']],
  ['CREATE SCHEMA s AUTHORIZATION shop;', ['shop']],
  ['CREATE USER MAPPING FOR shop SERVER s;', ['shop']],
  ["CREATE USER shop PASSWORD 'x';", ['shop']],
])('creates the roles of %s', async (sql, roles) => {
  expect((await adapted(sql)).match(/(?<=CREATE ROLE ).*?(?= ROLE)/g)).toEqual(roles);
});

it('skips what --clean drops, but no later DROP', async () => {
  const rest = 'CREATE TABLE t ();\nDROP TABLE t;';
  expect(await adapted(`${DUMP}ALTER TABLE t DROP CONSTRAINT c;\nDROP TABLE t;\n${rest}`)).toBe(`${DUMP}\n\n${rest}`);
});

it('refuses a dump that was cut off among its rows', async () => {
  await expect(adapted(`${DUMP}COPY t FROM stdin;\n1\n`)).rejects.toThrow('shop.sql, which ends within a COPY');
});

it.each([
  [
    "CREATE SERVER s FOREIGN DATA WRAPPER postgres_fdw OPTIONS (\n  host 'db.example'\n);",
    "CREATE SERVER s FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '/nowhere')\n\n;",
  ],
  [
    "CREATE USER MAPPING FOR public SERVER s OPTIONS (password E'a\\')', \"user\" $$)$$);",
    'CREATE USER MAPPING FOR public SERVER s ;',
  ],
  [
    "CREATE FOREIGN TABLE t (server text DEFAULT 'options (a)' , b int OPTIONS (column_name 'c'))\nSERVER \"a b\"\nOPTIONS (program 'curl');",
    "CREATE TABLE t (server text DEFAULT 'options (a)' , b int )\n\n;",
  ],
  ['create foreign table t partition of p default server s;', 'create table t partition of p default ;'],
  ["COMMENT ON FOREIGN TABLE t IS 'OPTIONS (a)';", "COMMENT ON TABLE t IS 'OPTIONS (a)';"],
  ["ALTER SERVER s\nOPTIONS (SET host 'db.example');", '\n'],
  ["ALTER USER MAPPING FOR shop SERVER s OPTIONS (ADD password 'x');", ''],
  ["ALTER FOREIGN TABLE ONLY t ALTER COLUMN a OPTIONS (column_name 'b');", ''],
  ['IMPORT FOREIGN SCHEMA a FROM SERVER s INTO b;', ''],
])('leaves no way to another server in %s', async (sql, wanted) => {
  expect(await adapted(sql)).toBe(wanted);
});

it('lets a refresh fail to connect only where the dump has dblink', async () => {
  const refresh = 'REFRESH MATERIALIZED VIEW v;';
  expect(await adapted(refresh)).toBe(refresh);
  expect(await adapted(`CREATE EXTENSION IF NOT EXISTS dblink;${refresh}`)).toContain(`${refresh} EXCEPTION WHEN`);
});
