import { expect, it } from 'vitest';
import type { NodeAnswer, StatementAttempt } from './hatest/attempt.js';
import type { DirectWrite, Write } from '../history/events.js';
import { staleAmong } from '../judge/writes/split-brain.js';
import { eventOf, withName } from './attempt-events.js';

/** A PgBouncer on the node of `b` connects to it over the loopback interface. */
const B = { address: '127.0.0.1', port: 5432, inRecovery: false, timeline: 2, postmasterStart: '1766100000000000' };

const written = (seq: number): StatementAttempt => ({
  ...{ startMs: seq * 100, t: seq * 100 + 2, outcome: 'ok', stage: 'execute', seq },
  answer: B,
});

it('takes the writes of a route and of the probe to one node for those of one primary', () => {
  const nameOf = ({ postmasterStart }: NodeAnswer) => (postmasterStart === B.postmasterStart ? 'b' : undefined);
  const operations = [1, 2, 3, 4, 5].flatMap((seq) => {
    const routed = eventOf(written(seq), { index: 0, name: 'app', nameOf }, false) as Write;
    const t = routed.t + 50;
    const direct = { kind: 'direct-write', id: 0, t, unc: 0, src: 'probe', startMs: t - 2, target: 'b', seq } as const;
    return [{ ...routed, id: 0 }, { ...direct, outcome: 'ok', stage: 'execute', timeline: 2 } satisfies DirectWrite];
  });
  expect(staleAmong(operations).stale).toEqual([]);
});

it('names a node later, if its probe had not reached it since its start', () => {
  const event = eventOf(written(1), { index: 0, name: 'app', nameOf: () => undefined }, false);
  expect(event).not.toHaveProperty('node');
  expect(withName(event, () => undefined)).toBe(event);
  expect(withName(event, () => 'b')).toEqual({ ...event, node: 'b' });
});
