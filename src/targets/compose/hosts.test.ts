import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ProjectContainer } from './containers.js';
import { openContainers } from './hosts.js';
import { findMembers } from './members.js';
import { findRoutes } from './places.js';
import { engineWith, type Inside } from './testing/engine.js';
import { members, portTo, SUPERUSER } from '../find/testing/postgres.js';
import { container, patroni } from './testing/project.js';
import { usualPorts } from '../find/usual-ports.js';

const usual = await usualPorts();

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'container-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

/** The member in a container whose REST API is not at the usual port, so that only its configuration leads there. */
async function findMember(inside: Inside, env: string[] = []) {
  const db = container('db', { ports: { 8009: await patroni({ name: 'a' }), 5432: 1 }, env });
  const engine = engineWith({ db: inside });
  const found = await findMembers(engine, await openContainers(engine, [db]), { map: [], usual });
  expect(found.silent).toEqual([]);
  return found.members[0];
}

const REST = 'restapi: { listen: "0.0.0.0:8009", authentication: { username: admin, password: x } }\n';
const LOGIN = 'postgresql: { authentication: { superuser: { username: dba, password: secret } } }\n';

describe("a member's configuration", () => {
  it('may be a folder', async () => {
    const folder = folderWith({ '1-rest.yml': REST, '2-login.yaml': LOGIN });
    const member = await findMember({ processes: [{ command: `patroni ${folder}`, environment: [] }] });
    expect(member?.node.ports.get('rest')).toMatchObject({
      container: 8009,
      authorization: `Basic ${btoa('admin:x')}`,
    });
    expect(member?.superusers).toEqual([{ user: 'dba', password: 'secret' }]);
  });

  it('has the variables that the entry point has exported', async () => {
    const processes = [{ command: 'patroni', environment: ['PATRONI_RESTAPI_LISTEN=0.0.0.0:8009'] }];
    const member = await findMember({ processes }, ['PATRONI_RESTAPI_LISTEN=0.0.0.0:8008']);
    expect(member?.node.ports.get('rest')?.container).toBe(8009);
  });

  it.each(['PATRONI_CONFIGURATION', 'SPILO_CONFIGURATION'])('is in %s where its file cannot be read', async (name) => {
    const member = await findMember({ processes: [{ command: 'patroni /none/p.yml' }] }, [`${name}=${REST}${LOGIN}`]);
    expect(member?.superusers).toEqual([{ user: 'dba', password: 'secret' }]);
  });

  it('gives way to the password in a secret of the container', async () => {
    const folder = folderWith({ 'p.yml': REST, secret: 'from-file\n' });
    const processes = [{ command: `patroni ${folder}/p.yml`, environment: [] }];
    const member = await findMember({ processes }, [`POSTGRES_PASSWORD_FILE=${folder}/secret`]);
    expect(member?.superusers[0]).toEqual({ user: 'postgres', password: 'from-file' });
  });
});

describe('an image without a shell', () => {
  it("has its programs from the engine, and Patroni's settings from the variables", async () => {
    const inside = { processes: [{ command: '/usr/bin/python3 /usr/bin/patroni /patroni.yml' }], commands: [] };
    const member = await findMember(inside, ['PATRONI_RESTAPI_LISTEN=:8009', 'PATRONI_SUPERUSER_PASSWORD=secret']);
    expect(member).toMatchObject({ node: { name: 'a' }, files: [] });
    expect(member?.superusers[0]).toEqual({ user: 'postgres', password: 'secret' });
  });

  it('has its files read if it has cat', async () => {
    const path = join(folderWith({ 'p.yml': REST + LOGIN }), 'p.yml');
    const member = await findMember({ processes: [{ command: `patroni ${path}` }], commands: ['cat'] });
    expect(member).toMatchObject({ files: [{ ownPath: path }], superusers: [{ user: 'dba', password: 'secret' }] });
  });
});

it.each([
  ['hides its variables and its directory', undefined],
  ['has no shell', ['cat']],
])('reads the file of an HAProxy that %s, with those of the container', async (_what, commands) => {
  const cfg =
    'listen pg\nbind "*:${PORT}"\nbalance first\noption httpchk GET /primary\nserver db1 db1:5432 check port 8008';
  const folder = folderWith({ 'h.cfg': cfg });
  const lb = container('lb', { ports: { 6000: await portTo('db1') }, env: ['PORT=6000'] });
  lb.inspected.Config.WorkingDir = folder;
  const engine = engineWith({ lb: { processes: [{ command: 'haproxy -f h.cfg' }], ...(commands && { commands }) } });
  const search = { map: [], access: SUPERUSER, known: await members() };
  const { nodes, ignored } = await findRoutes(engine, await openContainers(engine, [lb]), search);
  expect(nodes).toMatchObject([{ name: 'lb', role: 'haproxy', writeBackend: { port: 6000 } }]);
  expect(ignored).toMatchObject([{ at: `${folder}/h.cfg:3`, was: 'balance first' }]);
});

async function programsIn(containers: ProjectContainer[], insides: Record<string, Inside>, entered?: string[]) {
  const hosts = await openContainers(engineWith(insides, entered), containers);
  return hosts.map(({ programs }) => programs.map(({ name }) => name));
}

it('gives a container none of the programs that it only sees through shared pids', async () => {
  const [db, lb] = [container('db'), container('lb')];
  lb.inspected.HostConfig.PidMode = 'container:db';
  const [ofDb, ofLb] = [[{ command: 'patroni /p.yml' }], [{ command: 'haproxy -f /h.cfg' }]];
  const insides = { db: { processes: ofDb, foreign: ofLb }, lb: { processes: ofLb, foreign: ofDb } };
  expect(await programsIn([db, lb], insides)).toEqual([['patroni'], ['haproxy']]);
});

it('runs no command in a container that has no program of a cluster', async () => {
  const entered: string[] = [];
  expect(await programsIn([container('web')], { web: { processes: [{ command: 'nginx' }] } }, entered)).toEqual([[]]);
  expect(entered).toEqual([]);
});
