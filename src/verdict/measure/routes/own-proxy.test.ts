import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { AT, leaderKill, scenario, type Spoil } from '../../judge/testing/cases.js';
import { tellRun } from '../../judge/testing/tell-run.js';

const STEPS = [{ fault: 'partition', target: 'leader', hold: 'until-failover' }, { heal: 'all' }] as const;
const cutOff = (writeOutage: 'predicted' | 'promised' = 'predicted') =>
  scenario({ steps: [...STEPS] }, { writeOutage, lostWrites: { sync: 0, async: 'bounded' } });

/** The leader is cut off at 10 s, and acknowledges writes for that long after. `proxies`: the list of the clients. */
function onHosts(goesOnMs: number, proxies = ['proxy1', 'proxy2', 'proxy3']): HistoryEvent[] {
  const during: Spoil = (builder) =>
    builder
      .acks({ from: AT.killed, to: AT.killed + goesOnMs, lost: true })
      .fails({ from: AT.killed + goesOnMs + 5, to: AT.firstAck });
  const [service = '', ...standbys] = proxies;
  return leaderKill({ during })
    .events()
    .flatMap((event): HistoryEvent[] => {
      if (event.kind === 'config')
        return [
          { ...event, route: { name: 'haproxy', router: 'address', write: '5000', read: '5001', service, standbys } },
        ];
      if (event.kind === 'fault') {
        const own = { ...event, fault: 'partition', step: 0 };
        return [own, { ...own, id: -own.id, injection: 2, node: 'proxy1', beside: 'patroni1' }];
      }
      if (event.kind !== 'run-start') return [event];
      const all = [...event.nodes, ...[1, 2, 3].map((number) => ({ name: `proxy${number}`, role: 'haproxy', ip: '' }))];
      const nodes = all
        .filter(({ name }) => name !== 'haproxy1')
        .map((node) => ({ ...node, host: node.name.slice(-1) }));
      return [{ ...event, nodes }];
    });
}

const checkOf = ({ checks }: ReturnType<typeof judge>, name: string) => checks.find((one) => one.name === name);

describe('a leader that is cut off with a proxy on its host', () => {
  it('may take writes until it demotes itself, and the headline says why they were lost', () => {
    const result = judge(cutOff(), onHosts(6000));
    expect(checkOf(result, 'write-outage')?.verdict).toBe('pass');
    expect(tellRun(result)).toMatch(/reached patroni1 through proxy1 .* 5\.9\d s after/);
    expect(checkOf(result, 'fault-effective')?.measured).toMatch(/^1 fault: partition of patroni1 with proxy1: /);
  });

  it('does not count the time until the clients got to that proxy as time in which they wrote', () => {
    const isBeforeMove = (event: HistoryEvent) => event.kind === 'write' && event.t >= AT.killed && event.t < 16_000;
    const { details } = judge(
      cutOff(),
      onHosts(15_000).filter((event) => !isBeforeMove(event)),
    );
    expect(details).toContain('wrote there for 8.99 s after the cut');
  });

  it('keeps the bounds of a cut where the clients wrote through another proxy', () => {
    const result = judge(cutOff(), onHosts(0));
    expect(checkOf(result, 'write-outage')?.expected).toMatch(/^18\.5 s … /);
    expect(tellRun(result)).not.toContain('still reached');
  });

  it('does not excuse writes that came through a proxy elsewhere', () => {
    const result = judge(cutOff(), onHosts(6000, ['proxy2', 'proxy3']));
    expect(checkOf(result, 'write-outage')?.verdict).toBe('fail');
  });

  it('still has the promise of a failover while the list has another proxy', () => {
    const late = (proxies?: string[]) => {
      const events = onHosts(0, proxies).map((event) =>
        event.kind === 'config' ? { ...event, patroni: { ...event.patroni, ttlMs: 1000, retryTimeoutMs: 100 } } : event,
      );
      return checkOf(judge(cutOff('promised'), events), 'write-outage')?.verdict;
    };
    expect([late(), late(['proxy1'])]).toEqual(['fail', 'pass']);
  });
});
