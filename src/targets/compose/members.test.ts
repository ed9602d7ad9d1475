import { describe, expect, it } from 'vitest';
import { parseMap } from '../shared/map-option.js';
import type { ContainerHost } from './hosts.js';
import { deadMembers, findMembers } from './members.js';
import { container, ENGINE, hostOf, patroni } from './testing/project.js';
import { usualPorts } from '../find/usual-ports.js';

const usual = await usualPorts();
const REST = usual('patroni', 'rest');
const POSTGRES = usual('patroni', 'postgres');

async function member(
  service: string,
  answer: Parameters<typeof patroni>[0],
  env: string[] = [],
): Promise<ContainerHost> {
  const ports = { [REST]: await patroni(answer), [POSTGRES]: 1 };
  return hostOf(container(service, { ports, env }), 'patroni');
}

const find = (running: readonly ContainerHost[], map: string[] = []) =>
  findMembers(ENGINE, running, { map: parseMap(map), usual });

describe('the members of a project', () => {
  it('are the containers that run Patroni, by the names that they have there', async () => {
    const web = hostOf(container('web'));
    const env = ['PATRONI_SUPERUSER_PASSWORD=secret', 'PATRONI_RESTAPI_USERNAME=admin', 'PATRONI_RESTAPI_PASSWORD=x'];
    const { members, silent } = await find([web, await member('db-a', { name: 'node1' }, env)]);
    expect(silent).toEqual([]);
    expect(members).toMatchObject([
      { scope: 'demo', node: { name: 'node1', role: 'patroni', ref: { via: 'docker', id: 'db-a' } } },
    ]);
    expect(members[0]?.superusers[0]).toEqual({ user: 'postgres', password: 'secret' });
    expect(members[0]?.node.ports.get('rest')?.authorization).toBe(`Basic ${btoa('admin:x')}`);
  });

  it('may still be silent', async () => {
    const starting = hostOf(container('db-b', { ports: { [REST]: 1 } }), 'patroni');
    const silent = [expect.stringMatching(/^db-b \(.*ECONNREFUSED/)];
    expect(await find([starting])).toEqual({ members: [], silent });
  });

  it('are those that --map names, whatever runs in others', async () => {
    const both = [await member('a', { name: 'a' }), await member('b', { name: 'b', scope: 'other' })];
    expect((await find(both, ['patroni=b'])).members.map(({ node }) => node.name)).toEqual(['b']);
  });

  it.each([
    ['another scope', { scope: 'other' }],
    ['another system identifier', { system: '8' }],
  ])('belong to one cluster: %s is refused', async (_what, differs) => {
    const both = [await member('a', { name: 'a' }), await member('b', { name: 'b', ...differs })];
    await expect(find(both)).rejects.toMatchObject({ code: 'TWO_CLUSTERS', exitCode: 64 });
  });

  it('need a Patroni that can be asked', async () => {
    const old = await member('a', { name: 'a', version: '1.6.5' });
    await expect(find([old])).rejects.toMatchObject({ code: 'PATRONI_TOO_OLD', exitCode: 3 });
  });
});

it('a member whose container has failed is missing, unless --map leaves it out', () => {
  const alive = container('db-a', { command: 'patroni' });
  const containers = [
    alive,
    container('db-b', { command: 'patroni', exitCode: 1 }),
    container('migrations', { command: 'psql', exitCode: 0 }),
    container('web', { command: 'nginx', exitCode: 1 }),
  ];
  expect(deadMembers(containers, [{ container: alive }], [])).toEqual(['db-b (exited with code 1)']);
  expect(deadMembers(containers, [{ container: alive }], [{ what: 'patroni', service: 'db-a' }])).toEqual([]);
});

it.each([
  ['the same command', '/start', '/start', {}, true],
  ['a file with another number', '/start db1.yml', '/start db2.yml', {}, true],
  ['a file with another name', 'patroni a.yml', 'patroni b.yml', {}, true],
  ['a check of the file', 'patroni a.yml', 'patroni --validate-config a.yml', {}, false],
  ['a run by hand', '/start', '/start', { 'com.docker.compose.oneoff': 'True' }, false],
])(
  'after exit code 0, with which a crashed Patroni ends as PID 1: %s',
  (_what, ofMember, command, labels, isMissing) => {
    const alive = container('db-a', { command: ofMember });
    const dead = deadMembers([alive, container('db-b', { command, labels, exitCode: 0 })], [{ container: alive }], []);
    expect(dead).toEqual(isMissing ? ['db-b (exited with code 0)'] : []);
  },
);
