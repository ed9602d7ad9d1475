import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { startQueueServer } from '../../../src/commands/campaign/queue/queue-server.js';
import { Cleanup } from '../../../src/core/cleanup.js';
import { clockFrom, newClockOrigin, wallNow } from '../../../src/core/clock.js';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { readAllLedgers } from '../../../src/run/load/final-read.js';
import { Session, type SessionTarget } from '../../../src/scenario/workload/session.js';
import * as sql from '../../../src/scenario/workload/tables.js';

/** The fake node of the unit tests answers by a statement's text, so only a real server can show wrong SQL. */

const cleanup = new Cleanup();
let target: SessionTarget;
let session: Session;

const ask = (text: string, ...values: unknown[]) => session.query<Record<string, unknown>>({ text, values });

beforeAll(async () => {
  const { url, ownPassword } = await startQueueServer(await connectEngine(), cleanup, AbortSignal.timeout(120_000));
  const { hostname, port } = new URL(url);
  const limits = { connectTimeoutMs: 10_000, statementTimeoutMs: 30_000 };
  const login = { user: 'postgres', password: ownPassword, database: 'postgres', applicationName: 'statements' };
  target = { host: hostname, port: Number(port), options: '-c chaos.node=db7', ...login, ...limits };
  session = await Session.open(target);
});

afterAll(async () => {
  session.drop();
  expect(await cleanup.close()).toEqual([]);
});

const emptyTables = () => ask(sql.DROP_OWN + sql.CREATE_TABLES);
beforeEach(async () => {
  await emptyTables();
});

async function readLedger() {
  const events: object[] = [];
  await readAllLedgers({ direct: { db7: target }, consumers: [] }, clockFrom(newClockOrigin()), (event) => {
    events.push(event);
  });
  return events[0];
}

it('reads the runs, the duplicates and the counts of any ledger', async () => {
  const write = fc.record({ writer: fc.nat(2), seq: fc.nat(12) });
  const property = fc.property(
    fc.array(write, { maxLength: 30, size: 'max' }),
    fc.nat(2),
    async (writes, directRows) => {
      await emptyTables();
      for (const { writer, seq } of writes) await ask(sql.INSERT_WRITE, writer, seq, 0);
      for (let seq = 0; seq < directRows; seq += 1) await ask(sql.INSERT_DIRECT, 'db7', seq);

      const present: Record<number, number[][]> = {};
      const duplicated = [];
      for (let writer = 0; writer <= 2; writer += 1) {
        for (let seq = 0; seq <= 12; seq += 1) {
          const times = writes.filter((one) => one.writer === writer && one.seq === seq).length;
          if (times === 0) continue;
          if (times > 1) duplicated.push({ writer, seq, times });
          const runs = (present[writer] ??= []);
          const last = runs.at(-1);
          if (last?.[1] === seq - 1) last[1] = seq;
          else runs.push([seq, seq]);
        }
      }
      const counts = { ok: true, inRecovery: false, timeline: 1, rows: writes.length, directRows, duplicated };
      expect(await readLedger()).toEqual(expect.objectContaining({ ...counts, present }));
    },
  );
  await fc.assert(property, { seed: 191, numRuns: 12 });
});

it('says which node took a write, on which timeline and where in its WAL', async () => {
  const identity = { node: 'db7', in_recovery: false, timeline: 1 };
  const [before] = await ask('SELECT pg_current_wal_insert_lsn()::text AS lsn');
  const [written] = await ask(sql.INSERT_WRITE, 1, 2, 3);
  expect(written).toMatchObject(identity);
  const order = 'SELECT $1::pg_lsn < $2::pg_lsn AND $2::pg_lsn <= pg_current_wal_insert_lsn() AS "isBetween"';
  expect(await ask(order, before?.['lsn'], written?.['lsn'])).toEqual([{ isBetween: true }]);
  expect(await ask('SELECT writer, seq::int, sent_us::int FROM patroni_chaos.ledger')).toEqual([
    { writer: 1, seq: 2, sent_us: 3 },
  ]);
  expect(await ask(sql.INSERT_DIRECT, 'db7', 1)).toEqual([identity]);
  const [patient] = await ask(sql.INSERT_PATIENT, 'db7', 2);
  expect(Math.abs(Number(patient?.['executed']) - wallNow().getTime())).toBeLessThan(60_000);
  expect(await ask(sql.SELECT_STATUS)).toMatchObject([{ ...identity, received_lsn: null, wal_receiver: null }]);
});

it('reads the newest write, which need not be the last one', async () => {
  for (const [seq, sentUs] of [10, 30, 20].entries()) await ask(sql.INSERT_WRITE, 0, seq, sentUs);
  expect(await ask(sql.SELECT_NEWEST)).toEqual([{ node: 'db7', in_recovery: false, newest_us: 30 }]);
});

it('names a node without our setting by its address and its start', async () => {
  const other = await Session.open({ ...target, options: undefined });
  const [row] = await other.query<{ node: string }>({ text: sql.SELECT_IDENTITY, values: [] });
  other.drop();
  expect(row?.node).toMatch(/^[\d.]+ \d{10}\.\d+$/);
});
