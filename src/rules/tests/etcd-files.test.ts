import { assert, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { parseEtcdFile, renderEtcdFile, type EtcdSetting } from '../../cluster/topology/programs/etcd/file.js';
import { readCompose } from '../../cluster/topology/compose-services.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { seededRandom } from '../../core/random.js';
import { withSources } from '../../deployment/sources/testing/import-texts.js';
import { threeNodes, type Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { renderStack } from '../../deployment/sources/write-stack.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { expectFixed, type Step, type Steps } from '../testing/make-fix.js';

const LIST = [1, 2, 3].map((n) => `e${n}=http://192.0.2.2${n}:2380`).join(',');

const yaml = (n: number): string => `name: e${n}
listen-peer-urls: http://192.0.2.2${n}:2380
initial-advertise-peer-urls: http://192.0.2.2${n}:2380
listen-client-urls: http://192.0.2.2${n}:2379,http://127.0.0.1:2379
advertise-client-urls: http://192.0.2.2${n}:2379
initial-cluster: ${LIST}
initial-cluster-token: CANARY
data-dir: /srv/CANARY
`;

/** In the members whose names begin with `file`, a line after the others. */
const add = (file: string, line: string): Replacement => [file, /$/, `${line}\n`];
const AS_VARIABLES: Replacement[] = [['etcd', /^([\w-]+): /gm, 'ETCD_$1=']];
const AS_UNIT: Replacement[] = [
  ['etcd', /^([\w-]+): (.*)/gm, '  --$1 $2 \\'],
  ['etcd', /^/, '[Service]\nExecStart=/usr/bin/etcd \\\n'],
];
const only = (...kept: number[]): Replacement[] =>
  [1, 2, 3].filter((n) => !kept.includes(n)).map((n) => [`etcd${n}`, /.*/s, '']);
const COMMENT = add('etcd', 'initial-cluster-state: "new" # at first');
const API_2: Replacement = ['db', 'etcd3:', 'etcd:'];
const BESIDE: Replacement = ['', /192\.0\.2\.2/g, '192.0.2.1'];
const ONE_ADDRESS: Replacement = ['etcd', /(advertise-client-urls: ).*/, '$1http://192.0.2.21:2379'];
const TLS: Replacement[] = [
  ['etcd', /http:(?=[^,\n]*2379)/g, 'https:'],
  add('etcd', 'client-transport-security:\n  cert-file: /CANARY\n  key-file: /CANARY\n  trusted-ca-file: /CANARY'),
];
const client = (lines: string): Replacement => ['db', 'etcd3:', `etcd3:\n${lines}`];
const GROWN: Replacement[] = [
  ['etcd1', /,e2=.*/, ''],
  ['etcd2', /,e3=.*/, ''],
  add('etcd2', 'initial-cluster-state: existing'),
  add('etcd3', 'initial-cluster-state: existing'),
];

function read(replacements: readonly Replacement[], etcd?: string): Promise<Input> {
  const all = { ...threeNodes(), 'e.env': '', etcd1: yaml(1), etcd2: yaml(2), etcd3: yaml(3) };
  const texts = Object.entries(all).map(([name, text]): [string, string] => [
    name,
    replacements
      .reduce((before, [file, from, to]) => (name.startsWith(file) ? before.replace(from, to) : before), text)
      .replaceAll(/^ETCD_[\w-]+/gm, (variable) => variable.toUpperCase().replaceAll('-', '_')),
  ]);
  return withSources(Object.fromEntries(texts.filter(([, text]) => text !== '')), ({ patroni = [], ...others }) => {
    const named = (start: string): string[] => [patroni].flat().filter((path) => path.includes(`/${start}`));
    return readInput({ ...others, patroni: named('db'), etcd: named('etcd'), running: etcd ? { etcd } : undefined });
  });
}

/** "dcs-api! db1.yml:6", with the mark where it rules out an objective, or `?` if that rests on an assumption. */
async function warningsIn(input: Input): Promise<string[]> {
  const warnings = await warningsOf(input, {});
  return warnings
    .filter(({ about }) => about.includes('dcs'))
    .map(
      ({ about, rulesOut, restsOn, cause }) =>
        `${about}${restsOn ? '?' : rulesOut ? '!' : ''} ${(cause && placeOf(input, cause))?.split('/').at(-1)}`,
    );
}

const notesOf = ({ stack }: Input): string =>
  (stack.changes ?? []).map(({ was, why, affects = '' }) => `${was} ${why} ${affects}`).join('\n');

type Row = [what: string, replacements: Replacement[], expected: string, release?: string];

describe('the way from Patroni to etcd', () => {
  it.each<Row>([
    ['API 2 that is off', [API_2], 'dcs-api! db1.yml:6', '3.5.16'],
    ['API 2 on an unknown release', [API_2], 'dcs-api? db1.yml:6'],
    ['a mistake in the only given file', [add('etcd', 'pre-vote: 1'), ...only(1)], 'dcs-member-out? etcd1:9'],
    ["a file that equals another member's", [['etcd1', /.*/s, yaml(2)]], 'dcs-member-out etcd1:2'],
    ...[
      'log-outputs: stderr',
      'snapshot-count: "5"',
      'auto-compaction-retention: 1',
      'auto-compaction-retention: 1d',
      'grpc-keepalive-timeout: 20s',
      'cors: []',
      'wal-dir: 7',
    ].map((line): Row => [line, [add('etcd2', line)], 'dcs-member-out etcd2:9']),
    [
      'a comment that systemd keeps',
      [COMMENT, ...AS_VARIABLES, ['etcd', /^/, '[Member]\n']],
      'dcs-member-out! etcd1:10',
    ],
    ['API 2 on etcd 3.6', [API_2, add('etcd', 'enable-v2: true')], 'dcs-api! db1.yml:6', '3.6.1'],
    ['API 2 on etcd 3.6 without its files', [API_2, ...only()], 'dcs-api! db1.yml:6', '3.6.1'],
    ['a gateway that is off', [add('etcd', 'enable-grpc-gateway: false')], 'dcs-api! etcd1:9'],
    ['the YAML file of etcd 3.4', [], 'dcs-api! etcd1:1', '3.4.23'],
    [
      'members that list only themselves',
      [['etcd', /^(name: (e\d).*\ninitial-cluster: ).*?(\2=[^,\n]*)[^\n]*/s, '$1$3']],
      'split-dcs! etcd1:6',
    ],
    ['one member that lists only itself', [['etcd3', /e1=.*,/, '']], 'split-dcs! etcd3:6'],
    [
      'a misspelled list',
      [['etcd', 'initial-cluster:', 'initial_cluster:']],
      'split-dcs! etcd1:6,dcs-ignored-setting etcd1:6',
    ],
    ['force-new-cluster', [add('etcd2', 'force-new-cluster: true')], 'dcs-force-new-cluster etcd2:9'],
    ['another token', [['etcd3', 'token: CANARY', 'token: other']], 'dcs-member-out etcd3:7'],
    ['a name that is not in the list', [['etcd2', 'name: e2', 'name: e9']], 'dcs-member-out etcd2:1'],
    [
      "another member's address",
      [['etcd2', 'client-urls: http://192.0.2.22', 'client-urls: http://192.0.2.21']],
      'dcs-member-out etcd2:4',
    ],
    ['a typo in all lists', [['etcd', 'e3=http://192.0.2.23', 'e3=http://192.0.2.32']], 'dcs-member-out etcd3:3'],
    [
      'a name to listen at',
      [['etcd', /listen-peer-urls: .*/, 'listen-peer-urls: http://e.CANARY:2380']],
      'dcs-member-out! etcd1:2',
    ],
    [
      'peers on the loopback',
      [['etcd', /listen-peer-urls: .*/, 'listen-peer-urls: http://localhost:2380']],
      'dcs-member-out! etcd1:2',
    ],
    ['clients on the loopback', [['etcd', /http:[^,\n]*2379,/, '']], 'dcs-address! etcd1:4'],
    [
      'an advertised loopback',
      [['etcd', /(advertise-client-urls: ).*/, '$1http://localhost:2379']],
      'dcs-address! etcd1:5',
    ],
    ['one advertised address', [ONE_ADDRESS], 'dcs-same-address! etcd2:5'],
    ['one advertised address, on the host of a node', [ONE_ADDRESS, BESIDE], 'dcs-same-address! etcd2:5'],
    ['another port than Patroni has', [['etcd', /2379/g, '2479']], 'dcs-address! db1.yml:7'],
    ['https for a Patroni with http', TLS, 'dcs-address! etcd1:4'],
    ['no client certificate', [...TLS, client('  protocol: https')], 'dcs-address! etcd1:12'],
    [
      'a certificate outside its section',
      [...TLS.slice(0, 1), add('etcd', 'cert-file: /CANARY')],
      'dcs-member-out! etcd1:4,dcs-ignored-setting etcd1:9',
    ],
    ['a misspelled variable', [add('etcd', 'electon-timeout: 5000'), ...AS_VARIABLES], 'dcs-ignored-setting etcd1:9'],
    ['a misspelled flag', [add('etcd2', 'electon-timeout: 5000'), ...AS_UNIT], 'dcs-member-out etcd2:11'],
    ['a switch with its value after a space', [add('etcd', 'enable-v2: true'), ...AS_UNIT], 'dcs-member-out! etcd1:11'],
    ['two members', [['', /,(e3=http:..)?192.0.2.23:\d+/, ''], ...only(1, 2)], 'small-dcs etcd1:6'],
    ['two members on nodes', [['', /,(e3=http:..)?192.0.2.23:\d+/, ''], BESIDE, ...only(1, 2)], 'small-dcs! etcd1:6'],
  ])('breaks at %s', async (_what, replacements, expected, release) => {
    const input = await read(replacements, release);
    expect((await warningsIn(input)).join()).toBe(expected);
    expect(JSON.stringify(input.stack)).not.toMatch(/canary|192\.0\.2/i);
  });

  it.each<Row>([
    ['YAML', [], ''],
    ['variables', AS_VARIABLES, ''],
    ['the variables of etcd 3.4', AS_VARIABLES, 'the defaults of your release', '3.4.23'],
    ['flags', AS_UNIT, ''],
    ['a comment for an unknown reader', [COMMENT, ...AS_VARIABLES], 'part of the value dcs'],
    ["values of Go's YAML", [add('etcd', 'pre-vote: y\nsnapshot-count: 1e4\nlog-outputs: [stderr]\nwal-dir:')], ''],
    [
      'a template for all members',
      [['etcd', /192.0.2.2(\d)/g, '{{ ip$1 }}'], ['etcd', /name: .*/, 'name: {{ n }}'], ...only(1)],
      'working addresses of its own dcs',
    ],
    ['a name that systemd fills in', [['etcd', /name: .*/, 'name: %H'], ...AS_UNIT], ''],
    ['one file for all', only(2), 'like the first, for 2 of 3 members'],
    ['API 2 that is on', [API_2, add('etcd', 'enable-v2: true')], ''],
    ['API 2 on etcd 3.3', [API_2], '', '3.3.27'],
    ['API 2 without files', [API_2, ...only()], "etcd's v2 API assumed: it is on"],
    ['client certificates', [...TLS, client('  protocol: https\n  cert: /CANARY')], ''],
    ['keys of a guide that etcd does not have', [add('etcd', 'read-timeout: 20s\npassword: 1234\nnote: CANARY')], ''],
    ['a flag of a later release', [add('etcd', 'log-format: json'), ...AS_UNIT], 'etcd 3.5, which lacks it'],
    ['members that were added one by one', GROWN, 'starts them together as a new one'],
    ["a later member with the first one's name", [...GROWN, ['etcd3', 'name: e3', 'name: e1']], 'name assumed'],
    ['the first member of a cluster that has grown', [...GROWN, ...only(1)], 'joined later'],
    [
      'a replaced member',
      [
        ['etcd3', /e3/g, 'e4'],
        ['etcd3', /\.23/g, '.24'],
        ['db', '.23', '.24'],
        add('etcd3', 'initial-cluster-state: existing'),
      ],
      'as a new one',
    ],
    [
      'two members, and a third in Patroni',
      [['etcd', /,e3=.*/, ''], ...only(1, 2)],
      "assumed: 3, though etcd's files name 2",
    ],
    ['discovery', [['etcd', /initial-cluster: .*/, 'discovery-srv: CANARY.example']], 'discovery-srv assumed'],
    ['lines of the first start that were removed', [['etcd', /initial-.*\n/g, '']], 'as a new one'],
    ['a network for the peers', [['etcd', /192\.0\.2\.2(?=\d:2380)/g, '10.0.0.'], ...only(1)], ''],
    ['names for the peers', [['etcd', /(=|advertise-peer-urls: )http:..192\.0\.2\.2(\d)/g, '$1http://CANARY$2']], ''],
    ['other ports everywhere', [['', /:23(79|80)/g, ':24$1']], ''],
    [
      'a member on each node, at localhost',
      [
        BESIDE,
        ['db', /hosts: .*/, 'host: localhost:2379'],
        ['etcd', /(advertise-client-urls: ).*/, '$1http://localhost:2379'],
      ],
      '',
    ],
    ['a placeholder with its value', [add('etcd', 'election-timeout: ${T}'), add('e.env', 'T=2000')], ''],
    ['a placeholder without one', [['etcd', /192.0.2.2\d:2379/g, '${IP}:2379']], 'working addresses of its own dcs'],
    [
      'a unit with a part of the flags',
      [['etcd', /^(listen|advertise|initial-adv).*\n/gm, ''], ...AS_UNIT, ...only(1)],
      'has addresses that work',
    ],
    [
      'a unit that names another file',
      [['etcd', /.*/s, '[Service]\nExecStart=/bin/etcd --config-file /e']],
      'was not given dcs',
    ],
    [
      'Raft',
      [['db', /etcd3:\n.*/, 'raft: { self_addr: "a:1", partner_addrs: ["b:1", "c:1"] }'], ...only()],
      'Raft dcs',
    ],
  ])('is whole with %s', async (_what, replacements, said, release) => {
    const input = await read(replacements, release);
    expect(await warningsIn(input)).toEqual([]);
    expect(notesOf(input)).toContain(said);
    expect(JSON.stringify([input.stack.programs, input.stack.layout])).not.toMatch(/canary|192\.0\.2|1234/i);
  });

  it("has no lease below etcd's floor, which API 2 lacks", async () => {
    const slow = add('etcd', 'heartbeat-interval: 5000\nelection-timeout: 50000\nenable-v2: true');
    const ruledOut = async (...more: Replacement[]): Promise<unknown> =>
      (await warningsOf(await read([slow, ...more]), { rtoMs: 60_000 })).find(({ about }) => about === 'slow-failover')
        ?.rulesOut;
    expect(await ruledOut()).toBe('rto');
    expect(await ruledOut(API_2)).toBeUndefined();
  });

  it('names the line of a stack file', async () => {
    const { imported } = await read([add('etcd2', 'force-new-cluster: true')]);
    assert(imported);
    const text = renderStack(imported, 'import');
    const line = text.split('\n').findIndex((one) => one.includes('force-new-cluster')) + 1;
    const input = await withSources({ stack: text }, ({ patroni = [] }) => readInput({ stack: [patroni].flat()[0] }));
    expect(await warningsIn(input)).toEqual([`dcs-force-new-cluster stack:${line}`]);
  });

  it('gives no hint at etcd for Consul', async () => {
    expect(notesOf(await read([['db', /etcd3:\n.*/, 'consul: { host: localhost }'], ...only()]))).not.toMatch(/etcd/i);
  });
});

describe('a fix of etcd by hand', () => {
  const edit =
    (...more: Replacement[]): Step<Replacement[]> =>
    (earlier) => [...earlier, ...more];
  const set = (file: string, flag: string, value: string): Replacement => [
    file,
    new RegExp(`^${flag}: .*`, 'm'),
    `${flag}: ${value}`,
  ];
  const each = (flag: string, value: string): Replacement[] =>
    [1, 2, 3].map((n) => set(`etcd${n}`, flag, value.replace('OWN', `192.0.2.2${n}`)));

  it.for<[rule: string, planted: Replacement[], steps: Steps<Replacement[]>, release?: string]>([
    [
      'dcs-api',
      [API_2],
      {
        'set `enable-grpc-gateway: true` for etcd, and restart one member at a time': (earlier, sets) => [
          ...earlier,
          add('etcd', stringify(sets)),
        ],
        'rename the section `etcd` to `etcd3` on all nodes, and restart all Patronis together in a paused cluster':
          edit(['db', 'etcd:', 'etcd3:']),
      },
      '3.4.23',
    ],
    [
      'split-dcs',
      [['etcd', /^(name: (e\d).*\ninitial-cluster: ).*?(\2=[^,\n]*)[^\n]*/s, '$1$3']],
      {
        'keep the etcd that has the leader key; one at a time, stop each member outside its cluster, move its data directory aside, run `etcdctl member add`, and start it with the settings that this prints':
          edit(set('etcd2', 'initial-cluster', LIST), set('etcd3', 'initial-cluster', LIST), ...GROWN),
      },
    ],
    [
      'etcd-never-compacts',
      [],
      {
        "set etcd's `auto-compaction-mode` to `periodic` and its `auto-compaction-retention` to `1h`, and restart one member at a time":
          edit(add('etcd', 'auto-compaction-mode: periodic\nauto-compaction-retention: 1h')),
      },
    ],
    [
      'dcs-force-new-cluster',
      [add('etcd2', 'force-new-cluster: true')],
      { 'remove `force-new-cluster`': edit(['etcd', /force-.*/, '']) },
    ],
    [
      'dcs-member-out',
      [['etcd', 'e3=http://192.0.2.23', 'e3=http://192.0.2.32']],
      {
        'correct that setting in each file that has it, and start etcd on 192.0.2.23; restart no member that runs':
          edit(['etcd', '.32', '.23']),
      },
    ],
    [
      'dcs-member-out',
      [set('etcd3', 'initial-cluster-token', 'other')],
      {
        'on 192.0.2.23, give etcd the `initial-cluster` and token of its peers, and its advertised URL in `listen-peer-urls`; restart it only there, with a new data directory if it has never joined':
          edit(set('etcd3', 'initial-cluster-token', 'CANARY')),
      },
    ],
    [
      'dcs-address',
      [['etcd', /192[\d.]+:2379/g, 'localhost:2379']],
      {
        'add the URLs at which Patroni asks a member to its `listen-client-urls`, put only the one with its own address in `advertise-client-urls`, and restart one member at a time':
          edit(
            ...each('listen-client-urls', 'http://127.0.0.1:2379,http://OWN:2379'),
            ...each('advertise-client-urls', 'http://OWN:2379'),
          ),
      },
    ],
    [
      'dcs-address',
      TLS,
      {
        'give each Patroni the `protocol` at which all members of etcd listen, for https with `cacert`, `cert` and `key`, and restart it in a paused cluster':
          edit(client('  protocol: https\n  cacert: /a\n  cert: /b\n  key: /c')),
      },
    ],
    [
      'dcs-same-address',
      [ONE_ADDRESS],
      {
        "put each member's own address in its `advertise-client-urls` (ETCD_ADVERTISE_CLIENT_URLS), and restart one member at a time":
          edit(...each('advertise-client-urls', 'http://OWN:2379')),
      },
    ],
    [
      'dcs-ignored-setting',
      [add('etcd', 'electon-timeout: 2000')],
      {
        'correct the setting or remove it, and restart one member of etcd at a time': edit([
          'etcd',
          'electon',
          'election',
        ]),
      },
    ],
  ])('ends %s (%#)', ([rule, setup, steps, release]) =>
    expectFixed({
      rule,
      setup,
      steps,
      audit: async (replacements) => warningsOf(await read(replacements, release), {}),
    }),
  );
});

describe("etcd's files in the twin", () => {
  const filesOf = ({ stack }: Input): unknown =>
    stack.programs?.filter(({ program }) => program === 'etcd').map(({ file }) => file);

  it('keep each line in its way, with stand-ins', async () => {
    const input = await read([add('etcd', 'snapshot-cuont: 5'), ...AS_VARIABLES, ...only(1)]);
    expect(filesOf(input)).toContain(`ETCD_NAME=member3
ETCD_LISTEN_PEER_URLS=http://dcs3.twin:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://dcs3.twin:2380
ETCD_LISTEN_CLIENT_URLS=http://dcs3.twin:2379,http://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://dcs3.twin:2379
ETCD_INITIAL_CLUSTER=member1=http://dcs1.twin:2380,member2=http://dcs2.twin:2380,member3=http://dcs3.twin:2380
ETCD_INITIAL_CLUSTER_TOKEN=token1
ETCD_DATA_DIR=/var/lib/etcd/data
ETCD_SNAPSHOT_CUONT=5
`);
  });

  it('are the same with a unit that only starts etcd, and from an env file', async () => {
    const unit = '[Service]\nEnvironmentFile=/e\nExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /bin/etcd $DAEMON_ARGS"';
    const alone = filesOf(await read([...AS_VARIABLES, ...only(1)]));
    expect(filesOf(await read([...AS_VARIABLES, ...only(1), ['etcd2', '', unit]]))).toEqual(alone);
    expect(filesOf(await read([...only(), ['e.env', '', yaml(1).replaceAll(/^([\w-]+): /gm, 'ETCD_$1=')]]))).toEqual(
      alone,
    );
  });

  it('run no text of a stack file, and set no variable but those of etcd', async () => {
    const file = 'ETCD_LISTEN_PEER_URLS=$(id)${HOME}\nBASH_ENV=/x\n';
    const { topology } = await resolveStack({
      topology: 'haproxy',
      profile: 'fast',
      programs: [{ program: 'etcd', host: 'dcs1', file }],
    });
    const words = readCompose(topology.composeFile).services['etcd1']?.['entrypoint'] as string[];
    expect(words).toContain('ETCD_LISTEN_PEER_URLS=$$(id)$${HOME}');
    expect(words.slice(-2)).toEqual(['etcd', 'BASH_ENV=/x']);
  });

  it('are read as they were written', () => {
    const random = seededRandom(86);
    const text = (): string =>
      Array.from({ length: 1 + random() * 8 }, () => 'a1 =:#"\'$-,\\{'[Math.floor(random() * 13)]).join('');
    for (let round = 0; round < 300; round += 1) {
      const way = (['yaml', 'variable', 'flag'] as const)[round % 3] ?? 'yaml';
      const settings = [1, 2, 3].map((line): EtcdSetting => ({ way, name: `ETCD_${line}`, value: text(), line }));
      expect(
        parseEtcdFile(
          '',
          renderEtcdFile(settings)
            .map(([line]) => line)
            .join('\n'),
        ),
      ).toEqual(settings);
    }
  });
});
