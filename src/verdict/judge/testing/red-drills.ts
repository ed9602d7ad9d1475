import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { AT, leaderKill, scenario, steady } from './cases.js';
import { seenOf } from './changes.js';
import { history, type HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

type Asked = Partial<ScenarioInput['expect']>;

const asking = (asked: Asked, change: Partial<ScenarioInput> = {}): RedCase['scenario'] & {} =>
  scenario({ isWorstCase: true, ...change }, { leader: 'any', writeOutage: 'any', timeline: 'any', ...asked });
const KILL = { fault: 'kill', target: 'leader', node: 'patroni1' };

/** Leader kill whose heal begins at that time. */
function healedAt(healing: number): HistoryBuilder {
  return leaderKill()
    .without((event) => event.kind === 'fault' && event.t >= AT.healing)
    .fault(KILL, { healing, healed: healing + 100 });
}

/** A fault from 5 s to 15 s that costs no write. */
function harmless(): HistoryBuilder {
  return steady((builder) =>
    builder.fault(KILL, { injecting: 4950, effective: 5000, healing: 15_000, healed: 15_100 }),
  );
}

const stalled = (): HistoryBuilder =>
  harmless()
    .without(({ kind, t }) => kind === 'write' && t >= 12_000 && t < 15_500)
    .fails({ from: 12_000, to: 15_500 });
const behind = (): HistoryBuilder => harmless().reads({ from: 5000, to: 15_000, newestSentMs: 5000 });
const hung = (tookMs: number): HistoryBuilder =>
  leaderKill().fails({ from: AT.killed + tookMs, to: AT.killed + tookMs + 1, tookMs, outcome: 'indeterminate' });
const PATIENT = { load: { statementTimeout: '10min' } };

/** By check, the histories for the limits that drills write. */
export const DRILLS: Record<string, RedCase[]> = {
  'cluster-forms': [
    {
      what: 'two nodes that each made a cluster',
      scenario: asking({}),
      history: () =>
        history().add({
          ...{ kind: 'aborted', t: 9000, unc: 0, src: 'run', reason: 'error', code: 'NO_CLUSTER', message: '' },
          noCluster: { primaries: ['patroni1', 'patroni3'], problems: [] },
        }),
      verdict: 'fail',
      reason: /patroni1 and patroni3 were primaries at the same time/,
    },
  ],
  leader: [
    {
      what: 'a promotion that came after the heal',
      scenario: asking({ leader: 'fails-over', beforeHeal: 'recovered' }),
      history: () => healedAt(25_000),
      verdict: 'fail',
      reason: /No other node took over while the fault lasted, and writes were down/,
    },
    {
      what: 'a leader that stayed',
      scenario: asking({ leader: 'fails-over', beforeHeal: 'recovered' }),
      history: harmless,
      verdict: 'inconclusive',
      reason: /has not tested a failover/,
    },
  ],
  'write-outage': [
    {
      what: 'writes that came back after the heal',
      scenario: asking({ beforeHeal: 'recovered' }),
      history: () => healedAt(AT.up),
      verdict: 'fail',
      reason: /at least 21\.1 s, until patroni-chaos healed the fault/,
    },
    {
      what: 'a late stall that spans the heal',
      scenario: asking({ beforeHeal: 'recovered' }),
      history: stalled,
      verdict: 'pass',
    },
    {
      what: 'that stall where writes have to be up at the heal',
      scenario: asking({ beforeHeal: 'up' }),
      history: stalled,
      verdict: 'fail',
    },
    {
      what: 'writes that came back after the heal, on a busy machine',
      scenario: asking({ beforeHeal: 'recovered' }),
      history: () => healedAt(AT.up).machine({ from: AT.killed, to: AT.drain }),
      verdict: 'fail',
    },
    {
      what: 'the same while the machine stalled only in the wait for the leader key',
      scenario: asking({ beforeHeal: 'recovered' }),
      history: () => healedAt(AT.up).stall({ from: 15_000, to: 29_000 }),
      verdict: 'fail',
    },
    {
      what: 'an outage until the heal that a stall of the machine covers',
      scenario: asking({ beforeHeal: 'up' }),
      history: () => stalled().stall({ from: 11_000, to: 16_000 }),
      verdict: 'inconclusive',
    },
  ],
  'hung-sessions': [
    {
      what: 'a session that hung 12 s beyond the outage',
      scenario: asking({ hungSessions: 'with-outage' }, PATIENT),
      history: () => hung(33_000),
      verdict: 'fail',
      reason: /Open sessions hung for as long as the fault lasted \(33\.0 s\), while the cluster was down for 21\.1 s/,
    },
    {
      what: 'a session that hung beyond a limit which the outage kept',
      scenario: asking({ hungSessions: '<= 22s' }, PATIENT),
      history: () => hung(24_000),
      verdict: 'fail',
    },
    {
      what: 'a session that ended with the outage',
      scenario: asking({ hungSessions: '<= 15s' }, PATIENT),
      history: () => hung(22_000),
      verdict: 'pass',
    },
  ],
  'never-answered': [
    {
      what: 'a connection without a timeout that still hangs at the end',
      scenario: asking({ hungSessions: 'with-outage' }),
      history: () =>
        leaderKill().add({
          ...{ kind: 'untimed-connect', unc: 0, src: 'load', port: 'write', outcome: 'unanswered' },
          ...{ startMs: 12_000, t: AT.drain },
        }),
      verdict: 'fail',
      reason: /1 connection without a timeout still hung/,
    },
  ],
  rejoin: [
    {
      what: 'an old leader that runs, and does not stream',
      scenario: asking({ rejoin: 'eventually' }),
      history: () =>
        leaderKill()
          .without((event) => seenOf('patroni1', event) && event.t > AT.healing)
          .replica('patroni1', { from: AT.streaming, to: AT.drain }, 1, null),
      verdict: 'fail',
      reason: /The old leader patroni1 did not come back/,
    },
  ],
  'readers-leave': [
    {
      what: 'readers that stay with a replica which replays nothing',
      scenario: asking({ readersLeave: { lagLimitBytes: 100_000 } }),
      history: behind,
      verdict: 'fail',
      reason: /ever older rows for as long as the fault lasted/,
    },
    {
      what: 'the same with too little WAL to reach the limit of lag',
      scenario: asking({ readersLeave: { lagLimitBytes: 16 * 1024 ** 2 } }),
      history: behind,
      verdict: 'inconclusive',
      reason: /wrote only \d+ kB of WAL/,
    },
    {
      what: 'readers whose rows have no known age',
      scenario: asking({ readersLeave: {} }),
      history: () => harmless().without(({ kind }) => kind === 'read'),
      verdict: 'inconclusive',
      reason: /unknown how old the rows were/,
    },
    {
      what: 'old rows, but no fault to measure them by',
      scenario: asking({ readersLeave: {} }),
      history: () => behind().without(({ kind }) => kind === 'fault'),
      verdict: 'inconclusive',
      reason: /unknown how old the rows were/,
    },
  ],
};
