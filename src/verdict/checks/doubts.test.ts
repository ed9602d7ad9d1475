import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario } from '../judge/testing/cases.js';
import { checkOf } from '../judge/testing/check-of.js';
import { history } from '../judge/testing/history.js';
import { RED_CASES } from '../judge/testing/red-cases.js';

/** The keys of `expect` that an application's test would have had to write. */
function listAsked({ expect: expected }: Scenario): string[] {
  return Object.entries(expected).flatMap(([key, value]) => (value === 'any' ? [] : key));
}

describe('no load and no abort makes a pass', () => {
  const failing = Object.entries(RED_CASES).flatMap(([name, cases]) =>
    cases.filter(({ verdict }) => verdict === 'fail').map((red) => ({ name, ...red })),
  );
  const PROOFS = [
    'misroutes',
    'lost-writes',
    'stale-writes',
    'routed-split-brain',
    'duplicated-writes',
    'unexpected-writes',
  ];
  /** An application's test passes with these, since they show only that the machine was slow. */
  const MERE_DELAYS = [
    'convergence: a member could not be read',
    'convergence: a member has fewer rows',
    'nothing-left-behind: the tear-down did not end',
  ];
  const percent = fc.integer({ min: 0, max: 100 });
  const disturbances = fc.record({
    busy: fc.tuple(percent, percent),
    isTest: fc.boolean(),
    abort: fc.option(fc.tuple(fc.constantFrom('interrupted', 'error', 'inconclusive'), percent), { freq: 2 }),
  });

  it.for(failing.map((red, seed) => ({ ...red, seed })))('of $name: $what', async ({ name, what, seed, ...red }) => {
    const [written, whole] = [red.scenario ?? scenario(), red.history().events()];
    const toMs = (share: number): number => (whole.reduce((max, { t }) => Math.max(max, t), 0) * share) / 100;
    const property = fc.property(disturbances, ({ busy, isTest, abort }) => {
      const endMs = toMs(abort?.[1] ?? 100);
      const added = history().machine({ from: toMs(Math.min(...busy)), to: toMs(Math.max(...busy)) });
      if (abort)
        added.add({ kind: 'aborted', t: endMs, unc: 0, src: 'runner', reason: abort[0], code: 'X', message: 'x' });
      const events = [...whole, ...added.events().map((event): HistoryEvent => ({ ...event, id: event.id + 1e6 }))];
      const asTest = isTest && !MERE_DELAYS.includes(`${name}: ${what}`) && { testExpects: listAsked(written) };
      const { verdict, checks } = judge(
        { ...written, ...asTest },
        abort ? events.filter(({ t }) => t <= endMs) : events,
      );
      expect(verdict).not.toBe('pass');
      if (abort) return;
      const check = checks.find((one) => one.name === name);
      expect(check?.isNote).toBeUndefined();
      expect(PROOFS.includes(name) ? check?.verdict : (check?.found ?? check)?.verdict).toBe('fail');
    });
    await fc.assert(property, {
      seed,
      numRuns: 2,
      endOnFailure: true,
      examples: [[{ busy: [0, 100], isTest: true, abort: null }]],
    });
  });

  it('of writes that never came back, in a test that expects nothing', () => {
    const never = leaderKill()
      .without((event) => event.kind === 'write' && event.t >= AT.firstAck)
      .fails({ from: AT.firstAck, to: AT.drain })
      .stall({ from: AT.up, to: AT.drain });
    const check = checkOf('write-outage', scenario({ testExpects: [] }, { writeOutage: 'any' }), never);
    expect([check.isNote, check.found]).toEqual([undefined, { verdict: 'fail', reason: 'Writes never came back.' }]);
  });
});
