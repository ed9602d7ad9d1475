import { expect, it } from 'vitest';
import type { DirectWrite, Write } from '../../history/events.js';
import { staleAmong } from '../../verdict/measure/writes/split-brain.js';
import { forHistory, named, type NodeAnswer } from './attempt.js';
import { ok } from './testing/attempts.js';

/** A PgBouncer on the node of `b` connects to it over the loopback interface. */
const B = { address: '127.0.0.1', port: 5432, inRecovery: false, timeline: 2, postmasterStart: '1766100000000000' };

const written = (seq: number) => ({ ...ok(seq * 100, seq, B), timeline: 2 });

it('takes the writes of a route and of the probe to one node for those of one primary', () => {
  const nameOf = ({ postmasterStart }: NodeAnswer) => (postmasterStart === B.postmasterStart ? 'b' : undefined);
  const operations = [1, 2, 3, 4, 5].flatMap((seq) => {
    const routed = forHistory(written(seq), nameOf) as Write;
    const t = routed.t + 50;
    const direct = { kind: 'direct-write', id: 0, t, unc: 0, src: 'probe', startMs: t - 2, target: 'b', seq } as const;
    return [{ ...routed, id: 0 }, { ...direct, outcome: 'ok', stage: 'execute', timeline: 2 } satisfies DirectWrite];
  });
  expect(staleAmong(operations).stale).toEqual([]);
});

it('names a node later, if its probe had not reached it since its start', () => {
  const event = named(written(1), () => undefined);
  expect(event).not.toHaveProperty('node');
  expect(forHistory(event, () => 'b')).toEqual({ ...event, answer: undefined, node: 'b' });
});

it('keeps the name of a member that has left by the time of the report', () => {
  expect(
    forHistory(
      named(written(1), () => 'b'),
      () => undefined,
    ),
  ).toMatchObject({ node: 'b' });
});
