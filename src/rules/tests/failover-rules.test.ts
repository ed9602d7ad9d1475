import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { describeCluster } from '../../audit/cluster/describe.js';
import { warningsOf } from '../weigh/configuration.js';
import { diagnose } from '../../audit/findings/diagnose.js';
import { prepareDrill } from '../../audit/twin/drill-job.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../../audit/findings/objectives.js';
import { drillOutcomes, harmsOf } from '../../audit/findings/outcomes.js';
import { combineFixes } from '../../audit/patch/combine-fixes.js';
import { remediesFor } from '../../audit/patch/remedies.js';
import { placeOf } from '../../deployment/input/places.js';
import { planAudit } from '../../audit/plan/plan.js';
import { endingsOf } from '../../audit/testing/runs.js';
import { above, all, drop, OBJECTIVES, readPort, replace, writeCluster, type Change } from '../testing/sample.js';

async function audit(change: Change, running?: Running) {
  const directory = mkdtempSync(join(tmpdir(), 'failover-rules-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const input = await readInput({ ...writeCluster(directory, { change }), running });
  const plan = await planAudit(input, OBJECTIVES);
  const warnings = plan.warnings.filter(({ isGuess, about }) => !isGuess && !about.startsWith('known-bug'));
  const found = warnings.map(({ about, severity, rulesOut }) => [about, severity, rulesOut].join(' ').trim());
  return { input, plan, warnings, found, assumed: describeCluster(input)?.assumptions.join('\n') };
}

const rest = (line: string, ...files: string[]): Change => above('listen: .*8008', line, ...files);
const dynamic = (line: string): Change => above('ttl:', line);
const parameter = (line: string): Change => above('wal_log_hints:', line);
const tag = (node: number, line: string): Change => above('nosync:', line, `db${node}.yml`);
const follows = (node: number, upstream: string): Change => tag(node, `replicatefrom: ${upstream}`);
const mayNotLead = (node: number): Change => replace('nofailover: false', 'nofailover: true', `db${node}.yml`);

it('finds nothing in a sound cluster, and plans no consumer', async () => {
  const { found, plan, assumed } = await audit(all());
  expect(found).toEqual([]);
  expect(plan.drills.filter(({ name }) => name === 'logical-leader-kill')).toEqual([]);
  expect(assumed).not.toMatch(/archive|slot|verify_client/);
});

describe('a call of the REST API', () => {
  const TLS = rest('certfile: /tls/node.crt');
  const CHECK = replace('default-server', 'default-server check-ssl verify none');
  const CRT = replace('check-ssl', 'check-ssl crt /tls/client.pem');
  const CTL = above('watchdog:', 'ctl: { certfile: /tls/client.crt }');
  const [REQUIRED, OPTIONAL] = [rest('verify_client: required'), rest('verify_client: optional')];
  const READS = readPort('option httpchk GET /read-only?lag=16MB');

  it.each<[string, Change[], string[]]>([
    ['no certificate', [TLS, CHECK, CTL, REQUIRED], ['check-without-certificate no-failover rto']],
    ['a certificate', [TLS, CHECK, CRT, CTL, REQUIRED], []],
    ['an optional certificate', [TLS, CHECK, CTL, OPTIONAL], []],
    ['verify_client without TLS', [REQUIRED], []],
    [
      'one server without its certificate',
      [TLS, CHECK, CTL, REQUIRED, replace(/server db[12] .*/g, '$& crt /tls/client.pem')],
      ['check-without-certificate no-failover rto'],
    ],
    [
      'TLS by http-check connect',
      [TLS, CTL, REQUIRED, above('http-check expect', 'http-check connect ssl')],
      ['check-without-certificate no-failover rto'],
    ],
    ['TLS on one node only', [rest('certfile: /a.crt', 'db3.yml')], ['check-without-tls no-failover rto']],
    ['a port for reads without TLS', [TLS, CHECK, READS], ['check-without-tls outage']],
    ['TLS against a plain API', [CHECK], ['check-with-tls no-failover rto']],
    ['an allowlist without HAProxy', [rest('allowlist: [192.0.2.11, 192.0.2.12, 192.0.2.13]')], []],
    ['members without one', [TLS, CHECK, CRT, REQUIRED], ['member-without-certificate outage']],
    ['a failsafe call without one', [TLS, CHECK, OPTIONAL], ['member-without-certificate outage']],
  ])('with %s', async (_name, changes, expected) => {
    expect((await audit(all(...changes))).found).toEqual(expected);
  });

  it('gets in after the fix, which stands at the line of verify_client', async () => {
    const { input, warnings, assumed } = await audit(all(TLS, CHECK, CTL, REQUIRED));
    const edits = warnings[0]?.fix?.edits ?? [];
    expect(edits.map((edit) => placeOf(input, edit)?.replace(/.*\//, ''))).toEqual([
      'db1.yml:7',
      'db2.yml:7',
      'db3.yml:7',
    ]);
    expect((await warningsOf(input, OBJECTIVES, edits)).filter(({ isGuess }) => !isGuess)).toEqual([]);
    const { patch } = remediesFor(input, edits, { patchPath: 'audit.patch', version: '4.0.7' });
    expect(patch?.match(/^\+ +verify_client: optional$/gm)).toHaveLength(3);
    expect(assumed).toContain("Consul's");
  });

  it("shows the API's own certificate before Patroni 3.1", async () => {
    expect((await audit(all(TLS, CHECK, CRT, REQUIRED), { patroni: '3.0.4' })).found).toEqual([]);
  });
});

describe('replicatefrom', () => {
  it.each<[string, Change[], string[]]>([
    ['a circle', [follows(2, 'db3'), follows(3, 'db2')], ['replicatefrom-circle no-failover rto']],
    ['a chain in strict mode', [follows(3, 'db2')], ['replicatefrom-one-standby outage']],
    [
      'a ring through every leader',
      [follows(1, 'db2'), follows(2, 'db3'), follows(3, 'db1')],
      ['replicatefrom-one-standby outage'],
    ],
    ['the node itself', [follows(2, 'db2')], ['replicatefrom-itself no-failover']],
    ["a member's address", [follows(3, '192.0.2.12')], ['replicatefrom-no-member advice']],
    ['a name of no member', [follows(2, 'db9')], ['replicatefrom-no-member advice']],
    [
      'the only successor behind a node that may not lead',
      [follows(3, 'db2'), mayNotLead(2)],
      ['replicatefrom-no-successor no-failover rto', 'replicatefrom-one-standby outage'],
    ],
    [
      'a chain to a node that never confirms',
      [follows(3, 'db2'), mayNotLead(3), replace('nosync: false', 'nosync: true', 'db3.yml')],
      [],
    ],
  ])('with %s', async (_name, changes, expected) => {
    expect((await audit(all(...changes))).found).toEqual(expected);
  });

  it('to the first node says why the fixes leave strict mode out', async () => {
    const { input, warnings } = await audit(all(drop('synchronous_mode'), follows(2, 'db1'), follows(3, 'db1')));
    const { edits, warnings: left } = await combineFixes(input, OBJECTIVES, warnings);
    expect(edits).toEqual([{ of: 'dynamic', path: ['synchronous_mode'], value: true }]);
    const why = /while db2 is the leader, replicatefrom has db3 stream from db1.*strict mode.*does not turn it on/;
    for (const some of [warnings, left]) expect(some.map(({ text }) => text).join('\n')).toMatch(why);
  });
});

describe('the archive', () => {
  const restore = (command: string): Change =>
    above('use_pg_rewind', `recovery_conf: { restore_command: "${command}" }`);
  const push = (command: string): Change =>
    all(parameter('archive_mode: on'), parameter(`archive_command: ${command}`));

  it('over ssh on a member stops the replicas, and its commands reach no output', async () => {
    const { input, found, warnings } = await audit(
      all(restore('rsync -a 192.0.2.11:/hidden/%f %p'), push('rsync -a %p 192.0.2.11:/hidden/%f')),
    );
    expect(found).toEqual(['archive-on-member no-failover rto']);
    expect(warnings[0]?.text).toMatch(/lies on db1, .*above 125 is fatal/);
    expect(warnings[0]?.cause && placeOf(input, warnings[0].cause)).toMatch(/db1\.yml:\d+$/);
    expect(JSON.stringify([warnings, input.stack])).not.toContain('hidden');
  });

  it.each<[string, Change, string[]]>([
    ['behind a guard', restore('scp db2:/wal/%f %p || exit 1'), ['archive-on-member outage']],
    ['of pgBackRest', push('pgbackrest --repo1-host=db3 archive-push %p'), ['archive-on-member outage']],
    ['on a node that never leads', all(restore('scp db3:/wal/%f %p'), mayNotLead(3)), ['archive-on-member outage']],
    ['on two members', restore('scp db1:/wal/%f %p || scp db2:/wal/%f %p'), []],
    ['that is switched off', all(push('scp %p db1:/wal/%f'), replace('archive_mode: on', 'archive_mode: off')), []],
  ])('%s', async (_name, change, expected) => {
    expect((await audit(change)).found).toEqual(expected);
  });

  it('is the only source of WAL for a nostream node, and for those behind it', async () => {
    const changes = [drop('synchronous_mode'), tag(2, 'nostream: true'), follows(3, 'db2')];
    const textOf = async (...more: Change[]) =>
      (await audit(all(...changes, ...more))).warnings.find(({ about }) => about === 'nostream-without-archive')?.text;
    expect(await textOf()).toMatch(/on db2, .* reaches db2 and db3, so no current/);
    expect(await textOf(restore('cp /wal/%f %p'))).toBeUndefined();
  });

  it('elsewhere is an assumption', async () => {
    const { found, assumed } = await audit(restore('rsync -a 192.0.2.50:/wal/db1/%f %p'));
    expect(found).toEqual([]);
    expect(assumed).toMatch(/is not stored on a member.*above 125/s);
  });
});

describe('a logical slot', () => {
  const LOGICAL = parameter('wal_level: logical');
  const LISTED = dynamic('slots: { cdc: { type: logical, database: shop, plugin: pgoutput } }');
  const IGNORED = dynamic('ignore_slots: [{ name: cdc, type: logical }]');
  const SYNCED = parameter('sync_replication_slots: on');
  const FEEDBACK = parameter('hot_standby_feedback: on');
  const NO_SLOTS = all(above('use_pg_rewind', 'use_slots: false'), parameter('wal_keep_size: 4GB'));
  const lostIn = ({ warnings }: Awaited<ReturnType<typeof audit>>): string | undefined =>
    warnings.find(({ about }) => about === 'lost-logical-slot')?.text;

  it('is only assumed away by wal_level, which installers set', async () => {
    const { found, assumed, plan } = await audit(LOGICAL);
    expect(found).toEqual([]);
    expect(assumed).toMatch(/none is in use.*a failover loses each/);
    expect(plan.drills.filter(({ name }) => name === 'logical-leader-kill')).toEqual([]);
  });

  it.each<[string, Change[]]>([
    ['below slots', [LOGICAL, LISTED]],
    ['below slots and ignored', [LOGICAL, LISTED, IGNORED]],
    ['that PostgreSQL copies', [LOGICAL, SYNCED, FEEDBACK]],
    ['that an extension copies', [LOGICAL, IGNORED, parameter('shared_preload_libraries: pg_failover_slots')]],
  ])('%s survives', async (_name, changes) => {
    expect((await audit(all(...changes))).found).toEqual([]);
  });

  it.each<[RegExp, Change[], Running?]>([
    [/to db1, db2 or db3 loses the logical slot cdc.*nothing copies it/, [LOGICAL, IGNORED]],
    [/loses logical slots.*a plugin .* is preloaded/, [LOGICAL, parameter('shared_preload_libraries: wal2json')]],
    [/a plugin .* is preloaded/, [LOGICAL, parameter('shared_preload_libraries: pglogical')]],
    [/use_slots off, Patroni ignores/, [LOGICAL, LISTED, NO_SLOTS]],
    [/wal_level is not logical/, [LISTED]],
    [/needs `database`, `plugin`/, [LOGICAL, LISTED, replace(', plugin: pgoutput', '')]],
    [
      /max_replication_slots is 4, .* need 5/,
      [
        LOGICAL,
        parameter('max_replication_slots: 4'),
        dynamic('slots: { a: &s { database: d, plugin: p }, b: *s, c: *s }'),
      ],
    ],
    [/to db3 loses .*nostream/, [LOGICAL, LISTED, drop('synchronous_mode'), tag(3, 'nostream: true')]],
    [/without hot_standby_feedback/, [LOGICAL, SYNCED]],
    [/no primary_slot_name/, [LOGICAL, SYNCED, FEEDBACK, NO_SLOTS]],
    [/to db3 loses .*from the leader itself/, [LOGICAL, SYNCED, FEEDBACK, drop('synchronous_mode'), follows(3, 'db2')]],
    [/before 4.1, Patroni drops/, [LOGICAL, SYNCED, FEEDBACK], { patroni: '4.0.7' }],
  ])('is lost: %s', async (why, changes, running) => {
    expect(lostIn(await audit(all(...changes), running))).toMatch(why);
  });

  it('gets no change under a leader that waits for its own slot', async () => {
    const { found, warnings } = await audit(
      all(LOGICAL, SYNCED, FEEDBACK, parameter('synchronized_standby_slots: db2, db3')),
    );
    expect(found).toEqual(['stalled-logical-slot outage']);
    expect(warnings[0]?.text).toContain('on db2 and db3');
  });

  it.each<[string, Change[], object]>([
    ['permanent', [LISTED], { slots: { analytics: { type: 'logical' } } }],
    [
      'unprotected',
      [LISTED, NO_SLOTS],
      { slots: { analytics: { type: 'logical' } }, postgresql: { use_slots: false } },
    ],
    ['unprotected', [IGNORED], { slots: { analytics: null }, ignore_slots: [{ name: 'analytics' }] }],
    ['failover', [SYNCED, FEEDBACK], { slots: { analytics: null }, ignore_slots: [{ name: 'analytics' }] }],
  ])('gets a drill whose subscriber has a slot that is %s', async (subscriberSlot, changes, patroni) => {
    const { plan } = await audit(all(LOGICAL, ...changes));
    const drills = plan.drills.filter(({ name }) => name === 'logical-leader-kill');
    const [job] = await Promise.all(drills.map((drill) => prepareDrill({ ...plan, drill }, {})));
    expect(job?.scenario.stack).toMatchObject({ settings: { subscriberSlot }, patroni });
    expect(job?.topology.services.at(-1)?.role).toBe('subscriber');
  });

  it.each([
    ['pass', 'met', []],
    ['inconclusive', 'unknown', []],
    ['fail', 'missed', ['lost-logical-slot']],
  ] as const)("with the subscriber's check at %s leaves a whole cluster %s", async (verdict, state, causes) => {
    const { plan } = await audit(all(LOGICAL, IGNORED));
    const shows = (name: string) => (name === 'logical-leader-kill' ? { checks: { subscriber: verdict } } : {});
    const drills = drillOutcomes(plan, await endingsOf(plan, shows));
    expect(objectivesOf(plan, drills).find(({ name }) => name === 'integrity')?.state).toBe(state);
    expect(diagnose(plan.warnings, harmsOf(drills)).map(({ warning }) => warning.about)).toEqual(causes);
  });
});

it('explains a diverged node by the lack of use_pg_rewind, but no other stuck node', async () => {
  const { plan } = await audit(drop('use_pg_rewind'));
  const logged = plan.warnings.find(({ about }) => about === 'no-rewind')?.logged;
  const lines = [
    'new timeline 2 forked off current database system timeline 1 before current recovery point 0/3048778',
    'requested WAL segment 000000010000000000000003 has already been removed',
  ];
  expect(lines.map((line) => logged?.test(line))).toEqual([true, false]);
});
