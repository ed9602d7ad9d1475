import { resolve } from 'node:path';
import { stringify } from 'yaml';
import { expect, it } from 'vitest';
import { formatPackages, packagesOfRun } from '../../core/packages.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import { parseStack } from '../../scenario/file/stack-file.js';
import { defineOriginSchema, parseOrigin } from './origins.js';

const ANY = { name: 'any', expect: { leader: 'any', writeOutage: 'any' } } as const;

it.each([
  ['postgresql', '16', '16'],
  ['postgresql', '17', 'trixie'],
  ['postgresql', '17.2', '17.2'],
  ['postgresql', '12', undefined],
  ['postgresql', '18', '18'],
  ['postgresql', '19', '19'],
  ['postgresql', '20.1', '20.1'],
  ['postgresql', '9.6', undefined],
  ['patroni', '10.0.1', '10.0.1'],
  ['postgresql', '16.4.1', undefined],
  ['patroni', 'v3.3.5', '3.3.5'],
  ['patroni', '2.0.2', 'bullseye'],
  ['patroni', '2.0.1', undefined],
  ['patroni', '3', undefined],
  ['patroni', '3.0', 'bookworm'],
  ['patroni', '3.3.5 && true', undefined],
  ['patroni', '3.3.5\n', undefined],
])('reads %s=%j as %s', (program, text, origin) => {
  expect(parseOrigin(program, text)).toBe(origin);
});

it('reads each minor release as a file writes it, and again from the copy of a run', async () => {
  for (let minor = 0; minor <= 20; minor++) {
    const stack = await parseStack(`versions: { postgresql: 14.${minor} }\npostgresqlUpgrade: 16.${minor}`, 's.yaml');
    const expected = { versions: { postgresql: `14.${minor}` }, postgresqlUpgrade: `16.${minor}` };
    expect(stack).toMatchObject(expected);
    expect(await parseStack(stringify(stack), 's.yaml')).toMatchObject(expected);
  }
});

it('refuses a fraction from a program, which may have lost a zero', () => {
  expect(defineOriginSchema('postgresql').safeParse(16.1).error?.message).toContain('in quotes');
});

it.each([
  ['versions: { postgresql: 12 }', ':1:25: expected a release of PostgreSQL from 13 on'],
  ['versions: { patroni: 2.0.2, postgresql: 14 }', ':1:22: expected Patroni 2.1 or later for PostgreSQL 14'],
  ['versions: { postgresql: 16 }\nextensions: postgis', ':2:13: expected an extension that PostgreSQL 16 brings'],
  ['versions: { postgresql: 14 }\nextensions: pg_walinspect', 'got pg_walinspect'],
  ['versions: { patroni: 2.1, postgresql: 14 }\nsettings: { failsafeMode: true }', 'Patroni 3.0 or later'],
  ['versions: { patroni: 3.3 }\npatroniUpgrade: 3.3.5', ':2:17: expected a later release than 3.3'],
  ['versions: { postgresql: 16.2 }\npostgresqlUpgrade: 16.4', 'expected a later release than 16.2'],
  ['versions: { postgresql: 16 }\nminorUpgrade: true', 'such as 16.2'],
  ['versions: { etcd: ./none }', `:1:19: expected a binary of etcd for Linux, got ${resolve('stacks/none')}`],
])('refuses %j', async (text, message) => {
  await expect(parseStack(text, 'stacks/s.yaml')).rejects.toThrow(message);
});

it('refuses a pair that cannot work also where the command line chose it', async () => {
  await expect(scenarioFrom(ANY, { versions: { patroni: 'bullseye', postgresql: '14' } })).rejects.toThrow(
    'Patroni 2.1',
  );
});

it("adds the command's versions to those of the stack, and repeats them all", async () => {
  const input = { ...ANY, stack: { versions: { postgresql: 16, patroni: '3.3', etcd: 'forky' } } };
  const { scenario } = await scenarioFrom(input, { versions: { patroni: '3.3.5' } });
  const stored = packagesOfRun(scenario.stack);
  expect(stored.suites).toEqual({ etcd: 'forky' });
  expect(formatPackages(stored)).toBe(' --suite trixie --versions etcd=forky,patroni=3.3.5,postgresql=16');
});
