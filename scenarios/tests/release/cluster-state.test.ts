import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../src/audit/result.js';
import { wallNow } from '../../../src/core/clock.js';
import { shellQuoted } from '../../../src/core/shell.js';
import type { Lab } from '../../../src/targets/lab/lab.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS } from '../support/cli.js';
import { onHost, patronictl, startDrill, troubleOf, withLab } from '../support/lab.js';

const HOSTS = ['db1', 'db2', 'db3'];
const FORCED = 'leader-diverged';
const SOON = { timeout: 60_000, interval: 1000 };

function sql(lab: Lab, host: string, text: string, database = 'postgres'): Promise<string> {
  return onHost(lab, host, `echo ${shellQuoted(text)} | sudo -n -iu postgres psql -qAt -v ON_ERROR_STOP=1 ${database}`);
}

interface Listed {
  members: { name: string; role: string; scheduled_restart?: { schedule: string } }[];
  scheduled_switchover?: { at: string };
}

async function listed(lab: Lab, host = 'db1'): Promise<Listed> {
  const script = `import urllib.request as http; print(http.urlopen('http://${host}:8008/cluster').read().decode())`;
  return JSON.parse(await onHost(lab, host, `python3 -c ${shellQuoted(script)}`)) as Listed;
}

const leaderIn = ({ members }: Listed): string => members.find(({ role }) => role === 'leader')?.name ?? '';

const OF_MEMBER = `
SELECT slot_name || '|there' FROM pg_replication_slots WHERE slot_name IN ('orders_cdc', 'by_hand');
SELECT name || '|' || setting FROM pg_settings WHERE source = 'configuration file' AND name !~ '^(primary|recovery)_'
  OR name IN ('max_connections', 'work_mem');
SELECT 'ALTER SYSTEM of ' || name || '|' || setting FROM pg_file_settings WHERE sourcefile ~ 'auto.conf$';
SELECT 'walkeeper|there' FROM pg_stat_replication WHERE application_name = 'walkeeper';`;
const OF_LEADER = `
SELECT 'cache|' || count(*) FROM cache;
SELECT 'tickets|' || last_value FROM tickets;
SELECT gid || '|there' FROM pg_prepared_xacts;
SELECT slot_name || '|there' FROM pg_replication_slots WHERE slot_name LIKE 'kept%';`;

/** The cluster by the test's own queries. A key is what a report has to name, and after a comma its member. */
async function snapshot(lab: Lab): Promise<Record<string, string | undefined>> {
  const cluster = await listed(lab);
  const rows = async (host: string, text: string, suffix: string): Promise<[string, string | undefined][]> =>
    (await sql(lab, host, text, 'shop'))
      .split('\n')
      .map((row) => [row.replace(/\|.*/, '') + suffix, row.split('|')[1]]);
  const read = await Promise.all([
    ...HOSTS.map((host) => rows(host, OF_MEMBER, `,${host}`)),
    rows(leaderIn(cluster), OF_LEADER, ''),
  ]);
  return {
    ...Object.fromEntries(read.flat()),
    leader: leaderIn(cluster),
    switchover: cluster.scheduled_switchover?.at,
    ...Object.fromEntries(cluster.members.map((one) => [`restart of ${one.name}`, one.scheduled_restart?.schedule])),
  };
}

/** What `work` has changed. */
async function changedBy<T>(lab: Lab, work: () => Promise<T>): Promise<[changed: string[], result: T]> {
  const before = await snapshot(lab);
  const result = await work();
  const after = await snapshot(lab);
  return [Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]), result];
}

async function configure(lab: Lab, config: object): Promise<void> {
  await patronictl(lab, `edit-config --force --quiet --apply - <<'END'\n${JSON.stringify(config)}\nEND`);
}

async function plant(lab: Lab, leader: string, replica: string): Promise<void> {
  const everywhere = (text: string) => async () =>
    (await Promise.all(HOSTS.map((host) => sql(lab, host, text)))).join();
  const pending = (name: string) => everywhere(`SELECT pending_restart FROM pg_settings WHERE name = '${name}'`);
  const parameters = { wal_level: 'logical', max_prepared_transactions: 2, hot_standby_feedback: 'on' };
  await configure(lab, { postgresql: { parameters }, ignore_slots: [{ name: 'orders_cdc' }, { name: 'by_hand' }] });
  await expect.poll(pending('wal_level'), SOON).toBe('t,t,t');
  for (const role of ['replica', 'leader']) await patronictl(lab, `restart ${lab.cluster} --force --role ${role}`);
  await sql(lab, leader, 'CREATE DATABASE shop');
  const logical = { type: 'logical', database: 'shop', plugin: 'pgoutput' };
  await configure(lab, { slots: { kept_logical: logical, kept_physical: { type: 'physical' } } });
  const kept = everywhere("SELECT count(*) FROM pg_replication_slots WHERE slot_name LIKE 'kept%'");
  await expect.poll(() => kept().catch(String), SOON).toBe('2,2,2');
  await sql(
    lab,
    leader,
    `SELECT pg_create_logical_replication_slot('orders_cdc', 'pgoutput');
    SELECT pg_create_physical_replication_slot('by_hand', true);
    CREATE UNLOGGED TABLE cache AS SELECT generate_series(1, 1000); CREATE UNLOGGED TABLE unused ();
    CREATE UNLOGGED SEQUENCE tickets; SELECT setval('tickets', 77);
    BEGIN; CREATE TABLE paid (); PREPARE TRANSACTION 'payment';`,
    'shop',
  );
  await configure(lab, { postgresql: { parameters: { max_connections: 220 } } });
  await expect.poll(pending('max_connections'), SOON).toBe('t,t,t');
  const later = new Date(wallNow().getTime() + 2 * 86_400_000).toISOString();
  await patronictl(lab, `switchover --force --leader ${leader} --candidate ${replica} --scheduled ${later}`);
  await patronictl(lab, `restart ${lab.cluster} ${replica} --force --scheduled ${later}`);
  await sql(lab, replica, "ALTER SYSTEM SET work_mem = '9MB'");
  const receive = `pg_receivewal -n -D "$(mktemp -d)" -d "$1 application_name=walkeeper"`;
  const source = await sql(lab, replica, 'SHOW primary_conninfo');
  await onHost(
    lab,
    replica,
    `sudo -n systemd-run -q --uid postgres sh -c ${shellQuoted(receive)} sh ${shellQuoted(source)}`,
  );
  await expect.poll(async () => (await snapshot(lab))[`walkeeper,${leader}`], SOON).toBe('there');
  await expect.poll(async () => (await snapshot(lab))[`restart of ${replica}`], SOON).toBeDefined();
}

async function gameDay(lab: Lab, drills: string, consent: readonly string[]): Promise<AuditResult> {
  const { stdout, stderr } = await startDrill(
    lab,
    ['drill', '--drills', drills, '--json'],
    [lab.cluster, ...consent].join(),
  );
  expect(stdout, stderr).toContain('"record"');
  return JSON.parse(stdout) as AuditResult;
}

/** The changes that no sentence names with all their words. */
function unnamed(changed: readonly string[], sentences: readonly { text: string }[] = []): string[] {
  return changed.filter((key) => !sentences.some(({ text }) => key.split(',').every((word) => text.includes(word))));
}

it('changes nothing of a cluster in use but what the plan has named', { timeout: 900_000 }, async () => {
  await withLab({ name: 'in-use' }, async (lab) => {
    const leader = leaderIn(await listed(lab));
    const replica = HOSTS.find((host) => host !== leader) ?? '';
    await plant(lab, leader, replica);

    const toCrash = [
      ...['table:shop.public.cache', 'sequence:shop.public.tickets', 'setting:max_connections'],
      // The leader comes back with a higher max_connections, which restarts the replicas.
      ...['setting:work_mem', `scheduled-restart:${replica}`],
    ];
    const toFailOver = ['slot:by_hand', 'slot:orders_cdc', 'scheduled:switchover', 'alter-system:work_mem'];
    const [crashed, first] = await changedBy(lab, () => gameDay(lab, `postmaster-kill,${FORCED}`, toCrash));
    expect
      .soft(crashed.toSorted())
      .toEqual([
        ...['cache', ...HOSTS.map((host) => `max_connections,${host}`), `restart of ${replica}`, 'tickets'],
        ...[`walkeeper,${leader}`, `work_mem,${replica}`],
      ]);
    const { state = [], differences } = first.record ?? {};
    expect
      .soft(
        unnamed(
          crashed,
          state.filter(({ drills }) => drills.includes('postmaster-kill')),
        ),
      )
      .toEqual([]);
    expect.soft(unnamed(crashed, differences)).toEqual([]);
    expect.soft(first.drills.map(({ name }) => name)).toEqual(['postmaster-kill']);
    // Nothing of the slots that Patroni keeps, or of the table without rows.
    const lacking = state.flatMap(({ consent, lacksConsent }) => (lacksConsent ? consent : []));
    expect.soft(new Set(lacking)).toEqual(new Set([...toFailOver, 'receiver:walkeeper']));

    const [refused, { stdout }] = await changedBy(lab, () => startDrill(lab, ['run', 'switchover', '--json']));
    expect.soft([refused, (JSON.parse(stdout) as RunResult).verdict]).toEqual([[], 'skipped']);

    // The table fills again on the new leader, so the lead must not be handed back.
    const fill = async (): Promise<string> => {
      const now = leaderIn(await listed(lab, replica));
      return now === leader || now === '' ? '' : sql(lab, now, 'INSERT INTO cache VALUES (1) RETURNING 1', 'shop');
    };
    const [moved, [second]] = await changedBy(lab, () =>
      Promise.all([gameDay(lab, FORCED, toFailOver), expect.poll(fill, { ...SOON, timeout: 180_000 }).toBe('1')]),
    );
    expect.soft(moved).toEqual(expect.arrayContaining(['cache', 'leader', 'switchover', `orders_cdc,${leader}`]));
    const lost = moved.filter((key) => key !== 'cache');
    expect.soft(unnamed(lost, second.record?.differences)).toEqual([]);
    // A plan cannot know to which member a rewind will copy a setting.
    expect
      .soft(
        unnamed(
          lost.map((key) => key.replace(/,.*/, '')),
          second.record?.state,
        ),
      )
      .toEqual([]);
    expect.soft(second.record?.leader.whyNotBack).toContain('table:shop.public.cache');
    const page = readFileSync(join(REPORTS, lab.name, 'drill', 'latest', 'report.html'), 'utf8');
    expect.soft(page).toMatch(/What is different afterwards.*The leader was db\d, and is db\d/s);

    const refusal = async (): Promise<string> =>
      (await startDrill(lab, ['drill', '--drills', 'switchover'], `${lab.cluster},table:*`)).stderr;
    await configure(lab, { postgresql: { recovery_conf: { recovery_min_apply_delay: '1h' } } });
    await expect.poll(() => sql(lab, leader, 'SHOW recovery_min_apply_delay'), SOON).toBe('1h');
    expect.soft(await refusal()).toContain('is a delayed replica');
    await patronictl(lab, 'pause');
    expect.soft(await refusal()).toContain('is paused');
    expect(await troubleOf(lab)).toEqual([]);
  });
});
