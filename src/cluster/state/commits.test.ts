import { expect, it } from 'vitest';
import { judgeCommits, readSkippingCommits, summarizeCommits } from './commits.js';

const read = (own: object, ofLogins: object[] = []) =>
  readSkippingCommits((text) => Promise.resolve(text.includes('pg_db_role_setting') ? ofLogins : [own]) as never);
const DEFAULT = { value: 'on', source: 'default', file: null };

it.for(['on', 'remote_write', 'remote_apply'])('lets commits wait with %s', async (value) => {
  expect(await read({ ...DEFAULT, value }, [{ value, role: 'app', database: null }])).toEqual([]);
});

it("finds the server's value with its file, and those of roles and databases", async () => {
  const own = { value: 'local', source: 'configuration file', file: '/data/postgresql.auto.conf' };
  const ofLogins = [
    { value: 'FALSE', role: 'app', database: 'shop' },
    { value: 'off', role: null, database: 'shop' },
    { value: 'off', role: null, database: null },
  ];
  expect(await read(own, ofLogins)).toEqual([
    { value: 'local', file: 'postgresql.auto.conf' },
    { value: 'FALSE', role: 'app', database: 'shop' },
    { value: 'off', database: 'shop' },
    { value: 'off', role: '' },
  ]);
});

it("does not take the login's own value for the server's", async () => {
  await expect(read({ ...DEFAULT, source: 'user' })).rejects.toThrow("hides the server's");
});

it('says that commits wait only if every member has told so', () => {
  const judge = (...all: (object[] | undefined)[]) =>
    judgeCommits(
      summarizeCommits({ members: all.map((commits, index) => ({ name: `db${index}`, commits })) as never }),
    );
  expect([judge([], []), judge([], undefined), judge([{ value: 'off' }], undefined)]).toEqual([true, undefined, false]);
});
