import { describe, expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { failuresOf } from './failures.js';
import { PATRONI } from '../../rules/testing/cluster.js';

const key = (t: number, holder?: string): NewEvent => ({
  kind: 'leader-key',
  ...{ t, unc: 0, src: 'test' },
  ...(holder === undefined ? { op: 'delete' } : { op: 'put', holder }),
});
const write = (t: number, differs: object = {}): NewEvent => ({
  kind: 'write',
  ...{ t, unc: 0, src: 'test', startMs: t - 5, outcome: 'ok', stage: 'execute', writer: 0, seq: t },
  node: 'a',
  inRecovery: false,
  ...differs,
});
/** Past the route. */
const direct = (t: number): NewEvent => ({
  kind: 'direct-write',
  ...{ t, unc: 0, src: 'test', startMs: t - 5, outcome: 'ok', stage: 'execute', target: 'a', seq: t },
});
const failed = (t: number, code: string) => write(t, { outcome: 'indeterminate', code, node: undefined });
const rest = (t: number, reachable: boolean): NewEvent => ({
  kind: 'member',
  ...{ t, unc: 100, src: 'test', node: 'a', reachable },
});

const unseen = (t: number, dcsUnseenMs: number) => ({ ...rest(t, true), dcsUnseenMs }) as NewEvent;
const probe = (t: number, inRecovery: boolean) => ({ ...direct(t), kind: 'probe', inRecovery }) as NewEvent;

const begin = [key(0, 'a'), rest(10, true), write(10_000)];

describe('what happened to a leader that lost its key', () => {
  it('is told by what fell silent, and when', () => {
    const events = [...begin, failed(10_100, 'ECONNRESET'), rest(10_400, false), key(38_000), key(39_000, 'b')];
    expect(failuresOf(events, PATRONI)).toEqual([
      {
        ...{ node: 'a', t: 10_050, unc: 50, mode: 'gone', backMs: null },
        proof: 'a stopped answering; its leader key expired',
      },
    ]);
  });

  it.each([
    ['gone', [failed(10_100, 'ECONNRESET'), rest(10_400, false), key(38_000)]],
    ['graceful', [failed(10_100, '57P01'), rest(10_400, false), key(11_500)]],
    ['frozen', [rest(10_400, false), write(37_900), key(38_000)]],
    ['frozen', [rest(10_400, false), failed(14_000, 'ECONNRESET'), direct(37_000), key(38_000), rest(38_900, true)]],
    ['isolated', [failed(12_000, 'TIMEOUT'), direct(20_000), key(38_000)]],
    ['switchover', [failed(10_100, '57P01'), key(11_500)]],
    ['switchover', [failed(10_100, '57P01'), key(20_100), unseen(20_110, 500)]],
    ['switchover', [failed(10_100, '08P01'), failed(10_110, '57P01'), key(11_500)]],
    ['cut-from-dcs', [failed(10_100, '57P01'), key(20_100)]],
    ['cut-from-dcs', [failed(10_100, '57P01'), key(11_500), unseen(11_510, 29_000)]],
    ['cut-from-dcs', [failed(10_100, '57P01'), probe(13_000, true), key(14_000), unseen(14_010, 0)]],
    ['cut-from-dcs', [write(37_900), key(38_000), unseen(38_010, 8000), probe(38_100, false)]],
    ['cut-from-dcs', [failed(10_100, '57P01'), rest(14_000, true), rest(19_000, false), key(20_100)]],
    ['cut-from-dcs', [failed(10_100, '57P01'), rest(10_400, false), probe(14_000, true), key(20_100)]],
    ['graceful', [failed(10_100, '57P01'), rest(10_400, false), key(11_500), rest(13_000, true)]],
    ['crash-failover', [failed(10_100, 'ECONNRESET'), key(11_500)]],
  ] as const)('is %s', (mode, events) => {
    expect(failuresOf([...begin, ...events, key(39_000, 'b')], PATRONI)).toMatchObject([{ node: 'a', mode }]);
  });

  it('begins when an idle session was closed, if that came before an attempt', () => {
    const lost: NewEvent = { kind: 'session-lost', t: 10_020, unc: 0, src: 'test', writer: 0 };
    const events = [...begin, lost, failed(10_100, 'ECONNRESET'), rest(10_400, false), key(38_000), key(39_000, 'b')];
    expect(failuresOf(events, PATRONI)).toMatchObject([{ t: 10_020, unc: 0, mode: 'gone' }]);
  });

  it('begins with the request of a switchover, where the DCS shows it', () => {
    const request = (t: number, value: string): NewEvent => ({
      kind: 'dcs-key',
      ...{ t, unc: 0, src: 'test', key: 'failover', op: 'put', value },
    });
    const events = [...begin, failed(10_100, '57P01'), key(11_500), key(12_000, 'b')];
    const found = (value: string) => failuresOf([...events, request(9500, value)], PATRONI);
    expect(found('{"leader":"a"}')).toMatchObject([{ t: 9460, unc: 40, mode: 'switchover' }]);
    // Without it, up to 0.6 s before the first sign.
    expect(found('{}')).toMatchObject([{ t: 9750, unc: 350, mode: 'switchover' }]);
  });

  it('begins within a cycle of the last renewal, where it lost its DCS', () => {
    const events = [...begin, write(40_000), failed(40_100, '57P01'), key(50_000), key(51_000, 'b')];
    expect(failuresOf(events, PATRONI)).toMatchObject([{ t: 25_000, unc: 5000, backMs: null }]);
  });

  it('has the time when its Patroni answered again', () => {
    const events = [...begin, failed(10_100, 'ECONNRESET'), rest(10_400, false), key(38_000), rest(50_000, true)];
    expect(failuresOf(events, PATRONI)).toMatchObject([{ backMs: 50_000 }]);
  });

  it('is told for each failover', () => {
    const back = [
      key(11_500),
      key(12_000, 'b'),
      write(12_100, { node: 'b' }),
      failed(20_000, '57P01'),
      key(21_000, 'a'),
    ];
    const found = failuresOf([...begin, failed(10_100, '57P01'), ...back], PATRONI);
    expect(found.map(({ node }) => node)).toEqual(['a', 'b']);
  });

  it('is nothing while the same node leads', () => {
    expect(failuresOf([...begin, key(5000, 'a')], PATRONI)).toEqual([]);
  });
});
