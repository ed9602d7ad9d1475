import { expect, it } from 'vitest';
import type { Lab } from '../../targets/lab/lab.js';
import { describeLab } from './lab.js';

it.each([
  { sshHost: '10.89.0.11', isOffered: true },
  { sshHost: '127.0.0.1', isOffered: false },
])('offers --compose only where the hosts are reached at their own addresses: $sshHost', ({ sshHost, isOffered }) => {
  const hosts = [{ name: 'db1', address: '10.89.0.11', container: 'db1', ssh: { host: sshHost, port: 22 } }];
  const files = { folder: '/lab', sshConfig: '/lab/ssh', passwordFile: '/lab/pgpass', composeFile: '/lab/compose.yml' };
  const names = { name: 'lab', project: 'lab', cluster: 'staging' };
  const lab: Lab = { ...names, ...files, shape: 'debian', unit: 'patroni', hosts, power: { off: 'off', on: 'on' } };
  expect(describeLab(lab).includes('--compose')).toBe(isOffered);
});
