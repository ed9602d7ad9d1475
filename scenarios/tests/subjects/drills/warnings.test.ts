import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import { shellQuoted } from '../../../../src/core/shell.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { labDown, labUp, onHost, patronictl, sshOptions, startDrill } from '../../support/lab.js';

const NAME = 'warnings';
const OUT = join(REPORTS, NAME);
const RULES = ['failing-archive', 'replica-without-wal', 'unused-slot'];
const PATIENTLY = { timeout: 90_000, interval: 500 };

let lab: Lab;
beforeAll(async () => void (lab = await labUp({ name: NAME })));
afterAll(() => labDown(NAME));

const asRoot = (host: string, script: string) => onHost(lab, host, `sudo -n sh -c ${shellQuoted(script)}`);
const sql = (host: string, ...statements: string[]) =>
  onHost(lab, host, `sudo -n -u postgres psql -XAt ${statements.map((one) => `-c ${shellQuoted(one)}`).join(' ')}`);
const onEach = <T>(work: (host: string) => Promise<T>) => Promise.all(lab.hosts.map(({ name }) => work(name)));

async function roles(): Promise<{ leader: string; replicas: string[] }> {
  const rows = (await patronictl(lab, 'list -f tsv')).split('\n').map((row) => row.split('\t'));
  const named = (role: string) => rows.filter((row) => row[3] === role).map(([, name = '']) => name);
  return { leader: named('Leader')[0] ?? '', replicas: named('Replica') };
}

const restUrl = (): string => `http://${lab.hosts[0]?.address}:8008`;

async function audit(...options: string[]): Promise<AuditResult> {
  const { stdout, stderr } = await startCli(['audit', ...options, '--static', '--json', '--out', OUT]);
  expect(stdout, stderr).toContain('"warnings"');
  const result = JSON.parse(stdout) as AuditResult;
  const warnings = result.warnings.filter(({ rule }) => RULES.includes(rule));
  return { ...result, warnings: warnings.toSorted((a, b) => a.rule.localeCompare(b.rule)) };
}

/** Starts `watch` as a role that has only pg_monitor. Returns what it has printed so far. */
function watch(): () => string {
  const options = ['--patroni', restUrl(), '--user', 'watcher', '--dbname', 'postgres', '--read-only'];
  const child = startCli(['watch', ...options, '--interval', '2s', '--out', OUT], { PGPASSWORD: 'watching' });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
  onTestFinished(async () => {
    child.kill('SIGINT');
    await child;
    mkdirSync(OUT, { recursive: true });
    writeFileSync(join(OUT, 'watch.txt'), text);
  });
  return () => text;
}

describe('a running cluster', () => {
  it('gets no warning for a restart, and one each for a replica, a slot and an archive that stand still', async () => {
    const { leader, replicas } = await roles();
    const [stale = '', healthy = ''] = replicas;
    await sql(leader, "CREATE ROLE watcher LOGIN PASSWORD 'watching' IN ROLE pg_monitor");
    await patronictl(lab, `edit-config --force -p archive_mode=on -p archive_command=/bin/true`);
    const printed = watch();
    await expect.poll(printed, PATIENTLY).toMatch(/eligible: \w+ \(.*\), \w+ \(/);
    await expect.poll(() => patronictl(lab, 'list'), PATIENTLY).toMatch(/(archive_mode[^]*){3}/);
    await patronictl(lab, `restart --force ${lab.cluster}`);
    const sound = await audit(...sshOptions(lab));
    expect(sound.warnings).toEqual([]);
    expect(sound.limits.join('\n')).not.toContain('were not checked');
    expect(printed()).not.toMatch(/receives no WAL|nothing reads|WAL archive|cannot see the WAL/);

    await patronictl(lab, 'edit-config --force -p archive_command=/bin/false -s slots.forgotten.type=physical');
    const count = "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'forgotten'";
    await expect.poll(() => onEach((host) => sql(host, count)), PATIENTLY).toEqual(['1', '1', '1']);
    await sql(leader, 'CREATE TABLE filler AS SELECT generate_series(1, 100000)', 'SELECT pg_switch_wal()');
    await expect.poll(() => sql(stale, 'SELECT count(*) FROM filler').catch(String), PATIENTLY).toBe('100000');
    const address = lab.hosts.find(({ name }) => name === stale)?.address;
    const cut = `add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in ip saddr ${address} tcp dport 5432 reject with tcp reset`;
    await asRoot(leader, `nft ${shellQuoted(cut)}`);
    await sql(stale, 'SELECT pg_terminate_backend(pid) FROM pg_stat_wal_receiver');
    await expect.poll(() => patronictl(lab, 'list -f tsv'), PATIENTLY).toMatch(/Replica\trunning/);

    const [onHosts, ofUrl] = await Promise.all([
      audit(...sshOptions(lab), '--accept', 'unused-slot=the consumer is away'),
      audit(restUrl()),
    ]);
    const texts = [
      new RegExp(`the WAL archive of ${leader} fails at [\\dA-F]{24}`),
      new RegExp(`${stale} receives no WAL: .*Patroni would still promote it`),
      new RegExp(`the physical slot forgotten on ${leader} holds [\\d.]+ MB`),
    ];
    expect(onHosts.warnings.map(({ text }) => text)).toEqual(texts.map((one): unknown => expect.stringMatching(one)));
    expect(onHosts.warnings.at(-1)?.accepted).toBe('the consumer is away');
    expect(ofUrl.warnings.map(({ rule }) => rule)).toEqual(['replica-without-wal']);
    expect(ofUrl.limits.join('\n')).toMatch(/slots and the WAL archive of .* were not checked/);
    for (const text of texts) await expect.poll(printed, PATIENTLY).toMatch(new RegExp(`warning: ${text.source}`));
    expect(printed()).toMatch(new RegExp(`eligible: ${healthy} \\([^)]*\\); ${stale} receives no WAL`));

    await asRoot(leader, 'nft delete table inet test');
    await patronictl(lab, 'edit-config --force -p archive_command=/bin/true -s slots=null');
    for (const text of texts) await expect.poll(printed, PATIENTLY).toMatch(new RegExp(`no longer: ${text.source}`));
  });

  it('has its game day stopped before HAProxy could fill, with the lead returned', async () => {
    const reload = 'systemctl reload haproxy';
    const edit = (host: string, script: string) =>
      asRoot(host, `sed -i ${shellQuoted(script)} /etc/haproxy/haproxy.cfg && ${reload}`);
    // On db1 it keeps dead connections. On db3 other clients hold a known number of slots.
    await edit('db1', '/filter trace/d');
    const other = [
      'frontend other',
      'bind 127.0.0.1:5999',
      'tcp-request inspect-delay 10m',
      'tcp-request content accept if WAIT_END',
    ];
    await edit('db3', `s/maxconn 400/maxconn 100/; $a ${other.join('\\n')}`);
    const hold = (count: number) =>
      asRoot(
        'db3',
        `systemd-run perl -MIO::Socket -e '@s = map { IO::Socket::INET->new("127.0.0.1:5999") } 1..${count}; sleep 600'`,
      );
    await hold(55);
    const { leader } = await roles();

    const day = startDrill(lab, ['drill', '--drills', 'switchover,leader-stop', '--json']);
    await Promise.race([day, expect.poll(async () => (await roles()).leader, PATIENTLY).not.toBe(leader)]);
    await hold(11);
    const stopped = await day;
    mkdirSync(OUT, { recursive: true });
    writeFileSync(join(OUT, 'stopped.txt'), stopped.stderr + stopped.stdout);
    const { record, drills, state } = JSON.parse(stopped.stdout) as AuditResult;
    expect(stopped.exitCode, stopped.stderr).toBe(3);
    expect(stopped.stderr).toMatch(
      /dead\s+connections[^]*could fill a proxy: HAProxy on db3 has 66 of 100[^]*To resume/,
    );
    expect([state, ...drills.map((one) => one.state === 'not-run')]).toEqual(['incomplete', false, true]);
    expect((await roles()).leader).toBe(leader);
    const ofProxy = record?.differences?.find(({ kind }) => kind === 'proxy')?.text ?? '';
    expect(ofProxy).toMatch(/HAProxy on db3 has 66 of 100 slots taken \(global maxconn\), and had 55\..*Reload/);
    const sessions = `perl -MIO::Socket -e '$s = IO::Socket::UNIX->new("/run/haproxy/admin.sock"); print $s "show sess\\n"; print scalar grep /proto=tcp/, <$s>'`;
    expect(/db1 has (\d+) of/.exec(ofProxy)?.[1] ?? '0').toBe(await asRoot('db1', sessions));
  });
});
