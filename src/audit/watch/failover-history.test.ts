import { expect, it } from 'vitest';
import { UNKNOWN_ROUTER } from '../../cluster/components/router-models.js';
import type { NewEvent } from '../../history/events.js';
import { judge } from '../../verdict/judge/judge.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { failoverHistory } from './failover-history.js';
import { failuresOf } from './failures.js';
import { PATRONI } from '../../rules/testing/cluster.js';
import { tellRun } from '../../verdict/judge/testing/tell-run.js';

/** The session has been running for this long. */
const BEGAN_MS = 1_000_000;
const at = (seconds: number, src = 'test') => ({ t: BEGAN_MS + seconds * 1000, unc: 0, src });
const attempt = (seconds: number) => ({ ...at(seconds), startMs: at(seconds).t - 5, stage: 'execute' as const });

/** `a` dies at 10 s, its key expires at 38 s, and `b` takes writes from 40 s on. */
function seen(): NewEvent[] {
  const events: NewEvent[] = [
    { kind: 'leader-key', ...at(0), op: 'put', holder: 'a' },
    { kind: 'member', ...at(0), node: 'a', reachable: true },
    { kind: 'member', ...at(10.3), node: 'a', reachable: false },
    { kind: 'leader-key', ...at(38), op: 'delete' },
    { kind: 'leader-key', ...at(39), op: 'put', holder: 'b' },
    { kind: 'probe', ...attempt(39.5), target: 'b', outcome: 'ok', inRecovery: false, timeline: 2 },
    { kind: 'final-read', ...at(46), node: 'b', ok: true, inRecovery: false, timeline: 2, present: { 0: [[1, 150]] } },
  ];
  let seq = 0;
  for (let tenth = 1; tenth <= 450; tenth++) {
    const write = { kind: 'write' as const, ...attempt(tenth / 10), writer: 0 };
    if (tenth > 100 && tenth <= 400) {
      events.push({ ...write, seq: -tenth, outcome: 'rejected', stage: 'connect', code: 'TIMEOUT' });
    } else {
      const timeline = tenth <= 100 ? 1 : 2;
      events.push({ ...write, seq: (seq += 1), outcome: 'ok', node: timeline === 1 ? 'a' : 'b', timeline });
    }
  }
  return events;
}

function judged(events: readonly NewEvent[]) {
  const route = { name: 'app', router: UNKNOWN_ROUTER, write: 'proxy:1', read: 'proxy:1' };
  const history = failoverHistory(events, failuresOf(events, PATRONI), {
    ...{ scenario: 'watch', versions: { patroni: '4.0.7', postgresql: '17.2' }, config: { patroni: PATRONI, route } },
    nodes: ['a', 'b'].map((name) => ({ name, role: 'patroni', ip: name })),
    load: { writesPerSecond: 10, readsPerSecond: 0 },
    toWall: (ms) => ms,
    endMs: at(45).t,
  });
  const scenario = scenarioSchema.parse({
    name: 'watch',
    title: 'seen',
    expect: { leader: 'any', writeOutage: 'predicted' },
  });
  return judge(
    scenario,
    history.map((event, index) => ({ id: index + 1, ...event })),
  );
}

it('makes a failover that was seen a history that the judge can read', () => {
  const result = judged(seen());
  // These events have no readings of the harness's own delays.
  expect(tellRun(result)).toContain(
    'Writes were down for 30.1 s. This run cannot give a verdict. No client lost an acknowledged write. ' +
      'b took over.',
  );
  expect(result.timings.phases).toMatchObject({
    detection: { measuredMs: expect.closeTo(27_952, -1) as number },
    election: { measuredMs: 1000 },
    promotion: { measuredMs: 500 },
  });
  expect(result.checks.find(({ name }) => name === 'write-outage')).toMatchObject({ verdict: 'pass' });
  expect(result.checks.map(({ name }) => name)).not.toContain('read-outage');
  expect(result.startedAt).toBe(new Date(BEGAN_MS).toISOString());
});

it('tells which node took over where nothing was written', () => {
  expect(tellRun(judged(seen().filter(({ kind }) => kind !== 'write')))).toBe('Nothing was written. b took over.');
});
