import { readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { tellWrites } from '../../verdict/explain/heading/tell-outage.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { formatReadOutage } from '../../verdict/report/format.js';
import { scenarioSchema, type ScenarioInput } from '../../scenario/file/schema.js';
import { tellRun } from '../../verdict/judge/testing/tell-run.js';
import { readStoredRun } from './stored-run.js';

const HERE = new URL('.', import.meta.url);
const RUNS = new Map(
  readdirSync(HERE)
    .filter((file) => file.endsWith('.json.gz'))
    .map((file) => readStoredRun(file.replace('.json.gz', '')))
    .map((run) => [run.scenario.name, run]),
);

type Observer = (event: HistoryEvent) => boolean;

function judged(
  name: string,
  without: Observer = () => false,
  asked: Partial<ScenarioInput['expect']> = {},
): RunResult {
  const { scenario, events } = RUNS.get(name) ?? expect.fail();
  const changed = scenarioSchema.parse({ ...scenario, expect: { ...scenario.expect, ...asked } });
  const kept = events.filter((event) => !without(event));
  return judge(changed, kept);
}

const isOfPatroni = (line: string): boolean => /\b(INFO|WARNING): \S|pg_rewind/.test(line);
const OBSERVERS = {
  logs: ({ src }) => src.startsWith('log:'),
  patroniLog: (event) => event.kind === 'log' && isOfPatroni(event.line),
  postgresLog: (event) => 'line' in event && !isOfPatroni(event.line),
  probes: ({ kind }) => kind === 'probe' || kind === 'direct-write',
  directWrites: ({ kind }) => kind === 'direct-write',
  dcs: ({ kind }) => kind === 'leader-key' || kind === 'dcs-key',
  rest: ({ kind }) => kind === 'member',
  proxy: ({ kind }) => kind === 'proxy-server',
  containers: ({ kind }) => kind === 'container',
  finalReads: ({ kind }) => kind === 'final-read',
  settings: ({ kind }) => kind === 'config',
} satisfies Record<string, Observer>;

/** Each clause of the prose and each verdict, but for those that say unknown. Another observer may give other times. */
function claimsOf(result: RunResult): string[] {
  const { headline, details = '', checks, rejoin, act, leader } = result;
  // The rest of a heading only picks from the checks, which are compared as data.
  const clauses = [tellWrites(result)?.sentence ?? headline, details, act ?? '']
    .flatMap((text) =>
      text
        .replace(/\b\d[\d.]*( m?s\b)?/g, 'N')
        .replace(/ on a busy machine| over N(?= were erased)/g, '')
        .replace(/, then (patroni\d)/g, ', $1 took over')
        .split(/[.;](?: |$)/),
    )
    .filter((sentence) => !/unknown/.test(sentence))
    .flatMap((sentence) => sentence.split(/[:,] /));
  const isRepaired = rejoin.means === 'rewind' || rejoin.means === 'basebackup' || rejoin.hadDiverged;
  return [
    ...clauses.filter((clause) => !/had diverged$|pg_rewind or a base backup/.test(clause)),
    isRepaired ? 'repaired' : '',
    rejoin.means === 'unknown' ? '' : `means ${rejoin.means}`,
    leader.after === null ? '' : `${leader.after} leads`,
    ...checks.filter(({ verdict }) => verdict !== 'inconclusive').map(({ name, verdict }) => `${name} ${verdict}`),
  ].filter((claim) => claim !== '');
}

it.for([...RUNS.keys()])('%s without an observer makes no other claim', { timeout: 60_000 }, async (name) => {
  const whole = judged(name);
  // What cast doubt on a check may go with its observer.
  const doubtful = whole.checks
    .filter(({ verdict }) => verdict === 'inconclusive')
    .map((check) => `${check.name} pass`);
  const claims = [...claimsOf(whole), ...doubtful];
  const observers = Object.keys(OBSERVERS) as (keyof typeof OBSERVERS)[];
  const nodes = fc.constantFrom<string>('patroni1', 'patroni2', 'patroni3');
  const property = fc.property(fc.constantFrom(...observers), nodes, (observer, node) => {
    const isOfNode: Observer = (event) =>
      node === 'all' || node === ('target' in event ? event.target : 'node' in event && event.node);
    const left = judged(name, (event) => OBSERVERS[observer](event) && isOfNode(event));
    expect(claimsOf(left).filter((claim) => !claims.includes(claim))).toEqual([]);
  });
  await fc.assert(property, {
    seed: 1,
    numRuns: 30,
    plugins: [fc.ignoreEqualValues()],
    examples: observers.map((one): [typeof one, string] => [one, 'all']),
  });
});

describe('without logs', () => {
  const verdictOf = (name: string, means: 'restart' | 'rewind' | 'any'): string | undefined =>
    judged(name, OBSERVERS.logs, { rejoin: { means, within: '5min' } }).checks.find((one) => one.name === 'rejoin')
      ?.verdict;

  it('positions show that a leader had diverged', () => {
    const result = judged('leader-network-loss', OBSERVERS.logs);
    expect(result.rejoin).toMatchObject({ node: 'patroni1', means: 'unknown', hadDiverged: true });
    expect(tellRun(result)).toMatch(/had diverged.* by pg_rewind or/);
    expect(verdictOf('leader-network-loss', 'restart')).toBe('fail');
    expect(result.cause).toMatch(/^How patroni. came back is unknown/);
    expect(verdictOf('leader-network-loss', 'rewind')).toBe('inconclusive');
  });

  it('unknown means pass only `any`', () => {
    expect([verdictOf('switchover', 'restart'), verdictOf('switchover', 'any')]).toEqual(['inconclusive', 'pass']);
  });
});

it('the headline rules a second primary out only if its check does', () => {
  const { details } = judged('dcs-lost', (event) => event.kind === 'probe' && event.target === 'patroni2');
  expect(details).toMatch(/Whether two nodes took writes is unknown\.$/);
});

it('a stop that ended in a kill has the bounds of an expired key', () => {
  const { verdict, timings } = judged('stop-times-out');
  expect(verdict).toBe('pass');
  expect(timings.writeOutagePredicted?.maxMs).toBeGreaterThan(20_500);
});

it('a nostream node has rejoined once it replays new WAL from the archive', () => {
  expect(judged('nostream')).toMatchObject({ verdict: 'pass', rejoin: { means: 'restart', followsArchive: true } });
  const { scenario, events } = RUNS.get('nostream') ?? expect.fail();
  const stalled = events.map((event) =>
    event.kind === 'probe' && event.target === 'patroni3' ? { ...event, lsn: '0/6000000' } : event,
  );
  expect(judge(scenarioSchema.parse(scenario), stalled).rejoin.ms).toBeNull();
});

it('empty data directories everywhere are the cause, and all writes are lost', () => {
  const result = judged('all-data-directories-empty');
  expect(result.cause).toMatch(/patroni1, patroni2, patroni3: .*“waiting for leader to bootstrap”/);
  expect(result).toMatchObject({ verdict: 'fail', writes: { acknowledged: 104, lost: 104 } });
  expect(result.causes?.[0]).toMatchObject({
    check: 'lost-writes',
    finding: expect.stringContaining('every data directory is empty') as string,
  });
  expect(formatReadOutage(result)).toBe('> 34.5 s');
});

describe('a pg_rewind', () => {
  const FAILED = "the next one failed (could not find common ancestor of the source and target cluster's timelines)";
  const isEnd: Observer = (event) => 'line' in event && /Terminating|exit code=-15/.test(event.line);

  it("that Patroni's shutdown cancels is why its node stays out, and a known hazard", () => {
    const { details, checks } = judged('rewind-interrupted', undefined, { knownHazards: 'pass' });
    expect(details).toMatch(/patroni2 is stuck: .*shutdown cancelled its pg_rewind/);
    expect(details).toContain(FAILED);
    expect(checks.find(({ name }) => name === 'convergence')?.hazard).toBe('rewind-interrupted');
  });

  it('that logs no end was interrupted', () => {
    expect(tellRun(judged('rewind-interrupted', isEnd))).toContain(`its pg_rewind was interrupted, and ${FAILED}`);
  });
});
