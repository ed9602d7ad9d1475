import { expect, it } from 'vitest';
import { buildDatabaseVariables } from './variables.js';

const LOGIN = { user: 'app', password: 'secret', database: 'app', sslmode: 'disable' } as const;
const hosts = [
  { host: 'a', port: 1 },
  { host: 'b', port: 2 },
];

it('asks a list of hosts for the primary, in each form', () => {
  expect(buildDatabaseVariables({ ...LOGIN, hosts, targetSessionAttrs: 'read-write' })).toMatchObject({
    DATABASE_URL: 'postgresql://app:secret@a:1,b:2/app?sslmode=disable&target_session_attrs=read-write',
    JDBC_DATABASE_URL:
      'jdbc:postgresql://a:1,b:2/app?user=app&password=secret&sslmode=disable&targetServerType=primary',
    PGTARGETSESSIONATTRS: 'read-write',
  });
});

it('leaves the choice to a proxy', () => {
  const variables = buildDatabaseVariables({ ...LOGIN, hosts: hosts.slice(0, 1), targetSessionAttrs: 'any' });
  expect(variables['DATABASE_URL']).toBe('postgresql://app:secret@a:1/app?sslmode=disable');
  expect(variables['JDBC_DATABASE_URL']).not.toContain('targetServerType');
});
