import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { edit, install, setIn, type Step, type Steps, type UserFiles } from './make-fix.js';
import { drop, replace, type Change } from './sample.js';
import { WAYS } from './ways.js';

/** Replaces a text in each numbered file by one for that number. */
function perHost(file: string, from: string | RegExp, to: (n: number) => string): Change {
  return (text, name) => (name.startsWith(file) ? text.replace(from, to(Number(/\d/.exec(name)?.[0]))) : text);
}

function track(script: string, { files = /^k/, replaces = false } = {}): Step<UserFiles> {
  return edit((text, name) => {
    if (!files.test(name)) return text;
    const listed = text.includes('track_script') ? text : text.replace(/\}\n$/, '  track_script {\n  }\n}\n');
    return listed
      .replace('vrrp_instance', `vrrp_script new {\n  script "${script}"\n  weight 0\n}\n$&`)
      .replace(replaces ? /track_script \{\s+chk/ : 'track_script {', 'track_script {\n    new');
  });
}

const PRIMARY = '/usr/bin/curl -sf http://127.0.0.1:8008/primary';
const HAPROXY = '/usr/bin/pgrep -x haproxy';
const SAME_ID = edit(drop('virtual_router_id'), ['k', 'state BACKUP', '$&\n  virtual_router_id 77']);
const SAME_PASSWORD = replace(/auth_pass .*/g, 'auth_pass same');
const NOT_STRICT = edit(drop('vrrp_strict|strict_mode|no_accept'), SAME_PASSWORD);
const PEERS = perHost(
  'k',
  /(unicast_src_ip .*)(\s+unicast_peer[^}]*\})?/,
  (n) => `$1\n  unicast_peer {\n    192.0.2.3${3 - n}\n  }`,
);
const RENAME = edit(['vip', /^key/m, 'trigger-key'], ['vip', 'nodename', 'trigger-value']);
const defineAbove = (name: string): Step<UserFiles> =>
  edit(['k', /(.*)vrrp_script \w+([^}]*\}\n)/s, `vrrp_script ${name}$2$1`]);
const setEntry = (entry: string): Replacement => ['p', /\[databases\]\n(shop.*\n)?/, `[databases]\nshop = ${entry}\n`];
const admit = (line: string, file = 'db'): Replacement => [file, 'pg_hba:', `$&\n    - ${line}`];

/** Copies the first line of db1's pg_hba, which is the one for applications in every test. */
function copyHba(to: string): Step<UserFiles> {
  return (files, sets) => edit(admit(/- (host.*)/.exec(files.texts['db1.yml'] ?? '')?.[1] ?? '', to))(files, sets);
}

/** The fixes by hand for the mistakes of way.test.ts. */
export const WAY_STEPS: Steps<UserFiles> = {
  'on each host, put a new `vrrp_script` with `script "/usr/bin/curl -sf http://127.0.0.1:8008/primary"` and `weight 0` above the instance, list it in `track_script`, and reload keepalived':
    track(PRIMARY),
  'on each host, put a new `vrrp_script` with `script "/usr/bin/curl -sf http://127.0.0.1:8008/primary"` and `weight 0` above the instance, list it in `track_script` in place of chk, and reload keepalived':
    track(PRIMARY, { replaces: true }),
  'on db1 and db2, put a new `vrrp_script` with `script "/usr/bin/curl -sf http://127.0.0.1:8008/primary"` and `weight 0` above the instance, list it in `track_script` in place of chk, and reload keepalived':
    track(PRIMARY, { files: /^k[12]/, replaces: true }),
  'on db3, put a new `vrrp_script` with `script "/usr/bin/curl -sf http://192.0.2.13:8008/primary"` and `weight 0` above the instance, list it in `track_script` in place of chk, and reload keepalived':
    track('/usr/bin/curl -sf http://192.0.2.13:8008/primary', { files: /^k3/, replaces: true }),
  'on db3, put a new `vrrp_script` with `script "/usr/bin/curl -sfk https://192.0.2.13:8008/primary"` and `weight 0` above the instance, list it in `track_script` in place of chk, and reload keepalived':
    track('/usr/bin/curl -sfk https://192.0.2.13:8008/primary', { files: /^k3/, replaces: true }),
  'on each host, put a new `vrrp_script` with `script "/usr/bin/pgrep -x haproxy"` and `weight 0` above the instance, list it in `track_script`, and reload keepalived':
    track(HAPROXY),
  'change each weight of chk to `weight 0` on all hosts, and reload keepalived': edit(['k', /weight .*/g, 'weight 0']),
  'put the block of that check above the instance, with the name chk, and reload keepalived': defineAbove('chk'),
  'put the block of that check above the instance, with the name chk_haproxy, and reload keepalived':
    defineAbove('chk_haproxy'),
  'remove `vrrp_strict`, `strict_mode` and `no_accept` on all hosts, give them the same `authentication`, and reload keepalived':
    NOT_STRICT,
  'remove `vrrp_strict`, `strict_mode` and `no_accept` on all hosts, give them the same `authentication`, and restart keepalived':
    NOT_STRICT,
  'give all hosts the same `virtual_router_id`, which no other cluster on the network has, and restart keepalived':
    SAME_ID,
  'give all hosts the same `virtual_router_id`, and reload keepalived': SAME_ID,
  'give all hosts the same `auth_pass`, and reload keepalived': edit(SAME_PASSWORD),
  'give all hosts the same `advert_int`, and reload keepalived': edit(['k', /advert_int .*/, 'advert_int 2']),
  'give all hosts the same `version` in the instance, and reload keepalived': edit(drop('version 3'), [
    'k',
    'state BACKUP',
    '$&\n  version 3',
  ]),
  'give all hosts the `virtual_ipaddress` that the applications use, and reload keepalived': edit([
    'k',
    /[\d.]+\/24/,
    '192.0.2.100/24',
  ]),
  'list all other hosts in `unicast_peer` of each host, and reload keepalived': edit(PEERS),
  'give each host its own address as `unicast_src_ip`, and all others as `unicast_peer`, and restart keepalived': edit(
    perHost('k', /src_ip .*/, (n) => `src_ip 192.0.2.3${n}`),
    PEERS,
  ),

  'set `trigger-key: /service/shop/leader` on each node, and restart vip-manager': setIn('vip'),
  'set `trigger-key: /service/shop/leader` where that is missing, and start vip-manager': setIn('vip'),
  'set `netmask: <your netmask>` where that is missing, and start vip-manager': setIn('vip'),
  'set `trigger-value` on each node to the `name` of its own Patroni, and restart vip-manager': edit(
    perHost('vip', /value: .*/, (n) => `value: db${n}`),
  ),
  'give all nodes the `ip` that the applications use, and restart vip-manager': edit([
    'vip',
    /ip: .*/,
    'ip: 192.0.2.100',
  ]),
  'list the client URL of every member under `dcs-endpoints`, and restart vip-manager': (files) =>
    setIn('vip')(files, {
      'dcs-endpoints': /hosts: (.*)/.exec(files.texts['db1.yml'] ?? '')?.[1]?.replaceAll('192', 'http://192') ?? '',
    }),
  "begin each endpoint with `https://`, copy Patroni's `cacert`, `cert` and `key` to `etcd-ca-file`, `etcd-cert-file` and `etcd-key-file`, and restart vip-manager":
    edit(['vip', /http:/g, 'https:']),
  'rename `key` to `trigger-key` and `nodename` to `trigger-value`, and restart vip-manager': RENAME,
  'install vip-manager 5.0 or later': install({ 'vip-manager': '5.0.0' }),
  'set `dcs-type: patroni`, `trigger-key: /leader` and `trigger-value: 200` for each vip-manager': setIn('vip'),
  'set `dcs-type: patroni`, `trigger-key: /leader`, `trigger-value: 200` and `etcd-ca-file: <CA of the REST API>` for each vip-manager':
    setIn('vip'),
  'set `dcs-type: patroni`, `trigger-key: /leader`, `trigger-value: 200`, `etcd-ca-file: <CA of the REST API>`, `etcd-cert-file: <client certificate for the REST API>` and `etcd-key-file: <its key>` for each vip-manager':
    setIn('vip'),
  'set `dcs-endpoints: http://127.0.0.1:8008` on each host': setIn('vip'),
  'set `dcs-endpoints: http://127.0.0.1:8010` on db1 and db2': setIn('vip'),
  'set `dcs-endpoints: http://192.0.2.13:8010` on db3': setIn('vip3'),
  'set `dcs-endpoints: https://192.0.2.11:8008` on db1': setIn('vip1'),
  'set `dcs-endpoints: https://192.0.2.12:8008` on db2': setIn('vip2'),
  'set `dcs-endpoints: https://192.0.2.13:8008` on db3': setIn('vip3'),
  'then restart vip-manager, on the leader last': edit(),

  "set `net.ipv4.ip_nonlocal_bind = 1` on HAProxy's hosts, now and in sysctl.conf, add `bind 192.0.2.100:5000` to that section, and reload HAProxy":
    edit(['h', /bind .*/, '$&\n  bind 192.0.2.100:5000']),
  'give the section for reads a port of its own, reload HAProxy, and send the readers there': edit([
    'h2',
    '5000',
    '5002',
  ]),
  'give each node that belongs on the port for writes (5000) one enabled server at the port of its PostgreSQL or PgBouncer, with a check at its own REST API, remove all other servers there, and reload HAProxy':
    edit(['h', /6432/g, '6543']),

  "give each PgBouncer an entry with only the `host` and `port` at which its own node's PostgreSQL listens, and reload it":
    edit(setEntry('host=127.0.0.1 port=5432')),
  "give PgBouncer's entry only HAProxy's hosts as `host`, with HAProxy's `port` for writes, and reload PgBouncer": edit(
    setEntry('host=192.0.2.30 port=5000'),
  ),
  "give PgBouncer's entry only the virtual IP as `host`, with HAProxy's `port` for writes, and reload PgBouncer": edit(
    setEntry('host=192.0.2.100 port=5000'),
  ),
  "set up an HAProxy that checks /primary on all nodes, give PgBouncer's entry only its `host` and `port`, and reload PgBouncer":
    edit(['h.cfg', '', WAYS.haproxy['h.cfg']], setEntry('host=192.0.2.30 port=5000')),
  'set `listen_addr = *`, and restart PgBouncer': edit(drop('listen_addr'), ['p', /$/, 'listen_addr = *\n']),
  'give PgBouncer a free `listen_port`, start it, and send its clients there': edit([
    'p',
    /listen_port.*/,
    'listen_port = 7000',
  ]),
  'write that line as `name = value`, or remove it, and start PgBouncer': edit([
    'p',
    'auth_type md5',
    'auth_type = md5',
  ]),
  'set `host` of that entry to one of `unix_socket_directories`, admit the applications by a `local` line with a password at the top of pg_hba, and reload both programs':
    edit(['p', /host=\S+/, 'host=/run'], admit('local shop app md5')),

  'copy the lines for applications from db1 and db2 to postgresql.pg_hba on db3, above any line that refuses them, and reload':
    copyHba('db3'),
  'copy the lines for applications from db1 and db3 to postgresql.pg_hba on db2, above any line that refuses them, and reload':
    copyHba('db2'),
  'admit the applications from the loopback by a `host` line with a password, at the top of postgresql.pg_hba on each node that can become the leader, and reload':
    edit(admit('host shop app 127.0.0.1/32 md5')),
  'admit the applications from the socket by a `local` line with a password, at the top of postgresql.pg_hba on each node that can become the leader, and reload':
    edit(admit('local shop app md5')),
  'admit the applications from each host of the proxy by a `host` line with a password, at the top of postgresql.pg_hba on each node that can become the leader, and reload':
    edit(...[1, 2, 3].map((n) => admit(`host shop app 192.0.2.1${n}/32 md5`))),
};
