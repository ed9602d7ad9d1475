import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { findPostgresqlMajor } from '../../../core/packages.js';
import { EnvironmentError } from '../../../core/errors.js';
import { BIN_DIR_VERSION } from '../../../cluster/topology/changes.js';
import { readInput } from '../../input/input.js';
import { importCluster } from '../../input/read-config.js';
import { findSubstitutes, type Provide } from '../../input/substitutes.js';
import { importTexts, withSources } from '../../sources/testing/import-texts.js';
import { threeNodes } from '../../sources/testing/three-nodes.js';
import { parseBinDir } from './bin-dir.js';

it.each([
  ['/usr/lib/postgresql/16/bin', '16'],
  ['/usr/lib/postgresql/11//bin/', '11'],
  ['/usr/pgsql-9.6/bin', '9.6'],
  ['/usr/pgsql-18/bin', '18'],
  ['/usr/local/pgsql-16.4/bin', '16'],
  ['/usr/local/pgsql/15/bin', '15'],
  ['/usr/libexec/postgresql14', '14'],
  ['/opt/pgpro/1c-15/bin/', '15'],
  ['/opt/pgpro/ent-16/bin', '16'],
  ['/usr/edb/as14/bin', '14'],
  ['/opt/tantor/db/16/bin', '16'],
  ['/opt/rh/rh-postgresql96/root/usr/bin', '9.6'],
  ['/opt/homebrew/opt/postgresql@17/bin', '17'],
  ['/u01/app/postgres/product/16/db_2/bin', '16'],
  ['C:\\Program Files\\PostgreSQL\\15\\bin', '15'],
  ['/usr/local/pgsql/bin', undefined],
  ['/home/pg01/bin', undefined],
  ['/data15/pg5432/bin', undefined],
  ['/mnt/12/pgsql/bin', undefined],
  ['/usr/lib/postgresql/${PG_MAJOR}/bin', undefined],
])('%s names PostgreSQL %s', (path, major) => {
  expect(parseBinDir(path)).toBe(major);
});

it('the folders above an installation do not change its version', async () => {
  const property = fc.property(fc.string(), fc.integer({ min: 10, max: 29 }), (above, major) => {
    expect(parseBinDir(`${above}/pgsql-${major}/bin`)).toBe(String(major));
  });
  await fc.assert(property, { seed: 1 });
});

const withBinDir = (major: string) =>
  threeNodes(['db', '  data_dir', `  bin_dir: /usr/pgsql-${major}/bin\n  data_dir`]);
const online: Provide = () => Promise.resolve();
const offline: Provide = () => Promise.reject(new EnvironmentError('no route'));
const KEPT = 'kept: bin_dir names this version';
const UNFETCHED = 'changed: it could not be fetched, so the twin has PostgreSQL 17';

it.each([
  ['16', online, {}, 16, KEPT],
  ['15', online, {}, 15, KEPT],
  ['17', offline, {}, 17, KEPT],
  ['16', offline, {}, 17, UNFETCHED],
  ['18', offline, {}, 17, UNFETCHED],
  ['11', online, {}, 17, 'changed: it cannot be fetched, so the twin has PostgreSQL 17'],
  ['16', online, { suite: 'trixie' }, 17, 'changed: an option chooses the version, so the twin has PostgreSQL 17'],
  ['16', online, { suite: 'trixie', versions: { postgresql: '16' } }, 16, KEPT],
] as const)('run and audit have one twin for bin_dir %s: %#', async (major, provide, chosen, taken, why) => {
  const twins = await withSources(withBinDir(major), async (sources) => [
    await importCluster(sources, { chosen, provide }),
    await readInput({
      patroni: [sources.patroni ?? []].flat(),
      ...chosen,
      substitute: (stack) => findSubstitutes(stack, chosen, provide),
    }),
  ]);
  for (const { stack } of twins) {
    expect([stack.suite, findPostgresqlMajor(stack)]).toEqual(['trixie', taken]);
    expect(stack.changes?.filter(({ name }) => name === BIN_DIR_VERSION)).toMatchObject([{ at: 'db1.yml:14', why }]);
  }
});

it('a version that the user states wins', async () => {
  const { stack } = await withSources(withBinDir('16'), (sources) =>
    importCluster({ ...sources, running: { postgresql: '14' } }, { chosen: {}, provide: online }),
  );
  expect(findPostgresqlMajor(stack)).toBe(14);
});

it('a node with another version is an untested difference', async () => {
  const { stack } = await importTexts({ ...withBinDir('16'), 'db3.yml': withBinDir('14')['db3.yml'] ?? '' });
  expect(stack.changes?.filter(({ kind }) => kind === 'changed')).toMatchObject([{ at: 'db3.yml:14' }]);
});
