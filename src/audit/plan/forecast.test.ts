import { expect, it } from 'vitest';
import { withAcceptances } from '../input/acceptance.js';
import { addForecast, sortByWarnings } from './forecast.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../findings/objectives.js';
import { planAudit } from './plan.js';
import { compactLists } from '../report/compact.js';
import { renderAuditJUnit } from '../report/junit.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { CASES } from '../../rules/testing/cases.js';
import { above, all, drop, replace, writeWithUnit, type Change } from '../../rules/testing/sample.js';
import { auditStatically, terminalOf } from '../testing/static-audit.js';

const objectives = { rtoMs: 60_000 };
const RESTARTED = { 'patroni-restart': 'by a supervisor' };
const NO_FAILSAFE = drop('failsafe_mode');
const KEEPS_SESSIONS = replace(' on-marked-down shutdown-sessions', '');
const NO_WATCHDOG = replace('mode: required', "mode: 'off'");
const UNFENCED = all(NO_WATCHDOG, drop('synchronous_mode'));

const planWith = async (change: Change) =>
  planAudit(await readInput(writeWithUnit(writeTree({}), { change })), objectives);

// The forecasts are of the RTO, the RPO, one primary and a healthy cluster.
it.for<[string, Change, string, string]>([
  ['a sound cluster', all(), 'met met met met', 'pass'],
  ['a wait for crash recovery', drop('primary_start_timeout'), 'unknown met met met', 'pass'],
  [
    'a wait that fits only without two loops',
    replace('start_timeout: 0', 'start_timeout: 58'),
    'unknown met met met',
    'pass',
  ],
  ['a wait that fits', replace('start_timeout: 0', 'start_timeout: 20'), 'met met met met', 'pass'],
  ['no watchdog in synchronous mode', NO_WATCHDOG, 'met met met met', 'pass'],
  ['no failsafe mode', NO_FAILSAFE, 'missed met met met', 'fail'],
  ['refused failsafe calls', above('listen: 0.0.0.0:8008', 'allowlist: [127.0.0.1]'), 'missed met met met', 'fail'],
  ['a DCS of two', replace(',192.0.2.23:2379', ''), 'missed met met met', 'fail'],
  ['sessions that hang', KEEPS_SESSIONS, 'missed met met met', 'fail'],
  ['sessions that time out', all(KEEPS_SESSIONS, replace('server 30m', 'server 40s')), 'unknown met met met', 'pass'],
  ['no fencing', UNFENCED, 'met met missed met', 'fail'],
  ['an unknown watchdog', drop('synchronous_mode|watchdog|mode: required'), 'met met unknown met', 'pass'],
  ['no pg_rewind in strict mode', drop('use_pg_rewind'), 'missed met met missed', 'fail'],
  ['no login for pg_rewind', all(CASES['hba-lacks-rewind'].change, drop('mode_strict')), 'met met met missed', 'fail'],
])('forecasts each objective with %s', async ([, change, states, verdict]) => {
  const result = await auditStatically({ change, objectives }, { accepted: RESTARTED });
  expect(result.objectives.map(({ forecast }) => forecast?.state).join(' ')).toBe(states);
  expect(result.verdict).toBe(verdict);
  expect(renderAuditJUnit(result, []).includes('<failure')).toBe(verdict === 'fail');
});

it('fails by no limit that the user has not given, and by no setting that is in doubt', async () => {
  expect((await auditStatically({ change: NO_FAILSAFE, objectives: {} })).verdict).toBe('pass');
  const disputed = await auditStatically({ change: drop('failsafe_mode', 'db1.yml'), objectives });
  expect(disputed.objectives[0]).toMatchObject({ state: 'unknown', forecast: { state: 'unknown' } });
  expect(disputed.verdict).toBe('inconclusive');
});

it.for([
  [{ 'no-failsafe': 'ours' }, true, 'missed'],
  [{ 'no-failsafe': 'ours', 'no-shutdown-sessions': 'ours' }, true, 'unknown'],
  [{}, false, 'unknown'],
] as const)(
  'decides only without drills, by a warning that is not accepted (%#)',
  async ([accepted, isStatic, state]) => {
    const plan = withAcceptances(await planWith(all(NO_FAILSAFE, KEEPS_SESSIONS)), accepted);
    const [rto] = objectivesOf(plan, [], isStatic).map((one) => addForecast(one, plan));
    expect(rto).toMatchObject({
      state,
      forecast: {
        state: 'missed',
        drills: expect.arrayContaining(['etcd-quorum-loss', 'leader-network-loss']) as string[],
      },
    });
  },
);

it('shows the deciding warnings before graver ones, however little room there is', async () => {
  const change = all(NO_FAILSAFE, UNFENCED, above('max_connections', "fsync: 'off'"));
  const result = await auditStatically({ change, objectives });
  expect(compactLists(result, { width: 80, color: false }, 0).join()).toMatch(/no-failsafe.*no-watchdog.*1 more/);
  expect(terminalOf(result)).toMatch(/One primary +missed .*no-watchdog/);
});

it('prints no miss for a warning that is accepted, and passes', async () => {
  const result = await auditStatically(
    { change: UNFENCED, objectives },
    {
      accepted: { 'no-watchdog': 'ours', ...RESTARTED },
    },
  );
  expect(result.verdict).toBe('pass');
  expect(terminalOf(result)).toMatch(/One primary +accepted risk +no-watchdog/);
  expect(terminalOf(result)).not.toMatch(/miss(ed|es)/);
});

it('runs the drills of warnings first', async () => {
  const { drills, warnings } = await planWith(all(NO_FAILSAFE, UNFENCED, drop('primary_start_timeout')));
  const names = sortByWarnings(drills, warnings).map(({ name }) => name);
  expect(names[0]).toBe('etcd-quorum-loss');
  for (const name of ['patroni-freeze', 'postmaster-kill'])
    expect(names.indexOf(name)).toBeLessThan(names.indexOf('switchover'));
});

it('runs the longest first where no warning decides', async () => {
  const { drills } = await planWith(all());
  const lengthsMs = new Map(Object.entries({ switchover: 20_000, 'etcd-quorum-loss': 60_000 }));
  const [first, second] = sortByWarnings(drills, [], lengthsMs);
  expect([first?.name, second?.name]).toEqual(['etcd-quorum-loss', 'switchover']);
});
