import { expect, it } from 'vitest';
import { simulateTime } from '../../core/testing/simulate-time.js';
import { sleep } from '../../core/wait.js';
import { SELECT_COUNTS, SELECT_DUPLICATES, SELECT_RUNS, SELECT_STATUS } from '../../scenario/workload/tables.js';
import { FakeNode, type Reply, type Row } from '../../scenario/workload/testing/fake-node.js';
import { readAllLedgers } from './final-read.js';

const RUNS = [
  { writer: 0, first: 1, last: 4 },
  { writer: 0, first: 6, last: 6 },
  { writer: 0, first: 9, last: 12 },
  { writer: 1000, first: 2, last: 3 },
];
const LEDGER = {
  rows: 14,
  present: {
    0: [
      [1, 4],
      [6, 6],
      [9, 12],
    ],
    1000: [[2, 3]],
  },
  duplicated: [
    { writer: 0, seq: 6, times: 2 },
    { writer: 1000, seq: 2, times: 3 },
  ],
};
const BASE = { t: 77, unc: 0, src: 'final-read' };
const STARTING = { code: '57P03', message: 'the database system is starting up' };

/** A node with that ledger. `replies` go by the text of a statement. */
async function startNode(columns: Row = {}, replies: Record<string, Reply> = {}): Promise<FakeNode> {
  const node = await FakeNode.start({ rows: LEDGER.rows, direct_rows: 5, ...columns });
  const all: Record<string, Reply> = { [SELECT_RUNS]: RUNS, [SELECT_DUPLICATES]: LEDGER.duplicated, ...replies };
  node.reply = ({ text }) => all[text];
  return node;
}

interface Options {
  consumers?: Record<string, FakeNode>;
  parameters?: Record<string, string>;
  down?: string[];
}

/** Returns the events by node. The targets have the short timeouts of the probe. */
async function read(members: Record<string, FakeNode>, { consumers = {}, parameters, down = [] }: Options = {}) {
  const toTarget = ({ target }: FakeNode) => ({ ...target, connectTimeoutMs: 1, statementTimeoutMs: 1 });
  const targets = {
    direct: Object.fromEntries(Object.entries(members).map(([name, node]) => [name, toTarget(node)])),
    consumers: Object.entries(consumers).map(([node, one]) => ({ node, session: toTarget(one) })),
  };
  const events: { node: string; settings?: object }[] = [];
  await readAllLedgers(
    targets as never,
    { now: () => 77 } as never,
    (one) => void events.push(one as never),
    parameters,
    down,
  );
  return events.sort((a, b) => a.node.localeCompare(b.node));
}

it('records the ledger, the role and the timeline that each member has, and closes its sessions', async () => {
  const empty = { [SELECT_RUNS]: [], [SELECT_DUPLICATES]: [] };
  const members = {
    db1: await startNode(),
    db2: await startNode({ in_recovery: true, timeline: 2, direct_rows: 4 }),
    db3: await startNode({ in_recovery: true, timeline: null, rows: 0, direct_rows: 0 }, empty),
  };
  const base = { kind: 'final-read', ...BASE, ok: true };
  expect(await read(members)).toStrictEqual([
    { ...base, node: 'db1', inRecovery: false, timeline: 3, directRows: 5, ...LEDGER },
    { ...base, node: 'db2', inRecovery: true, timeline: 2, directRows: 4, ...LEDGER },
    { ...base, node: 'db3', inRecovery: true, rows: 0, directRows: 0, present: {}, duplicated: [] },
  ]);
  await expect.poll(() => Object.values(members).map(({ sockets }) => sockets.size)).toEqual([0, 0, 0]);
});

it.for([
  ['counts', SELECT_COUNTS],
  ['status', SELECT_STATUS],
  ['rows', SELECT_RUNS],
  ['duplicates', SELECT_DUPLICATES],
])('records no part of a ledger whose %s cannot be read, and still reads the others', async ([, text]) => {
  const db1 = await startNode({}, { [text]: { code: 'XX001', message: 'invalid page in block 0' } });
  expect(await read({ db1, db2: await startNode() })).toEqual([
    { kind: 'final-read', ...BASE, node: 'db1', ok: false, message: 'invalid page in block 0' },
    expect.objectContaining({ node: 'db2', ok: true, ...LEDGER }),
  ]);
  await expect.poll(() => db1.sockets.size).toBe(0);
});

it('records a consumer with its rows alone, or with its error', async () => {
  const consumers = { copy: await startNode(), lost: await startNode({}, { [SELECT_RUNS]: 'close' }) };
  expect(await read({}, { consumers })).toStrictEqual([
    { kind: 'consumer-read', ...BASE, node: 'copy', ok: true, ...LEDGER },
    {
      kind: 'consumer-read',
      ...BASE,
      node: 'lost',
      ok: false,
      message: expect.stringContaining('terminated') as string,
    },
  ]);
});

it('waits for a member that starts, and tries one that is known to be down only once', async () => {
  simulateTime();
  const members = { down: await startNode(), late: await startNode(), never: await startNode(), up: await startNode() };
  members.down.login = members.late.login = members.never.login = STARTING;
  const reading = read(members, { down: ['down', 'up'] });
  await sleep(3000);
  members.down.login = members.late.login = undefined;
  const failure = { ok: false, message: expect.stringContaining(STARTING.message) as string };
  expect(await reading).toMatchObject([failure, { ok: true, ...LEDGER }, failure, { ok: true, ...LEDGER }]);
  expect(members.down.logins).toHaveLength(1);
});

it('gives up early on a member that refuses the login, and records its words', async () => {
  simulateTime();
  const members = { db1: await startNode() };
  members.db1.login = { code: '28P01', message: 'password authentication failed for user "postgres"' };
  const beganMs = performance.now();
  expect(await read(members)).toMatchObject([{ ok: false, isRefused: true, message: members.db1.login.message }]);
  expect(performance.now() - beganMs).toBeLessThan(3000);
});

it('waits long for a large ledger, but not for ever', async () => {
  simulateTime();
  const members = { frozen: await startNode({}, { [SELECT_RUNS]: 'hang' }), slow: await startNode() };
  const { reply } = members.slow;
  members.slow.reply = (statement) => (statement.text === SELECT_COUNTS ? 'hang' : reply(statement));
  const reading = read(members);
  await sleep(30_000);
  members.slow.resume();
  expect(await reading).toMatchObject([
    { ok: false, message: expect.stringContaining('no answer') as string },
    { ok: true, ...LEDGER },
  ]);
});

it("records the values of the scenario's parameters that a member runs", async () => {
  const db1 = await startNode();
  const { reply } = db1;
  const row = { name: 'work_mem', shown: '4MB', setting: '4096', unit: 'kB', pending: false };
  db1.reply = (statement) => (statement.values[0]?.includes('work_mem') ? [row] : reply(statement));
  const [{ settings }] = await read({ db1 }, { parameters: { work_mem: '64MB' } });
  expect(settings).toEqual({ 'postgresql.work_mem': '4MB' });
});
