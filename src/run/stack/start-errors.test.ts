import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { exitCodeOf } from '../../cli/exit-code.js';
import { WaitTimeout } from '../../core/wait.js';
import type { HistoryEvent } from '../../history/events.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { NoClusterError, weighNoCluster } from '../../targets/stack/no-cluster.js';
import { judge } from '../../verdict/judge/judge.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { locateProblems } from './locate-problems.js';
import { quoteSavedLogs } from './quote-saved-logs.js';
import {
  chooseReason,
  findNamedParameter,
  listLastingErrors,
  mayBeOfEnvironment,
  readStartErrors,
} from './start-errors.js';

const TOO_SMALL = '"min_wal_size" must be at least twice "wal_segment_size"';
const NO_SLOT = 'could not start WAL streaming: ERROR:  replication slot "patroni2" does not exist';
const fatal = (message: string): string => `2026-01-01 00:00:00.000 UTC [77] FATAL:  ${message}`;
const ofPatroni = (message: string): string => `2026-01-01 00:00:00,000 ERROR: ${message}`;

it.for([
  ['an error that has repeated for 15 s', fatal(TOO_SMALL), 15, true],
  ['one that has repeated for 10 s', fatal(TOO_SMALL), 10, false],
  ['a slot that the leader has had two cycles for', fatal(NO_SLOT), 20, false],
  ['a slot that is missing for longer', fatal(NO_SLOT), 25, true],
  ['a DCS that is not there yet', ofPatroni('Failed to get list of machines from http://etcd1:2379'), 60, false],
  ['a time-out', fatal('could not connect to the primary server: timeout expired'), 60, false],
] as const)('tells whether %s is lasting', ([, text, seconds, isLasting]) => {
  const lines = [0, seconds].map((second) => ({ wallMs: second * 1000, text }));
  expect(listLastingErrors(readStartErrors(lines), 10_000)).toHaveLength(isLasting ? 1 : 0);
});

it("quotes PostgreSQL's reason, and not Patroni's report of it", () => {
  const texts = [ofPatroni('postmaster is not running'), fatal(TOO_SMALL)];
  const lines = texts.map((text, wallMs) => ({ wallMs, text }));
  expect(chooseReason(readStartErrors(lines))?.message).toBe(TOO_SMALL);
});

it.for([
  [TOO_SMALL, true, false],
  ['could not map anonymous shared memory: Cannot allocate memory', false, true],
  ['could not access file "citus": No such file or directory', true, true],
  ['could not access file "citus": No such file or directory', false, false],
] as const)('knows whether “%s” may be our own fault (twin: %s)', ([message, isTwin, isOurs]) => {
  expect(mayBeOfEnvironment(message, isTwin)).toBe(isOurs);
});

it.for([
  [TOO_SMALL, 'min_wal_size'],
  ['could not access file "citus"', 'shared_preload_libraries'],
  ['wal_size is no parameter of ours, and neither is constructor', undefined],
] as const)('finds the parameter in “%s”', ([message, parameter]) => {
  const postgresql = { min_wal_size: '80MB', shared_preload_libraries: 'auto_explain, citus' };
  expect(findNamedParameter(message, 'patroni1', { patroni: {}, postgresql, tags: {} })).toBe(parameter);
});

const PROBLEM = { node: 'patroni1', text: 'patroni1 is out', logLine: TOO_SMALL, parameter: 'min_wal_size' };
const failWith = (...problems: ClusterProblem[]) => new NoClusterError({ primaries: [], problems });

it('finds the line of a parameter in imported files, and in a scenario', async () => {
  const imported = await locateProblems(failWith(PROBLEM), { places: { min_wal_size: 'db1.yml:20' } });
  expect(imported.message).toContain('See min_wal_size at db1.yml:20.');
  const file = join(mkdtempSync(join(tmpdir(), 'start-')), 'mine.yaml');
  writeFileSync(file, 'name: mine\nstack:\n  postgresql:\n    min_wal_size: 80MB\n');
  expect((await locateProblems(failWith(PROBLEM), {}, file)).message).toMatch(/mine\.yaml:4\.$/);
});

it('fails a run whose configuration formed no cluster, and quotes the error once', () => {
  const failure = failWith(PROBLEM, { ...PROBLEM, node: 'patroni2', text: 'patroni2 is out' });
  const { code, message, noCluster } = failure;
  const base = { id: 1, t: 9000, unc: 0, src: 'runner' };
  const aborted: HistoryEvent = { ...base, kind: 'aborted', reason: 'error', code, message, noCluster };
  const result = judge(scenario(), [aborted]);
  expect(result).toMatchObject({ verdict: 'fail', checks: [{ name: 'cluster-forms', verdict: 'fail' }] });
  expect(result.cause).toBe(`patroni1 is out, and patroni2 is out: “${TOO_SMALL}”. See min_wal_size.`);
  expect(exitCodeOf([{ result, failure }])).toBe(1);
});

it('leaves it open whether a configuration forms a cluster, if a file that was not read may decide that', () => {
  const doubt = {
    reason: 'Dockerfile is unread.',
    step: 'Give pg_hba.conf.',
    questions: [{ text: 'Dockerfile is unread. Give pg_hba.conf.' }],
    affects: [],
    mayCause: ['no-cluster'],
  };
  const { code, message, noCluster } = failWith(PROBLEM);
  const base = { id: 1, t: 9000, unc: 0, src: 'runner' };
  const aborted: HistoryEvent = { ...base, kind: 'aborted', reason: 'error', code, message, noCluster };
  const result = judge({ ...scenario(), filesSay: { doubts: [doubt], warnings: [] } }, [aborted]);
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    headline: 'The test cluster did not form, but it may differ from yours.',
    questions: [{ text: 'Dockerfile is unread. Give pg_hba.conf.' }],
  });
  expect(result.cause).toContain(TOO_SMALL);
  const failure = weighNoCluster(failWith(PROBLEM), result.verdict);
  expect(failure?.message).toMatch(/^the test cluster did not form, but it may differ from yours: patroni1 is out/);
  expect([failure?.exitCode, exitCodeOf([{ result, failure }])]).toEqual([2, 2]);
});

it("adds the nodes' errors to a wait that ran out", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'start-'));
  const log = [NO_SLOT, 'lock file exists'].map((text) => `2026-01-01T00:00:00.000000000Z ${fatal(text)}\n`);
  writeFileSync(join(folder, 'db2.log'), log.join(''));
  const { message, code } = await quoteSavedLogs(new WaitTimeout('waited 90 s\nmore', ''), folder, ['db1', 'db2']);
  expect([message, code]).toEqual(['waited 90 s; db2 logged “lock file exists”\nmore', 'WAIT_TIMEOUT']);
});
