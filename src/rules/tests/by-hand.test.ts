import { describe, it } from 'vitest';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import type { HostProgram } from '../../targets/inspect/survey.js';
import type { MemberState } from '../cluster-state.js';
import type { Edit } from '../../cluster/source/edit.js';
import type { Warning } from '../rule.js';
import { cluster, member } from '../testing/cluster.js';
import { warningsOf as watchWarnings } from '../../audit/watch/warnings.js';
import { warningsOf } from '../weigh/configuration.js';
import { CASES } from '../testing/cases.js';
import { program, sampleHosts, type HostsVariation } from '../testing/hosts.js';
import {
  auditFiles,
  edit,
  expectFixed,
  install,
  setIn,
  type Step,
  type Steps,
  type UserFiles,
} from '../testing/make-fix.js';
import { above, all, drop, OBJECTIVES, replace, sampleText, type Change, type Variation } from '../testing/sample.js';
import { replaceIn, WAYS } from '../testing/ways.js';

/** The fixes by hand for the way of a write, for etcd and for pods are made beside their own tables of mistakes. */

type Row<Setup> = [rule: string, setup: Setup, steps: Steps<Setup>, hasSecondRound?: true];

function vary({ change = all(), env = '', objectives = OBJECTIVES }: Variation, patroni?: string): UserFiles {
  const texts = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg'].map(
    (name) => [name, change(sampleText(name), name)] as const,
  );
  return {
    texts: { ...Object.fromEntries(texts), ...(env && { 'e.env': env }) },
    objectives,
    options: patroni ? { running: { patroni } } : {},
  };
}

const plant = (...changes: Change[]): UserFiles => vary({ change: all(...changes) });
const rest = (line: string, ...files: string[]): Change => above('listen: .*8008', line, ...files);
const dynamic = (line: string): Change => above('ttl:', line);
const parameter = (line: string): Change => above('wal_log_hints:', line);
const tag = (node: number, line: string): Change => above('nosync:', line, `db${node}.yml`);
const turnOn = (name: string): Change => replace(`${name}: false`, `${name}: true`, 'db3.yml');
const restore = (command: string): Change => above('use_pg_rewind', `recovery_conf: { restore_command: "${command}" }`);
const listMembers = (count: number): Change =>
  replace(
    /hosts?: .*/g,
    `hosts: ${Array.from({ length: count }, (_one, index) => `192.0.2.2${index + 1}:2379`).join()}`,
  );
const setTimers = (ttl: number, loop: number, retry: number): Change =>
  replace(/ttl: .*\n.*\n.*/g, `ttl: ${ttl}\n    loop_wait: ${loop}\n    retry_timeout: ${retry}`);
const addNode: Step<UserFiles> = edit(
  ['db4.yml', '', sampleText('db1.yml').replace('db1', 'db4').replaceAll('11:', '14:')],
  above('- local', '- host replication repl 192.0.2.14/32 scram-sha-256'),
  above('server db1', 'server db4 192.0.2.14:5432 check port 8008'),
);

const ASYNCHRONOUS = drop('synchronous_mode');
const TLS = rest('certfile: /node.crt');
const CHECK_TLS = replace('default-server', '$& check-ssl verify none');
const CTL = above('watchdog:', 'ctl: { certfile: /c.crt, keyfile: /c.key }');
const LOGICAL = parameter('wal_level: logical');
const LISTED = dynamic('slots: { cdc: { type: logical, database: shop, plugin: pgoutput } }');
const IGNORED = dynamic('ignore_slots: [{ name: cdc, type: logical }]');
const SYNCED = all(LOGICAL, parameter('sync_replication_slots: on'), parameter('hot_standby_feedback: on'));
const NO_SLOTS = CASES['no-slots'].change;
const NO_ADDRESS = all(replace(/192[\d.]+:(?=8008|5432)/g, '127.0.0.1:', 'db3.yml'), drop('server db3'));
const OTHER_REST_PORT = replace(':8008', ':8009', 'db3.yml');

const LIST_SLOT: Steps<UserFiles> = {
  'list each logical slot below `slots`, with its exact name, `database` and `plugin`': edit(LISTED),
};
const LIST_MEMBERS: Steps<UserFiles> = {
  'list the client address of every member under `hosts`, in place of any `host` or `url`, with their scheme as `protocol`, and restart each Patroni in a paused cluster':
    edit(listMembers(3), above('hosts', 'protocol: http')),
};
const UNTAG: Steps<UserFiles> = {
  'remove the tag `replicatefrom` from db3, and reload Patroni': edit(drop('replicatefrom', 'db3.yml')),
};
const RESET_MARGIN: Steps<UserFiles> = {
  'set `safety_margin: 5` under watchdog on each node, and restart each Patroni in a paused cluster': setIn('db'),
};

const inSites = (...sites: string[]): Change =>
  all(...sites.map((site, index) => above('scope:', `site: ${site}`, `db${index + 1}.yml`)));
const place =
  (site: Record<string, string[]>): Step<UserFiles> =>
  (files) => ({ ...files, options: { ...files.options, site } });
const NOT_STRICT = drop('synchronous_mode_strict');

function addUnit(lines: string): UserFiles {
  const files = plant(ASYNCHRONOUS, replace('mode: required', "mode: 'off'"));
  const service = '[Service]\nExecStart=/usr/bin/patroni /etc/patroni.yml\nKillMode=process\nRestart=on-failure\n';
  return { ...files, texts: { ...files.texts, 'db.service': `${service}${lines}\n` } };
}

const OF_FILES: Row<UserFiles>[] = [
  [
    'unit-no-restart',
    addUnit('RestartPreventExitStatus=1 SIGKILL'),
    { "remove SIGKILL from the exit statuses in Patroni's unit, and reload systemd": edit(replace(' SIGKILL', '')) },
  ],
  [
    'unit-no-restart',
    addUnit('ExecStartPre=/bin/sleep 45'),
    { "remove the sleep from Patroni's unit, and reload systemd": edit(drop('ExecStartPre')) },
  ],
  [
    'unit-tied',
    addUnit('[Unit]\nRequires=etcd.service'),
    {
      "replace Requires= with Wants= in Patroni's unit on db1, db2 and db3, and reload systemd": edit(
        replace('Requires=', 'Wants='),
      ),
    },
  ],
  [
    'ignored-settings',
    vary({ change: dynamic('primary_race_backoff: 2') }, '4.1.6'),
    { 'upgrade Patroni to a release that reads the newer settings': install({ patroni: '5.0.0' }) },
  ],
  [
    'dcs-in-one-site',
    place({ a: ['192.0.2.21', '192.0.2.22'], b: ['192.0.2.23'] })(plant(inSites('a', 'b', 'c')), {}),
    {
      'spread the members of the DCS over three sites, one member at a time, so that each site has fewer than half':
        place({ a: ['192.0.2.21'], b: ['192.0.2.22'], c: ['192.0.2.23'] }),
    },
  ],
  [
    'standby-in-leaders-site',
    place({ a: ['db1', 'db2'], b: ['db3'] })(vary({ change: NOT_STRICT }, '4.1.6'), {}),
    {
      'upgrade Patroni to 5.0 or later': install({ patroni: '5.0.0' }),
      'give each node its `site`, and let a node in each other site become the synchronous standby and the leader':
        edit(inSites('a', 'a', 'b')),
    },
  ],
  [
    'proxies-in-one-site',
    place({ a: ['haproxy'] })(plant(inSites('a', 'b', 'c')), {}),
    {
      'run HAProxy in a second site too, and give the applications both addresses': (files) =>
        place({ a: ['proxy1'], b: ['proxy2'] })(edit(['haproxy-2.cfg', '', sampleText('haproxy.cfg')])(files, {}), {}),
    },
  ],
  [
    'two-clusters',
    vary(CASES['namespace-differs']),
    {
      'if db3 belongs to another cluster, leave its file out of `--config`; otherwise give it the scope, namespace and DCS of db1':
        edit(drop('namespace')),
    },
  ],
  [
    'duplicate-name',
    vary(CASES['duplicate-name']),
    { 'stop Patroni on one of the two, and start it with a name of its own': edit(['db2', 'name: db2', 'name: own']) },
  ],
  [
    'postgres-address',
    plant(replace('0.0.0.0:5432', '0.0.0.0'), CASES['duplicate-address'].change),
    {
      'set `postgresql.connect_address` of db3 to its own address and port, and reload Patroni': edit([
        'db3',
        '12:5432',
        '13:5432',
      ]),
    },
  ],
  [
    'postgres-listen',
    plant(CASES['postgres-listens-on-loopback'].change, drop('12:5432', 'db2.yml')),
    {
      "on db2, give `postgresql.listen` the host `0.0.0.0` and `connect_address` the node's own address, and restart it":
        edit(['db2', '127.0.0.1:5432', '0.0.0.0:5432\n  connect_address: 192.0.2.12:5432']),
    },
  ],
  [
    'logins-differ',
    vary(CASES['password-differs']),
    { 'write the same accounts into every file, and reload Patroni': edit(replace('-replication', '-other')) },
  ],
  [
    'rest-logins-differ',
    vary(CASES['rest-password-differs']),
    {
      'write the same restapi.authentication into every file, and send each Patroni a SIGHUP': edit(
        replace('-api', '-other'),
      ),
    },
  ],
  [
    'failsafe-refused',
    plant(NO_ADDRESS, rest('allowlist: [192.0.2.11, 192.0.2.12]', 'db1.yml')),
    { 'add db3 to `restapi.allowlist` of db1, and send its Patroni a SIGHUP': edit(['db1', '12]', '12, db3]']) },
  ],
  [
    'hba-invalid',
    vary(CASES['hba-invalid']),
    {
      'in postgresql.pg_hba, correct each line that has an error in `pg_hba_file_rules`, and reload before any restart':
        edit(['db2', '2.0 scram', '2.0 255.255.255.0 scram']),
    },
  ],
  [
    'hba-replication',
    plant(
      drop('pg_hba|- local|- host'),
      above('initdb', 'pg_hba:\n    - host all all all md5\n    - host replication all 192.0.2.12/31 md5'),
    ),
    {
      'put `host replication repl 192.0.2.11/32 md5` at the top of both pg_hba.conf and bootstrap.pg_hba on db1, db2 and db3, and reload':
        edit(above('- host all', '- host replication repl 192.0.2.11/32 md5')),
    },
  ],
  [
    'no-successor',
    plant(CASES['strict-nostream'].change, replace('nofailover: false', 'nofailover: true', 'db1.yml')),
    {
      'add replicas until two nodes stream without a delay and can become the leader, and list them in each pg_hba and proxy':
        addNode,
    },
  ],
  [
    'nodes-on-one-host',
    vary(CASES['two-nodes-on-a-host']),
    {
      'replace all but one of them by replicas on hosts of their own, also in each pg_hba and proxy; remove an old node once its successor streams':
        (files, sets) => edit(['db3', /.*/s, ''], drop('server db3'))(addNode(files, sets), sets),
    },
  ],
  [
    'delayed-candidate',
    vary(CASES['apply-delay']),
    {
      'remove recovery_min_apply_delay from at least two nodes that can become the leader, tag the others nofailover and nosync, and reload Patroni':
        edit(drop('apply_delay', 'db1.yml', 'db2.yml'), turnOn('nofailover'), turnOn('nosync')),
    },
  ],
  [
    'replicatefrom-circle',
    plant(tag(2, 'replicatefrom: db3'), tag(3, 'replicatefrom: db2')),
    { 'remove the tag `replicatefrom` from db2 and db3, and reload Patroni': edit(drop('replicatefrom')) },
  ],
  [
    'replicatefrom-no-successor',
    plant(tag(3, 'replicatefrom: db2'), replace('nofailover: false', 'nofailover: true', 'db2.yml')),
    UNTAG,
  ],
  ['replicatefrom-one-standby', plant(tag(3, 'replicatefrom: db2')), UNTAG],
  ['replicatefrom-itself', plant(tag(3, 'replicatefrom: db3')), UNTAG],
  ['replicatefrom-no-member', plant(tag(3, 'replicatefrom: db9')), UNTAG],
  [
    'nostream-without-archive',
    plant(tag(3, 'nostream: true')),
    {
      'give db3 a `restore_command` or remove the tag, and reload Patroni': edit(
        above('data_dir', 'recovery_conf: { restore_command: cp /wal/%f %p }', 'db3.yml'),
      ),
    },
  ],
  [
    'archive-on-member',
    plant(restore('scp db1:/wal/%f %p')),
    {
      'move the archive to a host or an object store outside the cluster; until then, end `restore_command` with `|| exit 1`':
        edit(replace('db1:/wal', '192.0.2.50:/wal')),
    },
  ],
  [
    'misread-value',
    plant(dynamic('maximum_lag_on_failover: much')),
    { 'write the value that you mean in a form that Patroni reads, or remove it': edit(replace('much', '2097152')) },
  ],
  [
    'ignored-settings',
    vary(CASES['misspelled-tag']),
    {
      'remove each of these, or write it where and as Patroni reads it': edit(
        drop('nofailover', 'db2.yml'),
        replace('no_failover', 'nofailover'),
      ),
    },
  ],
  [
    'bootstrap-differs',
    vary(CASES['bootstrap-differs']),
    { 'copy the output of `patronictl show-config` to bootstrap.dcs of every file': edit(setTimers(20, 2, 9)) },
  ],
  [
    'asynchronous',
    vary({ change: above('data_dir', "parameters_primary:\n    synchronous_commit: 'off'") }, '5.0.0'),
    { 'set `synchronous_commit: on` in parameters_primary': edit(replace("commit: 'off'", 'commit: on')) },
  ],
  [
    'known-bug-failsafe-not-triggered',
    vary({}, '4.0.6'),
    { 'upgrade Patroni to 4.0.9 or later': install({ patroni: '4.0.9' }) },
  ],

  [
    'check-without-tls',
    plant(rest('certfile: /a.crt', 'db3.yml')),
    {
      'give each server of db3 `check-ssl` and `ca-file`, and reload HAProxy': edit(
        replace(/server db3.*/g, '$& check-ssl ca-file /ca.pem'),
      ),
    },
  ],
  [
    'check-without-tls',
    plant(TLS, CTL, rest('verify_client: required')),
    {
      'give each server of db1, db2 and db3 `check-ssl` and `ca-file`, with a client certificate as `crt`, and reload HAProxy':
        edit(replace(/server db.*/g, '$& check-ssl ca-file /ca.pem crt /c.pem')),
    },
  ],
  [
    'check-with-tls',
    plant(CHECK_TLS),
    {
      'take `check-ssl` and `ssl` off the checks of db1, db2 and db3 only, and reload HAProxy': edit(
        replace(' check-ssl', ''),
      ),
    },
  ],
  [
    'member-without-certificate',
    plant(TLS, CHECK_TLS, rest('verify_client: optional')),
    { 'set `ctl.certfile` and `ctl.keyfile` on db1, db2 and db3, and send Patroni a SIGHUP': edit(CTL) },
  ],
  [
    'write-servers',
    plant(OTHER_REST_PORT, CASES['haproxy-checks-postgres'].change),
    {
      "give each server `check port` with the port of its node's REST API, and reload HAProxy": edit(
        replace(/server db[12].*/g, '$& port 8008'),
        replace(/server db3.*/g, '$& port 8009'),
      ),
    },
  ],
  // No file shows a proxy's unit, so this stays an assumption, and the row only holds its sentence.
  ['single-proxy', { texts: WAYS.managedProxies }, { 'have the service manager restart HAProxy at once': edit() }],

  ['early-watchdog', vary(CASES['watchdog-early']), RESET_MARGIN],
  [
    'early-watchdog',
    vary({
      change: all(ASYNCHRONOUS, setTimers(30, 10, 10), above('mode: required', 'safety_margin: -1')),
      objectives: {},
    }),
    RESET_MARGIN,
  ],
  [
    'late-watchdog',
    vary({ change: all(CASES['watchdog-late'].change, setTimers(30, 10, 10)), objectives: {} }),
    { 'set `safety_margin: 5` under watchdog on each node, and reload Patroni': setIn('db') },
  ],
  [
    'socket-in-data-dir',
    plant(CASES['socket-in-data-dir'].change, above('data_dir', 'use_unix_socket: true\n  use_unix_socket_repl: true')),
    {
      "stop one replica at a time, and start it with `unix_socket_directories: /run/postgresql` and `local` lines in pg_hba for Patroni's accounts, with a password and at the top; switch over for the last":
        edit(
          replace("'.'", '/run/postgresql'),
          above('- local', '- local all postgres md5\n    - local replication repl md5'),
        ),
    },
  ],

  [
    'small-dcs',
    plant(listMembers(2)),
    { "grow the DCS to 3 members, one member at a time, and list them all in each node's file": edit(listMembers(3)) },
  ],
  [
    'even-dcs',
    vary(CASES['etcd-four-members']),
    {
      "give the DCS 3 or 5 members, one member at a time, and list them all in each node's file": edit(listMembers(5)),
    },
  ],
  [
    'dcs-on-one-host',
    vary(CASES['etcd-two-on-a-host']),
    {
      "move the members of the DCS to separate hosts, one member at a time, and list them all in each node's file":
        edit(replace('21:2479', '24:2379')),
    },
  ],
  ['one-dcs-address', vary(CASES['one-etcd-listed']), LIST_MEMBERS],
  ['dcs-address', vary(CASES['etcd-peer-port']), LIST_MEMBERS],
  [
    'slow-failover',
    vary({
      change: all(setTimers(30, 10, 10), CASES['etcd-beside-postgres'].change),
      env: 'ETCD_HEARTBEAT_INTERVAL=1000\nETCD_ELECTION_TIMEOUT=5000\n',
    }),
    {
      "lower etcd's election timeout to 1 s and its heartbeat to 100 ms, and restart one member at a time": edit(
        ['e', '=1000', '=100'],
        ['e', '=5000', '=1000'],
      ),
    },
    true,
  ],
  // Loose files have none of Consul's, so the audit sees only the shorter timers that come with this step.
  [
    'slow-failover',
    vary({
      change: all(setTimers(60, 2, 20), replace(/etcd3:\n.*/g, 'consul: { host: localhost }')),
      objectives: { rtoMs: 60_000 },
    }),
    {
      "set performance.raft_multiplier to 1 on Consul's servers, one at a time": edit(),
    },
  ],
  [
    'slow-failover',
    { texts: replaceIn(WAYS.keepalived, [['k', 'interval 2', 'interval 30']]), objectives: { rtoMs: 40_000 } },
    {
      'give keepalived on all hosts `interval 1`, and reload them': edit(['k', 'interval 30', 'interval 1']),
    },
    true,
  ],
  [
    'slow-failover',
    { texts: replaceIn(WAYS.central, [['p.ini', /$/, 'server_login_retry = 40\n']]), objectives: { rtoMs: 60_000 } },
    {
      'set `server_login_retry = 1` under [pgbouncer], and reload PgBouncer': edit([
        'p.ini',
        'retry = 40',
        'retry = 1',
      ]),
    },
  ],

  ['lost-logical-slot', plant(LOGICAL, IGNORED, NO_SLOTS), LIST_SLOT],
  ['lost-logical-slot', plant(SYNCED, ASYNCHRONOUS, tag(3, 'replicatefrom: db2')), LIST_SLOT],
  [
    'lost-logical-slot',
    plant(LISTED, NO_SLOTS),
    {
      'set `wal_level: logical` under postgresql.parameters in the dynamic configuration, and restart each PostgreSQL':
        setIn('db', 'bootstrap', 'dcs'),
    },
  ],
  [
    'lost-logical-slot',
    vary({ change: all(LOGICAL, LISTED, drop('failsafe|primary_start')) }, '2.0.2'),
    { 'upgrade Patroni to 2.1 or later': install({ patroni: '2.1.0' }) },
  ],
  [
    'lost-logical-slot',
    plant(LOGICAL, LISTED, ASYNCHRONOUS, tag(3, 'nostream: true')),
    {
      'tag each nostream node, and each that replicates from one, `nofailover`, and reload Patroni': edit(
        turnOn('nofailover'),
      ),
    },
  ],
  [
    'lost-logical-slot',
    vary({ change: SYNCED }, '4.0.7'),
    { 'list each failover slot in `ignore_slots`': edit(IGNORED) },
  ],
  [
    'stalled-logical-slot',
    plant(SYNCED, parameter('synchronized_standby_slots: db2, db3')),
    {
      "set `synchronized_standby_slots` in each node's own file to the other nodes' slots, and reload Patroni": edit(
        ...['db2,db3', 'db1,db3', 'db1,db2'].map((slots, index) =>
          above('unix_socket', `synchronized_standby_slots: ${slots}`, `db${index + 1}.yml`),
        ),
      ),
    },
  ],
  [
    'unbounded-slots',
    vary(CASES['unbounded-slots']),
    {
      'set `max_slot_wal_keep_size` to what the disk of pg_wal can spare': edit(
        parameter('max_slot_wal_keep_size: 5GB'),
      ),
    },
  ],
  [
    'no-kept-wal',
    plant(NO_SLOTS, CASES['unbounded-slots'].change),
    {
      'turn `postgresql.use_slots` on, with a `max_slot_wal_keep_size` that the disk can spare': edit(
        replace('use_slots: false', 'use_slots: true'),
        parameter('max_slot_wal_keep_size: 5GB'),
      ),
    },
  ],
  [
    'no-archive-command',
    vary(CASES['archive-without-command']),
    { 'set the `archive_command` of your backup tool': edit(parameter('archive_command: pgbackrest archive-push %p')) },
  ],
];

/** The sample's hosts, with the numbers of those that run each program. */
type Hosts = HostsVariation & { runs: Partial<Record<HostProgram['name'], number[]>> };

async function auditHosts({ runs, ...variation }: Hosts, edits: readonly Edit[]): Promise<Warning[]> {
  const { hosts } = await sampleHosts({
    ...variation,
    programs: (usual, host, root) =>
      [
        ...(variation.programs?.(usual, host, root) ?? usual),
        program(root, 'keepalived', ['keepalived', '-f', `${root}/k.conf`], 0),
        program(root, 'vip-manager', ['vip-manager', `--config=${root}/vip.yml`], 0),
        program(root, 'pgbouncer', ['pgbouncer', 'p.ini'], 6432),
      ].filter(({ name }) => name === 'patroni' || name === 'postmaster' || runs[name]?.includes(Number(host.at(-1)))),
  });
  const imported = await importWithDefaults({ hosts: await readHosts(hosts, {}) });
  return warningsOf({ stack: await parseImported(imported, {}), imported, running: imported.running }, {}, edits);
}

const run =
  (runs: Hosts['runs']): Step<Hosts> =>
  (hosts) => ({ ...hosts, runs: { ...hosts.runs, ...runs } });
const fileIn = (texts: UserFiles['texts'], name: string): string => texts[name] ?? '';
const VIP_MANAGER = { 'vip.yml': fileIn(WAYS.askers, 'vip1.yml') };

const OF_HOSTS: Row<Hosts>[] = [
  [
    'program-not-enabled',
    { runs: { haproxy: [1, 2] }, disabled: ['haproxy@shop.service'] },
    { 'run `systemctl enable haproxy@shop.service` on db1 and db2': (hosts) => ({ ...hosts, disabled: [] }) },
  ],
  [
    'no-password',
    {
      runs: {},
      change: replace(/(username: postgres\n).*\n/g, '$1'),
      programs: (usual, _host, root) => usual.map((one) => ({ ...one, environment: { HOME: root } })),
    },
    {
      "write the role's password into `postgresql.authentication.superuser` on db1, db2 and db3, and reload Patroni": (
        hosts,
      ) => ({ ...hosts, change: all() }),
    },
  ],
  [
    'single-proxy',
    { runs: { haproxy: [1] } },
    {
      "run a second HAProxy on another host, behind a virtual IP or in the applications' list of hosts": run({
        haproxy: [1, 2],
      }),
    },
  ],
  [
    'virtual-ip',
    { runs: { keepalived: [1, 2] }, files: { 'k.conf': fileIn(WAYS.keepalived, 'k1.conf') } },
    {
      'run keepalived with the same instance and checks on each node that can become the leader': run({
        keepalived: [1, 2, 3],
      }),
    },
  ],
  [
    'virtual-ip',
    { runs: { 'vip-manager': [1, 2], haproxy: [1, 3] }, files: VIP_MANAGER },
    {
      'run HAProxy on each host that can take the virtual IP': run({ haproxy: [1, 2, 3] }),
      "run vip-manager on each node that can become the leader, with that node's own name and address in its file": run(
        {
          'vip-manager': [1, 2, 3],
        },
      ),
    },
  ],
  [
    'write-servers',
    {
      runs: { haproxy: [1, 2], pgbouncer: [1, 2] },
      files: { 'p.ini': WAYS.pooled['p.ini'] },
      change: replace('5432', '6432', 'haproxy.cfg'),
    },
    { 'run PgBouncer at that port on each node that can become the leader': run({ pgbouncer: [1, 2, 3] }) },
  ],
  [
    'watchdog-device',
    {
      runs: {},
      change: replace('mode: required', '$&\n  device: ROOT/device'),
      files: { 'bin/modprobe': '#!/bin/sh\nexit 1' },
    },
    {
      'give db1, db2 and db3 a watchdog device (softdog cannot be loaded there)': (hosts) => ({
        ...hosts,
        files: { ...hosts.files, device: '' },
      }),
    },
  ],
];

/** A replica and a route of a cluster that runs. */
type Watched = Partial<MemberState> & { pgbouncerHosts?: string };

function watch({ pgbouncerHosts, ...replica }: Watched): Promise<Warning[]> {
  const route = { name: null, onReplica: 0, onPrimary: 1, pgbouncerHosts: pgbouncerHosts ?? null };
  return Promise.resolve(watchWarnings(cluster([member('patroni2'), member('patroni3', replica)]), [route]));
}

const OF_WATCH: Row<Watched>[] = [
  [
    'replay-backlog',
    { isReplayPaused: true },
    { 'call pg_wal_replay_resume() on it': (one) => ({ ...one, isReplayPaused: false }) },
  ],
  [
    'replay-backlog',
    { backlogBytes: 1e9 },
    {
      'tag it nofailover and nosync, and reload its Patroni': (one) => ({
        ...one,
        tags: { nofailover: true, nosync: true },
      }),
    },
  ],
  [
    'writes-to-replicas',
    { pgbouncerHosts: 'db1,db2' },
    {
      'give PgBouncer one host: for a central one a proxy that checks /primary, and behind such a proxy its own node':
        () => ({ pgbouncerHosts: 'proxy' }),
    },
  ],
];

describe('a fix by hand, made as it is written,', () => {
  it.for(OF_FILES)('ends %s in files (%#)', ([rule, setup, steps, hasSecondRound]) =>
    expectFixed({ rule, setup, steps, hasSecondRound, audit: auditFiles }),
  );
  it.for(OF_HOSTS)('ends %s on hosts (%#)', ([rule, setup, steps]) =>
    expectFixed({ rule, setup, steps, audit: auditHosts }),
  );
  it.for(OF_WATCH)('ends %s in a watched cluster (%#)', ([rule, setup, steps]) =>
    expectFixed({ rule, setup, steps, audit: watch }),
  );
});
