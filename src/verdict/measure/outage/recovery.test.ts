import { expect, it } from 'vitest';
import type { StatementError } from '../../../history/client.js';
import type { TimedRequest } from './find-outages.js';
import { assessRecovery } from './recovery.js';

function clientOutages(requests: TimedRequest[], faultMs: number, endMs: number) {
  return assessRecovery({ requests, statementErrors: [], faultMs, healthyMs: faultMs, endMs }).outages;
}

/** A request each `stepMs`: `+` succeeds, `x` fails, and at `.` nothing ends. */
function writesOf(pattern: string, stepMs = 200) {
  return pattern.split('').flatMap((sign, index) => {
    const outcome = sign === '+' ? ('ok' as const) : ('rejected' as const);
    return sign === '.' ? [] : [{ t: index * stepMs, startMs: index * stepMs - 5, outcome }];
  });
}

const STEADY = '+'.repeat(11);

it.each([
  ['a short pause', `+++...${STEADY}`, []],
  ['errors', `+++xx${STEADY}`, [[400, 1000, false]]],
  ['a hang', `+++......${STEADY}`, [[400, 1800, false]]],
  ['a pool with some bad connections', '+++x++x++x++', [[400, 2400, true]]],
  ['a hang to the end', '+++......', [[400, 1800, true]]],
  [
    'two failovers',
    `+++x${STEADY}x${STEADY}`,
    [
      [400, 800, false],
      [2800, 3200, false],
    ],
  ],
  ['an error before the fault', `+x+${STEADY}`, []],
])('measures %s', (_what, pattern, expected) => {
  const outages = clientOutages(writesOf(pattern), 500, pattern.length * 200);
  expect(outages.map(({ fromMs, toMs, isOpen }) => [fromMs, toMs, isOpen])).toEqual(expected);
});

it('does not take the pace of a slow client for outages', () => {
  expect(clientOutages(writesOf('++++++', 3000), 7000, 16_000)).toEqual([]);
});

type Answer = Pick<TimedRequest, 'outcome' | 'code' | 'message'> & { tookMs: number };
type Answers = (index: number) => Answer;
const ok = (tookMs = 5): Answer => ({ tookMs, outcome: 'ok' });
const failed = (tookMs = 5, message = 'closed'): Answer => ({
  tookMs,
  outcome: 'indeterminate',
  code: 'HTTP_500',
  message,
});
const never: Answer = { tookMs: Infinity, outcome: 'unanswered' };

/** Five requests a second. The fault comes at 20 s, and the cluster is healthy from 30 s on. */
function assess(
  answer: Answers,
  options: { endMs?: number; before?: Answers; statementErrors?: StatementError[] } = {},
) {
  const { endMs = 120_000, before = () => ok(), statementErrors = [] } = options;
  const requests = Array.from({ length: endMs / 200 }, (_, index) => {
    const startMs = index * 200;
    const { tookMs, ...rest } = startMs < 20_000 ? before(index) : startMs < 30_000 ? failed() : answer(index);
    return { startMs, t: startMs + tookMs, ...rest };
  });
  return assessRecovery({ requests, statementErrors, faultMs: 20_000, healthyMs: 30_000, endMs, proofRequests: 100 });
}

it.each([
  ['fails at once', failed()],
  ['fails after later ones have succeeded', failed(300)],
  ['times out', { ...failed(30_000), code: 'TIMEOUT' }],
  ['is never answered', never],
])('counts a minute in which every second request %s', (_what, bad) => {
  const { outages, flaw } = assess((index: number) => (index < 450 && index % 2 === 1 ? bad : ok()), {
    endMs: 150_000,
  });
  expect(outages.map(({ fromMs, toMs }) => Math.round((toMs - fromMs) / 1000))).toEqual([70]);
  expect(flaw).toBeNull();
});

it.each([
  ['answers well', () => ok(), null],
  ['stalls once for 1.5 s', (index: number) => ok(index >= 550 && index < 557 ? 1500 - (index - 550) * 200 : 5), null],
  ['is ten times slower, which is still quick', () => ok(50), null],
  ['never answers every second request', (index: number) => (index % 2 ? never : ok()), 'errors'],
  ['never answers one request in 50', (index: number) => (index % 50 === 0 ? never : ok()), 'errors'],
  ['fails one request in 16', (index: number) => (index % 16 === 3 ? failed() : ok()), 'errors'],
  [
    'fails often, and then has 20 s of luck',
    (index: number) => (index < 490 && index % 16 === 3 ? failed() : ok()),
    'errors',
  ],
  ['fails once, and then has 20 s without an error', (index: number) => (index === 490 ? failed() : ok()), null],
  ['takes 8 s', () => ok(8000), 'slow'],
  ['takes 0.5 s', () => ok(500), 'slow'],
  ['takes 8 s for one request in 16', (index: number) => ok(index % 16 === 3 ? 8000 : 5), 'slow'],
  ['fails every request', () => failed(), 'down'],
])('finds the flaw of a service that %s', (_what, answer, flaw) => {
  expect(assess(answer).flaw).toBe(flaw);
});

it('needs 100 requests that began on the healthy cluster', () => {
  expect([49_000, 50_400].map((endMs) => assess(() => ok(), { endMs }).flaw)).toEqual(['errors', null]);
});

it('accepts a service that was as slow before the fault', () => {
  expect(assess(() => ok(3000), { before: () => ok(3000) }).flaw).toBeNull();
});

it.each([
  ['as often', 20, 'busy', true],
  ['four times as often', 5, 'busy', false],
  ['as often, but with another error', 20, 'closed', false],
])('a service that failed one request in 20 before, and now fails %s', (_what, every, message, hasRecovered) => {
  const before = (index: number) => (index % 20 === 7 ? failed(5, 'busy') : ok());
  const { flaw } = assess((index: number) => (index % every === 3 ? failed(5, message) : ok()), { before });
  expect(flaw === null).toBe(hasRecovered);
});

it('does not count its usual errors as outages', () => {
  const answer = (index: number) => (index % 20 === 7 ? failed(5, 'busy') : ok());
  expect(assess(answer, { before: answer }).outages).toEqual([{ fromMs: 19_805, toMs: 30_005, isOpen: false }]);
});

const READ_ONLY = 'cannot execute INSERT in a read-only transaction';
it.each([
  [READ_ONLY, [110_000], 'refused'],
  [READ_ONLY, [90_000], null],
  [READ_ONLY, [10_000, 110_000], null],
  ['duplicate key value violates unique constraint', [105_000, 110_000], null],
  ['current transaction is aborted', Array.from({ length: 15 }, (_, index) => 101_000 + 1000 * index), 'refused'],
])('the logged error %s at %j gives the flaw %s', (message, times, flaw) => {
  const statementErrors = times.map((t): StatementError => ({
    kind: 'statement-error',
    id: 0,
    unc: 0,
    src: 'log',
    t,
    node: 'patroni1',
    message,
    statement: 'INSERT INTO t',
    count: 1,
  }));
  expect(assess(() => ok(), { statementErrors }).flaw).toBe(flaw);
});
