import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { malformedInDynamic, malformedInFile } from '../../../../src/deployment/programs/patroni/malformed-settings.js';
import { misplacedInDynamic, misplacedInFile } from '../../../../src/deployment/programs/patroni/misplaced-settings.js';
import { withValue } from '../../../../src/cluster/components/patroni/node-config.js';
import { sectionOf, type Mapping } from '../../../../src/cluster/components/patroni/values.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../../src/infra/images/images.js';

const BASE: Mapping = {
  file: { name: 'db1', scope: 'shop', postgresql: { data_dir: '/tmp/none', authentication: {} } },
  dynamic: { loop_wait: 5 },
};
const LOGICAL = { type: 'logical', database: 'shop', plugin: 'pgoutput' };

/** Each of these changes what Patroni does, if it stands in the right place. */
const SETTINGS: Mapping = {
  ttl: 60,
  maximum_lag_on_failover: 5,
  master_start_timeout: 7,
  synchronous_mode: true,
  slots: { feed: LOGICAL },
  permanent_slots: { backup: null },
  ignore_slots: [{ name: 'backup' }],
  standby_cluster: { host: 'far' },
  tags: { nosync: true },
  nofailover: true,
  use_slots: false,
  use_pg_rewind: true,
  parameters: { work_mem: '9MB' },
  wal_level: 'logical',
  work_mem: '8MB',
};
const PLACES = ['file', 'file.bootstrap', 'file.postgresql', 'dynamic', 'dynamic.postgresql'].concat(
  ['file', 'dynamic'].map((root) => `${root}.postgresql.parameters`),
  ['dynamic.dcs', 'dynamic.bootstrap.dcs'],
);

/** A value, and what is left of it without the part that is in doubt. */
const FORMS: Record<string, [value: unknown, rest?: unknown][]> = {
  'dynamic.slots': [
    ...[['a'], [{ name: 'a' }], 'a', true, { 'a-b': null }, { Ab: null }, { a: 'physical' }, { a: ['physical'] }],
    ...[{ a: null }, { a: {} }, { a: { type: 'physical' } }, { a: { type: 'Physical' } }, { a: { type: 'logical' } }],
    ...[{ a: LOGICAL }, { a: { ...LOGICAL, plugin: '' } }, { a: { database: 'shop', plugin: 'pgoutput' } }],
  ].map((value): [unknown] => [value]),
  'dynamic.ignore_slots': [
    ...[{ backup: { type: 'physical' } }, { name: 'backup' }, 'backup', ['backup'], [null], [['backup']]],
    ...[[{ name: 'back*' }], [{ type: 'Logical' }], [{ type: 'logical' }], [{ name: 'feed', ...LOGICAL }]],
  ]
    .map((value): [unknown, unknown?] => [value])
    .concat([[[{ type: 'logical', slot_name: 'other' }], [{ type: 'logical' }]]]),
  'dynamic.standby_cluster': [
    [true],
    [['far']],
    [{ hosts: 'far' }],
    [{ primary_slot_name: 'a' }],
    [{ restore_command: 'cp' }],
    [{ host: 'far', user: 'a' }, { host: 'far' }],
    [{ host: 'far', slot_name: 'a' }, { host: 'far' }],
    [{ host: 'far', primary_slot_name: 'a' }, { host: 'far' }],
  ],
  'dynamic.postgresql.proxy_address': [['far:1']],
  'file.tags': [
    [['nofailover']],
    ['nofailover'],
    [{ no_failover: true }],
    [{ failover_priority: 'high' }],
    [{ failover_priority: 3 }],
    [{ nostream: 'always' }],
    [{ nostream: 'on' }],
    [{ nofailover: true, failover_priority: 3 }, { nofailover: true }],
  ],
};

function warnsOf({ file, dynamic }: Mapping): boolean {
  const [own, shared] = [sectionOf(file), sectionOf(dynamic)];
  const all = [
    misplacedInFile(own, shared),
    malformedInFile(own),
    misplacedInDynamic(shared),
    malformedInDynamic(shared),
  ];
  return all.flat().length > 0;
}

it('warns of a setting exactly if Patroni fails on it, or does the same without it', async () => {
  const placed = PLACES.flatMap((place) =>
    Object.entries(SETTINGS).map(([key, value]) => ({ path: `${place}.${key}`, value, rest: undefined })),
  );
  const formed = Object.entries(FORMS).flatMap(([path, all]) => all.map(([value, rest]) => ({ path, value, rest })));
  const cases = [...placed, ...formed].map(({ path, value, rest }) => ({
    name: `${path}: ${JSON.stringify(value)}`,
    both: [value, rest].map((one) => (one === undefined ? BASE : withValue(BASE, path.split('.'), one))),
  }));
  const { names } = await ensureImages(await connectEngine(), { targets: ['patroni'] });
  const script = readFileSync(new URL('../../support/ignored-oracle.py', import.meta.url), 'utf8');
  const args = ['run', '--rm', '-i', '--network=none', '--entrypoint=python3', names.patroni, '-c', script];
  const input = JSON.stringify(cases.flatMap(({ both }) => both));
  const answers = JSON.parse((await execa('docker', args, { input, timeout: 120_000 })).stdout) as unknown[];
  const ignored = cases.filter(({ name }, index) => {
    const [having, lacking] = answers.slice(2 * index);
    expect(lacking, name).not.toBeNull();
    return having === null || isDeepStrictEqual(having, lacking);
  });
  const warned = cases.filter(({ both: [having = {}] }) => warnsOf(having));
  expect(warned.map(({ name }) => name)).toEqual(ignored.map(({ name }) => name));
});
