import { dirname, join } from 'node:path';
import { withSources } from '../../deployment/sources/testing/import-texts.js';
import { threeNodes, type Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { readInput, type Input, type InputOptions } from '../../deployment/input/input.js';

/** Sound ways in to three nodes. A test plants its mistake in one of them. */

export type Texts = Record<string, string>;

const { 'h.cfg': HAPROXY = '', ...NODES } = threeNodes(['h', 'inter 1s', 'inter 1s on-marked-down shutdown-sessions']);

export const FOR_READS = HAPROXY.replace('writes', 'reads').replace('5000', '5001').replace('/primary', '/replica');

const each = (count: number, file: (n: number) => [string, string]): Texts =>
  Object.fromEntries(Array.from({ length: count }, (_one, index) => file(index + 1)));

const keepalived = (script: string, priority: number): string => `global_defs {
  script_user root
}
vrrp_script chk {
  script "${script}"
  interval 2
  weight 0
}
vrrp_instance PG {
  state BACKUP
  interface eth0
  virtual_router_id 51
  priority ${priority}
  advert_int 1
  authentication {
    auth_type PASS
    auth_pass CANARYvr
  }
  virtual_ipaddress {
    192.0.2.100/24
  }
  track_script {
    chk
  }
}
`;

const manager = (source: string): string => `ip: 192.0.2.100\nnetmask: 24\ninterface: eth0\n${source}\n`;
const ENDPOINTS = [1, 2, 3].map((n) => `http://192.0.2.2${n}:2379`).join(',');

const pooler = (entry: string): { 'p.ini': string } => ({
  'p.ini': `[databases]\nshop = ${entry}\n[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\nauth_type = md5\nauth_file = /u.txt\n`,
});

const proxied = { ...NODES, 'h.cfg': HAPROXY };
const balancers = each(2, (n) => [`k${n}.conf`, keepalived('/usr/bin/killall -0 haproxy', 120 - 10 * n)]);
const managers = each(3, (n) => [
  `vip${n}.yml`,
  manager(`dcs-type: etcd\ndcs-endpoints: ${ENDPOINTS}\ntrigger-key: /service/shop/leader\ntrigger-value: db${n}`),
]);
const unicast = (n: number): string =>
  `advert_int 1\n  unicast_src_ip 192.0.2.3${n}\n  unicast_peer {\n    192.0.2.3${3 - n}\n  }`;

export const WAYS = {
  nodes: NODES,
  haproxy: proxied,
  balancers: { ...proxied, ...balancers },
  unicast: {
    ...proxied,
    ...each(2, (n) => [`k${n}.conf`, balancers[`k${n}.conf`]?.replace('advert_int 1', unicast(n)) ?? '']),
  },
  keepalived: {
    ...NODES,
    ...each(3, (n) => [`k${n}.conf`, keepalived('/usr/bin/curl -sf http://127.0.0.1:8008/primary', 120 - 10 * n)]),
  },
  managers: { ...NODES, ...managers },
  askers: {
    ...NODES,
    ...each(3, (n) => [
      `vip${n}.yml`,
      manager('dcs-type: patroni\ndcs-endpoints: http://127.0.0.1:8008\ntrigger-key: /leader\ntrigger-value: 200'),
    ]),
  },
  managedProxies: { ...proxied, ...managers },
  managedPoolers: { ...NODES, ...managers, ...pooler('host=127.0.0.1 port=5432') },
  pooled: { ...NODES, 'h.cfg': HAPROXY.replaceAll('5432', '6432'), ...pooler('host=127.0.0.1 port=5432') },
  // As Autobase has it: the address is on a node, and its HAProxy leads to the leader's PgBouncer.
  balancedPoolers: {
    ...NODES,
    'h.cfg': HAPROXY.replaceAll('5432', '6432'),
    ...pooler('host=127.0.0.1 port=5432'),
    ...each(3, (n) => [`k${n}-db${n}.conf`, keepalived('/usr/bin/killall -0 haproxy', 100)]),
  },
  central: { ...NODES, 'h.cfg': HAPROXY + FOR_READS, ...pooler('host=192.0.2.30 port=5000') },
} satisfies Record<string, Texts>;

/** A replacement for a file that is not there makes that file. @throws Error if one changes nothing. */
export function replaceIn(way: Texts, replacements: readonly Replacement[]): Texts {
  const texts = { ...way };
  for (const [file, from, to] of replacements) {
    const names = Object.keys(texts).filter((name) => name.startsWith(file));
    const before = JSON.stringify(texts);
    for (const name of names.length > 0 ? names : [file]) texts[name] = (texts[name] ?? '').replace(from, to);
    if (JSON.stringify(texts) === before) throw new Error(`no ${String(from)} in ${file}`);
  }
  return texts;
}

/** Reads a way with some texts replaced. */
export function readWay(
  way: Texts,
  replacements: readonly Replacement[] = [],
  options: InputOptions = {},
): Promise<Input> {
  const texts = replaceIn(way, replacements);
  return withSources(texts, ({ patroni = [], pgbouncer, envFile }) => {
    const directory = dirname([patroni].flat()[0] ?? '');
    const named = (pattern: RegExp): string[] =>
      Object.keys(texts).flatMap((name) => (pattern.test(name) && texts[name] ? join(directory, name) : []));
    const haproxy = named(/\.cfg$/);
    return readInput({
      ...{ patroni: named(/^db/), keepalived: named(/^k\d/), vipManager: named(/^vip/) },
      ...{ haproxy: haproxy.length > 0 ? haproxy : undefined, pgbouncer, envFile, ...options },
    });
  });
}
