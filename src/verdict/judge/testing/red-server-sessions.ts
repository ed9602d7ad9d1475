import { leaderKill, scenario } from './cases.js';
import type { HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

/** Twice the 23 connections that the load may hold, and 8 sessions that are not the load's. */
const MOST = 54;

/** leaderKill, in which a probe finds this many sessions at a server. */
export function withSessions(sessions: number): HistoryBuilder {
  const seen = { inRecovery: true, timeline: 1, walReceiver: 'streaming', sessions };
  return leaderKill().connections(12_000, {}).probes('patroni2', { from: 12_050, to: 12_100 }, seen);
}

export const SERVER_SESSIONS: RedCase[] = [
  {
    what: 'sessions of its own that pile up at a server',
    history: () => withSessions(MOST + 1),
    verdict: 'inconclusive',
    reason: /left 55 sessions at one server/,
  },
  {
    what: 'as many sessions at a server as the load may leave there',
    history: () => withSessions(MOST),
    verdict: 'pass',
  },
  {
    what: 'one session more, of a write that was given up after 30 s',
    history: () =>
      withSessions(MOST + 1).fails({ from: 41_000, to: 41_010, code: 'TIMEOUT', stage: 'execute', tookMs: 30_000 }),
    verdict: 'pass',
  },
  {
    what: 'one session more, of a write that was given up after 2 s',
    history: () =>
      withSessions(MOST + 1).fails({ from: 41_000, to: 41_010, code: 'TIMEOUT', stage: 'execute', tookMs: 2_000 }),
    verdict: 'inconclusive',
  },
  {
    what: 'sessions that pile up since the clients of the scenario are impatient',
    scenario: scenario({ load: { statementTimeout: '2s' } }),
    history: () => withSessions(416),
    verdict: 'pass',
  },
];
