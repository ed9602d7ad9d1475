import { describe, expect, it } from 'vitest';
import { indexFacts } from '../events/facts.js';
import { misroutesOf } from './misroutes.js';
import { history, type HistoryBuilder } from '../../judge/testing/history.js';

const count = (builder: HistoryBuilder) =>
  misroutesOf(indexFacts(builder.events(), { writesPerSecond: 100, readsPerSecond: 50 })).writes.length;
const readOnly = (builder: HistoryBuilder, node: string, from: number) =>
  builder.fails({ from, to: from + 50, code: '25006', stage: 'execute', node, inRecovery: true });
const cluster = () => history().start().config().keyPut(100, 'a');

describe('a read-only answer to a writer', () => {
  it('is a misroute when a replica gave it', () => {
    expect(count(readOnly(cluster().replica('b', { from: 0, to: 9000 }, 1), 'b', 5000))).toBe(5);
  });
  it('is none from the holder of the leader key, which has the lock before it leaves recovery', () => {
    const builder = cluster().replica('b', { from: 0, to: 9000 }, 1).keyDelete(4000).keyPut(4900, 'b');
    expect(count(readOnly(builder, 'b', 5000))).toBe(0);
  });
  it('is none from a node that took the key while the attempt was under way', () => {
    const builder = cluster().replica('b', { from: 0, to: 9000 }, 1).keyDelete(4000).keyPut(4999, 'b');
    expect(count(readOnly(builder, 'b', 5000))).toBe(0);
  });
  it('is none from a leader that has just demoted itself: the proxy has not noticed yet', () => {
    const demoted = () =>
      cluster().primary('a', { from: 0, to: 4800 }, 1).replica('a', { from: 4800, to: 20_000 }, 1).keyDelete(4700);
    expect(count(readOnly(demoted(), 'a', 5000))).toBe(0);
    expect(count(readOnly(demoted(), 'a', 10_000))).toBe(5);
  });
  it('is none from the last leader behind a Service, until it has a successor', () => {
    const demoted = (router: string) =>
      history()
        .start()
        .config({ route: { name: router, router, write: 'orders:1', read: 'orders-repl:1' } })
        .keyPut(100, 'a')
        .replica('a', { from: 0, to: 30_000 }, 1)
        .keyDelete(4700)
        .keyPut(15_000, 'b');
    expect(count(readOnly(demoted('address'), 'a', 14_000))).toBe(5);
    expect(count(readOnly(demoted('kube-service'), 'a', 14_000))).toBe(0);
    expect(count(readOnly(demoted('kube-service'), 'a', 16_500))).toBe(0);
    expect(count(readOnly(demoted('kube-service'), 'a', 17_500))).toBe(5);
  });
  it('is not counted where it is not known which node answered, or what it was', () => {
    expect(count(cluster().fails({ from: 5000, to: 5050, code: '25006', stage: 'execute' }))).toBe(0);
    expect(count(readOnly(cluster(), 'b', 5000))).toBe(0);
  });
});

describe('a read on a primary, in a new session', () => {
  const POOLED = { name: 'pgbouncer', router: 'pgbouncer-haproxy', write: 'app', read: 'app_read' };
  const isMisrouted = (route: object, node: string) => {
    const builder = history()
      .start()
      .config({ route: route as never })
      .primary('a', { from: 0, to: 60_000 }, 1)
      .replica('b', { from: 0, to: 5000 }, 1)
      .primary('b', { from: 5000, to: 60_000 }, 2)
      .reads({ from: 50_000, to: 51_000, node, inRecovery: false });
    const facts = indexFacts(builder.events(), { writesPerSecond: 100, readsPerSecond: 50 });
    return misroutesOf(facts).misroutedReads.length > 0;
  };

  it('is no misroute through PgBouncer, which may have connected before the promotion', () => {
    expect(isMisrouted(POOLED, 'b')).toBe(false);
  });
  it('is one on a node that was never a replica, and past the pooler', () => {
    expect(isMisrouted(POOLED, 'a')).toBe(true);
    expect(isMisrouted({ ...POOLED, read: '5001', readRouter: 'haproxy' }, 'b')).toBe(true);
  });
});
