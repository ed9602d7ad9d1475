import { expect, it } from 'vitest';
import { keyOf, Members, type KnownMember } from './members.js';

const on = (host: string, port: number, name = `${host}-${port}`): KnownMember => ({ name, host, port });

it('tells members on one host apart by name and port, as in the quick start of Patroni', () => {
  const members = new Members();
  const local = [5432, 5433, 5434].map((port, index) => on('127.0.0.1', port, `postgresql${index}`));
  for (const member of local) members.add(member);
  expect(members.count).toBe(3);
  const servers = [5433, 5432, 5434].map((port) => on('127.0.0.1', port));
  const found = members.propose([servers, servers]);
  expect(servers.map((server) => found.get(keyOf(server)))).toEqual(['patroni2', 'patroni1', 'patroni3']);
});

it('takes a server on another port of a host for its only member: PgBouncer', () => {
  const members = new Members();
  const [first, second] = [on('10.0.0.1', 6432, 'a'), on('10.0.0.2', 6432, 'b')];
  members.add(on('10.0.0.1', 5432, 'node1'));
  members.add(on('10.0.0.2', 5432, 'node2'));
  const found = members.propose([[second, first]]);
  expect([first, second].map((server) => found.get(keyOf(server)))).toEqual(['patroni1', 'patroni2']);
  expect(members.count).toBe(2);
});

it('takes servers of another section for the same nodes, though a proxy knows these by other addresses', () => {
  const members = new Members();
  for (const name of ['node1', 'node2']) members.add({ name, host: `10.0.0.${name.at(-1) ?? ''}`, port: 5432 });
  const [writes, reads] = [6432, 5432].map((port) => ['192.168.1.1', '192.168.1.2'].map((host) => on(host, port)));
  const found = members.propose([writes ?? [], reads ?? []]);
  expect((reads ?? []).map((server) => found.get(keyOf(server)))).toEqual(['patroni1', 'patroni2']);
  expect(members.count).toBe(2);
});

it('gives a member the server with its port, not the first one on its host', () => {
  const members = new Members();
  members.add(on('h', 5433, 'second'));
  const servers = [on('h', 5432), on('h', 5433)];
  const found = members.propose([servers]);
  expect(servers.map((server) => found.get(keyOf(server)))).toEqual(['patroni2', 'patroni1']);
});
