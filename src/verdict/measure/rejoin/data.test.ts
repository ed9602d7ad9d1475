import { expect, it } from 'vitest';
import { MB } from '../../../core/size.js';
import { renderHtml, renderMarkdown } from '../../report/run-document.js';
import { renderJUnit } from '../../report/junit.js';
import { renderSummary } from '../../report/summary.js';
import type { Scenario, ScenarioInput } from '../../../scenario/file/schema.js';
import { judge } from '../../judge/judge.js';
import { leaderKill, scenario } from '../../judge/testing/cases.js';
import { checkOf } from '../../judge/testing/check-of.js';
import { history, type HistoryBuilder } from '../../judge/testing/history.js';

const BASE = { unc: 0, src: 'test' };

/** Adds a database of 1 GB, and lines of a log by their second. */
function withLog(builder: HistoryBuilder, node: string, lines: Record<number, string>): HistoryBuilder {
  const database = { node: 'patroni1', bytes: 1024 * MB, redoLsn: '0/1000000', maxWalSize: '5GB' };
  builder.add({ kind: 'database', t: 9000, ...BASE, ...database });
  for (const [second, line] of Object.entries(lines))
    builder.add({ kind: 'recovery-log', t: Number(second) * 1000, ...BASE, node, line });
  return builder;
}

/** PostgreSQL crashes at 10 s. `node` recovers from 11 s to 31 s. */
function crash(writesBackMs: number, node = 'patroni1'): HistoryBuilder {
  const builder = history()
    .start()
    .config()
    .phase('steady', 1000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1010, to: 10_000 })
    .fault({ fault: 'process', target: 'leader', node: 'patroni1' }, { injecting: 9950, effective: 10_000 })
    .fails({ from: 10_005, to: writesBackMs })
    .acks({ from: writesBackMs, to: 50_000 })
    .phase('drain', 50_000)
    .phase('tear-down', 51_000);
  return withLog(builder, node, {
    11: 'database system was interrupted; last known up at',
    12: 'redo starts at 0/C0000000',
    29: 'redo done at 1/40000000 system usage',
    29.5: 'checkpoint starting: end-of-recovery immediate wait',
    30: 'checkpoint complete: wrote 1010 buffers (6.2%)',
    31: 'database system is ready to accept connections',
  });
}

function crashing(stack: ScenarioInput['stack'] = { data: '1GB' }, writeOutage = 'predicted'): Scenario {
  const step = { fault: 'process', target: 'leader', process: 'postmaster', signal: 'kill' } as const;
  return scenario({ stack, steps: [step] }, { leader: 'stays', writeOutage });
}

it("lets the leader's recovery explain an outage, but no more than that, and not the recovery of a replica", () => {
  expect(checkOf('write-outage', crashing(), crash(33_000))).toMatchObject({
    verdict: 'pass',
    expected: expect.stringContaining('20.0 s as measured for crash recovery') as string,
  });
  expect(checkOf('write-outage', crashing(), crash(45_000)).verdict).toBe('fail');
  expect(checkOf('write-outage', crashing(), crash(33_000, 'patroni2')).verdict).toBe('fail');
});

it('excuses no failure by a machine that the recovery or an unpaced load keeps busy', () => {
  const verdict = (rate: number | 'max', to: number): string =>
    checkOf('write-outage', crashing({ background: { rate } }, '< 33s'), crash(45_000).machine({ from: 11_000, to }))
      .verdict;
  expect([verdict(100, 31_000), verdict('max', 45_000), verdict(100, 45_000)]).toEqual([
    'fail',
    'fail',
    'inconclusive',
  ]);
});

it('states the sizes and the work in every format, and what still flatters', () => {
  const events = crash(33_000).events();
  const result = judge(crashing({ data: '1GB', background: { scripts: '<i>.sql' } }), events);
  const options = { width: 200, color: false, runDir: 'run', reproduce: '' };
  const marked = [renderHtml(result, events, options), renderMarkdown(result, events), renderJUnit([result])];
  for (const report of [...marked, renderSummary(result, events, options)]) {
    expect(report).toMatch(/Database 1\.0 GB, WAL rate \d+ kB\/s, WAL to replay 32\.\d MB/);
    expect(report).toMatch(/2\.0\sGB in 20\.0\ss, 102\.4\sMB\/s/);
  }
  expect(marked.join()).not.toContain('<i>.sql');
  const names = result.conditions.map(({ name }) => name);
  expect(names.filter((name) => /checkpoint|empty|copies/.test(name))).toEqual(['fresh-checkpoint']);
});

it('reads each kind of work from the logs', () => {
  const builder = withLog(leaderKill(), 'patroni1', {
    10: 'checkpoint starting: immediate force wait',
    12: 'checkpoint complete: wrote 1280 buffers (0.6%)',
    13: 'checkpoint starting: shutdown immediate',
    14: 'checkpoint complete: wrote 128 buffers (0.0%)',
    15: "  Latest checkpoint's REDO location: 0/1000028",
    16: 'doing crash recovery in a single user mode',
    17: 'doing crash recovery in a single user mode in progress',
    19: '  Latest checkpoint location: 0/6000028',
    20: 'running pg_rewind from dbname=postgres user=rewinder',
    21: 'running pg_rewind from patroni2 in progress',
    24: 'pg_rewind exit code=0',
    24.5: '102400/102400 kB (100%) copied',
    25: 'database system was interrupted while in recovery at log time',
    26: 'redo starts at 0/1000028',
    27: 'consistent recovery state reached at 0/7000028',
    28: 'database system is ready to accept read-only connections',
    35: 'running pg_rewind from dbname=postgres user=rewinder',
    36: 'pg_rewind exit code=1',
    37: 'waiting for checkpoint',
    38: ' 7147/51200 kB (13%), 0/1 tablespace',
    39: '51200/51200 kB (100%), 1/1 tablespace',
    42: 'replica has been created using basebackup',
  }).probes('patroni2', { from: 29_999, to: 30_001, every: 1 }, { inRecovery: true, lsn: '0/2000000' });
  withLog(builder, 'patroni2', {
    30: 'server promoting',
    31: 'received promote request',
    31.5: 'redo done at 0/4000000',
    32: 'database system is ready to accept connections',
    33: 'promoted self to leader by acquiring session lock',
  });
  const { data, timings } = judge(scenario({ stack: { data: '1GB' } }), builder.events());
  expect(data?.work.map(({ kind, ms, bytes }) => [kind, ms, bytes && bytes / MB])).toEqual([
    ['checkpoint', 2000, 10],
    ['shutdown-checkpoint', 1000, 1],
    ['crash-recovery', 3000, 80],
    ['rewind', 4000, 100],
    ['copy-replay', 3000, 96],
    ['promotion-replay', 2000, 32],
    ['rewind', null, null],
    ['base-backup', 5000, 50],
  ]);
  expect(timings.writeOutagePredicted?.maxMs).toBe(27_010 + 2000);
});

it('gives no more time to a promotion that had nothing to replay', () => {
  const lines = {
    30: 'server promoting',
    31: 'redo done at 0/0',
    40: 'database system is ready to accept connections',
  };
  const { timings } = judge(scenario({ stack: { data: '1GB' } }), withLog(leaderKill(), 'patroni2', lines).events());
  expect(timings.writeOutagePredicted?.maxMs).toBe(27_010);
});
