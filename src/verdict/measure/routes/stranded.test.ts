import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario } from '../../judge/testing/cases.js';

const address = '172.20.255.245';
const LEFT_MS = AT.killed + 500;

it.each([
  ['waits when it leaves', -200, -50, 2, true],
  ['next writes 108 ms later', -92, 108, 2, true],
  ['next writes 5 s later', -92, 5000, 2, true],
  ['was opened afterwards', -92, 5000, 1, false],
  ['got an answer afterwards', 4000, 5000, 2, false],
])('a virtual IP leaves a session behind, or not, that %s', (_how, answeredMs, nextMs, nth, isExcused) => {
  const route = { name: 'haproxy', router: 'keepalived', write: `${address}:5000`, read: `${address}:5001` };
  const move = { kind: 'vip', unc: 1, src: 'log:haproxy1', node: 'haproxy1', address } as const;
  const write = { kind: 'write', unc: 0, src: 'writer-77', writer: 77, stage: 'execute' } as const;
  const startMs = LEFT_MS + nextMs;
  const events = leaderKill()
    .without(({ kind }) => kind === 'config')
    .config({ route })
    .add({ ...move, t: 500, held: true })
    .add({ ...move, t: LEFT_MS, held: false })
    .add({ ...write, seq: 1, startMs: LEFT_MS + answeredMs - 2, t: LEFT_MS + answeredMs, outcome: 'ok' })
    .add({ ...write, seq: 2, nth, startMs, t: startMs + 56_600, outcome: 'indeterminate', code: 'ECONNRESET' })
    .events();
  const patient = scenario({ load: { statementTimeout: '10min' }, isWorstCase: true }, { hungSessions: '<= 45s' });
  const { checks } = judge(patient, events);
  expect(checks.find(({ name }) => name === 'hung-sessions')?.verdict).toBe(isExcused ? 'pass' : 'fail');
});
