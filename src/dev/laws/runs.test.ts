import * as fc from 'fast-check';
import { describe, expect } from 'vitest';
import { exitCodeOf } from '../../cli/exit-code.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { renderJUnit } from '../../verdict/report/junit.js';
import { renderBriefSummary } from '../../verdict/report/summary.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import {
  DOWNTIMES,
  draw,
  ERROR_MS,
  exceedLimit,
  findSafeLimits,
  isAnonymous,
  keepLimits,
  LOSSES,
  precedesFault,
  type Case,
  type Draw,
} from './cases.js';
import { addHarm, listHit } from './harms.js';
import { law } from './law.js';
import { appendEvents, CLIENTS, loadRecording, ROUTES } from './recordings.js';
import { buildHistory, judgeRun, loads, setLoad, setups, type Setup } from './testing/setups.js';
import { delayFault, swapRoutes } from './changes.js';

const CERTAIN = [...LOSSES, 'dropped', 'second primary'] as const;
const anyHarm = draw([...DOWNTIMES, ...CERTAIN]);
/** A harm may join the outages that the recording has anyway, which take at most this long. */
const RECORDED_MS = 35_000;
const BEST_FIRST = ['pass', 'inconclusive', 'fail'];

const judgeCase = ({ setup, harmed, limits }: Case): RunResult => judgeRun(setup, harmed, limits);
const explain = ({ headline, cause }: RunResult): string => `${headline} ${cause ?? ''}`;

/** What a run prints in the terminal, on one line. */
function printRun(result: RunResult, { harmed }: Case): string {
  const options = { width: 80, color: false, runDir: 'run', reproduce: 'again' };
  return renderBriefSummary(result, harmed, options).replaceAll(/\s+/g, ' ');
}

/** The measured times in a text, in ms. Limits and settings are written without decimals. */
function listTimes(text: string): number[] {
  return [...text.matchAll(/(\d+\.\d+) s\b/g)].map(([, seconds]) => 1000 * Number(seconds));
}

describe('harm beyond a limit never passes, and the report gives its size', () => {
  const beforeFault: Draw = {
    kind: 'swallowed',
    victim: 'blog',
    setup: { recording: 'two-faults', roles: { shop: 'stored', blog: 'unchecked', wiki: 'driver' }, slowed: [] },
    place: 0.005,
    extraMs: 2,
  };
  law('downtime', { of: draw(DOWNTIMES), count: 16, examples: [beforeFault] }, (drawn) => {
    const one = exceedLimit(drawn);
    const result = judgeCase(one);
    const printed = printRun(result, one);
    expect(precedesFault(one) || isAnonymous(one) ? ['fail', 'inconclusive'] : ['fail'], explain(result)).toContain(
      result.verdict,
    );
    const isHarm = (ms: number): boolean => ms > one.harm.lengthMs - ERROR_MS && ms < one.harm.lengthMs + RECORDED_MS;
    expect(listTimes(printed).some(isHarm), printed).toBe(true);
  });

  law('lost writes and a second primary', { of: draw(CERTAIN), count: 12 }, (drawn) => {
    const one = exceedLimit(drawn);
    const result = judgeCase(one);
    expect(result.verdict, explain(result)).toBe('fail');
    expect(result.headline).toMatch(one.harm.kind === 'second primary' ? /split-brain/ : /writes were lost/);
    if (one.harm.kind !== 'dropped') return;
    const dropped = listHit(one.sound, one.harm).filter(({ outcome }) => outcome === 'ok');
    expect(Number(/(\d+) acknowledged write/.exec(result.details ?? '')?.[1])).toBeGreaterThanOrEqual(dropped.length);
  });
});

describe('limits', () => {
  law('a sound run passes, at any rate and with any clients', { of: setups, count: 5 }, (setup) => {
    const events = buildHistory(setup);
    const result = judgeRun(setup, events, { ...findSafeLimits(events), rpoMs: ERROR_MS });
    expect(result.verdict, explain(result)).toBe('pass');
  });

  law('harm within all limits passes', { of: draw([...DOWNTIMES, ...LOSSES]), count: 15 }, (drawn) => {
    const one = keepLimits(drawn);
    // A harm before the fault spoils the baseline.
    fc.pre(!precedesFault(one) || LOSSES.some((kind) => kind === one.harm.kind));
    const result = judgeCase(one);
    expect(result.verdict, explain(result)).toBe('pass');
  });

  const limit = fc.oneof(fc.constant(0), fc.nat(6000), fc.nat(50_000));
  const limits = fc.record({ rtoMs: limit, rpoMs: limit, readsMs: limit });
  const loosened = fc.constantFrom('rtoMs', 'rpoMs', 'readsMs');
  const cases = fc.record({ drawn: anyHarm, limits, loosened, byMs: fc.option(limit), load: loads });
  law('a looser limit never gives a worse verdict', { of: cases, count: 6 }, (one) => {
    const { setup, harmed, limits: safe } = exceedLimit(one.drawn);
    const tightMs = one.limits[one.loosened];
    const [tight, loose] = [tightMs, one.byMs === null ? undefined : tightMs + one.byMs].map((ms) =>
      judgeRun(setup, harmed, { ...safe, [one.loosened]: ms }, one.load),
    ) as [RunResult, RunResult];
    expect(BEST_FIRST.indexOf(loose.verdict), explain(loose)).toBeLessThanOrEqual(BEST_FIRST.indexOf(tight.verdict));
  });
});

describe('a busy machine', () => {
  law('never turns a miss into a pass', { of: fc.tuple(anyHarm, loads), count: 12 }, ([drawn, load]) => {
    const { setup, harmed, limits, harm } = exceedLimit(drawn);
    const result = judgeRun(setup, harmed, limits, load);
    const isCertain = CERTAIN.some((kind) => kind === harm.kind);
    expect(isCertain ? ['fail'] : ['fail', 'inconclusive'], explain(result)).toContain(result.verdict);
  });

  const harmless = fc.tuple(draw([...DOWNTIMES, ...LOSSES]), loads);
  law('never fails a run that keeps its limits', { of: harmless, count: 4 }, ([drawn, load]) => {
    const { setup, harmed, limits } = keepLimits(drawn);
    const result = judgeRun(setup, harmed, limits, load);
    expect(result.verdict, explain(result)).not.toBe('fail');
  });

  law(
    'does not excuse the expiry of a dead leader’s key',
    { of: fc.tuple(setups, loads, fc.nat(15_000)), count: 3 },
    ([drawn, load, rtoMs]) => {
      const setup = { ...drawn, recording: 'two-faults' as const };
      const result = judgeRun(setup, buildHistory(setup), { rtoMs }, load);
      expect(result.verdict, explain(result)).toBe('fail');
    },
  );

  law('does not excuse the demotion of a leader that is cut off', { of: loads, count: 3 }, (load) => {
    const { scenario, events } = loadRecording('failsafe-site-cut');
    const result = judge(scenarioSchema.parse(scenario), setLoad(events, load));
    expect(result.verdict, explain(result)).toBe('fail');
  });
});

describe('no verdict changes', () => {
  /** Limits around the worst cases of the recordings' senders, which lie between 24 s and 25.1 s. */
  const nearLimit = fc.noBias(fc.integer({ min: 23_000, max: 26_000 }));
  const withKill = setups.map((setup): Setup => ({
    ...setup,
    recording: 'two-faults',
    kind: setup.kind ?? 'worst case',
  }));
  const listWorstCases = ({ outages }: RunResult) =>
    outages
      .filter(({ worstMs }) => worstMs > 20_000)
      .map(({ sender, worstMs }) => `${sender} ${worstMs.toFixed(0)}`)
      .sort();

  const late = fc.tuple(withKill, nearLimit, fc.noBias(fc.integer({ min: 100, max: 1000 })));
  law('if the fault moves within the HA loop', { of: late, count: 3 }, ([setup, rtoMs, lateMs]) => {
    const events = buildHistory(setup);
    const [punctual, delayed] = [events, delayFault(events, lateMs)].map((one) => judgeRun(setup, one, { rtoMs })) as [
      RunResult,
      RunResult,
    ];
    expect(delayed.timings.writeOutageMs).toBeCloseTo((punctual.timings.writeOutageMs ?? 0) - lateMs);
    expect([delayed.verdict, listWorstCases(delayed)]).toEqual([punctual.verdict, listWorstCases(punctual)]);
  });

  const onRoutes = fc.tuple(draw(['outage', 'hang', 'dropped'], ROUTES), fc.boolean());
  law('if the routes are swapped', { of: onRoutes, count: 5 }, ([drawn, isBeyond]) => {
    const one = isBeyond || drawn.kind === 'dropped' ? exceedLimit(drawn) : keepLimits(drawn);
    fc.pre(!precedesFault(one));
    const [first, swapped] = [one.harmed, swapRoutes(one.harmed)].map((events) =>
      judgeRun(one.setup, events, one.limits),
    ) as [RunResult, RunResult];
    expect([swapped.verdict, listWorstCases(swapped)], explain(swapped)).toEqual([
      first.verdict,
      listWorstCases(first),
    ]);
  });

  const outside = fc.tuple(withKill, nearLimit, loads);
  law(
    'if the machine is busy outside the outage',
    { of: outside, count: 4 },
    ([setup, rtoMs, { from, to, lateMs }]) => {
      const events = buildHistory(setup);
      const idle = judgeRun(setup, events, { rtoMs });
      const backShare = ((idle.timings.writeOutage?.toMs ?? 0) + 2 * ERROR_MS) / idle.durationMs;
      const place = (share: number): number => backShare + share * (1 - backShare);
      const busy = judgeRun(setup, events, { rtoMs }, { from: place(from), to: place(to), lateMs });
      expect(busy.verdict, explain(busy)).toBe(idle.verdict);
    },
  );
});

describe('the early end', () => {
  const cases = fc.tuple(draw(['outage'], ROUTES), fc.constantFrom('failover', 'recovered', 'routes', 'reads'));
  law('changes no verdict and no cause', { of: cases, count: 6 }, ([drawn, what]) => {
    const { setup, harmed, limits, ...one } = exceedLimit(drawn);
    fc.pre(!precedesFault({ setup, harmed, limits, ...one }));
    const t = harmed.findLast((event) => event.kind === 'phase' && event.phase === 'drain')?.t ?? 0;
    const wait = { kind: 'waited', t, unc: 0, src: 'runner', what, fromMs: t - 1, reached: false, saw: 'nothing' };
    const [waited, cut] = [wait, { ...wait, isCutShort: true }].map((event) => {
      const { verdict, causes = [] } = judgeRun(setup, appendEvents(harmed, [event]), limits);
      // A cause's `finding` repeats the measurement, which says "at least" for a run that did not wait.
      return { verdict, causes: causes.map(({ finding, ...cause }) => cause) };
    });
    expect([cut, waited?.verdict]).toEqual([waited, 'fail']);
  });
});

describe('a client is judged by evidence about that client', () => {
  const ofClients = draw([...DOWNTIMES, 'dropped', 'stranded', 'throttled', 'cached'], CLIENTS);
  law('one client’s harm changes no other client’s result', { of: ofClients, count: 8 }, (drawn) => {
    const { setup, sound, harmed, limits, harm } = exceedLimit(drawn);
    const [before, after] = [sound, harmed].map((events) => {
      const { clients = [], checks, timings } = judgeRun(setup, events, limits);
      const rows = checks.flatMap((check) => check.limits ?? []);
      const others = clients.filter(({ name }) => name !== harm.victim).sort((a, b) => a.name.localeCompare(b.name));
      const results = others.map(({ name, state, outageMs, errors, lost, cause }) => {
        return { name, state, outageMs, errors, lost, cause, rows: rows.filter(({ client }) => client === name) };
      });
      return { results, writeOutageMs: timings.writeOutageMs };
    });
    expect(after).toEqual(before);
  });

  const pairs = fc.tuple(draw(['swallowed']), draw(DOWNTIMES, CLIENTS));
  law('one client’s harm hides no other client’s harm', { of: pairs, count: 4 }, ([drawn, other]) => {
    fc.pre(drawn.victim !== other.victim);
    const { setup, harmed, limits, harm } = exceedLimit(drawn);
    const both = addHarm(harmed, { ...harm, kind: other.kind, victim: other.victim });
    const { clients = [], checks } = judgeRun(setup, both, limits);
    const missed = checks.flatMap((check) => check.limits ?? []).filter(({ verdict }) => verdict !== 'pass');
    const doubted = clients.filter(({ doubt, state }) => doubt ?? state === 'unknown');
    expect([...missed.map(({ client }) => client), ...doubted.map(({ name }) => name)]).toContain(harm.victim);
  });

  const fromTheStart: Draw = {
    kind: 'throttled',
    victim: 'blog',
    setup: { recording: 'two-faults', roles: { shop: 'absent', blog: 'stored', wiki: 'absent' }, slowed: [] },
    place: 0,
    extraMs: 0,
  };
  law('our own request rate fails nobody', { of: draw(['throttled']), count: 3, examples: [fromTheStart] }, (drawn) => {
    const one = exceedLimit(drawn);
    const result = judgeCase(one);
    expect(result.verdict, explain(result)).toBe('inconclusive');
    expect(printRun(result, one)).toMatch(/its key .?rate/);
  });

  law('a URL that never uses the database is inconclusive', { of: draw(['cached']), count: 3 }, (drawn) => {
    const sound = buildHistory(drawn.setup);
    const result = judgeRun(drawn.setup, addHarm(sound, { ...drawn, lengthMs: Infinity }), findSafeLimits(sound));
    expect(result.verdict, explain(result)).toBe('inconclusive');
    expect(result.cause).toMatch(new RegExp(`${drawn.victim} .*database`));
  });
});

const TELLS_OF_FAILURE = /missed its limit|too long|hung|did not recover|not come back|split-brain|verdict/;

law(
  'the headline, the checks, JSON, JUnit and the exit code agree',
  {
    of: fc.tuple(draw([...DOWNTIMES, ...LOSSES]), fc.boolean(), fc.option(loads, { nil: undefined, freq: 2 })),
    count: 10,
  },
  ([drawn, isBeyond, load]) => {
    const one = isBeyond ? exceedLimit(drawn) : keepLimits(drawn);
    const judged = judgeRun(one.setup, one.harmed, one.limits, load);
    const result = JSON.parse(JSON.stringify(judged)) as RunResult;
    const { verdict, checks, headline } = result;
    const count = (wanted: string): number => checks.filter((check) => check.verdict === wanted).length;
    const isOpen = checks.some((check) => check.verdict === 'inconclusive' && !check.isNote);
    expect(verdict).toBe(count('fail') > 0 ? 'fail' : isOpen ? 'inconclusive' : 'pass');
    expect(exitCodeOf([{ result, failure: null }])).toBe(['pass', 'fail', 'inconclusive'].indexOf(verdict));
    expect(renderJUnit([result])).toContain(
      `failures="${count('fail')}" errors="0" skipped="${count('inconclusive')}"`,
    );
    const printed = printRun(result, one);
    expect(printed).toBe(printRun(judged, one));
    expect(printed).toMatch(new RegExp(`${verdict.toUpperCase()} ${result.scenario}: `));
    expect(printed).toContain(`${result.scenario}: ${headline}`);
    if (verdict === 'inconclusive') expect(headline).toMatch(/a verdict\.$/);
    if (verdict !== 'pass') return;
    expect(headline).not.toMatch(TELLS_OF_FAILURE);
    expect(checks.flatMap(({ limits = [] }) => limits).filter((row) => row.verdict !== 'pass')).toEqual([]);
  },
);
