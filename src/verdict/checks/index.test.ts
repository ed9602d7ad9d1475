import { describe, expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { scenario, steady } from '../judge/testing/cases.js';
import { checkOf } from '../judge/testing/check-of.js';
import { RED_CASES } from '../judge/testing/red-cases.js';
import { CHECKS, LIMIT_RULES, hasTag } from './index.js';

/** Planted on a real stack: scenarios/planted. */
const PLANTED: Record<string, string> = {
  misroutes: 'proxy-accepts-replicas',
  'lost-writes': 'async-loss',
  'stale-writes': 'frozen-patroni',
  'read-only': 'frozen-patroni',
  'write-outage': 'slow-promotion',
  'read-outage': 'reads-need-leader',
  rejoin: 'no-rewind',
};

describe('the table of red cases', () => {
  const rows = CHECKS.map(({ name, rank }) => {
    const ending = (wanted: string) =>
      (RED_CASES[name] ?? []).filter(({ verdict }) => verdict === wanted).map(({ what }) => what);
    const cells = [
      name,
      String(rank),
      ending('fail').join('; '),
      ending('inconclusive').join('; '),
      PLANTED[name] ?? '',
    ];
    return `|${cells.map((cell) => (cell === '' ? ' ' : ` ${cell} `)).join('|')}|`;
  });
  const table = [
    '# How each check was seen red',
    '',
    'Every check has hand-made histories (`red-cases.ts`) that it must fail, or must call inconclusive. Some bugs are',
    'also planted on a real stack (`scenarios/planted`).',
    '',
    '`index.test.ts` writes this page: `npx vitest run src/verdict/checks -u`.',
    '',
    '| check | rank | fails on | inconclusive on | planted bug |',
    '| --- | --- | --- | --- | --- |',
    ...rows,
    '',
  ];
  it('is complete and up to date', async () => {
    await expect(table.join('\n')).toMatchFileSnapshot('RED.md');
  });
});

describe('every check', () => {
  it.each(CHECKS.map(({ name }) => name))('%s was seen red', (name) => {
    expect(RED_CASES[name]?.some(({ verdict }) => verdict !== 'pass')).toBe(true);
  });
  it('has a name and a rank of its own', () => {
    expect(new Set(CHECKS.map(({ rank }) => rank)).size).toBe(CHECKS.length);
    expect(new Set(CHECKS.map(({ name }) => name)).size).toBe(CHECKS.length);
  });
  it('knows nothing of an empty history, and does not pass', () => {
    expect(judge(scenario(), []).checks.filter(({ verdict }) => verdict === 'pass')).toEqual([]);
  });
});

/** A capital, a number or a node first; at least three words; a full stop; no hole where a value should be. */
const SENTENCE = /^(?!.*(?:undefined|null|NaN|\(\)| {2}| [.,]))(?:[A-Z\d]|[a-z]+\d)\S*(?: \S+){2,}\.$/;

it.each([
  ['failed-writes', { failedWrites: '>= 1' }, 'The scenario expects at least 1 failed write, but the run had none.'],
  [
    'misroutes',
    { misroutes: '>= 1' },
    'The scenario expects at least 1 misrouted write session, but the run had none.',
  ],
  ['lost-writes', { lostWrites: 3 }, 'The scenario expects exactly 3 lost writes, but the run had none.'],
  ['stale-writes', { staleWrites: '> 0' }, 'The scenario expects more than 0 stale writes, but the run had none.'],
  ['stale-reads', { staleReads: '>= 2' }, 'The scenario expects at least 2 stale reads, but the run had none.'],
  ['read-routing', { readsOnPrimary: 1 }, 'The scenario expects exactly 1 misrouted read, but the run had none.'],
  ['write-outage', { writeOutage: '> 5s' }, 'Writes were never down, but the scenario expects more than 5.00 s.'],
  [
    'read-outage',
    { readOutage: '> 5s' },
    'Reads on the read-only port were never down, but the scenario expects more than 5.00 s.',
  ],
  ['timeline', {}, 'The timeline stayed at 1, but the scenario expects 2.'],
])('%s says what was expected and seen when too little happened', (name, expectation, reason) => {
  expect(checkOf(name, scenario({}, expectation), steady())).toMatchObject({ verdict: 'fail', reason });
});

it.each([
  ['read-outage', 'read', 'any, but reads must come back'],
  ['write-outage', 'write', 'any, but writes must come back'],
])('%s says what `any` still demands', (name, kind, expected) => {
  const builder = steady().without((event) => event.kind === kind && event.t > 10_000);
  const down = { from: 10_010, to: 20_000 };
  const history = kind === 'read' ? builder.failedReads(down) : builder.fails(down);
  expect(checkOf(name, scenario({}, { writeOutage: 'any' }), history)).toMatchObject({ verdict: 'fail', expected });
});

describe.each(Object.entries(RED_CASES))('%s', (name, cases) => {
  it.each(cases)('$verdict: $what', ({ scenario: expectation = scenario(), history: make, verdict, reason }) => {
    const { checks } = judge(expectation, make().events());
    for (const failed of checks.filter((one) => one.verdict === 'fail')) expect(failed.reason).toMatch(SENTENCE);
    const check = checks.find((one) => one.name === name);
    expect({ verdict: check?.verdict, reason: check?.reason }).toMatchObject({ verdict });
    if (reason) expect(check?.reason).toMatch(reason);
  });
});

// Audits, drills and `explore` select checks by these declarations, so a missing one would change their verdicts.
it.each([
  ['stale-writes', 'split-brain'],
  ['routed-split-brain', 'split-brain'],
  ['read-outage', 'read-route'],
  ['read-only', 'limit'],
])('%s has the tag %s', (name, tag) => {
  expect(hasTag(name, tag)).toBe(true);
});

it('the outage of writes and read-only nodes are about all steps together', () => {
  expect(LIMIT_RULES.flatMap(([key, { isOfAllSteps }]) => (isOfAllSteps ? key : []))).toEqual(
    expect.arrayContaining(['writeOutage', 'readOnly']),
  );
});
