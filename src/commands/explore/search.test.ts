import { appendFileSync, writeFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import type { Executor, Job } from '../../run/jobs/job.js';
import { parseScenario } from '../../scenario/file/load.js';
import { Series } from './draw.js';
import { prepareGround } from './ground.js';
import { symptomOf } from './groups.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { explorePage } from './report/page.js';
import { renderScenario } from './report/scenario-file.js';
import { failuresIn, summarise, verdictOf } from './result.js';
import { Runner } from './runner.js';
import { search, searched } from './search.js';
import { shrinkFailure } from './shrink-failure.js';
import { ExploreStore } from './store.js';
import { asWritten, withoutDefaults } from './written.js';

const REQUEST = { seed: 5, startedAt: '2026-01-01T00:00:00.000Z', forMs: 600_000, shrinkForMs: 1_200_000 };
const EACH_MS = 20_000;
const { result: passed } = exampleRun();

let out: string;
let ran: string[];
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'explore-'));
  ran = [];
  vi.useFakeTimers({ toFake: ['performance'] });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(out, { recursive: true });
});

function red(name: string, cause: string): Partial<RunResult> {
  return { verdict: 'fail', cause, checks: [{ name, verdict: 'fail', expected: '', measured: '', evidence: [] }] };
}

/** Each run takes 20 s. After `dieAfter` of them it leaves half a run, as a kill does. */
function runnerOf(store: ExploreStore, endOf: (job: Job) => Partial<RunResult>, dieAfter = Infinity) {
  const executor: Executor = {
    runAll: async (jobs, { onEnd }) => {
      for (const job of jobs) {
        const directory = job.createDirectory?.(false).path ?? '';
        if (ran.length === dieAfter) throw new Error('killed');
        ran.push(directory.split('/').at(-1) ?? '');
        vi.advanceTimersByTime(EACH_MS);
        await onEnd(job, { result: { ...passed, title: job.scenario.title, ...endOf(job) }, failure: null, directory });
      }
    },
  };
  return new Runner(executor, store, { keepAll: false, onRun: () => undefined });
}

async function searchWith(store: ExploreStore, endOf: (job: Job) => Partial<RunResult>, dieAfter?: number) {
  const { setups, variants } = await prepareGround({ faults: 'kill,pause', replication: 'async' });
  await search(new Series({ setups: setups.slice(0, 1), variants }, 5), runnerOf(store, endOf, dieAfter), store, 2);
  return searched(store);
}

const numberOf = ({ scenario }: Job) => Number(scenario.name.split('-')[1]);

describe('a search', () => {
  it('names the known bug that fits a failure, and counts only the runs that prove one', async () => {
    const records = await searchWith(await ExploreStore.create(out, REQUEST), (job) => {
      const bug = { id: 'old', text: 'An old bug.', remedy: '', isShown: numberOf(job) === 3, mayExplain: ['rejoin'] };
      return { knownBugs: [bug], ...[{}, red('rejoin', 'Out.'), red('leader', 'Gone.')][numberOf(job)] };
    });
    expect(failuresIn(records).map(({ suspects }) => suspects)).toEqual([['An old bug.'], []]);
    expect(summarise(records, []).knownBugs).toMatchObject([{ id: 'old', runs: 1 }]);
  });

  it('lasts as long as asked, groups equal failures, and keeps three runs of each and no other', async () => {
    const store = await ExploreStore.create(out, REQUEST);
    const hazard = { checks: [{ ...passed.checks[0], hazard: 'patroni-freeze' }] } as Partial<RunResult>;
    const records = await searchWith(store, (job) => {
      const number = numberOf(job);
      if (number === 1) return { ...red('lost-writes', 'Too busy.'), verdict: 'inconclusive' };
      if (number % 5 === 0) return red('convergence', `At the end patroni${number % 3} has ${number} rows.`);
      return number === 2 ? red('stale-writes', '<b>Two</b> leaders.') : number % 7 === 0 ? hazard : {};
    });
    // The last batch is as wide as any.
    expect(records).toHaveLength(31);
    expect(readdirSync(join(store.path, 'runs')).sort()).toEqual([10, 15, 2, 5].map((number) => `explore-${number}`));
    const failures = failuresIn(records);
    expect(failures.map(({ check, runs }) => [check, runs.length])).toEqual([
      ['stale-writes', 1],
      ['convergence', 6],
    ]);
    const summary = summarise(records, []);
    expect(summary).toMatchObject({
      search: { scenarios: 31, conclusive: 30 },
      hazards: [{ name: 'patroni-freeze', runs: 4 }],
      unclear: [{ runs: ['explore-1'] }],
    });
    const found = { ...REQUEST, ...summary, failures, isComplete: true, versions: null };
    const page = toMarkdown(explorePage({ schemaVersion: 1, verdict: verdictOf(found), ...found }));
    expect(page).toMatch(/^## ❌ FAIL: 2 failures among 31 scenarios in 10 min\n/);
    expect(page).toContain('&lt;b&gt;Two');
  });

  it('goes on after a kill with the same scenarios, and runs none twice', async () => {
    const whole = await searchWith(await ExploreStore.create(out, REQUEST), () => ({}));
    ran = [];
    const first = await ExploreStore.create(out, REQUEST);
    await expect(searchWith(first, () => ({}), 11)).rejects.toThrow('killed');
    appendFileSync(join(first.path, 'runs.ndjson'), '{"key":"explore-12","tit');
    const again = await ExploreStore.open(first.path, {});
    expect(readdirSync(join(again.path, 'runs'))).toEqual([]);
    const records = await searchWith(again, () => ({}));
    expect(records.map(({ title }) => title).slice(0, 30)).toEqual(whole.map(({ title }) => title).slice(0, 30));
    expect(new Set(ran).size).toBe(ran.length);
    expect(
      readFileSync(join(again.path, 'runs.ndjson'), 'utf8')
        .trim()
        .split('\n')
        .map((line): unknown => JSON.parse(line)),
    ).toEqual(records);
  });

  it('ends at the first failure on request, and when no run can tell', async () => {
    const bailing = await ExploreStore.create(out, { ...REQUEST, bail: true });
    expect(await searchWith(bailing, (job) => (numberOf(job) === 3 ? red('convergence', 'No.') : {}))).toHaveLength(4);
    const broken = searchWith(await ExploreStore.create(out, REQUEST), () => ({
      verdict: 'skipped',
      cause: 'No NET_ADMIN.',
    }));
    await expect(broken).rejects.toThrow('10 runs in a row were inconclusive, the last: No NET_ADMIN.');
  });

  it('is no pass where over a tenth of the runs could not tell, or where it was cut short', () => {
    const ended = (conclusive: number, isComplete = true) =>
      verdictOf({ failures: [], isComplete, search: { spentMs: 1, scenarios: 10, conclusive, coverage: [] } });
    expect([ended(9), ended(8), ended(9, false)]).toEqual(['pass', 'inconclusive', 'inconclusive']);
  });

  it('resumes only with the stack file that it began with', async () => {
    const stack = join(out, 'stack.yaml');
    writeFileSync(stack, 'replication: sync\n');
    const { path } = await ExploreStore.create(out, { ...REQUEST, stack });
    appendFileSync(stack, '# a comment\n');
    expect((await ExploreStore.open(path, {})).request.stack).toBe(stack);
    writeFileSync(stack, 'replication: async\n');
    await expect(ExploreStore.open(path, {})).rejects.toThrow('but it has changed');
  });

  it('refuses a directory that is none of a search', async () => {
    await expect(ExploreStore.open(out, {})).rejects.toThrow('expected the directory of a search');
  });
});

describe('symptoms', () => {
  const of = (check: string, cause: string, replication = 'sync') =>
    symptomOf({ verdict: 'fail', failed: [check], cause, replication });

  it('are equal whatever the nodes and numbers', () => {
    expect(of('stale-writes', 'patroni1 acknowledged 1 write on timeline 1 for 89 ms.')).toBe(
      of('stale-writes', 'patroni2 and patroni3 acknowledged 12 writes on timeline 4 for 1.20 s.', 'strict'),
    );
  });

  it('are equal whether or not a length is given, and for a busy machine whatever it may explain', () => {
    expect(of('stale-writes', 'patroni1 wrote on timeline 1 for 2 min 20 s in 2 periods after patroni2.')).toBe(
      of('stale-writes', 'patroni1 wrote on timeline 1 after patroni2.'),
    );
    const busy = (what: string) =>
      symptomOf({ verdict: 'inconclusive', failed: [], replication: '', cause: `Busy: it may explain ${what}.` });
    expect(busy('leader')).toBe(busy('observation'));
  });

  it('differ by the reason, and for an outage by the replication mode', () => {
    expect(of('convergence', 'At the end x. patroni2 is stuck: its data is damaged.')).not.toBe(
      of('convergence', 'At the end x. patroni2 is stuck: the leader has removed the WAL.'),
    );
    expect(of('write-outage', 'Writes never came back.')).not.toBe(
      of('write-outage', 'Writes never came back.', 'strict'),
    );
  });
});

describe('the shrinking of a failed run', () => {
  const TEXT = `
name: many
title: Many
hazard: Not of the shrunk one.
steps:
  - { fault: kill, target: dcs-follower, id: member, hold: 4s }
  - { fault: pause, target: leader, id: old, hold: until-failover }
  - { heal: old }
  - { fault: stop, target: { step: old }, hold: 8s }
  - heal: all
expect: { leader: changes, writeOutage: predicted, timeline: '+1' }`;
  const isRed = ({ scenario }: Job) =>
    scenario.steps.some((step) => 'fault' in step && step.fault === 'stop' && String(step.hold) !== '0ms');

  async function shrunk(store: ExploreStore, dieAfter?: number) {
    const scenario = withoutDefaults(asWritten((await parseScenario(TEXT, 'many.yaml')).scenario));
    const runner = runnerOf(store, (job) => (isRed(job) ? red('convergence', 'Stuck.') : {}), dieAfter);
    const failure = { directory: out, result: passed, check: 'convergence', scenario };
    return shrinkFailure(failure, runner, store, { width: 2, onSmaller: () => undefined });
  }

  it('gives an ordinary file without what was expected of the other steps', async () => {
    const { smallest, tally } = await shrunk(await ExploreStore.create(out, REQUEST));
    const text = renderScenario(smallest, { check: 'convergence', tally, result: passed });
    expect(text).toContain(
      'steps:\n  - { fault: stop, target: leader, hold: 1s }\n  - { heal: all }\nexpect:\n  leader: any\n  writeOutage: any\n',
    );
    const { scenario } = await parseScenario(text, 'shrunk.yaml');
    expect([scenario.title, scenario.hazard]).toEqual(['stop of leader, 1s', undefined]);
  });

  it('goes on after a kill, and runs nothing twice', async () => {
    const whole = await shrunk(await ExploreStore.create(out, REQUEST));
    const all = ran;
    ran = [];
    const first = await ExploreStore.create(out, REQUEST);
    await expect(shrunk(first, 7)).rejects.toThrow('killed');
    const again = await shrunk(await ExploreStore.open(first.path, {}));
    assert(all.length > 7);
    expect([again.smallest, again.spentMs, ran]).toEqual([whole.smallest, whole.spentMs, all]);
  });
});
