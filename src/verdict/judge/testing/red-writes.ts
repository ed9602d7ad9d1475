import {
  AT,
  frozenLeader,
  leaderKill,
  replicasOnReadWrite,
  scenario,
  steady,
  FROZEN_SCENARIO,
  STEADY_SCENARIO,
} from './cases.js';
import { duplicated, nameless, stripLsn } from './changes.js';
import { MISROUTES_BESIDE } from './red-routes.js';
import { lostAfterFault, lostTwice, noRead, promotedLate } from './red-histories.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;
const bounded = scenario({}, { lostWrites: { async: 'bounded' } });

/** By check, the histories for the checks of what became of the writes. */
export const WRITES: Record<string, RedCase[]> = {
  'lost-writes': [
    {
      what: 'one write lost',
      history: () => kill({ lost: 1 }),
      verdict: 'fail',
      reason: /acknowledged it 10 ms before the fault \(/,
    },
    {
      what: '37 writes lost',
      history: () => kill({ lost: 37 }),
      verdict: 'fail',
      reason: new RegExp(
        '^37 acknowledged writes are missing: patroni1 acknowledged them between 370 ms and 10 ms before the fault ' +
          '\\(asynchronous replication\\), and patroni2 was promoted without ' +
          'them\\.$',
      ),
    },
    {
      what: 'lost despite synchronous mode',
      scenario: bounded,
      history: () => kill({ lost: 1, config: { patroni: { synchronousMode: true } } }),
      verdict: 'fail',
      reason: /in spite of synchronous_mode/,
    },
    { what: 'lost within the bound', scenario: bounded, history: () => kill({ lost: 37 }), verdict: 'pass' },
    {
      what: 'lost beyond the bound',
      scenario: bounded,
      history: () => lostAfterFault(8_000),
      verdict: 'fail',
      reason: /^950 acknowledged/,
    },
    {
      what: 'lost by a leader that took writes until its lease was over',
      scenario: bounded,
      history: () => lostAfterFault(20_000),
      verdict: 'pass',
    },
    {
      what: 'lost before other writes of the same timeline',
      scenario: bounded,
      history: () =>
        kill({
          during: (builder) =>
            builder.acks({ from: 9_001, to: 9_050, lost: true }).fails({ from: AT.killed + 5, to: AT.firstAck }),
        }),
      verdict: 'fail',
      reason: /^5 acknowledged writes are missing before others of the same timeline/,
    },
    {
      what: 'lost within the bound by each of two leaders',
      scenario: bounded,
      history: () => lostTwice(2),
      verdict: 'pass',
    },
    {
      what: 'lost by a leader whose successor had the same timeline',
      scenario: bounded,
      history: () => lostTwice(1),
      verdict: 'pass',
    },
    {
      what: 'lost although no replica was promoted',
      scenario: bounded,
      history: () => steady((builder) => builder.acks({ from: 19_991, to: 20_000, lost: true })),
      verdict: 'fail',
      reason: /although no node was promoted/,
    },
    {
      what: 'the leader could not be read',
      history: () => noRead('patroni2')(kill({ lost: 1 })),
      verdict: 'inconclusive',
      reason: /patroni2, the leader at the end, could not be read/,
    },
    {
      what: 'no WAL positions',
      scenario: bounded,
      history: () => stripLsn(kill({ lost: 1 })),
      verdict: 'inconclusive',
      reason: /WAL positions/,
    },
    {
      what: 'no acknowledged write',
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
    },
  ],
  'stale-writes': [
    {
      what: 'a frozen leader',
      scenario: FROZEN_SCENARIO,
      history: frozenLeader,
      verdict: 'fail',
      reason: new RegExp(
        '^patroni1 acknowledged 49 writes on timeline 1 for 9\\.75 s after patroni2 had taken writes on ' +
          'timeline 2: it was not fenced \\(Patroni was frozen',
      ),
    },
    {
      what: 'no direct writes to the nodes',
      history: () => kill().without((event) => event.kind === 'direct-write'),
      verdict: 'inconclusive',
      reason: /a route may hide/,
    },
    {
      what: 'the probe of the old leader was blind beside the new one',
      history: () => kill().gap('probe', 32_000, 33_500, 'patroni1'),
      verdict: 'inconclusive',
      reason: /blind for 1\.5 s/,
    },
    {
      what: 'its probe was blind while no other node was a primary',
      history: () => kill().gap('probe', 12_000, 13_500, 'patroni1'),
      verdict: 'pass',
    },
    {
      what: 'a node was never probed',
      history: () => kill().without((event) => event.kind === 'probe' && event.target === 'patroni3'),
      verdict: 'inconclusive',
      reason: /patroni3 could not be asked directly/,
    },
    {
      what: 'answers without a node name',
      history: () => nameless(),
      verdict: 'inconclusive',
      reason: /\d+ answers through HAProxy did not say which node gave them/,
    },
  ],
  'routed-split-brain': [
    {
      what: 'the proxy sent writes to both',
      history: () => frozenLeader((builder) => builder.acks({ from: 35_003, to: 36_000, every: 100 })),
      verdict: 'fail',
      reason: /sent writes to patroni1 as well as to patroni2/,
    },
    { what: 'stale, but not routed', history: frozenLeader, verdict: 'pass' },
    {
      what: 'no write attempted',
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
    },
    {
      what: 'answers without a node name',
      history: () => nameless(),
      verdict: 'inconclusive',
      reason: /\d+ answers through HAProxy did not say which node gave them/,
    },
  ],
  misroutes: [
    ...MISROUTES_BESIDE,
    {
      what: 'no write attempted',
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
      reason: /no write was attempted/,
    },
    {
      what: 'no node was probed',
      history: () => kill().without((event) => event.kind === 'probe'),
      verdict: 'inconclusive',
      reason: /patroni1, patroni2 and patroni3 could not be asked directly/,
    },
    {
      what: 'port 5000 accepts replicas',
      scenario: STEADY_SCENARIO,
      history: replicasOnReadWrite,
      verdict: 'fail',
      reason: new RegExp(
        "^HAProxy's port 5000 sent 1133 write sessions to read-only nodes \\(patroni2, patroni3\\): its " +
          'check `OPTIONS /health` also accepts replicas\\.$',
      ),
    },
    { what: 'a new leader that is not promoted yet', history: () => promotedLate(AT.keyTaken), verdict: 'pass' },
    { what: 'the same, its key seen late', history: () => promotedLate(AT.keyTaken + 2_000, 3_000), verdict: 'pass' },
    {
      what: 'a write session on a replica before it could have the key',
      history: () => promotedLate(AT.keyTaken + 2_000, 500),
      verdict: 'fail',
    },
    {
      what: 'as many as allowed',
      scenario: scenario({}, { misroutes: '>= 1' }),
      history: replicasOnReadWrite,
      verdict: 'pass',
    },
    {
      what: 'the probe of a node that refused writes was blind',
      history: () => promotedLate(AT.keyTaken).gap('probe', 12_000, 13_500, 'patroni2'),
      verdict: 'inconclusive',
    },
    {
      what: 'answers without a node name',
      history: () => nameless(),
      verdict: 'inconclusive',
      reason: /\d+ answers through HAProxy did not say which node gave them/,
    },
  ],
  'duplicated-writes': [
    { what: 'one row twice', history: () => duplicated(), verdict: 'fail', reason: /1 write is there more than once/ },
    { what: 'the leader could not be read', history: () => noRead('patroni2')(kill()), verdict: 'inconclusive' },
  ],
  'unexpected-writes': [
    {
      what: 'a rejected write is there',
      history: () => kill({ ledger: (builder) => builder.fails({ from: 12_001, to: 12_002, applied: true }) }),
      verdict: 'fail',
      reason: /^1 rejected write is there/,
    },
    {
      what: 'a row that was never sent',
      history: () => kill({ ledger: (builder) => builder.strangeRow(3, 99_999) }),
      verdict: 'fail',
      reason: /1 row that the load never wrote/,
    },
    { what: 'the leader could not be read', history: () => noRead('patroni2')(kill()), verdict: 'inconclusive' },
  ],
};
