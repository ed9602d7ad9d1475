import { describe, expect, it } from 'vitest';
import { tagOf } from '../../../run/observe/log-tags.js';
import { judge } from '../../judge/judge.js';
import type { RunResult } from '../../explain/run-result.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';
import { tellRun } from '../../judge/testing/tell-run.js';

type Line = [t: number, text: string];

const REQUEST: Line = [AT.killed, 'LOG:  received fast shutdown request'];
const CHECKPOINTER: Line = [AT.killed + 50, 'LOG:  shutting down'];
const END: Line = [29_300, 'LOG:  database system is shut down'];
const timeout = (statement: string): Line[] => [
  [29_000, 'LOG:  terminating walsender process due to replication timeout'],
  [29_000, `STATEMENT:  START_REPLICATION ${statement}`],
];

/** patroni1 is stopped, and its key goes at 29.5 s. `frozen` is paused from before that until 29 s. */
function judged(lines: Line[], frozen?: string): RunResult {
  const builder = leaderKill().without(({ kind }) => kind === 'fault');
  const stop = { fault: 'stop', target: 'leader' } as const;
  const pause = { fault: 'pause', target: frozen ?? 'patroni3' } as const;
  builder.fault({ ...stop, node: 'patroni1', step: 1, injection: 2 }, { injecting: 9950, effective: AT.killed });
  if (frozen) builder.fault({ ...pause, node: frozen, step: 0 }, { effective: 9000, healing: 29_000, healed: 29_100 });
  for (const [t, text] of lines) {
    const tag = tagOf(text);
    if (tag) builder.log(t, 'patroni1', tag, text);
  }
  return judge(scenario({ steps: [pause, stop] }), builder.events());
}

describe('a shutdown that waits for a WAL sender', () => {
  it.each([
    ['SLOT "analytics" LOGICAL 0/0', 'the consumer of the logical slot "analytics"'],
    ['SLOT "barman" 0/3000000 TIMELINE 1', 'the consumer of the physical slot "barman"'],
    ['SLOT "patroni3" 0/3000000 TIMELINE 1', 'patroni3'],
    ['0/3000000 TIMELINE 1', 'a consumer of its WAL without a known slot'],
  ])('names the consumer of START_REPLICATION %s, and the setting', (statement, consumer) => {
    const { details } = judged([REQUEST, CHECKPOINTER, ...timeout(statement), END]);
    const cause = `The shutdown of patroni1 waited 19.0 s for ${consumer} to confirm the last WAL; wal_sender_timeout`;
    expect(details).toContain(cause);
  });

  it('names a logical consumer that confirms late, without a timeout', () => {
    const released: Line = [29_000, 'LOG:  released logical replication slot "cdc"'];
    expect(tellRun(judged([REQUEST, CHECKPOINTER, released, END]))).toContain('the logical slot "cdc"');
  });

  it('is no cause on a leader that is itself away, whose key expires meanwhile', () => {
    const lines = [REQUEST, CHECKPOINTER, ...timeout('SLOT "patroni3" 0/3000000 TIMELINE 1'), END];
    expect(tellRun(judged(lines, 'patroni1'))).not.toContain('shutdown');
  });

  it('names a frozen node whose heal ends the wait', () => {
    expect(tellRun(judged([REQUEST, CHECKPOINTER, END], 'patroni3'))).toContain('waited 19.0 s for patroni3');
  });

  it.each<[string, Line[]]>([
    ['a long checkpoint', [CHECKPOINTER, [10_100, 'LOG:  released logical replication slot "cdc"']]],
    [
      'sessions that do not end',
      [
        [28_900, 'LOG:  shutting down'],
        [29_000, 'LOG:  released logical replication slot "cdc"'],
      ],
    ],
  ])('is not claimed for %s', (_what, lines) => {
    expect(JSON.stringify(judged([REQUEST, ...lines, END]))).not.toContain('wal_sender_timeout');
  });
});
