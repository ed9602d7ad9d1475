import { expect, it } from 'vitest';
import type { HostFile } from '../../cluster/source/host-facts.js';
import { failedServices, ignoredOfMembers, ignoredServices } from './ignored.js';
import { container, hostOf } from './testing/project.js';

it('lists services that are no part of the cluster, and PgBouncer, whose file is not read', () => {
  const db = hostOf(container('db'), 'pgbouncer');
  const client = hostOf(container('client'));
  const lb = hostOf(container('lb'));
  expect(
    ignoredServices([db, client, lb], [{ ref: { via: 'docker', id: 'db' } }, { ref: { via: 'docker', id: 'lb' } }]),
  ).toMatchObject([
    { at: 'db', was: 'PgBouncer' },
    { at: 'client', was: 'debian' },
  ]);
});

it('lists a service that has failed, and no job that has done its work', () => {
  const containers = [container('db'), container('lb', { exitCode: 1 }), container('job', { exitCode: 0 })];
  expect(failedServices(containers)).toMatchObject([{ at: 'lb', was: 'exit code 1' }]);
});

const PATRONI_YML = `name: a
consul: { host: 127.0.0.1:8500, checks: [serfHealth] }
bootstrap: { dcs: { ttl: 30 } }
postgresql:
  listen: 0.0.0.0:5432
  authentication: { superuser: { password: secret } }
  parameters:
    work_mem: 64MB
`;

it("lists the lines of the members' own files that a run does not consider, without their values", () => {
  const names = ['PATRONI_SUPERUSER_PASSWORD', 'PATRONI_ETCD3_HOSTS', 'PATRONI_LOG_LEVEL'];
  const env = names.map((name) => ({ name, value: 'secret', file: '', line: 1 }));
  const files = (text: string) => [{ ownPath: '/patroni.yml', text } as HostFile];
  const members = [
    { container: container('db-a'), env: [], files: files(PATRONI_YML) },
    { container: container('db-b'), env, files: files(`${PATRONI_YML}tags: { nosync: true }`) },
    { container: container('db-c'), env: [], files: [] },
  ];
  expect(ignoredOfMembers(members).map(({ at, was }) => `${at} ${was}`)).toEqual([
    'db-a, db-b /patroni.yml:2 consul.checks',
    'db-a, db-b /patroni.yml:8 postgresql.parameters.work_mem',
    'db-b /patroni.yml:9 tags.nosync',
    'db-b PATRONI_LOG_LEVEL',
    'db-c patroni.yml',
  ]);
});
