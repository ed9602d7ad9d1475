import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { RED_CASES } from '../../../verdict/judge/testing/red-cases.js';
import { scenario as usualScenario } from '../../../verdict/judge/testing/cases.js';
import { renderBriefSummary } from '../../../verdict/report/summary.js';
import { readStoredRun } from '../stored-run.js';

function replay(name: string, change: object = {}, edit = (events: HistoryEvent[]) => events) {
  const stored = readStoredRun(name);
  const events = edit(stored.events);
  const result = judge(scenarioSchema.parse({ ...stored.scenario, ...change }), events);
  const screen = renderBriefSummary(result, events, { width: 80, color: false, runDir: 'run', reproduce: 'again' });
  const { rows = [], afterMs } = result.causes?.[0]?.state ?? {};
  const state = Object.fromEntries(rows.map(({ of, text }) => [of, text]));
  return { result, events, state, afterMs, text: screen.replaceAll(/\s+/g, ' ') };
}

it('shows the state when reads became too stale', () => {
  const { state, afterMs, result } = replay('trials/replica-disk-hangs');
  expect(afterMs).toBeCloseTo(5000, -3);
  expect(state['patroni2']).toContain('behind patroni1');
  expect(state['haproxy']).toMatch(/patroni2 is UP.*OPTIONS \/replica/);
  expect(state['in force']).toBe('disk-stall on patroni2');
  expect(result.notes ?? []).toEqual([]);
});

it('shows the state of a node that does not rejoin', () => {
  expect(replay('causes/rewind-not-required').state['patroni1']).toContain('does not stream');
});

it('shows the state of a client that has failed', () => {
  const results = (RED_CASES['clients'] ?? []).map((one) =>
    judge(one.scenario ?? usualScenario(), one.history().events()),
  );
  const rows = results.flatMap(({ causes = [] }) => causes.find(({ check }) => check === 'clients')?.state?.rows ?? []);
  expect(rows.map(({ of }) => of)).toContain('leader key');
});

it('takes the repeated exception of a node that cannot start for the cause, and keeps its reason', () => {
  const { result, text } = replay('trials/conf-file-missing');
  const reason = "No such file or directory: '/var/lib/postgresql/data/postgresql.conf'";
  expect(result.cause).toContain(reason);
  expect(text).toContain(reason);
});

it('cuts no reason out of a quote', () => {
  expect(replay('trials/cut-off-standby-chosen').text).toContain('FileNotFoundError: [Errno 2] No such file');
});

it('marks the most repeated new error', () => {
  const { lines = [] } = replay('causes/huge-pages-missing').result.decisions?.excerpt ?? {};
  expect(lines.filter(({ isMostRepeated }) => isMostRepeated)).toMatchObject([
    { count: 10, message: expect.stringContaining('shared memory') as string },
  ]);
});

it('names the standby that commits wait for outside synchronous mode', () => {
  expect(replay('trials/standby-named-by-hand').state['standbys']).toMatch(/“patroni2”.*synchronous_mode is off/);
});

it('has one count of failed writes, and counts its times from the fault', () => {
  const limits = { expect: { leader: 'stays', writeOutage: 'any', failedWrites: 0 } };
  const { result, state, afterMs, text } = replay('causes/one-backend-killed', limits);
  const measured = result.checks.find(({ name }) => name === 'failed-writes')?.measured;
  expect([measured, state['clients']]).toEqual([
    expect.stringContaining('13'),
    expect.stringContaining('of 13 failed'),
  ]);
  expect(afterMs).toBeLessThan(500);
  expect(text).toContain('0.0 s patroni1: server process (PID 109) was terminated');
});

it('blames retry_timeout for a demotion in a brief stall of the DCS, with the value that the files have', () => {
  const { result, text } = replay('trials/dcs-stall-demotes');
  const at = ['files/db1.yml:12', 'files/db2.yml:12'];
  expect(result.causes?.[0]?.mistake).toMatchObject({ rule: 'short-retry-timeout', at });
  expect(result.notTested?.map((one) => one.at)).not.toContainEqual(at);
  expect(text).toMatch(/retry_timeout 3 s.* retry_timeout: 2 \(files\/db1.yml:12/);
});

it('has seen that demotion in a run without a limit, unless the leader stayed up', () => {
  const at = ['files/db1.yml:12', 'files/db2.yml:12'];
  const { result } = replay('trials/dcs-stall-demotes', { userOptions: undefined });
  expect(result.seen?.map((one) => one.at)).toContainEqual(at);
  const withoutDemotion = (events: HistoryEvent[]) =>
    events.filter((event) => event.kind !== 'log' || event.tag !== 'demoting');
  const calm = replay('trials/dcs-stall-demotes', { userOptions: undefined }, withoutDemotion).result;
  expect(calm.notTested?.map((one) => one.at)).toContainEqual(at);
});

it('shows the fix that avoids such a demotion, and does not advise a longer RTO', () => {
  const { result, text } = replay('trials/dcs-stall-until-heal');
  expect(result.causes?.flatMap(({ fixes = [] }) => fixes.flatMap(({ rtoMs }) => rtoMs ?? []))).toEqual([]);
  expect(text).toContain('retry_timeout: 9');
});
