import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import { loginAt, namedRoutes } from './watch-options.js';

const OPTIONS = {
  ...{ rate: '5', readOnly: false, interval: '1min', connectTimeout: '1s', statementTimeout: '3s', out: 'reports' },
  route: ['app=postgres://me:secret@proxy:1/shop'],
};
const ports = new Map([['postgres', { host: 'node1', port: 2, container: 2 }]]);
const NODE: StackNode = { name: 'node1', role: 'patroni', ref: { via: 'none', id: 'node' }, ip: 'node1', ports };

it('asks the members with the login of the first route, unless the options have another', () => {
  const [first] = namedRoutes(OPTIONS);
  const member = { route: 'node1', database: 'shop' };
  expect(loginAt(OPTIONS, NODE, first)).toMatchObject({ ...member, user: 'me', hosts: [{ password: 'secret' }] });
  const other = loginAt({ ...OPTIONS, user: 'watch' }, NODE, first);
  expect(other).toMatchObject({ ...member, user: 'watch', hosts: [{ host: 'node1', password: undefined }] });
});

it('protects the password at the members as on the first route', () => {
  const options = {
    ...OPTIONS,
    route: ['app=host=proxy sslmode=require require_auth=md5 target_session_attrs=primary'],
  };
  const { security, parameters } = loginAt(options, NODE, namedRoutes(options)[0]);
  expect(security).toMatchObject({ sslmode: 'require', authMethods: ['md5'] });
  expect(parameters.target_session_attrs).toBeUndefined();
});

it('refuses rows in several databases, which it would not find again', () => {
  const route = [...OPTIONS.route, 'crm=postgres://proxy:1/crm'];
  expect(() => namedRoutes({ ...OPTIONS, route })).toThrow('got shop and crm');
  expect(() => namedRoutes({ ...OPTIONS, dbname: 'crm' })).toThrow('got crm and shop');
  expect(namedRoutes({ ...OPTIONS, route, readOnly: true })).toHaveLength(2);
});
