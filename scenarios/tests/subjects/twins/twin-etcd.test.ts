import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readWithoutReadPort, all, replace, type Change } from '../../../../src/rules/testing/sample.js';
import { auditWithoutRules } from '../../support/without-rules.js';

const yaml = (n: number): string => `name: e${n}
data-dir: /srv/etcd
listen-peer-urls: http://192.0.2.2${n}:2380
initial-advertise-peer-urls: http://192.0.2.2${n}:2380
listen-client-urls: http://192.0.2.2${n}:2379
advertise-client-urls: http://192.0.2.2${n}:2379
initial-cluster: ${[1, 2, 3].map((one) => `e${one}=http://192.0.2.2${one}:2380`).join(',')}
initial-cluster-token: shop
`;

const withLine = (line: string) => (n: number) => `${yaml(n)}${line}\n`;

const variables = (text: string): string =>
  text.replaceAll(/^([\w-]+): /gm, (_all, key: string) => `ETCD_${key.toUpperCase().replaceAll('-', '_')}=`);

const unit = (text: string): string =>
  `[Service]\nExecStart=/usr/bin/etcd ${text.replaceAll(/^([\w-]+): (.*)\n/gm, '\\\n  --$1=$2 ')}\n`;

/** The sample cluster with a file for each member of etcd. `change` also gets those. */
function audit(name: string, etcd: (n: number) => string, drills: string, change: Change = all()) {
  const files: [string, string][] = [
    ...[1, 2, 3].map((n): [string, string] => [`--patroni db${n}.yml`, readWithoutReadPort(`db${n}.yml`)]),
    ...[1, 2, 3].map((n): [string, string] => [`--etcd etcd${n}`, etcd(n)]),
    ['--haproxy haproxy.cfg', readWithoutReadPort('haproxy.cfg')],
  ];
  const changed = files.map(([key, text]) => [key, change(text, key.replace(/.* /, ''))] as const);
  return auditWithoutRules(`etcd-${name}`, Object.fromEntries(changed.filter(([, text]) => text !== '')), [
    '--rto',
    '60s',
    '--drills',
    drills,
  ]);
}

it.each([
  [
    'gateway',
    withLine('enable-grpc-gateway: false'),
    /etcd1:9$/,
    /cannot use the DCS: .* JSON gateway of the v3 API off/,
  ],
  ['split', (n: number) => (n === 3 ? yaml(n).replace(/e1=.*,/, '') : yaml(n)), /etcd3:7$/, /has formed another DCS/],
  [
    'token',
    (n: number) => yaml(n).replace('shop', n === 3 ? 'other' : 'shop'),
    /etcd3:8$/,
    /another initial-cluster-token/,
  ],
  [
    'refused',
    (n: number) => unit(n === 2 ? withLine('electon-timeout: 2000')(n) : yaml(n)),
    /etcd2:11$/,
    /does not start: flag provided but not defined: -electon-timeout$/,
  ],
])('a twin fails for a mistake in the files of etcd, at its line: %s', async (name, etcd, line, words) => {
  const { exitCode, result } = await audit(name, etcd, 'etcd-leader-loss');
  expect(result.findings.map(({ at, harm }) => [at, harm.text])).toEqual([
    [expect.stringMatching(line), expect.stringMatching(words)],
  ]);
  expect(exitCode).toBe(1);
});

it('the sound control passes its drill', async () => {
  const { result } = await audit('sound', withLine('enable-grpc-gateway: true'), 'etcd-leader-loss');
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  expect(result.findings).toEqual([]);
});

it('a twin on API 2 fails over, with each Patroni at the loopback of its host', async () => {
  const change = all(
    replace(/etcd3:\n.*/g, 'etcd:\n  host: localhost:2379'),
    replace(/192\.0\.2\.2\d:2379/g, '127.0.0.1:2379'),
    replace('192.0.2.2', '192.0.2.1'),
  );
  const etcd = (n: number): string => unit(withLine('enable-v2: true\nenable-grpc-gateway: false')(n));
  const { result, directory } = await audit('api-2', etcd, 'leader-kill', change);
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  const history = readFileSync(join(directory, result.drills[0]?.run ?? '', 'history.ndjson'), 'utf8');
  const keys = history.split('\n').filter((line) => line.includes('"kind":"leader-key"'));
  expect(keys.map((line) => /"op":"(\w+)"/.exec(line)?.[1])).toEqual(['put', 'delete', 'put']);
});

it("a twin without files of etcd speaks Patroni's API 2 too", async () => {
  const { result, directory } = await audit('own-api-2', () => '', 'switchover', replace('etcd3:', 'etcd:'));
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  const history = readFileSync(join(directory, result.drills[0]?.run ?? '', 'history.ndjson'), 'utf8');
  expect(history).toContain('"lacksLeases":true');
});

it("a twin with Autobase's TLS passes its drill, and names a variable that etcd ignores", async () => {
  const tls = ['', 'peer-'].flatMap((side) =>
    ['cert-file: /t/s.crt', 'key-file: /t/s.key', 'trusted-ca-file: /t/ca.crt', 'client-cert-auth: true'].map(
      (line) => side + line,
    ),
  );
  const timers = ['election-timeout: 5000', 'heartbeat-interval: 1000', 'initial-election-tick-advance: false'];
  const lines = ['snapshot-cuont: 5000', ...tls, ...timers, 'tls-min-version: TLS1.2'].join('\n');
  const change = replace(
    'etcd3:\n',
    'etcd3:\n  protocol: https\n  cacert: /t/ca.crt\n  cert: /t/s.crt\n  key: /t/s.key\n',
  );
  const etcd = (n: number): string => variables(withLine(lines)(n)).replaceAll('http:', 'https:');
  const { result } = await audit('tls', etcd, 'etcd-leader-loss', change);
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  expect(result.findings.map(({ at, harm }) => [at, harm.logLine])).toEqual([
    [expect.stringMatching(/etcd1:9$/), 'unrecognized environment variable: ETCD_SNAPSHOT_CUONT=5000'],
  ]);
});
