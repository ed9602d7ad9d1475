import { expect, it } from 'vitest';
import { dropTable, ensureTable } from './table.js';

const TABLE = { schema: 'public', name: 'orders' };

/** A session that gives this row for every question, and keeps the statements that would change something. */
function sessionWith(row: object, outlets: object[] = []) {
  const changes: string[] = [];
  const query = ({ text }: { text: string }) => {
    if (/CREATE |DROP /.test(text)) changes.push(text);
    if (text.includes('pg_database')) return Promise.resolve([]);
    return Promise.resolve(text.includes('pg_publication') ? outlets : [row]);
  };
  return { session: { query, statementTimeoutMs: 1000 } as never, changes };
}

async function readMark() {
  const { session, changes } = sessionWith({ schema_there: true });
  await ensureTable(session, { table: TABLE, database: 'shop' } as never);
  return /COMMENT ON TABLE \S+ IS '(.*)'/.exec(changes.join())?.[1];
}

it.each([null, 'the orders of the shop'])("neither uses nor drops a user's table with the comment %j", async (mark) => {
  const { session, changes } = sessionWith({ table_there: true, table_mark: mark });
  await expect(ensureTable(session, { table: TABLE, database: 'shop' } as never)).rejects.toMatchObject({
    code: 'TABLE_NOT_OURS',
  });
  await expect(dropTable(session, TABLE, [])).rejects.toMatchObject({ code: 'TABLE_NOT_OURS' });
  expect(changes).toEqual([]);
});

it('creates no table that would stop the subscribers of a publication', async () => {
  const { session, changes } = sessionWith({}, [{ kind: 'all-tables', name: 'everything' }]);
  await expect(ensureTable(session, { table: TABLE, database: 'shop' } as never)).rejects.toMatchObject({
    code: 'TABLE_PUBLISHED',
  });
  expect(changes).toEqual([]);
});

it('drops its own table only when no other hatest writes to it', async () => {
  const own = { table_there: true, table_mark: await readMark() };
  await expect(dropTable(sessionWith({ ...own, in_use: true }).session, TABLE, [])).rejects.toMatchObject({
    code: 'TABLE_IN_USE',
  });
  const { session, changes } = sessionWith(own);
  await dropTable(session, TABLE, []);
  expect(changes).toEqual([expect.stringContaining('DROP TABLE "public"."orders"')]);
});
