import PgBoss from 'pg-boss';
import { expect, it } from 'vitest';
import { fetchJob } from './round-queue.js';

/** The real pg-boss, on a database that answers every query in this way. */
const fetchFrom = (executeSql: PgBoss.Db['executeSql']) => fetchJob(new PgBoss({ db: { executeSql } }), 'rounds');

it('tells a queue that is lost from one that is empty', async () => {
  const lost = new Error('connect ECONNREFUSED');
  await expect(fetchFrom(() => Promise.reject(lost))).rejects.toBe(lost);
  expect(await fetchFrom(() => Promise.resolve({ rows: [] }))).toBeUndefined();
  expect(await fetchFrom(() => Promise.resolve({ rows: [{ id: 'a' }] }))).toEqual({ id: 'a' });
});
