import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS } from '../../support/cli.js';
import { drill, labDown, labUp, leaderOf, onHost, startDrill, troubleOf } from '../../support/lab.js';
import { tellRun } from '../../../../src/verdict/judge/testing/tell-run.js';

const DRILL = { timeout: 600_000 };
let lab: Lab;
let via: string;
let vip: string;

beforeAll(async () => {
  lab = await labUp({ name: 'production', shape: 'production' });
  via = lab.via ?? '';
  vip = new URL(via).hostname;
  vi.stubEnv('PGPASSFILE', lab.passwordFile);
}, 900_000);

afterAll(() => labDown('production'), 120_000);

const onEach = (command: string) => Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, command)));

/** The lab as a machine sees it that has only ssh, so that every connection is a tunnel. */
function behindProxy(): Lab {
  const sshConfig = join(lab.folder, 'proxied_config');
  const proxy = `bash -c 'exec 3<>/dev/tcp/%h/%p; cat <&3 & exec cat >&3'`;
  writeFileSync(sshConfig, `ProxyCommand ${proxy}\nInclude ${JSON.stringify(lab.sshConfig)}\n`);
  return { ...lab, sshConfig };
}

it('says in a dry run that the pooler refuses the superuser, and what to do', DRILL, async () => {
  const tracebacks = () => onEach('sudo -n journalctl -u patroni | grep -c SSLEOFError || true');
  const before = await tracebacks();
  const found = await startDrill(lab, ['run', 'switchover', '--dry-run']);
  expect(found.stderr).toContain(`the outage at ${vip}:5000 is not measured, since it refuses postgres`);
  const named = await startDrill(lab, ['run', 'switchover', '--dry-run', '--via', `${vip}:5000`]);
  expect([named.exitCode, named.stderr]).toEqual([3, expect.stringContaining(`postgresql://USER@${vip}:5000/`)]);
  // A connection that ends before its TLS handshake would add one on each host.
  expect(await tracebacks()).toEqual(before);
});

it('measures a switchover at the virtual IP, with an ordinary role', DRILL, async () => {
  const result = await drill(lab, 'switchover', '--via', via);
  expect(result.verdict, tellRun(result)).toBe('pass');
  expect(result.route).toMatchObject({ write: `${vip}:5000`, read: `${vip}:5001` });
  expect(result.virtualIps).toMatchObject([{ address: vip, holders: [{ fromMs: null, toMs: null }] }]);
  // HAProxy lets the new leader in after four checks, a second apart.
  expect(result.timings.writeOutageMs).toBeGreaterThan(3000);
});

it('verifies the CA and the name of a certificate through its tunnels', DRILL, async () => {
  const [own, other] = [join(lab.folder, 'own.crt'), join(lab.folder, 'other.crt')];
  writeFileSync(own, await onHost(lab, 'db1', 'sudo -n cat /etc/patroni/tls/ca.crt'));
  writeFileSync(other, rootCertificates[0] ?? '');
  const verify = (ca: string) => `sslmode=verify-full&sslrootcert=${ca}`;
  const replica = (await leaderOf(lab)) === 'db1' ? 'db2' : 'db1';
  const refused = [
    [['--dsn', `postgresql:///postgres?${verify(other)}`], /cannot log in to PostgreSQL of db\d.* certificate/],
    [['--via', `${via}?${verify(other)}`], /cannot log in as app through --via .* certificate/],
    // The proxy on a replica's host leads to the leader, whose certificate has another name.
    [['--via', `postgresql://app@${replica}:5000/shop?${verify(own)}`], `not for ${replica}`],
  ] as const;
  for (const [options, message] of refused) {
    const { exitCode, stderr } = await startDrill(behindProxy(), ['run', 'switchover', '--dry-run', ...options]);
    expect([exitCode, stderr]).toEqual([3, expect.stringMatching(message)]);
  }
  const logins = ['--dsn', `postgresql:///postgres?${verify(own)}`, '--via', `${via}?${verify(own)}`];
  const result = await drill(behindProxy(), 'switchover', ...logins);
  expect(result.verdict, tellRun(result)).toBe('pass');
});

it('goes on through another host where this machine has only ssh, and the holder is cut off', DRILL, async () => {
  const held = await onEach(`ip -o address show to ${vip}`);
  const holder = lab.hosts.find((_host, index) => held[index] !== '')?.name;
  const patronictl = 'sudo -n patronictl -c /etc/patroni/config.yml';
  await onHost(
    lab,
    'db1',
    `${patronictl} list | grep -q '${holder} .* Leader' || ${patronictl} switchover --force --candidate ${holder}`,
  );
  await expect.poll(() => troubleOf(lab), { timeout: 120_000, interval: 2000 }).toEqual([]);
  const result = await drill(behindProxy(), 'leader-network-loss', '--via', 'postgresql://app@/shop');
  expect(result.verdict, tellRun(result)).toBe('pass');
  const [first, second] = result.virtualIps?.[0]?.holders ?? [];
  expect([result.route?.write, first?.node, result.leader.before]).toEqual([`${vip}:5000`, holder, holder]);
  expect(second?.node).not.toBe(holder);
  expect(second?.fromMs).toBeGreaterThan(result.faults[0]?.effectiveAtMs ?? Infinity);
});

it('drills the proxy at the virtual IP, and then its host', DRILL, async () => {
  const options = ['--via', via, '--rto', '60s', '--drills', 'vip-haproxy-down,vip-haproxy-kill', '--json'];
  const { stdout, stderr } = await startDrill(lab, ['drill', ...options]);
  const { drills } = JSON.parse(stdout) as AuditResult;
  expect(
    drills.map(({ name, state }) => `${name} ${state}`),
    stderr,
  ).toEqual(['vip-haproxy-down passed', 'vip-haproxy-kill passed']);
  for (const { run } of drills) {
    const path = join(REPORTS, lab.name, 'drill', 'latest', run ?? '', 'run.json');
    const { virtualIps, timings } = JSON.parse(readFileSync(path, 'utf8')) as RunResult;
    expect(new Set(virtualIps?.[0]?.holders.map(({ node }) => node)).size).toBeGreaterThan(1);
    expect(timings.writeOutages?.longestMs).toBeGreaterThan(500);
  }
  expect(await onEach('systemctl is-active haproxy keepalived')).toEqual(Array(3).fill('active\nactive'));
});

it('leaves no table and no watcher behind', DRILL, async () => {
  const left = `sudo -n -u postgres psql -Atd shop -c '\\dn patroni_chaos'; pgrep -xf 'ip -o monitor address'; true`;
  await expect.poll(() => onEach(left), { timeout: 10_000 }).toEqual(['', '', '']);
  expect(await troubleOf(lab)).toEqual([]);
});
