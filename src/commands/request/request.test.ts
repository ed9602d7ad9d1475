import { expect, it } from 'vitest';
import { parseRequest } from './request.js';

it.each([
  { ssh: ['db1', 'db2'], sshConfig: 'config' },
  { kube: 'staging/orders', context: 'lab' },
])('makes %j the target, and no source', async (place) => {
  const options = { ...place, allowFaults: true, allowFaultsOn: ['staging', 'orders'] };
  const { source, target } = await parseRequest(options);
  expect(source).toEqual({});
  expect(target?.options).toContain('--allow-faults staging,orders');
});

it('sorts each option into its part', async () => {
  const { source, stack, execution } = await parseRequest({
    patroni: ['a.yml'],
    suite: 'forky',
    data: '1GB',
    workers: 2,
  });
  expect([source, stack, execution]).toEqual([{ patroni: ['a.yml'] }, { suite: 'forky', data: '1GB' }, { workers: 2 }]);
});

it('stores no login, no power command and no name that gives consent, and repeats no password', async () => {
  const { stored, target } = await parseRequest({
    ...{ ssh: ['db1'], map: ['write=db1:6432'], url: 'https://admin:hunter2@db1:8008/', workers: 2 },
    ...{ dsn: 'postgresql://dba:hunter2@/shop', allowFaults: true, allowFaultsOn: ['staging'], allowCommands: true },
    ...{ powerOff: 'off -P hunter2 {host}', powerOn: 'on -P hunter2 {host}' },
  });
  expect(stored).toEqual({ ssh: ['db1'], map: ['write=db1:6432'], url: 'https://db1:8008' });
  expect(target?.options).toMatch(/^--ssh db1 --map .* --dsn .*dba.* --allow-faults staging --power-off "\$POWER_OFF"/);
  expect(target?.options).not.toContain('hunter2');
});
