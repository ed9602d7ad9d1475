import { leaderKill, scenario, steady } from './cases.js';
import { REPLICAS_READ_ONLY } from './red-replicas.js';
import { withoutQuorum } from './red-histories.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;
const NO_READ_OUTAGE = scenario(
  { steps: [] },
  { leader: 'stays', writeOutage: 'any', timeline: 'same', readOutage: 'none' },
);
const SHORT_READ_OUTAGE = scenario(
  { steps: [] },
  { leader: 'stays', writeOutage: 'any', timeline: 'same', readOutage: '< 25s' },
);
const READ_ONLY = scenario(
  { steps: [{ fault: 'kill', target: 'dcs-majority', hold: '20s' }, { heal: 'all' }] },
  { leader: 'any', writeOutage: 'any', timeline: 'any', readOnly: 'everywhere' },
);

/** By check, the histories for the checks of reads, and of nodes that have to be read-only. */
export const READS: Record<string, RedCase[]> = {
  'read-outage': [
    {
      what: 'longer than the scenario allows',
      scenario: scenario({}, { readOutage: '< 1s' }),
      history: () =>
        kill()
          .without((event) => event.kind === 'read' && event.t > 10_000 && event.t < 13_000)
          .failedReads({ from: 10_010, to: 13_000 }),
      verdict: 'fail',
      reason: /down for 3\.0\d s/,
    },
    {
      what: 'never ended',
      history: () =>
        kill()
          .without((event) => event.kind === 'read' && event.t > 30_000)
          .failedReads({ from: 30_010, to: 44_000 }),
      verdict: 'fail',
      reason: /never came back/,
    },
    {
      what: 'no read attempted',
      history: () => kill().without((event) => event.kind === 'read'),
      verdict: 'inconclusive',
    },
    {
      what: 'a stall, and no outage was allowed',
      scenario: NO_READ_OUTAGE,
      history: () => steady().without(({ kind, t }) => kind === 'read' && t > 15_000 && t < 15_400),
      verdict: 'fail',
      reason: /down for 4\d\d ms/,
    },
    {
      what: 'a stall without a failed read, while the machine had no idle core',
      scenario: NO_READ_OUTAGE,
      history: () =>
        steady()
          .without(({ kind, t }) => kind === 'read' && t > 15_000 && t < 15_400)
          .machine({ from: 14_000, to: 16_000 }),
      verdict: 'inconclusive',
      reason: /waited for a core or a disk/,
    },
    {
      what: 'failed reads, while the machine had no idle core',
      scenario: NO_READ_OUTAGE,
      history: () =>
        steady()
          .without(({ kind, t }) => kind === 'read' && t > 15_000 && t < 15_400)
          .failedReads({ from: 15_010, to: 15_400 })
          .machine({ from: 14_000, to: 16_000 }),
      verdict: 'fail',
      reason: /down for 4\d\d ms/,
    },
    {
      what: 'the harness paused',
      scenario: NO_READ_OUTAGE,
      history: () =>
        steady()
          .without(({ kind, t }) => kind === 'read' && t > 15_000 && t < 15_400)
          .loopDelay({ from: 15_000, to: 15_500, every: 500 }, 390),
      verdict: 'inconclusive',
      reason: /harness itself was late/,
    },
    {
      what: 'the harness paused, for far less than was allowed',
      scenario: SHORT_READ_OUTAGE,
      history: () =>
        steady()
          .without(({ kind, t }) => kind === 'read' && t > 15_000 && t < 15_400)
          .loopDelay({ from: 15_000, to: 15_500, every: 500 }, 390),
      verdict: 'pass',
    },
  ],
  'read-only': [
    {
      what: 'all nodes refuse, the former leader too',
      scenario: READ_ONLY,
      history: () => withoutQuorum(14_000),
      verdict: 'pass',
    },
    {
      what: 'the leader goes on taking writes',
      scenario: READ_ONLY,
      history: () => withoutQuorum(31_000),
      verdict: 'fail',
      reason: /patroni1 never refused/,
    },
    {
      what: 'the leader stops taking writes just before the heal',
      scenario: READ_ONLY,
      history: () => withoutQuorum(28_000),
      verdict: 'fail',
      reason: /took writes until/,
    },
    {
      what: 'the leader takes writes again after it has refused some',
      scenario: READ_ONLY,
      history: () => withoutQuorum(14_000).directWrites('patroni1', { from: 28_001, to: 28_400 }, 1),
      verdict: 'fail',
      reason: /patroni1 took writes until/,
    },
    { what: 'no fault', scenario: READ_ONLY, history: () => steady(), verdict: 'inconclusive' },
    ...REPLICAS_READ_ONLY,
  ],
  'read-routing': [
    {
      what: 'the leader answers reads, although the check is /replica',
      history: () =>
        kill({ ledger: (builder) => builder.reads({ from: 40_001, to: 41_000, node: 'patroni2', inRecovery: false }) }),
      verdict: 'fail',
      reason: /sent 50 reads to a node that had been primary for long/,
    },
    {
      what: 'just promoted',
      history: () =>
        kill({ ledger: (builder) => builder.reads({ from: 30_501, to: 32_000, node: 'patroni2', inRecovery: false }) }),
      verdict: 'pass',
    },
    {
      what: 'the leader behind /health',
      history: () =>
        kill({
          config: { haproxy: { roCheck: 'OPTIONS /health' } },
          ledger: (builder) => builder.reads({ from: 40_001, to: 41_000, node: 'patroni2', inRecovery: false }),
        }),
      verdict: 'pass',
    },
    {
      what: 'no configuration recorded',
      history: () => kill().without((event) => event.kind === 'config'),
      verdict: 'inconclusive',
    },
  ],
};
