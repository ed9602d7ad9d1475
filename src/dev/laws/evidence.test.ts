import { globSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { judge } from '../../verdict/judge/judge.js';
import { renderMarkdown } from '../../verdict/report/run-document.js';
import { renderBriefSummary } from '../../verdict/report/summary.js';
import { readStoredRun } from '../histories/stored-run.js';
import { law } from './law.js';

const NAMES = globSync('**/*.json.gz', { cwd: new URL('../histories/', import.meta.url) })
  .map((file) => file.replace('.json.gz', ''))
  .sort();
const ERROR = 'the flux capacitor has run dry';

/** Each variation gives a stored run another verdict, or lets another check decide. */
const cases = fc.record({
  name: fc.noBias(fc.constantFrom(...NAMES)),
  expect: fc.constantFrom({}, { writeOutage: '< 1s' }, { writeOutage: 'any', leader: 'stays' }, { leader: 'changes' }),
  isBusy: fc.boolean(),
  /** The share of the time from the first step on, after which the run is interrupted. */
  interruptedAt: fc.constantFrom(undefined, undefined, 0.3, 0.8),
  node: fc.nat(2),
  width: fc.constantFrom(40, 80, 200),
});
type Case = typeof cases extends fc.Arbitrary<infer One> ? One : never;

/** The stored run, in which one node also repeats an error of no known kind, more often than any other. */
function vary({ name, isBusy, interruptedAt, node: index }: Case): HistoryEvent[] {
  const { events } = readStoredRun(name);
  const base = { unc: 0, src: 'runner' };
  const findMs = (phase: string): number => events.find((event) => event.phase === phase)?.t ?? events.at(-1).t;
  const fromMs = events.find(({ kind }) => kind === 'fault' || kind === 'step')?.t ?? findMs('faults');
  const toMs = fromMs + (findMs('drain') - fromMs) * (interruptedAt ?? 1);
  const members = events
    .flatMap((event) => (event.kind === 'run-start' ? event.nodes : []))
    .filter(({ role }) => role === 'patroni');
  const logged = { kind: 'log-message', node: members[index % members.length].name, program: 'postgresql' };
  const errors = Array.from({ length: 200 }, (_, step) => {
    const t = fromMs + ((toMs - fromMs) * (step + 0.5)) / 200;
    return { ...base, ...logged, t, level: 'error', message: ERROR, count: 10_000, lineNumber: step };
  });
  const end = [
    { ...base, t: toMs, kind: 'aborted', reason: 'interrupted', code: 'INTERRUPTED', message: 'interrupted by SIGINT' },
    { ...base, t: toMs, kind: 'phase', phase: 'tear-down' },
  ];
  const kept = interruptedAt === undefined ? events : events.filter(({ t }) => t <= toMs);
  const added = [...errors, ...(interruptedAt === undefined ? [] : end)];
  const load = isBusy ? { idleShare: 0, cpuStalledShare: 0.95 } : { idleShare: 1, cpuStalledShare: 0 };
  return [
    ...kept.map((event) => (event.kind === 'machine' ? { ...event, ...load } : event)),
    ...added.map((event, step) => ({ ...event, id: 1_000_000 + step })),
  ];
}

const usual = { expect: {}, isBusy: true, interruptedAt: undefined, node: 0, width: 80 };
const examples = [
  ...['trials/started-by-hand', 'trials/superuser-password', 'causes/switchover-to-async', 'dcs-lost'].map((name) => ({
    ...usual,
    name,
  })),
  { ...usual, name: 'leader-kill', expect: { writeOutage: '< 1s' } },
  { ...usual, name: 'trials/started-by-hand', interruptedAt: 0.3 },
  { ...usual, name: 'causes/replica-promoted-by-hand' },
];

law(
  'a result that is no clean pass shows the state and the most repeated new error',
  { of: cases, count: 10, examples },
  (one) => {
    const { scenario } = readStoredRun(one.name);
    const events = vary(one);
    const asked = scenarioSchema.safeParse({ ...scenario, expect: { ...scenario.expect, ...one.expect } });
    const result = judge(asked.data ?? scenarioSchema.parse(scenario), events);
    const text = renderBriefSummary(result, events, {
      width: one.width,
      color: false,
      runDir: 'run',
      reproduce: 'again',
    });
    const squeeze = (words: string): string => words.replaceAll(/\s/g, '');
    expect(result.crashes).toBeUndefined();
    const hasHarm =
      result.splitBrain.staleWrites > 0 || result.outages.some(({ kind, end }) => kind === 'route' && end);
    if (result.verdict === 'pass' && !hasHarm) return;
    if (result.writes.attempted === 0) return;

    expect(squeeze(text), text).toContain(squeeze(ERROR));
    expect(renderMarkdown(result, events)).toContain(ERROR);
    const rows = result.state?.rows.filter(({ isMinor }) => !isMinor) ?? [];
    expect(rows.length, text).toBeGreaterThan(0);
    for (const row of rows) expect(squeeze(text), text).toContain(squeeze(row.of + row.text));
    if (result.splitBrain.dualWritableMs === 0 || (result.causes?.[0]?.state?.isAside === undefined && result.causes))
      return;
    const primaries = rows
      .filter((row) => row.text.includes('takes writes'))
      .flatMap((row) => (row.of === 'nodes' ? [row, row] : row));
    expect(primaries.length, text).toBeGreaterThanOrEqual(2);
  },
);
