import { expect, it } from 'vitest';
import { connectEngine } from '../../src/infra/docker/engine.js';
import { ensureImages } from '../../src/infra/images/images.js';
import { checkHaproxy } from '../../src/deployment/sources/check-haproxy.js';
import { importTexts } from '../../src/deployment/sources/testing/proxies.js';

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
