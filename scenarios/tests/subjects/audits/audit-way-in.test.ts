import { expect, it } from 'vitest';
import { readWithoutReadPort } from '../../../../src/rules/testing/sample.js';
import type { AuditResult } from '../../../../src/audit/result.js';
import { auditWithoutRules } from '../../support/without-rules.js';

const AUDIT = { timeout: 600_000 };

/** The sample cluster behind two HAProxies that share an address. */
function filesWith(tracking: string): Record<string, string> {
  const keepalived = (priority: number): string => `vrrp_script proxy {
  script "/usr/bin/killall -0 haproxy"
  interval 2
}
vrrp_instance PG {
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority ${priority}
  advert_int 1
  virtual_ipaddress {
    192.0.2.100/24
  }
  ${tracking}
}
`;
  return {
    ...Object.fromEntries(
      ['db1.yml', 'db2.yml', 'db3.yml'].map((file) => [`--patroni ${file}`, readWithoutReadPort(file)]),
    ),
    '--haproxy haproxy.cfg': readWithoutReadPort('haproxy.cfg'),
    '--keepalived lb1.conf': keepalived(110),
    '--keepalived lb2.conf': keepalived(100),
  };
}

const outagesOf = ({ drills }: AuditResult): (number | undefined)[] =>
  drills.map(({ measures }) => measures.find(({ kind }) => kind === 'outage')?.value);

it('passes a pair whose address leaves a dead proxy and a dead host', AUDIT, async () => {
  const files = filesWith('track_script {\n    proxy\n  }');
  const { result } = await auditWithoutRules('way-in', files, [
    '--rto',
    '15s',
    '--drills',
    'vip-haproxy-down,vip-haproxy-kill',
  ]);
  expect(result.drills.map(({ name, state }) => `${name} ${state}`)).toEqual([
    'vip-haproxy-down passed',
    'vip-haproxy-kill passed',
  ]);
  for (const outageMs of outagesOf(result)) expect(outageMs).toBeGreaterThan(300);
});

it('misses the RTO where the address stays with a dead proxy', AUDIT, async () => {
  const options = ['--rto', '15s', '--drills', 'vip-haproxy-down'];
  const { exitCode, result } = await auditWithoutRules('way-in-untracked', filesWith(''), options);
  expect([exitCode, result.objectives[0]]).toMatchObject([
    1,
    { name: 'rto', state: 'missed', worst: { drill: 'vip-haproxy-down', lastsUntilHeal: true } },
  ]);
});
