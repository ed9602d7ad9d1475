import { describe, expect, it } from 'vitest';
import { describeCutOff } from '../../../history/cluster-state.js';
import type { Impact } from '../kind.js';
import type { DcsState, MemberReading, Obstacle, StateReading } from '../reading.js';
import { differencesOf, stakesIn } from '../registry.js';
import { buildArchiver, readingOf } from '../testing/reading.js';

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

  const COMMAND = "`patronictl switchover 'my shop' --candidate db1`.";
  const ARCHIVED = buildArchiver({ queue: { files: 0, oldestAgoMs: 0 } });

  function tellWith(archiver: MemberReading['archiver'], whyNotRestored: Obstacle[] = []): string | undefined {
    const { members, deadRoutes, ...rest } = read(['db3'], UNDER_DB3);
    return tell({
      ...rest,
      members: members.map((one) => (one.name === 'db3' ? { ...one, ...(archiver && { archiver }) } : one)),
      deadRoutes: deadRoutes && { ...deadRoutes, whyNotRestored },
    });
  }

  it.each([ARCHIVED, buildArchiver({ mode: 'off' })])('says who is cut off, and how to end that: %j', (archiver) => {
    expect(tellWith(archiver)).toBe(
      `Clients of port 5010 are still cut off, since db3 is the leader. To switch over, run ${COMMAND}`,
    );
  });

  const REPAIR = 'First repair archiving on db3 and wait until it has archived its WAL';
  const CHECK = 'First make sure that no WAL waits for the archive on db3';

  it.each<[string, MemberReading['archiver'], Obstacle[], string]>([
    ['the run saw it fail', buildArchiver({}), [{ kind: 'archive', text: 'db3 has not archived' }], REPAIR],
    ['only the last reading sees it fail', buildArchiver({ lastFailedAgoMs: 1000 }), [], REPAIR],
    ['WAL waits', buildArchiver({}), [], CHECK],
    ['it was not read', undefined, [], CHECK],
  ])('puts the archive directly before the command if %s', (_name, archiver, obstacles, step) => {
    expect(tellWith(archiver, obstacles)).toContain(
      `${step}, or a switchover leaves a gap in the archive. Only then run ${COMMAND}`,
    );
  });

  it('puts a fault that is left, and a loss without consent, before the command', () => {
    expect(tellWith(ARCHIVED, [{ kind: 'fault', text: 'a fault is left' }])).toContain(
      `First undo the fault with \`patroni-chaos heal\`. Only then run ${COMMAND}`,
    );
    expect(tellWith(ARCHIVED, [{ kind: 'other', text: 'no consent', risks: ['A table is emptied.'] }])).toContain(
      `A table is emptied. First decide whether you can accept that. Only then run ${COMMAND}`,
    );
  });

  it('gives no command if the candidate lacks rows', () => {
    const text = tellWith(ARCHIVED, [{ kind: 'rows', text: 'db1 lacks rows that db3 has' }]);
    expect(text).toContain('Do not switch over');
    expect(text).not.toContain('patronictl');
  });

  it('names a member that can take over now, and that serves the route', () => {
    expect(tell(read(['db3'], UNDER_DB3, ['db2']))).toContain('--candidate db2');
    expect(tell(read(['db2', 'db3'], UNDER_DB3, ['db2']))).toContain('First wait until db1 streams from db3');
    const members = readingOf({}, UNDER_DB3).dcs?.members ?? [];
    const withStandby = members.map((one) => (one.name === 'db2' ? { ...one, role: 'sync_standby' } : one));
    expect(tell(read(['db3'], { ...UNDER_DB3, ...SYNCHRONOUS, members: withStandby }))).toContain('--candidate db2');
  });

  it('says nothing of a route that is served, or was dead before', () => {
    expect([tell(read(['db2'], UNDER_DB3)), tell(read(['db1', 'db3'], UNDER_DB3))]).toEqual([undefined, undefined]);
  });
});
