import { beforeEach, expect, it } from 'vitest';
import { learnName, nameNodes, nameOfNode, nodeIdentity } from './node-identity.js';

beforeEach(() => nameNodes({ '10.0.0.2': 'a', '10.0.0.3': 'b' }));

it('takes the name that a node of ours gives itself', () => {
  expect(nodeIdentity('patroni1', 't')).toEqual({ node: 'patroni1', inRecovery: true });
});

it('knows any other node by its address, until its probe has seen when its server started', () => {
  expect(nameOfNode('10.0.0.2 17.5')).toBe('a');
  // Restarted, it has got the address of another one.
  learnName('10.0.0.3 18.1', 'a');
  expect(nameOfNode('10.0.0.3 18.1')).toBe('a');
});

it('knows a node behind a pooler on its own host, whose address is the loopback', () => {
  expect(nodeIdentity('127.0.0.1 17.5', 'f')).toEqual({ inRecovery: false });
  learnName('10.0.0.2 17.5', 'a');
  expect(nameOfNode('127.0.0.1 17.5')).toBe('a');
  expect(nameOfNode(' 17.5')).toBe('a');
});

it('has no name for an address that no node has', () => {
  expect(nameOfNode('10.0.0.9 17.5')).toBeUndefined();
  expect(nameOfNode(null)).toBeUndefined();
});
