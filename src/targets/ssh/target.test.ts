import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { targetOnHosts } from './target.js';

const staging = { via: 'ssh', id: 'db1', config: resolve('staging/ssh_config') } as const;
const production = { via: 'ssh', id: 'db1', config: resolve('production/ssh_config') } as const;
const byDefault = { via: 'ssh', id: 'db1' } as const;
const LEFT_ON = [staging, production, byDefault, { ...staging, id: 'db9' }, { via: 'none', id: 'db1' } as const];

it.for([
  ['staging/ssh_config', staging],
  [undefined, byDefault],
] as const)('undoes what a killed run left only on the db1 of the configuration %s', async ([sshConfig, host]) => {
  const target = targetOnHosts(() => Promise.reject(new Error('no host')));
  let healed: unknown;
  const opening = target.name({ ssh: ['db1'], sshConfig }, { map: [], options: '', consent: [] }).open({
    log: () => undefined,
    signal: AbortSignal.timeout(5000),
    restore: (isNamed) => {
      healed = LEFT_ON.filter(isNamed);
      return Promise.resolve(false);
    },
    prepareEngine: () => Promise.reject(new Error('no engine')),
  });
  await expect(opening).rejects.toThrow('no host');
  expect(healed).toEqual([host]);
});
