import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import type { HistoryEvent } from '../../history/events.js';
import { scenarioNames } from '../../scenario/file/find.js';
import { scenarioSchema, type ScenarioInput } from '../../scenario/file/schema.js';
import { DIAGNOSES } from '../../verdict/explain/cause/diagnose.js';
import { HARM_REMEDIES } from '../../verdict/explain/cause/harm-remedies.js';
import { STATE_REMEDIES } from '../../verdict/explain/cause/state-remedies.js';
import { NODE_REMEDIES } from '../../verdict/explain/cause/node-remedies.js';
import { CHECKS } from '../../verdict/checks/index.js';
import { hasFailedAlready } from '../../verdict/checks/failed-already.js';
import { judge } from '../../verdict/judge/judge.js';
import { scenario as usualScenario } from '../../verdict/judge/testing/cases.js';
import { RED_CASES } from '../../verdict/judge/testing/red-cases.js';
import { listExcerptLines } from '../../verdict/report/decisions.js';
import { renderMarkdown } from '../../verdict/report/run-document.js';
import { renderBriefSummary } from '../../verdict/report/summary.js';
import { PROBLEMS } from '../../rules/registry.js';
import { countLines } from '../../verdict/report/testing/count-lines.js';
import { readStoredRun } from './stored-run.js';

interface Change {
  expect?: Partial<ScenarioInput['expect']>;
  edit?: (events: HistoryEvent[]) => HistoryEvent[];
}

const asIdle = (events: HistoryEvent[]) => events.filter(({ kind }) => kind !== 'machine' && kind !== 'loop-delay');

/** Real runs. Those in causes/ were recorded on a busy machine, and are stored without their reads. */
function replay(file: string, { expect: asked, edit = asIdle }: Change = {}) {
  const { scenario, events } = readStoredRun(file);
  const kept = edit(events);
  return { ...judge(scenarioSchema.parse({ ...scenario, expect: { ...scenario.expect, ...asked } }), kept), kept };
}

const mapEvents = (change: (event: HistoryEvent) => HistoryEvent) => (events: HistoryEvent[]) =>
  asIdle(events).map(change);

/** The rows of the first cause's state, by what they are about. */
const readState = ({ causes }: ReturnType<typeof replay>) =>
  Object.fromEntries(causes?.[0]?.state?.rows.map(({ of, text }) => [of, text]) ?? []);
const findStateMs = ({ causes, decisions }: ReturnType<typeof replay>) => decisions.faultMs + causes[0].state.afterMs;
const listTimers = ({ causes }: ReturnType<typeof replay>) =>
  causes?.[0]?.timeSpent?.flatMap(({ timer }) => timer ?? []);
const listChanges = ({ causes = [] }: ReturnType<typeof replay>) =>
  causes.flatMap(({ fixes = [] }) => fixes.flatMap(({ changes }) => changes));

const SHORT = { expect: { writeOutage: '< 1s' } };

describe('a failed run', () => {
  it.for([
    ['causes/two-of-three-hosts-off', {}, 'etcd', /no quorum: 2 of 3/, /Bring members/],
    ['hosts-etcd-quorum-loss', SHORT, 'etcd', /no quorum/, /turn on `failsafe_mode`/],
    ['causes/no-candidate', {}, 'patroni2', /not allowed to promote/, /may become the leader/],
    ['causes/postgres-stopped-by-hand', {}, 'patroni2', /^refuses connections/, /`primary_start_timeout`/],
    ['causes/restart-without-downtime', {}, 'patroni2', /^refuses connections/, /^A restart .* does not switch over/],
    ['causes/hba-differs-on-new-leader', {}, 'clients', /^12 of 22 .*pg_hba.conf rejects/, /^Let pg_hba[^.]*\. See/],
    ['causes/strict-loses-standby', {}, 'patroni2', /completes no commit/, /`synchronous_mode_strict`/],
    ['causes/check-port-blocked', {}, 'haproxy', /patroni2: DOWN L4TOUT/, /REST API it cannot reach/],
    [
      'causes/watchdog-gone-after-reboot',
      {},
      'nodes',
      /Watchdog device is not usable/,
      /`mode: required` under watchdog/,
    ],
  ] as const)('shows the state of %s, and a remedy for it', ([file, change, row, text, remedy]) => {
    const result = replay(file, change);
    expect(result.verdict).toBe('fail');
    expect(readState(result)[row]).toMatch(text);
    expect(result.remedy).toMatch(remedy);
  });

  it.for(['leader-kill', 'leader-network-loss'])('names the timers of %s, and the state in which they ran', (file) => {
    const result = replay(file, { expect: { writeOutage: '< 10s' } });
    expect(result.causes?.[0]).toMatchObject({ isOfTimers: true });
    expect(result.causes?.[0]?.timeSpent?.[0]).toMatchObject({ timer: 'leader-key', settings: ['ttl 20 s'] });
    expect(readState(result)).toHaveProperty('leader key', result.leader.before);
    expect(result.causes[0].state.isAside).toBe(true);
    expect(result.remedy).toMatch(/^No safe timers/);
  });

  it('names no ttl for a switchover, in which no key expired', () => {
    const result = replay('switchover', SHORT);
    expect(result.cause).not.toContain('ttl');
    expect(result.remedy).toMatch(/shuts the old leader down/);
  });

  it("gives a timer the user's line from the run's own scenario", () => {
    const { scenario, events } = readStoredRun('leader-kill');
    const filesSay = { warnings: [], doubts: [], settingLines: { ttl: ['db1.yml:10'] } };
    const asked = { ...scenario, filesSay, expect: { ...scenario.expect, writeOutage: '< 10s' } };
    const { causes } = judge(scenarioSchema.parse(asked), asIdle(events));
    expect(causes?.[0]?.timeSpent?.[0]?.at).toEqual(['db1.yml:10']);
  });

  it.for([
    ['rewind-lacks-wal', /could not open file/, /save the writes .*, and then .*`patronictl reinit`.*`use_slots`/],
    ['foreign-data', /system ID mismatch/, /^Patroni exits on the data of another cluster[^`]*$/],
  ] as const)('gives the remedy for the node that stays out in %s', ([name, cause, remedy]) => {
    const result = replay(`causes/${name}`);
    expect(result.cause).toMatch(cause);
    expect(result.remedy).toMatch(remedy);
  });

  it.for(['postgres-stopped-by-hand', 'two-of-three-hosts-off', 'no-candidate'])(
    'fails %s on its busy machine too, with a remedy',
    (name) => {
      const { verdict, remedy } = replay(`causes/${name}`, { edit: (events) => events });
      expect([verdict, typeof remedy]).toEqual(['fail', 'string']);
    },
  );

  it.for([
    ['< 10s', 'fail'],
    ['< 25s', 'inconclusive'],
  ])('takes a dead leader on a busy machine, against %s, for %s', ([writeOutage = '', verdict]) => {
    const saturate = (event: HistoryEvent): HistoryEvent =>
      event.kind === 'machine' ? { ...event, idleShare: 0, cpuStalledShare: 0.95 } : event;
    const edit = (events: HistoryEvent[]) => events.map(saturate);
    expect(replay('leader-kill', { expect: { writeOutage }, edit }).verdict).toBe(verdict);
  });

  it('does not advise what is in force', () => {
    const withFailsafe = (event: HistoryEvent): HistoryEvent =>
      event.kind === 'config' ? { ...event, patroni: { ...event.patroni, failsafeMode: true } } : event;
    const { remedy } = replay('hosts-etcd-quorum-loss', {
      ...SHORT,
      edit: (events) => asIdle(events).map(withFailsafe),
    });
    expect(remedy).not.toContain('failsafe_mode');
  });

  it('advises nothing against an outage that was too short, or a loss without a failover', () => {
    expect(replay('leader-kill', { expect: { writeOutage: '> 60s' } })).not.toHaveProperty('remedy');
    expect(replay('all-data-directories-empty')).not.toHaveProperty('remedy');
  });

  it.for([
    ['a long cut of a leader that should stay', 'leader-network-loss', { expect: { leader: 'stays' } }, /^partition/],
    ['a dead leader that should stay', 'leader-kill', { expect: { leader: 'stays' } }, /^kill/],
    ['a port that rejects connections', 'causes/postgres-port-rejected', {}, /^partition/],
    ['a PostgreSQL that hangs without a word', 'causes/frozen-postgres', {}, /postmaster .* is stopped/],
  ] as const)('has a state, and neither a timer nor a remedy, for %s', ([, file, change, fault]) => {
    const result = replay(file, change);
    expect([result.verdict, listTimers(result), result.remedy]).toEqual(['fail', undefined, undefined]);
    expect(readState(result)['in force']).toMatch(fault);
  });

  it('advises no failover for a restart that should not fail over', () => {
    const change = { expect: { leader: 'stays', writeOutage: 'none' } } as const;
    expect(replay('causes/postgres-stopped-by-hand', change)).not.toHaveProperty('remedy');
  });

  it('says nothing of ttl where the leader should have stayed', () => {
    const { remedy = '' } = replay('leader-network-loss', { expect: { leader: 'stays', writeOutage: 'none' } });
    expect(remedy).not.toContain('ttl');
  });

  it('quotes an error that it does not know, and stops', () => {
    const edit = mapEvents((event) =>
      event.kind === 'write' && event.code === '28000' ? { ...event, message: 'a new error' } : event,
    );
    const { cause, remedy } = replay('causes/hba-differs-on-new-leader', { edit });
    expect(cause).toContain('“a new error”');
    expect(remedy).toBeUndefined();
  });

  it('quotes why a switchover was refused, and guesses no remedy', () => {
    const { causes, remedy } = replay('causes/switchover-no-good-candidate');
    expect(causes).toMatchObject([
      {
        check: 'answers',
        finding: expect.stringContaining('412') as string,
        observed: expect.stringMatching(/“Request failed to patroni1: GET .*Connection refused/) as string,
      },
    ]);
    expect(remedy).toBeUndefined();
  });

  it('takes no evidence from before the first step', () => {
    const edit = mapEvents((event) => (event.kind === 'log-error' ? { ...event, t: 1 } : event));
    const { decisions, remedy } = replay('causes/switchover-no-good-candidate', { edit });
    expect(decisions?.excerpt?.nodes.flatMap(({ quotes }) => quotes)).toEqual([]);
    expect(remedy).toBeUndefined();
  });

  it('offers neither a bug nor failsafe_mode while the replicas are down with their DCS', () => {
    const { remedy, knownBugs } = replay('causes/two-hosts-reboot');
    expect(remedy).not.toContain('failsafe');
    expect(knownBugs.flatMap(({ mayExplain }) => mayExplain)).toEqual([]);
  });

  it('does not let a replica come back that pg_rewind has left on its own timeline', () => {
    // By chance, a probe may see the moment of the promotion, and miss the walreceiver of each failed attempt.
    const edit = mapEvents((event) => {
      if (event.kind !== 'probe' || event.target !== 'patroni1' || event.t < 20_900) return event;
      return { ...event, walReceiver: null };
    });
    const { verdict, rejoin, cause, remedy } = replay('causes/rewind-not-required', { edit });
    expect({ verdict, rejoin }).toMatchObject({ verdict: 'fail', rejoin: { node: 'patroni1', ms: null } });
    expect(cause).toContain('pg_rewind said “no rewind required”');
    expect(remedy).toContain('`patronictl reinit`');
  });

  it('blames a replica that was promoted by hand, and not the leader', () => {
    const edit = (events: HistoryEvent[]) => events.filter(({ kind }) => kind !== 'step');
    const { details, causes, splitBrain } = replay('causes/replica-promoted-by-hand', { edit });
    expect(splitBrain).toMatchObject({ nodes: ['patroni1'], routedStaleWrites: 0 });
    expect(details).toMatch(/patroni1 .* without the leader key/);
    expect(causes).toMatchObject([
      {
        check: 'stale-writes',
        finding: expect.stringMatching(/^patroni1 left recovery .*patroni3 held the key\.$/) as string,
        fixes: [{ changes: [expect.stringMatching(/^Promote a node only[^.]*\.$/)] }],
      },
    ]);
  });

  it('finds no split-brain where our own step promoted it, and shows the erased writes', () => {
    const { kept, ...result } = replay('causes/replica-promoted-by-hand');
    expect(result.checks.find(({ name }) => name === 'stale-writes')?.verdict).toBe('pass');
    expect(result.writes).toMatchObject({ lost: 0, erased: { count: 6, ofSecondPrimary: 6 } });
    const summary = renderBriefSummary(result, kept, { width: 200, color: false, runDir: 'run', reproduce: 'again' });
    expect(summary).toMatch(/lost writes .*6 direct writes/);
  });

  it('counts the direct writes that a cut-off leader has lost', () => {
    expect(replay('causes/both-nodes-promote').writes.erased).toEqual({ count: 63, ofSecondPrimary: 0, spanMs: 101 });
  });

  it('names the missed limit before the state at that moment', () => {
    const { kept, ...result } = replay('causes/check-port-blocked');
    const summary = renderBriefSummary(result, kept, { width: 80, color: false, runDir: 'run', reproduce: 'again' });
    expect(summary).toMatch(/limit is\s3 s\.[^]*\nAt 5\.68 s +leader key +patroni2/);
    expect(summary).not.toMatch(/^Cause/m);
  });

  it('says nothing of writes that were not observed', () => {
    const edit = (events: HistoryEvent[]) => asIdle(events).filter(({ kind }) => kind !== 'direct-write');
    expect(readState(replay('causes/check-port-blocked', { edit }))).not.toHaveProperty('patroni2');
  });

  it('shows its whole remedy in the short summary and in Markdown', () => {
    const { kept, ...result } = replay('causes/check-port-blocked');
    const summary = renderBriefSummary(result, kept, { width: 80, color: false, runDir: 'run', reproduce: 'again' });
    expect(summary.replaceAll(/\s+/g, ' ')).toContain(`Fix ${result.causes[0].fixes[0].changes[0]}`);
    expect(renderMarkdown(result, kept)).toContain('that port open to the proxy');
  });
});

describe('an incident from a public report', () => {
  const saturated = (events: HistoryEvent[]) =>
    events.map((event) => (event.kind === 'machine' ? { ...event, idleShare: 0, cpuStalledShare: 0.95 } : event));
  const onScreen = ({ kept, ...result }: ReturnType<typeof replay>) =>
    renderBriefSummary(result, kept, { width: 80, color: false, runDir: 'run', reproduce: 'again' }).replaceAll(
      /\s+/g,
      ' ',
    );

  it.for([
    ['one-backend-killed', /from its crash recovery/, /terminated by signal 9/, /client's connection/],
    ['missed-lock-update', /no quorum.*demoted self/, /retry_timeout 3 s/, /did not serve/],
    ['slow-network-failsafe', /requests of patroni2 have failed.*latency on patroni2/, /POST \S+failsafe/, /expires/],
    [
      'slot-expires-in-maintenance',
      /refused the request, after it had logged “Member patroni2 exceeds maximum replication lag”.*patroni2 did not stream/,
      /is expired after 5 sec.*maximum_lag_on_failover 1.0 MB.*member_slots_ttl 5 s/,
      /keeps the leader key|use_slots/,
    ],
    ['huge-pages-missing', /refuses connections/, /could not map anonymous shared memory/, /no Patroni answered/],
    [
      'sync-standby-behind',
      /did not name patroni2 .* when the first of those writes/,
      /^(?!.*: \[hidden\] ).*privilege/,
      /took over\./,
    ],
    ['switchover-frozen-replica', /is shutting down/, /patroni3 is not reachable/, /logical subscriber/],
    [
      'etcd-rebuilt-lower-term',
      /requests of patroni1, patroni2 and patroni3 have failed/,
      /Old known term/,
      /outlast this fault/,
    ],
    [
      'failsafe-keeps-dead-standby',
      /sync key: names patroni2.*completes no commit.*continue to run as a leader/,
      /failsafe_mode on/,
      /promotes no node/,
    ],
    [
      'wal-receiver-satisfies-strict',
      /The sync key did not name patroni2/,
      /standby "backup_wal" is now a synchronous standby/,
      /did not answer on patroni1 for 6\./,
    ],
  ] as const)('shows the deciding line of %s, and no false statement', ([name, cause, line, wrong]) => {
    const result = replay(`causes/${name}`);
    expect(result.cause).toMatch(cause);
    expect(listExcerptLines(result).join(' ')).toMatch(line);
    expect([result.cause, result.remedy, result.details].join(' ')).not.toMatch(wrong);
  });

  it('quotes the reason of a refusal that Patroni logs only in its next cycle', () => {
    const edit = mapEvents((event) => {
      if (event.kind === 'fault' && event.outcome === 'refused') return { ...event, refusedMs: event.t + 1100 };
      return event.kind === 'decision' ? { ...event, t: event.t + 700 } : event;
    });
    expect(replay('causes/slot-expires-in-maintenance', { edit }).cause).toContain('exceeds maximum replication lag');
  });

  it('fails a node that is proven stuck, although the run has stopped waiting for it', () => {
    const edit = mapEvents((event) =>
      event.kind === 'waited' && !event.reached ? { ...event, isCutShort: true } : event,
    );
    const { checks } = replay('causes/rewind-lacks-wal', { edit });
    expect(checks.find(({ name }) => name === 'convergence')?.verdict).toBe('fail');
  });

  it('lets the run stop waiting for a node that is proven stuck, unless it need not come back', () => {
    const { kept } = replay('causes/rewind-lacks-wal');
    const expects = (rejoin: 'rewind' | 'never') =>
      usualScenario({}, { leader: 'any', writeOutage: 'any', timeline: 'any', rejoin });
    expect([expects('rewind'), expects('never')].map((asked) => hasFailedAlready(asked, kept))).toEqual([true, false]);
  });

  it('tells a second promotion of the leader from a missing failover', () => {
    const { kept, ...result } = replay('causes/slow-network-failsafe');
    const summary = renderBriefSummary(result, kept, { width: 200, color: false, runDir: 'run', reproduce: 'again' });
    expect(result.leader).toEqual({ before: 'patroni2', after: 'patroni2', timelineBefore: 1, timelineAfter: 2 });
    expect(summary).toMatch(/^FAIL .*patroni2 was promoted again\./);
  });

  it('advises a longer retry_timeout against a demotion in a short fault', () => {
    expect(listChanges(replay('causes/slow-network-failsafe'))).toEqual([
      expect.stringMatching(/`retry_timeout`.* longer than the fault/),
    ]);
  });

  it('blames the sync key for a wrong winner under any load, and no expiry of the leader key', () => {
    const file = 'causes/priority-after-standby-returns';
    const busy = replay(file, { edit: saturated });
    expect(busy.verdict).toBe('fail');
    expect(busy.causes).toMatchObject([
      {
        check: 'leader',
        observed: expect.stringMatching(/^patroni3 was the only synchronous standby[^.]*\.$/) as string,
      },
    ]);
    const { causes } = replay(file, SHORT);
    expect(causes?.map(({ check }) => check)).toEqual(['leader', 'write-outage']);
    expect(causes?.[1]?.explanation).not.toContain('expires');
  });

  it('fails a wrong winner on a saturated machine, although no rule chose it', () => {
    const edit = (events: HistoryEvent[]) =>
      saturated(events).filter((one) => one.kind !== 'dcs-key' || one.key !== 'sync');
    expect(replay('causes/priority-after-standby-returns', { edit }).verdict).toBe('fail');
  });

  it('names the tag of the only synchronous standby under any load, and asks for no second node', () => {
    const result = replay('causes/nofailover-sync-left', { edit: saturated });
    expect(result.verdict).toBe('fail');
    expect(readState(result)['sync key']).toBe('names patroni3 (tag nofailover)');
    expect(listChanges(result)).toEqual([
      expect.stringContaining('`nofailover`'),
      expect.stringMatching(/^Bring the old leader back.*`patronictl failover/),
    ]);
  });

  it('shows the error of a leader that crashes again and again, and its empty sync key', () => {
    const screen = onScreen(replay('causes/sync-leader-disk-full'));
    expect(screen).toContain('sync key names no standby');
    expect(screen).toContain('No space left on device');
    expect(screen).not.toContain('single-user');
  });

  it('quotes the refusal that patronictl has printed, and what led to it', () => {
    const result = replay('causes/nosync-then-switchover');
    const screen = onScreen(result);
    const page = result.decisions?.excerpt?.lines.map(({ message }) => message);
    expect(page?.join(' ')).toMatch(/Assigning synchronous standby status to \[\].*received switchover request/);
    expect(screen).toContain('patronictl answered “Switchover failed, details: 412, switchover is not possible');
    expect(screen).toContain('Remove the tag nosync');
    expect(screen).not.toContain('replaces no leader');
  });

  it('quotes a demotion with the warning before it, and not every error of etcd', () => {
    const screen = onScreen(replay('causes/failsafe-site-cut'));
    expect(screen).toMatch(/Request failed to patroni3: POST \S+failsafe.*demoting self because DCS is not accessible/);
    expect(screen).not.toContain('KVCache');
  });

  it('quotes the error of a node once, however many checks it fails', () => {
    const replayed = replay('causes/rewind-lacks-wal');
    expect(onScreen(replayed).split('could not open file')).toHaveLength(2);
    const { kept, ...result } = replayed;
    expect(renderMarkdown(result, kept).split('and logged once')).toHaveLength(2);
  });

  it('quotes the source of a stale copy, and neither the same reinit nor a bug', () => {
    const file = 'causes/reinit-from-stale-replica';
    // The first reinit met a Patroni that was still starting, which is a failure of its own.
    const accepted = (events: HistoryEvent[]) =>
      events.map((one) => (one.kind === 'fault' && one.outcome ? { ...one, outcome: 'accepted' as const } : one));
    const { decisions, remedy, knownBugs } = replay(file, { edit: accepted });
    expect(JSON.stringify(decisions?.excerpt?.lines)).toContain("bootstrapped from replica 'patroni2'");
    expect(remedy).toContain('the tag `clonefrom`');
    expect(remedy).not.toContain('Reinitialize');
    expect(knownBugs.flatMap(({ mayExplain }) => mayExplain)).toEqual([]);
    const untagged = (events: HistoryEvent[]) =>
      accepted(events).map((event) => (event.kind === 'member' ? { ...event, tags: {} } : event));
    expect(replay(file, { edit: untagged }).remedy).toBeUndefined();
  });
});

it.for([
  ['stale-writes', 'a frozen leader', /^To reset a leader.* watchdog .*`synchronous_mode`/],
  ['lost-writes', 'lost before other writes of the same timeline', /^$/],
  ['misroutes', 'port 5000 accepts replicas', /check `\/primary`/],
  ['misroutes', 'a write session on a replica before it could have the key', /^$/],
] as const)('the remedy of %s fits %s', ([check, name, remedy]) => {
  const red = RED_CASES[check]?.find(({ what }) => what === name);
  const result = judge(red?.scenario ?? usualScenario(), red?.history().events() ?? []);
  expect(result.verdict).toBe('fail');
  expect(result.remedy ?? '').toMatch(remedy);
});

it('missed reads show what their clients met', () => {
  const red = RED_CASES['read-outage']?.[0];
  const { causes } = judge(red?.scenario ?? usualScenario(), red?.history().events() ?? []);
  const rows = causes?.find(({ check }) => check === 'read-outage')?.state?.rows;
  expect(rows?.find(({ of }) => of === 'clients')?.text).toMatch(/failed reads? got|reads? waits? for an answer/);
});

it('a hung session has a state and a remedy', () => {
  const { scenario, events } = readStoredRun('hosts-leader-network-loss');
  const asked = { ...scenario.expect, readOutage: '< 5s', writeOutage: 'any' };
  const own = scenarioSchema.parse({ ...scenario, isBuiltIn: undefined, expect: asked });
  const idle = events.filter(({ kind }) => kind !== 'machine');
  const cause = judge(own, idle).causes?.[0];
  expect(cause?.check).toBe('hung-sessions');
  expect(cause?.remedy).toContain('tcp_user_timeout');
  expect(cause?.state?.rows).toContainEqual({ of: 'clients', text: '1 read waits for an answer' });
});

it('giving way to the winner ends an election, and is not why the key was free', () => {
  const { verdict, cause, details } = replay('causes/permissions-everywhere');
  expect(verdict).toBe('fail');
  expect(cause).toMatch(/has invalid permissions.*leader key: none/);
  expect(`${cause} ${details}`).not.toMatch(/less WAL|is ahead of/);
});

describe('commits that stall for 0.37 s', () => {
  const file = 'causes/short-disk-stall';

  it('decide nothing if tasks waited for a disk for as long', () => {
    expect(replay(file, { edit: (events) => events }).verdict).toBe('inconclusive');
  });

  it.for([
    ['for less time than that', (share: number) => share / 2],
    ['as much before the stall', () => 0.4],
  ] as const)('fail if tasks waited for a disk %s', ([, change]) => {
    const edit = (events: HistoryEvent[]) =>
      events.map((one) => (one.kind === 'machine' ? { ...one, ioStalledShare: change(one.ioStalledShare ?? 0) } : one));
    expect(replay(file, { edit }).verdict).toBe('fail');
  });

  it("are not blamed on the client's connection, since direct writes stalled too", () => {
    expect(Object.values(readState(replay(file)))).toContain('answers queries, but completes no commit');
  });
});

describe('the cause of a miss', () => {
  it.for([
    ['no-candidate-healed-early', 30, 'patroni2', /I am not allowed to promote/],
    ['repository-dies-with-leader', 30, 'in force', /archive-outage on patroni1/],
    ['repository-wider-limit', 30, 'clients', /read-only transaction/],
    ['replay-hangs-remote-apply', 10, 'sync key', /patroni2, which has stopped replaying WAL .*remote_apply/],
  ] as const)('has the state when the limit passed, in %s', ([name, limitS, row, text]) => {
    const result = replay(`causes/${name}`, { expect: { writeOutage: `< ${limitS}s` } });
    expect(findStateMs(result) - result.outages[0].fromMs).toBeCloseTo(limitS * 1000, -1);
    expect(result.causes?.[0]).not.toHaveProperty('isOfTimers');
    expect(readState(result)[row]).toMatch(text);
  });

  it.for([
    ['< 10s', true],
    ['< 45s', undefined],
  ] as const)('is a timer only if the timers alone miss the limit: %s', ([writeOutage, isOfTimers]) => {
    const result = replay('causes/repository-wider-limit', { expect: { writeOutage } });
    expect(result.causes?.[0]?.isOfTimers).toBe(isOfTimers);
    expect(Object.values(readState(result))).toContain('is in recovery');
  });

  it('calls the time unexplained that no milestone explains', () => {
    const { causes } = replay('causes/hba-rewritten');
    expect(causes?.[0]?.timeSpent?.map(({ of, ms }) => [of, Math.round(ms / 1000)])).toEqual([
      ['patroni1 from its shutdown until it ran again', 8],
      ['unexplained', 26],
    ]);
  });

  it('is never seen after the heal', () => {
    const result = replay('causes/no-candidate-healed-early', { expect: { writeOutage: '< 32s' } });
    const healMs = result.kept.find((one) => one.kind === 'fault' && one.stage === 'healing')?.t;
    expect(findStateMs(result)).toBeLessThan(healMs);
  });

  it('concerns the change of the leader, and not an outage that met its limit', () => {
    const { causes } = replay('causes/base-conf-deleted');
    expect(causes).toMatchObject([{ check: 'leader' }]);
    expect(causes?.[0]?.finding).toMatch(/patroni3 .*“configuration file recursion in/);
    expect(causes?.[0]).not.toHaveProperty('timeSpent');
  });

  it('is the refusal of an operation', () => {
    const { causes } = replay('causes/switchover-to-async');
    expect(causes?.[0]?.observed).toMatch(/^Patroni refused .*candidate name does not match with sync_standby/);
  });
});

describe('the result on a terminal', () => {
  const draw = (name: string): string => {
    const { kept, ...result } = replay(`causes/${name}`);
    const reproduce = `patroni-chaos run ${name}.yaml --profile fast --suite trixie --seed 123456`;
    return renderBriefSummary(result, kept, { width: 80, color: false, runDir: 'run', reproduce });
  };

  it.for([
    'base-conf-deleted',
    'both-nodes-promote',
    'hba-rewritten',
    'repository-dies-with-leader',
    'stale-history-file',
    'switchover-to-async',
  ])('has no quote below the cause of %s, and at most 25 lines', (name) => {
    const screen = draw(name);
    expect(screen).not.toMatch(/^Logs/m);
    expect(countLines(screen)).toBeLessThanOrEqual(25);
  });

  it('has only the most repeated error below a cause that needs no quote', () => {
    const screen = draw('no-candidate-healed-early');
    expect(screen.match(/ s \w+: /g)).toEqual([' s etcd1: ']);
    expect(screen.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
  });

  it('keeps the one line that decides, with its setting', () => {
    expect(draw('dump-on-replica')).toMatch(
      /^Logs .*conflict with recovery\n +In force: max_standby_streaming_delay 3s\.\nInspect/m,
    );
  });

  it('is worded as in the stored text', async () => {
    const names = [
      'foreign-data',
      'nofailover-sync-left',
      'priority-after-standby-returns',
      'reinit-from-stale-replica',
      'replay-hangs-remote-apply',
      'slow-network-failsafe',
      'stale-history-file',
    ];
    await expect(names.map(draw).join('\n')).toMatchFileSnapshot('causes.txt');
  });

  it('quotes a crash, and not what our own probes were answered afterwards', () => {
    const screen = draw('one-backend-killed');
    expect(screen).toContain('terminated by signal 9');
    expect(screen).not.toContain('is in recovery mode');
  });

  it('leaves the preconditions of a prevention to the page, and shows the state and the repair', () => {
    expect(draw('failsafe-site-cut').trimEnd().split('\n')).toHaveLength(25);
    const screen = draw('rewind-lacks-wal');
    expect(screen).toMatch(/^At [^]*reinit[^]*use_slots/m);
    expect(screen).not.toContain('max_slot_wal_keep_size');
    const { kept, ...result } = replay('causes/rewind-lacks-wal');
    expect(renderMarkdown(result, kept)).toMatch(
      /patronictl reinit[^]*max_slot_wal_keep_size[^]*Failed to rewind from healthy primary/,
    );
  });
});

describe('advice that can destroy data', () => {
  it('is not given for a history file that no primary wrote', () => {
    const { verdict, cause, remedy } = replay('causes/stale-history-file');
    expect([verdict, remedy]).toEqual(['fail', undefined]);
    expect(cause).toMatch(/timeline 2, which no primary had\..*“requested timeline 2/);
    expect(cause).not.toContain('diverged');
  });

  it('is not given for a replica that still replays WAL', () => {
    const file = 'causes/slot-expires-in-maintenance';
    const edit = mapEvents((event) =>
      event.kind === 'probe' && event.target === 'patroni2' ? { ...event, lsn: `0/${Math.round(event.t)}` } : event,
    );
    expect(replay(file).remedy).toContain('`patronictl reinit`');
    expect(replay(file, { edit }).remedy).toBeUndefined();
  });

  it('is not given while PostgreSQL goes on as a primary without its Patroni', () => {
    const edit = mapEvents((event) =>
      event.kind === 'probe' && event.target === 'patroni1' && event.t > 60_000 && event.t < 68_000
        ? { ...event, outcome: 'ok', inRecovery: false }
        : event,
    );
    const { remedy } = replay('causes/nofailover-sync-left', { edit });
    expect(remedy).toMatch(/^Remove the tag `nofailover`/);
    expect(remedy).not.toContain('patronictl failover');
  });
});

it('a remedy promises no bound for commits that waited until the heal', () => {
  expect(listChanges(replay('causes/replay-hangs-remote-apply'))).toEqual([
    expect.stringMatching(/^[^.]*`synchronous_mode: quorum`\.$/),
  ]);
});

it('a run that passes has neither a cause nor a remedy', () => {
  const { verdict, causes, remedy } = replay('leader-kill', { edit: (events) => events });
  expect([verdict, causes, remedy]).toEqual(['pass', undefined, undefined]);
});

it('each remedy and diagnosis names what exists', async () => {
  const findings = readFileSync(join(packageRoot(), 'docs/reference/findings.md'), 'utf8');
  const anchors = [...findings.matchAll(/^### (.*)/gm)].map(([, title = '']) =>
    title.toLowerCase().replaceAll(' ', '-'),
  );
  const rules = readFileSync(join(packageRoot(), 'docs/reference/rules.md'), 'utf8');
  const scenarios = await scenarioNames();
  const wrong = [...HARM_REMEDIES, ...STATE_REMEDIES, ...NODE_REMEDIES].filter(
    ({ rule, hazard, scenario }) =>
      (rule !== undefined && !PROBLEMS.some(({ name }) => name === rule)) ||
      (rule !== undefined && !rules.includes(`<a id="${rule}">`)) ||
      (hazard !== undefined && !anchors.includes(hazard)) ||
      (scenario !== undefined && !scenarios.includes(scenario)),
  );
  expect(wrong).toEqual([]);
  expect(CHECKS.map(({ name }) => name)).toEqual(
    expect.arrayContaining([...Object.keys(DIAGNOSES), ...HARM_REMEDIES.flatMap(({ checks }) => checks)]),
  );
});
