import { beforeEach, expect, it, vi } from 'vitest';
import type { MemberReading, Obstacle } from '../../cluster/state/reading.js';
import { buildArchiver, readingOf } from '../../cluster/state/testing/reading.js';
import { InterruptedError, NotPossibleError } from '../../core/errors.js';
import { buildScenario, buildStaging } from '../../targets/ssh/testing/staging.js';
import { StateLog } from './log.js';
import { restoreRoutes } from './restore-routes.js';

const { stateOf, switchOver } = vi.hoisted(() => ({ stateOf: vi.fn(), switchOver: vi.fn() }));
vi.mock('../../targets/shared/state.js', () => ({ stateOf, reopened: (port: object) => Promise.resolve(port) }));
vi.mock('../steps/switch-over.js', () => ({ switchOver }));

const STREAMS = { receiver: { status: 'streaming', silentMs: 0 } };
const deadRoutes = { scope: 'staging', routes: [{ route: 'port 5010', leaders: ['db3'], rule: 'write-servers' }] };

interface Ending {
  leader?: string;
  parts?: Record<string, Partial<MemberReading>>;
  events?: object[];
  abortedBy?: Error;
}

beforeEach(() => void switchOver.mockReset().mockResolvedValue({ via: [] }));

/** Ends a run that began under db1, which archives. Every deadline has passed at its first check. */
function endRun({ leader = 'db3', parts, events = [], abortedBy }: Ending): Promise<Obstacle[]> {
  stateOf.mockResolvedValue({ ...readingOf({ db1: STREAMS, db2: STREAMS, ...parts }, { leader }), deadRoutes });
  const project = { ...buildStaging({ consent: ['staging', 'route:db3'] }), deadRoutes: deadRoutes.routes };
  let nowMs = 0;
  const run = {
    options: { scenario: buildScenario([{ wait: '1s' }]) },
    clock: { now: () => (nowMs += 3_600_000) },
    signal: abortedBy ? AbortSignal.abort(abortedBy) : new AbortController().signal,
    recorder: { events: [{ kind: 'archiver-read', node: 'db3', outcome: 'works' }, ...events] },
  };
  return restoreRoutes(run as never, project as never, project, readingOf({ db1: { archiver: buildArchiver({}) } }));
}

it.each([{}, { abortedBy: new InterruptedError('SIGINT') }])(
  'switches back to the first leader: %o',
  async (ending) => {
    expect(await endRun(ending)).toEqual([]);
    expect(switchOver.mock.calls).toMatchObject([[{ name: 'db1' }, { signal: { aborted: false } }]]);
  },
);

it('leaves a leader that serves every route', async () => {
  expect(await endRun({ leader: 'db2' })).toEqual([]);
  expect(switchOver).not.toHaveBeenCalled();
});

const readRows = (node: string, last: number): object => ({ kind: 'final-read', node, present: { 0: [[1, last]] } });
const CACHE = { kind: 'table', database: 'shop', name: 'cache', owner: null, count: 1 } as const;

it.each<[string, Ending]>([
  ['db2 does not replicate', { parts: { db2: { receiver: null } } }],
  ['db3 has not archived its WAL', { events: [{ kind: 'archiver-read', node: 'db3', outcome: 'fails' }] }],
  ['db1 lacks rows that db3 has', { events: [readRows('db3', 9), readRows('db1', 8)] }],
  ['a fault could not be undone', { events: [{ kind: 'fault', injection: 1, stage: 'healing' }] }],
  ['aborted by an error', { abortedBy: new NotPossibleError('another run has it') }],
  ['needs consent for table:shop.cache', { parts: { db3: { unlogged: [CACHE] } } }],
])('does not switch back, and says why: %s', async (reason, ending) => {
  expect(await endRun(ending)).toMatchObject([{ text: expect.stringContaining(reason) as string }]);
  expect(switchOver).not.toHaveBeenCalled();
});

it("passes on Patroni's refusal", async () => {
  switchOver.mockResolvedValue({ via: [], failure: { kind: 'no-lead', text: 'Patroni answered "no"' } });
  expect(await endRun({})).toEqual([{ kind: 'other', text: 'Patroni answered "no"' }]);
});

it('names every obstacle, and asks for no consent to a gap in the archive', async () => {
  const parts = {
    db2: { receiver: null },
    db3: { archiver: buildArchiver({ lastFailedAgoMs: 1, lastFailedWal: 'A' }) },
  };
  const obstacles = await endRun({ parts, events: [readRows('db3', 9), readRows('db1', 8)] });
  expect(obstacles.map(({ kind }) => kind)).toEqual(['rows', 'other', 'archive']);
});

it('a route that stays dead ends the command', () => {
  const log = new StateLog(() => undefined);
  log.onReadings(readingOf(), { ...readingOf({}, { leader: 'db2' }), deadRoutes });
  expect(log.findCutOff()).toBeNull();
  log.onReadings(readingOf({}, { leader: 'db2' }), { ...readingOf({}, { leader: 'db3' }), deadRoutes });
  expect(log.findCutOff()).toMatchObject({ code: 'ROUTE_DOWN', exitCode: 3 });
});
