import { describe, expect, it } from 'vitest';
import { describeCutOff } from '../../../history/cluster-state.js';
import type { Impact } from '../kind.js';
import type { DcsState, StateReading } from '../reading.js';
import { differencesOf, stakesIn } from '../registry.js';
import { readingOf } from '../testing/reading.js';

const STREAMS = { receiver: { status: 'streaming', silentMs: 0 } };
const SYNCHRONOUS = { config: { synchronous_mode: true } };

function read(leaders: string[], dcs: Partial<DcsState> = {}, streaming = ['db1', 'db2']): StateReading {
  const routes = [{ route: 'port 5010', leaders, rule: 'write-servers' }];
  const parts = Object.fromEntries(streaming.map((name) => [name, STREAMS]));
  return { ...readingOf(parts, dcs), deadRoutes: { scope: 'my shop', routes } };
}

it.each<[string, StateReading, Partial<Impact>, string[]]>([
  ['a failover', read(['db2', 'db3']), {}, ['route:db2', 'route:db3']],
  ['a fault that leaves the leader', read(['db3']), { movesLead: false }, []],
  ['a route that no leader serves', read(['db1', 'db2', 'db3']), {}, []],
  ['a handover to that member', read(['db3']), { handsOverTo: ['db3'] }, ['route:db3']],
  ['a handover to another', read(['db3']), { handsOverTo: ['db2'] }, []],
  ['a handover that can pass through it', read(['db3'], SYNCHRONOUS), { handsOverTo: ['db2'] }, ['route:db3']],
  ['a handover away from it', read(['db1'], SYNCHRONOUS), { handsOverTo: ['db2'] }, []],
])('%s needs this consent', (_name, state, given, expected) => {
  const hits = { restarts: [], reloads: [], disconnects: [], replaces: [] };
  const impact = { ...hits, movesLead: true, rewinds: false, crashesLeader: false, hitsDcs: false, ...given };
  expect(stakesIn(state, impact).flatMap(({ consent, cutsOff }) => (cutsOff ? consent : []))).toEqual(expected);
});

describe('afterwards', () => {
  const tell = (after: StateReading): string | undefined => describeCutOff(differencesOf(readingOf(), after));
  const UNDER_DB3 = { leader: 'db3' };

  it('says who is cut off, and gives the command that ends it', () => {
    expect(tell(read(['db3'], UNDER_DB3))).toBe(
      "Clients of port 5010 are still cut off, since db3 is the leader. `patronictl switchover 'my shop' --candidate db1` ends that.",
    );
  });

  it('names a member that can take over now, and that serves the route', () => {
    expect(tell(read(['db3'], UNDER_DB3, ['db2']))).toContain('--candidate db2');
    expect(tell(read(['db2', 'db3'], UNDER_DB3, ['db2']))).toContain('Once db1 can take over');
    const members = readingOf({}, UNDER_DB3).dcs?.members ?? [];
    const withStandby = members.map((one) => (one.name === 'db2' ? { ...one, role: 'sync_standby' } : one));
    expect(tell(read(['db3'], { ...UNDER_DB3, ...SYNCHRONOUS, members: withStandby }))).toContain('--candidate db2');
  });

  it('says nothing of a route that is served, or was dead before', () => {
    expect([tell(read(['db2'], UNDER_DB3)), tell(read(['db1', 'db3'], UNDER_DB3))]).toEqual([undefined, undefined]);
  });
});
