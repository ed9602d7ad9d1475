import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { readHistory } from '../../../src/history/read.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { latestDirectory } from './cli.js';

/** A cluster broken on purpose. Its scenario has to fail in that check, with the right number and cause. */
export interface Planted {
  name: string;
  finds: string;
  check: string;
  /** Further assertions about its result. */
  prove: (result: RunResult) => Promise<void> | void;
}

export const PLANTED: readonly Planted[] = [
  {
    name: 'planted/proxy-accepts-replicas',
    finds: 'write sessions on replicas when the read-write port accepts them',
    check: 'misroutes',
    prove: ({ misroutes, cause }) => {
      expect(misroutes.writeSessionsOnReplica).toBeGreaterThan(0);
      expect(cause).toMatch(/port 5000 sent \d+ write sessions to read-only nodes .* its check `GET \/health`/);
    },
  },
  {
    name: 'planted/async-loss',
    finds: 'the acknowledged writes that died with an unreplicated leader, and counts them exactly',
    check: 'lost-writes',
    prove: async (result) => {
      const { writes, cause } = result;
      // About 100 writes/s for the 3 s of the partition and some time around it.
      expect(writes.lost).toBeGreaterThan(200);
      expect(cause).toContain(`${writes.lost} acknowledged writes are missing`);
      expect(await missingOf(result)).toBe(writes.lost);
    },
  },
  {
    name: 'planted/frozen-patroni',
    finds: 'the stale writes of a leader whose Patroni is frozen, and for how long',
    check: 'stale-writes',
    prove: ({ splitBrain, cause, checks }) => {
      expect(splitBrain.staleWrites).toBeGreaterThan(0);
      expect(splitBrain.dualWritableMs).toBeGreaterThan(1000);
      const stale =
        /acknowledged \d+ writes on timeline (\d+) for [\d.]+ s after \w+ had taken writes on timeline (\d+)/;
      expect(cause).toMatch(stale);
      // A stack that was used before begins on a later timeline than 1.
      const [, old, current] = stale.exec(cause ?? '') ?? [];
      expect(Number(current)).toBe(Number(old) + 1);
      expect(listFailed(checks)).toEqual(['stale-writes', 'read-only']);
    },
  },
  {
    name: 'planted/slow-promotion',
    finds: 'a failover that is too slow, and the phase that was',
    check: 'write-outage',
    prove: ({ checks, timings }) => {
      expect(listFailed(checks)).toEqual(['write-outage']);
      expect(timings.phases.promotion?.measuredMs).toBeGreaterThan(15_000);
    },
  },
  {
    name: 'planted/no-rewind',
    finds: 'a diverged leader that came back without pg_rewind',
    check: 'rejoin',
    prove: ({ checks, rejoin }) => {
      expect(listFailed(checks)).toEqual(['rejoin']);
      expect(rejoin.means).toBe('basebackup');
    },
  },
  {
    name: 'planted/reads-need-leader',
    finds: 'a read-only port that is down while etcd has no quorum',
    check: 'read-outage',
    prove: ({ checks, timings }) => {
      expect(listFailed(checks)).toEqual(['read-outage']);
      expect(timings.readOutageMs).toBeGreaterThan(10_000);
    },
  },
];

/** In the line of progress of a planted scenario, says whether its bug was found: its run has to fail. */
export function rewordPlanted(line: string): string {
  const [, start = '', scenario, verdict, rest = ''] = /^(\[\d+\/\d+\] (\S+): )(fail|pass)(.*)$/.exec(line) ?? [];
  if (!PLANTED.some(({ name }) => basename(name) === scenario)) return line;
  return `${start}planted bug ${verdict === 'fail' ? 'found' : 'missed'}${rest}`;
}

function listFailed(checks: RunResult['checks']): string[] {
  return checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
}

/** Counts the loss a second time, the slow way: looks each acknowledged id up in the leader's rows. */
async function missingOf(result: RunResult): Promise<number> {
  const events = await readHistory(join(latestDirectory(result.scenario), 'history.ndjson'));
  const leader = result.leader.after;
  const final = events.find((event) => event.kind === 'final-read' && event.node === leader);
  if (final?.kind !== 'final-read') throw new Error('the leader was not read');
  const has = (writer: number, seq: number) =>
    (final.present?.[writer] ?? []).some(([first, last]) => first <= seq && seq <= last);
  return events.filter((event) => event.kind === 'write' && event.outcome === 'ok' && !has(event.writer, event.seq))
    .length;
}
