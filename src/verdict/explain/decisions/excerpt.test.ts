import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NewEvent } from '../../../history/events.js';
import { describeDeadCommands } from '../../report/dead-commands.js';
import { listExcerptLines } from '../../report/decisions.js';
import { wrap } from '../../report/terminal/text.js';
import { indexFacts } from '../../measure/events/facts.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import { createShaper } from '../../measure/logs/shapes.js';

const SEEN = { unc: 0, src: 'logs' };
const MISSED = scenario({ expect: { leader: 'changes', writeOutage: '< 1s' } });
const STEADY_MS = AT.killed - 1000;

function log(t: number, message: string, node = 'patroni2'): NewEvent {
  const line = { program: 'postgresql', level: 'info', count: 1, lineNumber: 1 } as const;
  return { kind: 'log-message', ...SEEN, ...line, t, node, message };
}

function judgeWith(events: readonly NewEvent[], asked = MISSED) {
  const builder = leaderKill();
  for (const event of events) builder.add(event);
  return judge(asked, builder.events());
}

/** The messages of the excerpt, the best first. */
function rank(...events: NewEvent[]): string[] {
  const { lines = [] } = judgeWith(events).decisions?.excerpt ?? {};
  return lines.toSorted((a, b) => a.rank - b.rank).map(({ message }) => message);
}

describe('a shape', () => {
  const findShape = createShaper(indexFacts(leaderKill().events(), MISSED.load));

  it("is the same for all of PgBouncer's connections", () => {
    expect(findShape('C-0x55c1cf3b0: login attempt')).toBe(findShape('C-0x7ffbe2a90: login attempt'));
  });

  it("is the same on every day of keepalived's log", () => {
    expect(findShape('Tue Jan  5 08:07:34 2027: Stopping')).toBe(findShape('Fri Oct 15 18:00:01 2027: Stopping'));
  });

  it('is the same for any numbers, positions, addresses and members', async () => {
    const parts = fc.tuple(fc.nat(), fc.ipV4(), fc.constantFrom('patroni1', 'patroni3'));
    const holds = ([number, address, node]: [number, string, string]): void => {
      const lsn = `0/${number.toString(16).toUpperCase()}`;
      const message = `slot "${node}" at ${lsn} of ${address}:5432 took ${number / 1000}ms (PID ${number})`;
      expect(findShape(message)).toBe('slot "#" at # of # took # (PID #)');
    };
    await fc.assert(fc.property(parts, holds), { seed: 1 });
  });

  it.each([
    ['pg_rewind exit code=0', 'pg_rewind exit code=1'],
    ['standby "patroni2" is now a synchronous standby', 'standby "backup" is now a synchronous standby'],
  ])('tells %s from %s', (one, other) => expect(findShape(one)).not.toBe(findShape(other)));
});

describe('the quotes of a terminal', () => {
  const quote = (...events: NewEvent[]): string => listExcerptLines(judgeWith(events)).join('\n');
  const SESSION = 'postgres_rw postgres_rw/patroni1 1/0/5439 594 cD 20/14/12/12/0 0/0';

  it('have a line of figures, unless a database node tells more', () => {
    const session = log(AT.killed + 100, SESSION, 'haproxy');
    expect(quote(log(AT.killed + 9000, SESSION, 'haproxy'))).toContain(SESSION);
    expect(quote(session, log(AT.killed + 50, 'a slow put', 'etcd1'))).toContain(SESSION);
    expect(quote(session, log(AT.killed + 50, 'news'))).not.toContain(SESSION);
  });

  it('keep the holder of a lock, and not those who wait', () => {
    const queue = Array.from({ length: 12 }, (_, index) => 143 + 3 * index).join(', ');
    const line = `process 143 still waiting for RowExclusiveLock on relation 16390 of database 16384 after 1000.123 ms: Process holding the lock: 171. Wait queue: ${queue}.`;
    expect(quote(log(AT.killed + 100, line))).toMatch(
      /RowExclusiveLock.*Process holding the lock: 171\. Wait queue: 143, …/,
    );
  });

  it('leave a restartpoint to the page', () => {
    expect(quote(log(AT.killed + 50, 'restartpoint starting: time'), log(AT.killed + 900, 'news'))).not.toContain(
      'restartpoint',
    );
  });

  it('lack the lines of our own fault, but not the same line on another node', () => {
    const step = { fault: 'commit-answer-lost', target: 'patroni2' };
    const asked = scenario({
      steps: [{ fault: 'kill', target: 'leader' }, step],
      expect: { leader: 'changes', writeOutage: '< 1s' },
    });
    const stage = (name: string, t: number) => ({
      kind: 'fault',
      ...SEEN,
      ...step,
      t,
      injection: 2,
      step: 1,
      node: 'patroni2',
      stage: name,
    });
    const line = 'parameter "synchronous_standby_names" changed to "patroni_chaos_none"';
    const listNodes = (node: string) =>
      judgeWith(
        [stage('injecting', AT.killed + 10), log(AT.killed + 100, line, node), stage('effective', AT.killed + 200)],
        asked,
      ).decisions?.excerpt?.lines.map((one) => one.node);
    expect([listNodes('patroni2'), listNodes('patroni3')]).toEqual([[], ['patroni3']]);
  });
});

describe('the excerpt', () => {
  it('leaves out a shape that any node logged while the cluster was steady', () => {
    const routine = [log(STEADY_MS, 'took 12 ms', 'patroni3'), log(AT.killed + 100, 'took 900 ms')];
    expect(rank(...routine, log(AT.killed + 200, 'news'))).toEqual(['news']);
  });

  it('leaves out what healthy failovers have, unless it lasts', () => {
    const message = 'database system is ready to accept read-only connections';
    expect(rank(log(AT.killed + 3000, message))).toEqual([]);
    const again = 'following a different leader because i am not the healthiest node';
    expect(rank(log(AT.killed + 1500, again), log(AT.killed + 19_000, again))).toEqual([again]);
  });

  it('puts a line at the change before one that is far from it', () => {
    expect(rank(log(AT.killed + 8000, 'far', 'patroni3'), log(AT.killed + 100, 'near'))).toEqual(['near', 'far']);
  });

  it('begins with the first step, however long before the fault', () => {
    const step = { kind: 'step', ...SEEN, action: 1, step: 0, name: 'exec', label: 'x', effect: 'change' } as const;
    expect(rank({ ...step, stage: 'began', t: STEADY_MS - 1 }, log(STEADY_MS, 'early'))).toEqual(['early']);
  });

  it('has the lines of a node without PostgreSQL', () => {
    expect(listExcerptLines(judgeWith([log(AT.killed, 'no space', 'etcd1')]))[0]).toMatch(/ s etcd1: no space$/);
  });

  it('takes at most 8 lines of a terminal', () => {
    const many = 'g h i j k l m n o p q r'.split(' ').map((letter) => log(AT.killed + 100, `${letter} `.repeat(80)));
    const lines = listExcerptLines(judgeWith(many)).flatMap((text) => wrap(text, 68));
    expect(lines.length).toBeGreaterThan(5);
    expect(lines.length).toBeLessThanOrEqual(8);
  });

  it('claims nothing about the part of a log that the history lacks', () => {
    const routine = log(STEADY_MS, 'routine');
    const overflow = { kind: 'log-overflow', ...SEEN, t: STEADY_MS, node: 'patroni2' } as const;
    expect(listExcerptLines({ ...judgeWith([routine]), causes: [] })[0]).toMatch(/^The logs have no kind of line/);
    expect(listExcerptLines({ ...judgeWith([routine, overflow]), causes: [] })[0]).toMatch(
      /^The recorded part of the logs/,
    );
  });
});

describe('a quoted line comes with its setting', () => {
  const LAG = log(AT.killed + 100, 'Member patroni3 exceeds maximum replication lag');
  const TIMEOUT = log(AT.killed + 100, 'terminating walsender process due to replication timeout');
  const parameters = { patroni2: { wal_sender_timeout: '1min' } };
  const START = {
    kind: 'bootstrap',
    ...SEEN,
    t: 0,
    initialize: [],
    systems: {},
    slots: [],
    parameters,
  } satisfies NewEvent;
  const filesSay = { warnings: [], doubts: [], settingLines: { maximum_lag_on_failover: ['db1.yml:9'] } };
  const configure = (t: number, config: object): NewEvent => ({
    kind: 'dcs-key',
    ...SEEN,
    t,
    key: 'config',
    op: 'put',
    value: JSON.stringify(config),
  });
  const change = (config: object): NewEvent[] => [configure(0, {}), configure(AT.killed, config)];

  it.for([
    ["and the user's line", [LAG], 'In force: maximum_lag_on_failover 1.0 MB (db1.yml:9).'],
    [
      'as a step has changed it',
      [LAG, ...change({ maximum_lag_on_failover: 0 })],
      'In force: maximum_lag_on_failover 0 B.',
    ],
    ["as the node's PostgreSQL has it", [START, TIMEOUT], 'In force: wal_sender_timeout 1min.'],
    [
      'as PostgreSQL has reloaded it',
      [START, log(AT.killed, 'parameter "wal_sender_timeout" changed to "5s"'), TIMEOUT],
      'In force: wal_sender_timeout 5s.',
    ],
    [
      'unless that is unknown',
      [START, TIMEOUT, ...change({ postgresql: { parameters: { wal_sender_timeout: 5 } } })],
      undefined,
    ],
  ] as const)('%s', ([, events, text]) => {
    const lines = listExcerptLines(judgeWith(events, { ...MISSED, filesSay }));
    expect(lines.find((line) => line.startsWith('In force'))).toBe(text);
  });
});

it('reports a background command that died, also in a pass', () => {
  const step = { kind: 'step', ...SEEN, action: 1, step: 0, name: 'exec', label: 'backup', effect: 'change' } as const;
  const began = { ...step, stage: 'began', t: AT.killed } as const;
  const ended = { ...step, stage: 'ended', t: AT.killed + 200, outcome: 'exit code 1: no login' } as const;
  const result = judgeWith([began, { ...ended, diedEarly: true }], scenario());
  expect([result.verdict, describeDeadCommands(result)]).toEqual([
    'pass',
    [expect.stringMatching(/exec \(backup\) .* 200 ms.*: exit code 1: no login$/)],
  ]);
  expect(describeDeadCommands(judgeWith([began, ended], scenario()))).toEqual([]);
});
