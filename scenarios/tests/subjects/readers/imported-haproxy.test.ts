import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import { checkHaproxy } from '../../../../src/deployment/sources/check-haproxy.js';
import { importTexts } from '../../../../src/deployment/sources/testing/proxies.js';
import { composeDirectory } from '../../../../src/core/paths.js';
import { withTemporaryFolder } from '../../../../src/core/temporary-folder.js';
import { checkOwnHaproxy } from '../../../../src/deployment/sources/check-own-haproxy.js';
import { importWithDefaults } from '../../../../src/deployment/sources/import-stack.js';

/** Its parts refer to each other, and the import renames or removes many of them. */
const FILE = `# A comment
global
  nbproc 1
  log ring@events local0
ring events
  server syslog 192.0.2.1:514
peers both
  peer other 192.0.2.2:1024
defaults
  mode tcp
  default-server agent-check agent-addr 192.0.2.3 agent-port 9777
frontend reads
  bind /run/reads.sock mode 660 user nobody
  bind 192.0.2.4:5432 ssl crt /etc/a.pem
  acl app src -f /etc/clients
  tcp-request connection reject if !app
  use_backend writes if { nbsrv(replicas) eq 0 }
  use_backend archive if !{ srv_is_up(writes/db1) } { nbsrv(writes) eq 0 }
  default_backend replicas
listen writes
  bind 192.0.2.5:5432
  stick-table type ip size 1 peers both
  stick on dst
  use-server db1 if { srv_is_up(db1) }
  server db1 db1.example:5432 track leader/db1
  server db2 db2.example:5432 track leader/db2
backend leader
  option httpchk OPTIONS/master
  server db1 db1.example:8009 check
  server db2 db2.example:8009 check
backend replicas
  option httpchk
  http-check connect addr 192.0.2.6 port 8009 ssl
  http-check send meth GET uri /master hdr Host db.example
  http-check expect status 503
  server-template db 2 db.example:5432 check socks4 192.0.2.7:1080
backend archive
  server old old.example:5432
`;

async function check(haproxy: string): Promise<void> {
  const { text, lineNumbers } = await importTexts({ haproxy });
  expect(text).not.toMatch(/192\.0|example/);
  const engine = await connectEngine();
  const { names } = await ensureImages(engine, { targets: ['haproxy'], log: () => undefined });
  await checkHaproxy(engine, names.haproxy, text, {
    file: 'h.cfg',
    places: lineNumbers.map((line) => `h.cfg:${line}`),
  });
}

it('HAProxy accepts what is left of a file', async () => {
  await expect(check(FILE)).resolves.toBeUndefined();
});

it("HAProxy's refusal names the line of the user's file", async () => {
  await expect(check(FILE.replace('mode tcp', 'mood tcp'))).rejects.toThrow("h.cfg:10: unknown keyword 'mood'");
});

/** Checks the sample's haproxy.cfg with a change of its bytes. */
function checkOwn(change: (bytes: string) => string, release?: string) {
  return withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'audit'), folder, { recursive: true });
    const haproxy = join(folder, 'haproxy.cfg');
    writeFileSync(haproxy, change(readFileSync(haproxy, 'latin1')), 'latin1');
    const imported = await importWithDefaults({ haproxy, ...(release && { running: { haproxy: release } }) });
    return checkOwnHaproxy(imported, {}, () => undefined);
  });
}

const OF_HOST = `global
  user nobody-here
  group nobody-here
  nbproc 1
  lua-load /etc/haproxy/own.lua
frontend web
  mode http
  bind 192.0.2.9:443 ssl crt /etc/ssl/own.pem
  errorfile 503 /etc/haproxy/own.http
  acl office src -f /etc/haproxy/office.lst
  http-request deny if !office
  use_backend %[req.hdr(host),map(/etc/haproxy/hosts.map)]
backend site
  server one web.invalid:443 ssl verify required ca-file /etc/ssl/own-ca.pem
`;
const TYPO = 'backend web\n  balnce first\n';

it.each<[string, (bytes: string) => string]>([
  ['a comment in Latin-1', (text) => `# f\xfcr\n${text}`],
  ['the ends of lines of Windows', (text) => text.replaceAll('\n', '\r\n')],
  ["what only the user's host has", (text) => text + OF_HOST],
  ['a name that does not resolve here', (text) => `${text}backend web\n  server one web.invalid:80\n`],
])("HAProxy takes the user's own file with %s", async (_what, change) => {
  expect(await checkOwn(change)).toEqual([]);
});

it.each<[string, (bytes: string) => string, RegExp]>([
  ['no last newline', (text) => text.trimEnd(), /haproxy.cfg:\d+:1: Missing LF/],
  ['no last newline, beside missing files', (text) => text + OF_HOST.trimEnd(), /Missing LF/],
  ['a byte-order mark', (text) => `\xef\xbb\xbf${text}`, /haproxy.cfg:1:1: unknown keyword '<byte-order mark>/],
  ['a typo in a section that the twin lacks', (text) => text + OF_HOST + TYPO, /unknown keyword 'balnce'/],
  ['a missing backend', (text) => `${text}frontend web\n  bind :80\n  default_backend gone\n`, /default_backend/],
])("HAProxy refuses the user's own file with %s", async (_what, change, words) => {
  await expect(checkOwn(change)).rejects.toMatchObject({
    code: 'HAPROXY_REFUSED',
    message: expect.stringMatching(words) as string,
  });
});

it("the refusal of another release than the user's is only passed on", async () => {
  expect(await checkOwn((text) => text.trimEnd(), '1.8.31')).toMatchObject([
    { why: expect.stringContaining('Missing LF') as string },
  ]);
});
