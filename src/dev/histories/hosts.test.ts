import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { judge } from '../../verdict/judge/judge.js';
import { formatResult } from '../../verdict/report/result/result.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { readStoredRun } from './stored-run.js';

/** Judges a real run on the lab, whose hosts each carry Patroni, etcd and HAProxy. */
function judged(name: string) {
  const { scenario, events } = stored(name);
  return judge(scenario, events);
}

function stored(name: string): { scenario: Scenario; events: HistoryEvent[] } {
  const { scenario, events } = readStoredRun(`hosts-${name}`);
  return { scenario: scenarioSchema.parse(scenario), events };
}

/** The built-in scenario, as it runs on that lab with these settings. */
async function builtIn(name: string, settings = {}): Promise<Scenario> {
  const { stack, load } = stored(name).scenario;
  const userStack = { ...stack, settings: { ...stack.settings, ...settings } };
  return { ...(await loadScenarioFile(await findScenario(name), { userStack })).scenario, load };
}

it('a host that is cut off takes writes through its own HAProxy, and its log shows the rewind', () => {
  const { verdict, headline, details, faults, rejoin, checks, writes } = judged('leader-network-loss');
  expect([verdict, rejoin.means]).toEqual(['pass', 'rewind']);
  expect(faults.map(({ node, beside }) => `${node} ${beside}`)).toEqual([
    'db2 undefined',
    'db2-etcd db2',
    'db2-haproxy db2',
  ]);
  expect(checks.find(({ name }) => name === 'write-outage')?.expected).toBe('9.46 s … 26.5 s (predicted)');
  expect(headline).toContain('Acknowledged writes were lost.');
  expect(writes.lost).toBe(69);
  expect(details).toMatch(/reached db2 through db2-haproxy .* 7\.07 s/);
});

it('the loss of the quorum hits etcd alone, and every PostgreSQL is seen read-only', () => {
  const { verdict, faults, checks } = judged('etcd-quorum-loss');
  expect(verdict).toBe('pass');
  expect(faults.map(({ node }) => node).sort()).toEqual(['db1-etcd', 'db2-etcd']);
  expect(checks.find(({ name }) => name === 'read-only')?.measured).toMatch(/^db1 after 7\.02 s .* db2 .* db3 /);
});

it('the same outage fails a cluster in failsafe mode', async () => {
  // The machine was busy, which would excuse any outage.
  const events = stored('etcd-quorum-loss').events.filter(({ kind }) => kind !== 'machine');
  expect(judge(await builtIn('etcd-quorum-loss'), events).verdict).toBe('pass');
  const inFailsafeMode = events.map((event) =>
    event.kind === 'config' ? { ...event, patroni: { ...event.patroni, failsafeMode: true } } : event,
  );
  const { verdict, cause } = judge(await builtIn('etcd-quorum-loss', { failsafeMode: true }), inFailsafeMode);
  expect(verdict).toBe('fail');
  expect(cause).toMatch(/^Writes were down for /);
});

describe('three writes that the HAProxy of a healed host sends to a replica before its first check', () => {
  const { scenario, events } = stored('proxy-start');

  it('pass a built-in scenario, as they do with --rto and in a drill, and are told', () => {
    const result = judge(scenario, events);
    expect(result.verdict).toBe('pass');
    expect(result.checks.find(({ name }) => name === 'misroutes')?.measured).toBe("0, beside 3 at a proxy's start");
    expect(formatResult(result, {}, { width: 200, color: false })).toMatch(/Note .*proxy started, 3 write sessions/);
  });

  it("fail a scenario of the user's that allows no misroute", () => {
    expect(judge({ ...scenario, isBuiltIn: undefined }, events).cause).toContain('sent 3 write sessions');
  });

  it('fail if a replica got one before the fault too', () => {
    const misroute = events.find((one) => one.kind === 'write' && one.node === 'db3');
    const early = { ...misroute, id: -1, t: 6000, startMs: 5990, seq: 1e6 };
    expect(judge(scenario, [...events, early]).cause).toContain('sent 1 write session');
  });
});

describe('reads that all fail while etcd has no quorum', () => {
  const { events, scenario } = stored('etcd-quorum-loss');
  const { effectiveAtMs, healedAtMs } = judge(scenario, events).faults[0] ?? {};
  const withoutReads = events.map((event): HistoryEvent => {
    if (event.kind !== 'read' || event.t < (effectiveAtMs ?? 0) || event.t > (healedAtMs ?? 0)) return event;
    const { node: _node, inRecovery: _inRecovery, ...read } = event;
    return { ...read, outcome: 'rejected', stage: 'connect', code: 'ECONNRESET' };
  });

  it.each([
    ['as it is written', true, /^Reads .* down for at least 3\d.* healed/],
    ["on a user's cluster", false, /^Reads .* down for 3\d/],
  ])('fail the scenario %s', async (_where, isAsWritten, pattern) => {
    const adapted = await builtIn('etcd-quorum-loss');
    const { verdict, cause } = judge(isAsWritten ? { ...adapted, isBuiltIn: undefined } : adapted, withoutReads);
    expect([verdict, cause]).toEqual(['fail', expect.stringMatching(pattern)]);
  });
});

describe('where Patroni logs only warnings', () => {
  const { scenario: asked, events: all } = stored('leader-network-loss');
  const quiet = all.filter((event) => !('line' in event && /\bINFO: |pg_rewind/.test(event.line)));

  it("PostgreSQL's own log shows the rewind", () => {
    expect(judge(asked, quiet)).toMatchObject({ verdict: 'pass', rejoin: { means: 'rewind' } });
  });

  it('unknown means name log.level, and decide only a scenario of the user', async () => {
    const events = quiet.filter(({ kind }) => kind !== 'recovery-log');
    const { verdict, details, rejoin } = judge(await builtIn('leader-network-loss'), events);
    expect(verdict).toBe('pass');
    expect(rejoin).toMatchObject({ node: 'db2', means: 'unknown', lacksInfoLines: true });
    expect(details).toContain('log.level INFO');
    expect(judge(asked, events)).toMatchObject({
      verdict: 'inconclusive',
      cause: expect.stringMatching(/db2 .*log\.level INFO/) as string,
    });
  });
});
