import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openDeployedFiles } from '../../cluster/source/file-system.js';
import { withCustomHaproxy } from '../../cluster/topology/custom-haproxy.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importSource, importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { renderStack } from '../../deployment/sources/write-stack.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { combineFixes } from '../../audit/patch/combine-fixes.js';
import { editFiles } from '../../audit/patch/file-edits.js';
import { placeOf } from '../../deployment/input/places.js';
import { sampleHosts } from '../testing/hosts.js';
import { expectFixed, type Steps } from '../testing/make-fix.js';
import { auditSite, expectPasted, sample, write } from '../../audit/testing/mock-site.js';
import { above, all, OBJECTIVES, readPort, replace, sampleText, writeCluster, type Change } from '../testing/sample.js';

const SOUND = readPort('option httpchk GET /read-only?lag=16MB')(sampleText('haproxy.cfg'), 'haproxy.cfg');
const HEALTH = replace('/primary', '/health');
const option = (words: string): Change => replace('check port 8008', `$& ${words}`);
const line = (text: string): Change => above('option httpchk GET /primary', text);
const keepalived = (priority: number): string =>
  `vrrp_script up {\n script "pidof haproxy"\n interval 1\n}\nvrrp_instance a {\n interface eth0\n virtual_router_id 7\n priority ${priority}\n virtual_ipaddress {\n 192.0.2.100\n }\n track_script {\n up\n }\n}\n`;

/** Hosts that are called lb<n> have keepalived too. */
async function read(proxies: Record<string, Change>, by = 'options'): Promise<Input & { folder: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'proxies-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { patroni, haproxy: single } = writeCluster(folder);
  rmSync(single);
  const put = (name: string, text: string): string => {
    write(join(folder, name), text);
    return join(folder, name);
  };
  const options = {
    patroni,
    haproxy: Object.entries(proxies).map(([host, change]) => put(`${host}/haproxy.cfg`, change(SOUND, 'haproxy.cfg'))),
    keepalived: Object.keys(proxies).flatMap((host, index) =>
      host.startsWith('lb') ? put(`${host}/keepalived.conf`, keepalived(100 - index)) : [],
    ),
  };
  return { ...(await readInput(by === 'options' ? options : { paths: [folder] })), folder };
}

const warn = async (input: Input) => (await warningsOf(input, OBJECTIVES)).filter(({ isGuess }) => !isGuess);
const listOpen = ({ stack }: Input) => [
  ...new Set(stack.changes?.flatMap(({ kind, name }) => (/left-out|added|changed|assumed/.test(kind) ? name : []))),
];

describe.for([
  ['lb1', 'options'],
  ['lb2', 'options'],
  ['lb2', 'a folder'],
] as const)('a mistake on %s, given by %s', ([host, by]) => {
  it.for<[string, Change, 'rto' | undefined]>([
    ['writes-to-replicas', HEALTH, 'rto'],
    ['write-servers', replace('db3 192.0.2.13', 'db3 192.0.2.19'), 'rto'],
    ['slow-failover', replace('inter 1s', 'inter 40s'), 'rto'],
    ['read-check', replace('/read-only', '/reed'), undefined],
    ['proxy-protocol', option('send-proxy-v2'), 'rto'],
    ['virtual-ip', replace('*:5000', '192.0.2.77:5000'), 'rto'],
    ['virtual-ip', replace('*:5001', '192.0.2.77:5001'), undefined],
  ])('is %s at that file (%#)', async ([about, change, rulesOut]) => {
    const input = await read({ lb1: all(), lb2: all(), [host]: change }, by);
    const found = (await warn(input)).map((one) => [
      one.about,
      one.rulesOut,
      placeOf(input, one.cause ?? one.fix?.edits[0] ?? expect.fail()),
    ]);
    expect(found).toEqual([[about, rulesOut, expect.stringContaining(`${host}/haproxy.cfg:`)]]);
    expect(input.stack.programs?.filter(({ program, file }) => program === 'haproxy' && file)).toHaveLength(1);
  });
});

it.for<[string, Record<string, Change>, string[]]>([
  ['other limits', { lb1: all(), lb2: replace('client 30m', 'client 2h') }, []],
  ['their own addresses', { db1: replace('*:', '192.0.2.11:'), db2: replace('*:', '192.0.2.12:') }, []],
])('judges proxies with %s', async ([, proxies, rules]) => {
  expect((await warn(await read(proxies))).map(({ about }) => about)).toEqual(rules);
});

it("puts copies on their nodes' hosts", async () => {
  const { stack } = await read({ db1: all(), db2: all(), db3: all() }, 'a folder');
  expect(stack.programs).toEqual([1, 2, 3].map((node) => ({ program: 'haproxy', host: `patroni${node}` })));
});

it('runs each proxy on its own file, with the bounds of the slowest', async () => {
  const { stack } = await read({ db1: all(), db2: replace('inter 1s', 'inter 4s') });
  const { services } = (await resolveStack(stack)).topology;
  const { compose } = withCustomHaproxy({ services, compose: {} }, stack.haproxy ?? '', stack);
  expect(['haproxy1', 'haproxy2'].map((name) => / inter (\w+)/.exec(JSON.stringify(compose[name]))?.[1])).toEqual([
    '1s',
    '4s',
  ]);
  expect(stack.settings.haproxyInter).toBe('4s');
});

it('fixes only the proxy with the mistake, also in a stack file', async () => {
  const input = await read({ db1: replace('/primary', '/leader'), db2: HEALTH });
  const path = join(input.folder, 'stack.yaml');
  write(path, renderStack(input.imported ?? expect.fail(), 'import'));
  for (const one of [input, await readInput({ stack: path })]) {
    const { stack, warnings } = await combineFixes(one, OBJECTIVES, await warn(one));
    expect(warnings.filter(({ isGuess }) => !isGuess)).toEqual([]);
    expect(stack.programs?.map(({ file = stack.haproxy }) => file?.match(/GET (\S+)/)?.[1])).toEqual([
      '/leader',
      '/primary',
    ]);
  }
});

it("has a runbook that compares and writes each proxy's own file", async () => {
  const { files, hosts, options } = sample({});
  const own = (node: number): string => HEALTH(SOUND, '').replaceAll('*:', `192.0.2.${node}:`);
  const { changed } = expectPasted(
    await auditSite({
      files: { ...files, 'a.cfg': own(12), 'b.cfg': own(31), 'c.cfg': SOUND },
      hosts: { ...hosts, 'db2/etc/haproxy/haproxy.cfg': 'a.cfg', 'PROXY1/etc/haproxy/haproxy.cfg': 'b.cfg' },
      options: { ...options, haproxy: ['a.cfg', 'b.cfg', 'c.cfg'] },
    }),
  );
  expect(Object.keys(changed)).toHaveLength(2);
});

it.for<[string, Change, boolean, string[], string[]]>([
  ['send-proxy', option('send-proxy'), true, ['proxy-protocol'], []],
  ['check-send-proxy', option('check-send-proxy'), true, ['proxy-protocol'], []],
  ['no-send-proxy', all(replace('default-server', '$& send-proxy'), option('no-send-proxy')), true, [], []],
  [' ssl', option('ssl verify none'), false, ['proxy-protocol'], ['ssl']],
  ['reject', line('tcp-request connection reject'), true, ['proxy-protocol'], []],
  ['reject', line('tcp-request connection reject unless { src 10.0.0.0/8 }'), false, [], ['tcp-request']],
  ['accept-proxy', replace(':5000', '$& accept-proxy'), false, [], ['accept-proxy']],
  [' ssl', replace(':5000', '$& ssl crt /a.pem'), false, [], ['ssl']],
  [' ssl', (text) => `${text}listen page\n bind :7000 ssl crt /a.pem\n`, false, [], []],
  ['ca-file', option('check-ssl'), true, ['check-with-tls'], ['check-ssl', 'ca-file']],
  ['source', line('source 192.0.2.9'), false, [], ['source']],
  ['127.0.0.1', replace('*:5000', '127.0.0.1:5000'), false, [], ['bind']],
  [
    'tcp-check connect',
    replace(/option httpchk GET \/primary\n.*expect.*/g, 'option tcp-check\n tcp-check connect'),
    true,
    ['writes-to-replicas'],
    [],
  ],
])('keeps %j, or says that it is untested (%#)', async ([word, change, ...expected]) => {
  const input = await read({ one: change });
  expect([input.stack.haproxy?.includes(word), (await warn(input)).map(({ about }) => about), listOpen(input)]).toEqual(
    expected,
  );
});

describe('a rendered file', () => {
  async function render(change: Change): Promise<Input> {
    const { imported: plain = expect.fail(), folder } = await read({ one: change === HEALTH ? change : all() });
    const files = [{ path: join(folder, 'one/haproxy.cfg'), text: change(SOUND, ''), renderedBy: 'Ansible' } as const];
    const own = { files, host: { name: 'edge', addresses: [] }, fileSystem: openDeployedFiles([]) };
    const launches = plain.source.launches.map((one) => (one.program === 'haproxy' ? { ...one, ...own } : one));
    const imported = await importSource({ ...plain.source, launches });
    return { imported, stack: await parseImported(imported, {}) };
  }

  it.for([
    ['fall 3', 'fall {{ a }}', ['fall']],
    ['client 30m', 'client {{ a | b }}', ['timeout']],
    [':5000', ':{{ a }}', ['bind']],
    ['/primary', '{{ a }}', ['haproxy']],
    ['mode tcp', 'mode tcp\n stats auth a:{{ a }}', []],
  ] as const)('causes no warning by an unknown value for %s', async ([old, now, open]) => {
    const input = await render(replace(old, now));
    expect([await warn(input), listOpen(input)]).toEqual([[], open]);
  });

  it('is never patched', async () => {
    const input = await render(HEALTH);
    const { files, left } = editFiles(input, (await combineFixes(input, OBJECTIVES, await warn(input))).edits);
    expect([files.changed(), left.map(({ generator }) => generator?.name)]).toEqual([[], ['Ansible']]);
  });
});

it('finds a mistake on the second host of --ssh, and edits only its file', async () => {
  const { hosts, directory } = await sampleHosts();
  write(join(directory, 'db2/haproxy.cfg'), HEALTH(sampleText('haproxy.cfg'), ''));
  const imported = await importWithDefaults({ hosts: await readHosts(hosts, {}) });
  const input = { imported, stack: await parseImported(imported, {}) };
  const found = (await warn(input)).find(({ about }) => about === 'writes-to-replicas');
  const changed = editFiles(input, found?.fix?.edits ?? []).files.changed();
  expect(changed.map(({ path }) => path)).toEqual([expect.stringMatching(/^db2:.*haproxy.cfg$/)]);
});

describe('a fix by hand', () => {
  type Proxies = Record<string, Change>;
  const then =
    (change: Change) =>
    (proxies: Proxies): Proxies =>
      Object.fromEntries(Object.entries(proxies).map(([host, own]) => [host, all(own, change)]));

  it.for<[string, Proxies, Steps<Proxies>]>([
    [
      'proxy-protocol',
      { one: line('default-server send-proxy') },
      { 'remove `send-proxy` from the port for writes (5000), and reload HAProxy': then(replace(' send-proxy', '')) },
    ],
    [
      'proxy-protocol',
      { one: line('tcp-request content reject') },
      {
        'remove the `tcp-request` rule that has no condition from the port for writes (5000), and reload HAProxy': then(
          replace(/tcp-request.*/g, ''),
        ),
      },
    ],
    [
      'virtual-ip',
      { lb1: all(), lb2: replace(':5000', ':5010') },
      {
        'give HAProxy the ports that your applications use on each host of the virtual IP, and reload it': then(
          replace(':5010', ':5000'),
        ),
      },
    ],
    [
      'write-servers',
      { db1: all(), db2: replace('*:', '192.0.2.11:') },
      {
        "give that `bind` its own host's address, and restart HAProxy there": then(
          replace('bind 192.0.2.11', 'bind 192.0.2.12'),
        ),
      },
    ],
  ])('ends %s (%#)', ([rule, setup, steps]) =>
    expectFixed({ rule, setup, steps, audit: async (one) => warn(await read(one)) }),
  );

  it('lets HAProxy bind a virtual IP that its host lacks', () => {
    const audit = async (allowsNonlocalBind: boolean) => {
      const input = await read({ lb1: replace('*:', '192.0.2.100:'), lb2: all() });
      for (const one of input.imported?.deployment.virtualIp.controllers ?? [])
        Object.assign(one, { allowsNonlocalBind });
      return warn(input);
    };
    const steps = { "set `net.ipv4.ip_nonlocal_bind = 1` on HAProxy's hosts, now and in sysctl.conf": () => true };
    return expectFixed<boolean>({ rule: 'virtual-ip', setup: false, steps, audit });
  });
});
