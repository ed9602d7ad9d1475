import { expect, it } from 'vitest';
import { problemsIn } from '../../sources/check-haproxy.js';
import { importTexts, listen, WRITES } from '../../sources/testing/proxies.js';
import { Members } from '../../members.js';
import { haproxySettings } from '../../../cluster/topology/custom-haproxy.js';
import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import { listenersOfStack } from '../../../cluster/components/haproxy/listeners.js';

const READS = listen('reads', 6001, 'option httpchk GET /replica');
const backend = (text: string) => text.replace('listen', 'backend').replace(/bind.*\n/, '');
const web = (path: string) =>
  `listen web\nbind :3000\nmode http\noption httpchk GET ${path}\nserver w web.example:3000 check\n`;
const fronts = (rules: string) =>
  `frontend r\nbind :6001\n${rules}\nfrontend w\nbind :6000\ndefault_backend writes\n${backend(WRITES)}${backend(READS)}`;
const expecting = (port: number, path: string, what: string) =>
  listen(`on${port}`, port, `option httpchk GET ${path}\nhttp-check expect ${what}`);
const sameHosts = (port: string, path: string) =>
  listen('other', port, `option httpchk GET ${path}`, 'check').replaceAll('5432', port);
const TRACKING = listen('w', 6000, '', 'track writes/db1').replace(/db1\n$/, 'db2\n');

function portsOf(text: string): (number | undefined)[] {
  const listeners = listenersOfStack(sectionsOf(text));
  return [listeners?.write.port, listeners?.read.port];
}

it.each([
  ['a web service that is asked for /', web('/') + WRITES + READS],
  ['a web service that is asked for /health', WRITES + web('/health') + READS],
  ['etcd on the same hosts', WRITES + sameHosts('2379', '/health') + READS],
  ["a port for the leader's REST API", sameHosts('8008', '/leader') + WRITES + READS],
  [
    'another database with a check over HTTP',
    `listen g\nbind :3306\noption httpchk\nserver g g:3306 check port 9200\n${WRITES}${READS}`,
  ],
  ['reads that fall back to the primary', fronts('use_backend writes if { nbsrv(reads) eq 0 }\ndefault_backend reads')],
  [
    'reads that prefer replicas by an ACL',
    fronts('acl none nbsrv(reads) lt 1\nuse_backend reads if !none\ndefault_backend writes'),
  ],
  ['expect status 503', expecting(6001, '/master', 'status 503') + WRITES],
  ['expect ! rstatus', expecting(6001, '/master', '! rstatus ^2') + WRITES],
  [
    'expect string',
    expecting(6001, '/patroni', 'string replica') + expecting(6000, '/patroni', `string '"role": "primary"'`),
  ],
  ['no space after the method', (WRITES + READS).replaceAll('GET /', 'OPTIONS/')],
  ['track', TRACKING + backend(WRITES) + READS],
  ['a variable with a default', WRITES.replace(':6000', '":${PORT-6000}"') + READS],
  ['setenv', `global\nsetenv PORT 6000\n${WRITES.replace(':6000', '":$PORT"')}${READS}`],
  ['conditional blocks', WRITES.replace('bind :6000', '.if defined(X)\nbind :1\n.else\nbind :6000\n.endif') + READS],
  ['one port on two addresses', WRITES.replace(':6000', '192.0.2.1:6000') + READS.replace(':6001', '192.0.2.2:6000')],
  ['a socket before the port', WRITES.replace('bind', 'bind /run/pg.sock\nbind') + READS],
  [
    "the stack's name on another section",
    WRITES + WRITES.replace('writes', 'postgres_ro').replace('6000', '6002') + READS,
  ],
])('finds two nodes and both ports with %s', async (_name, haproxy) => {
  const { text, nodes } = await importTexts({ haproxy });
  expect([nodes, ...portsOf(text)]).toEqual([2, 6000, 6001]);
  expect(text).not.toMatch(/example|db\d/);
  haproxySettings(text, (problem) => expect.fail(problem));
});

it.each(['/', '/health'])('leaves out a web service that is asked for %s, with a note', async (path) => {
  const { text, nodes, listed } = await importTexts({ haproxy: WRITES + web(path) });
  expect([nodes, ...portsOf(text)]).toEqual([2, 6000, 6000]);
  expect(listed).toContain('h.cfg:6 listen web left out: its servers are not the databases of this cluster');
});

it('says that reads go to the port for writes where their check does not ask Patroni', async () => {
  const { listed } = await importTexts({ haproxy: WRITES + listen('r', 6001, 'option pgsql-check user a', 'check') });
  expect(listed).toContain('h.cfg:6 listen r not used by the test load: reads go to the port for writes, 6000');
});

it('takes a check that replicas pass too for that of the writes, where no other can be', async () => {
  const anyNode = WRITES.replace('/primary', '/health');
  const { text, listed } = await importTexts({ haproxy: READS + anyNode });
  expect(portsOf(text)).toEqual([6000, 6001]);
  expect(listed).toContain('h.cfg:6 listen writes assumed: the port for writes, although replicas pass its check');
  const byAgent = listen('w', 6002, 'option external-check', 'check');
  await expect(importTexts({ haproxy: byAgent + anyNode })).rejects.toThrow('h.cfg:3:1: expected a port whose');
});

it('has http-check connect ask the REST API of the stack', async () => {
  const check = 'option httpchk\nhttp-check connect port 8443 ssl\nhttp-check send meth GET uri /primary';
  const { text, listed } = await importTexts({ haproxy: listen('w', 6000, check, 'check verify none') });
  expect(text).toContain(' http-check connect port 8008\n');
  expect(listed).toMatch(/h.cfg:4 port 8443 changed.*\nh.cfg:4 ssl changed/);
});

it('lists an agent as a difference that counts, without its address or what it is sent', async () => {
  const options = 'check port 8008 agent-check agent-addr 192.0.2.7 agent-port 9777 agent-send WORD';
  const result = await importTexts({ haproxy: listen('w', 6000, 'option httpchk', options) });
  expect(result.text).not.toContain('agent');
  expect(JSON.stringify(result)).not.toMatch(/192|WORD/);
  expect(result.changes.find(({ kind }) => kind === 'left-out')?.was).toBe(
    'agent-check, agent-addr, agent-port, agent-send',
  );
});

it('makes a node of each slot of a server-template, or of each member of a running cluster', async () => {
  const slots = (count: number) => ({
    haproxy: `listen w\nbind :1\noption httpchk\nserver-template db ${count} db.example:5432 check port 8008`,
  });
  const { nodes, text } = await importTexts(slots(3));
  expect([nodes, text.match(/patroni\d(?=:)/g)]).toEqual([3, ['patroni1', 'patroni2', 'patroni3']]);
  await expect(importTexts(slots(20))).rejects.toThrow(/^h.cfg:4:.*server-template/);
  const members = new Members();
  for (const name of ['a', 'b']) members.add({ name, host: name });
  expect((await importTexts(slots(20), { members, isComplete: true })).nodes).toBe(2);
});

it('fills in variables, and names the place of one that it needs', async () => {
  const haproxy = listen('w', '${PORT}', 'option httpchk', 'check port ${API} inter "$INTER"');
  await expect(importTexts({ haproxy })).rejects.toThrow(/^h.cfg:2:7: .*\$\{PORT\}/);
  await expect(importTexts({ haproxy, variables: { PORT: '1' } })).rejects.toThrow(/^h.cfg:4:54: .*\$INTER/);
  const { text } = await importTexts({ haproxy, variables: { PORT: '1', INTER: '7s' } });
  expect(haproxySettings(text).haproxyInter).toBe('7s');
});

it('names a check that it cannot follow', async () => {
  const haproxy = listen('w', 1, 'option external-check');
  await expect(importTexts({ haproxy })).rejects.toThrow(/^h.cfg:3:1: .*got option external-check/);
});

it('lets the load in past a list of clients, and keeps other rules', async () => {
  const kept = 'tcp-request content reject if { be_conn gt 9 }';
  const rules = `acl app src 192.0.2.0/24\ntcp-request connection accept if app\ntcp-request connection reject\n${kept}`;
  expect((await importTexts({ haproxy: WRITES + rules })).text.match(/(acl|tcp-).*/g)).toEqual([kept]);
});

it("gives HAProxy's messages the user's line", async () => {
  const { lineNumbers } = await importTexts({ haproxy: `# a\n# b\n${WRITES}typo` });
  const said = '[ALERT] (1) : config : parsing [/tmp/own.cfg:6] : unknown';
  expect(
    problemsIn(
      said,
      'h.cfg',
      lineNumbers.map((line) => `h.cfg:${line}`),
    ),
  ).toEqual(['h.cfg:8: unknown']);
});

it('keeps the ports that the names in an existing stack file stand for', () => {
  const writes = WRITES.replace('writes', 'postgres_rw');
  expect(portsOf(writes + expecting(6001, '/master', 'status 503'))).toEqual([6000, 6000]);
  expect(portsOf(writes + listen('postgres_ro', 6002, 'option httpchk /sync') + READS)).toEqual([6000, 6002]);
});

it('says that a member is missing among the servers for writes', async () => {
  const { listed } = await importTexts({ haproxy: `${WRITES}${READS}server db3 db3.example:5432 check port 8008` });
  expect(listed).toContain('h.cfg:1 listen writes kept: it has 2 of the 3 nodes');
});

const withFrontend = (rules: string) =>
  importTexts({ haproxy: `frontend all\nbind :7001,:7000\n${rules}\n${backend(WRITES)}${backend(READS)}` });

it.each([
  'acl ro dst_port 7001\nuse_backend reads if ro\ndefault_backend writes',
  'use_backend reads if { dst_port eq 7001 }\nuse_backend writes if { dst_port 6999 7000 }',
  'use_backend writes unless { dst_port 7001 }\nuse_backend reads if !{ dst_port 7000 }',
])('follows a frontend that chooses by its port: %j', async (rules) => {
  const { text } = await withFrontend(rules);
  expect(listenersOfStack(sectionsOf(text))).toMatchObject({ write: { port: 7000 }, read: { port: 7001 } });
});

it('names a choice by port that it cannot follow', async () => {
  await expect(withFrontend('use_backend reads if { dst_port gt 7000 }\ndefault_backend writes')).rejects.toThrow(
    /h.cfg:3:1: .*dst_port/,
  );
});

it.each(['{% for host in hosts %}', '{{ range service "db" }}', '<% hosts.each do |host| %>'])(
  'refuses the loop of a template: %s',
  async (line) => {
    await expect(importTexts({ haproxy: `${WRITES} ${line}` })).rejects.toThrow(/h.cfg:6:2: .*the rendered file/);
    await expect(importTexts({ pgbouncer: `[pgbouncer]\n${line}` })).rejects.toThrow(/p.ini:2:1: .*the rendered file/);
  },
);

it.each([
  'global\nset-var proc.token str(hunter)',
  'http-check set-var(check.token) str(hunter)',
  'listen page\nhttp-request deny unless { req.hdr(x-token) -m str hunter }',
  'listen page\nacl known urlp(key) hunter',
])('keeps no token: %j', async (lines) => {
  const { text, listed } = await importTexts({ haproxy: WRITES + lines });
  expect(text + listed).not.toContain('hunter');
});

it('keeps a rule on the header Host, which is no token', async () => {
  const { text } = await withFrontend('use_backend reads if { hdr(host) ro }\ndefault_backend writes');
  expect(text).toContain('if { hdr(host) ro }');
});

it('leaves out the rules that name a group of users, since the twin has no users', async () => {
  const stats = 'listen stats\nbind :9101\nmode http\nacl BOSS http_auth_group(staff) admin\nstats admin if BOSS\n';
  const { text } = await importTexts({ haproxy: `userlist staff\ngroup admin users a\n${stats}${WRITES}` });
  expect(text).toContain('listen stats');
  expect(text).not.toContain('BOSS');
});
