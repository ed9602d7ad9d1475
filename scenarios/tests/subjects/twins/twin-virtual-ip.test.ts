import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readWithoutReadPort } from '../../../../src/rules/testing/sample.js';
import { auditWithoutRules } from '../../support/without-rules.js';

const keepalived = (n: number, tracks: string): string => `vrrp_script leads {
  script "/usr/bin/curl -sf http://127.0.0.1:8008/primary"
  interval 1
}
vrrp_instance PG {
  state BACKUP
  interface ens3
  virtual_router_id 51
  priority ${111 - n}
  advert_int 1
  authentication {
    auth_type PASS
    auth_pass CANARYvr
  }
  virtual_ipaddress {
    192.0.2.100/24
  }
  ${tracks}
}
`;

const vipManager = (n: number): string => `ip: 192.0.2.100
netmask: 24
interface: ens3
trigger-key: /service/shop/leader
trigger-value: db${n}
dcs-type: etcd
dcs-endpoints: [${[1, 2, 3].map((one) => `http://192.0.2.2${one}:2379`).join(', ')}]
`;

/** The sample's nodes without its HAProxy, and one file of the program for each. */
function audit(name: string, program: string, file: (n: number) => string) {
  const files = [1, 2, 3].flatMap((n): [string, string][] => [
    [`--patroni db${n}.yml`, readWithoutReadPort(`db${n}.yml`)],
    [`--${program} ${program}${n}`, file(n)],
  ]);
  return auditWithoutRules(`${program}-${name}`, Object.fromEntries(files), ['--rto', '45s', '--drills', 'switchover']);
}

it("the twin's scripts for PostgreSQL, patronictl, a port and a process pass on the leader", async () => {
  const commands = [
    String.raw`/bin/sh -c 'psql -tAc \"select pg_is_in_recovery()\" | grep -q f'`,
    "/bin/sh -c 'patronictl list | grep $(hostname) | grep -q Leader'",
    "/bin/sh -c 'pg_isready && nc -z localhost 8008 && systemctl is-active patroni'",
  ];
  const scripts = commands
    .map((one, at) => `vrrp_script s${at} {\nscript "${one}"\ninterval 5\ntimeout 15\n}\n`)
    .join('');
  const { result, directory } = await audit(
    'scripts',
    'keepalived',
    (n) => scripts + keepalived(n, 'track_script { s0\ns1\ns2 }'),
  );
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  // In place of an unknown script, the twin would have a check that works.
  expect(readFileSync(join(directory, 'stack.yaml'), 'utf8')).not.toMatch(
    /kind: (left-out|changed|added|assumed|unread)\s+affects: (way|dcs)/,
  );
});

it('a keepalived that tracks nothing fails the audit', async () => {
  const { exitCode, result } = await audit('tracks-nothing', 'keepalived', (n) => keepalived(n, ''));
  expect(result.objectives).toContainEqual(expect.objectContaining({ name: 'rto', state: 'missed' }));
  expect(exitCode).toBe(1);
});

it('a vip-manager whose key lacks its slash fails the audit', async () => {
  const { exitCode, result } = await audit('no-slash', 'vip-manager', (n) =>
    vipManager(n).replace('/service', 'service'),
  );
  expect(result.findings.map(({ harm }) => harm.text)).toEqual([
    expect.stringMatching(/no host takes the virtual IP/i),
  ]);
  expect(exitCode).toBe(1);
});

it('a vip-manager with a misspelled key does not start, in its own words', async () => {
  const { exitCode, result } = await audit('refused', 'vip-manager', (n) =>
    vipManager(n).replace('trigger-key', 'trigger_key'),
  );
  expect(result.findings.map(({ at, harm }) => [at, harm.text])).toEqual([
    [
      expect.stringMatching(/vip-manager\d:4$/),
      expect.stringMatching(/does not start: Setting trigger-key is mandatory/),
    ],
  ]);
  expect(exitCode).toBe(1);
});

it('writes reach an HAProxy that binds the address, with unicast and a tracked process', async () => {
  const own = (n: number): string =>
    `vrrp_track_process proxy { process haproxy }\n${keepalived(n, 'track_process { proxy }')}`
      .replace(/vrrp_script [^}]*\}/, '')
      .replace('advert_int 1', `$&\nunicast_src_ip 192.0.2.3${n}\nunicast_peer { 192.0.2.3${3 - n} }`);
  const files = {
    ...Object.fromEntries([1, 2, 3].map((n) => [`--patroni db${n}.yml`, readWithoutReadPort(`db${n}.yml`)])),
    ...Object.fromEntries([1, 2].map((n) => [`--keepalived lb${n}.conf`, own(n)])),
    '--haproxy haproxy.cfg': readWithoutReadPort('haproxy.cfg').replaceAll('*:500', '192.0.2.100:500'),
  };
  const { result } = await auditWithoutRules('keepalived-haproxy', files, ['--rto', '45s', '--drills', 'switchover']);
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  expect(result.findings).toEqual([]);
});
