import { expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { hasFailedAlready } from '../../../verdict/checks/failed-already.js';
import { isExplainedByMachine } from '../../../verdict/checks/turning-doubts.js';
import type { SeenState } from '../../../verdict/explain/cause/describe-state.js';
import { judge } from '../../../verdict/judge/judge.js';
import { formatResult } from '../../../verdict/report/result/result.js';
import { readStoredRun } from '../stored-run.js';

function load(name: string) {
  const { scenario, events } = readStoredRun(name);
  const saturated = events.map((event) =>
    event.kind === 'machine' ? { ...event, idleShare: 0, cpuStalledShare: 0.95 } : event,
  );
  return { scenario: scenarioSchema.parse(scenario), events: saturated };
}

function replay(name: string) {
  const { scenario, events } = load(name);
  const result = judge(scenario, events);
  return { ...result, rows: Object.fromEntries(result.state?.rows.map(({ of, text }) => [of, text]) ?? []) };
}

it('fails a cluster whose Patroni cannot log in, quotes the refusal, and does not blame the busy machine', () => {
  const { verdict, checks, decisions } = replay('trials/superuser-password');
  expect(verdict).toBe('fail');
  expect(checks.filter(isExplainedByMachine)).toEqual([]);
  expect(decisions.excerpt.lines.find(({ isMostRepeated }) => isMostRepeated)?.message).toMatch(
    /^password auth.*"postgres"/,
  );
});

it.for(['superuser-password', 'replication-password', 'start-fails'])(
  'ends the wait in %s, but only once its error has lasted',
  (name) => {
    const { scenario, events } = load(`trials/${name}`);
    const recover = events.find(({ phase }) => phase === 'recover');
    const actedMs = events.findLast(({ kind }) => kind === 'step').t;
    const isDecidedAfter = (ms: number): boolean => {
      const seen = events.filter(
        ({ t, kind }) => t <= actedMs + ms && kind !== 'waited' && (kind !== 'phase' || t < actedMs),
      );
      return hasFailedAlready(scenario, [...seen, { ...recover, t: actedMs }]);
    };
    expect([10_000, 45_000].map(isDecidedAfter)).toEqual([false, true]);
  },
);

it('shows both primaries of a split-brain', () => {
  const { rows } = replay('trials/started-by-hand');
  expect([rows.patroni1, rows.patroni2]).toEqual([expect.stringMatching(/^takes writes/), 'takes writes directly']);
});

it('shows who the synchronous standby was when Patroni refused a switchover to another node', () => {
  expect(replay('causes/switchover-to-async').rows).toMatchObject({
    'leader key': 'patroni2',
    'sync key': 'names patroni1',
  });
});

it('shows the promotion that lost the writes, and not an earlier one', () => {
  expect(replay('causes/both-nodes-promote').rows['leader key']).toBe('patroni1');
});

it('measures the outage of an interrupted run in which all writes hung, and shows its state', () => {
  const { timings, headline, rows } = replay('trials/interrupted-hang');
  expect(timings.writeOutages.longestMs).toBeGreaterThan(40_000);
  expect(headline).toMatch(/interrupted.*40\.8 s/);
  expect(rows.patroni2).toMatch(/completes no commit/);
});

it('advises the repair of a replica whose WAL is gone before the prevention, unless an archive may have that WAL', () => {
  const { scenario, events } = load('trials/wal-recycled');
  const listFixes = (archive: boolean): string[] =>
    judge({ ...scenario, stack: { ...scenario.stack, archive } }, events).causes[0].fixes.flatMap(
      ({ changes }) => changes,
    );
  expect(listFixes(false)).toEqual([expect.stringContaining('reinit'), expect.stringContaining('use_slots')]);
  expect(listFixes(true)).toEqual([expect.stringContaining('use_slots')]);
});

it('shows a state once if two checks have failed in it, and twice if the cluster differed', () => {
  const result = replay('trials/start-fails');
  const [cause] = result.causes ?? [];
  if (!cause?.state) throw new Error('the run has no state');
  const countStates = (state: SeenState): number =>
    formatResult({ ...result, causes: [cause, { ...cause, state }] }, {}, { width: 80, color: false }).match(/^At /gm)
      .length;
  const other = { afterMs: 1000, rows: [{ of: 'leader key', text: 'none' }] };
  expect([{ ...cause.state, afterMs: 1000 }, other].map(countStates)).toEqual([1, 2]);
});
