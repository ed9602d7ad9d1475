import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { targetsIn } from '../../../infra/images/images.js';
import { withPackageStages } from '../../../infra/images/extra-packages.js';
import { hasPatroni, suiteOfImage } from '../../../infra/images/build-context.js';
import { readCompose } from '../compose-services.js';
import { loadTopology } from '../topology.js';
import { changeNodes } from './add-on.js';

it('two add-ons on a node keep the script, the settings and the packages of each', async () => {
  const topology = await loadTopology('consul');
  const { services, volumes } = readCompose(topology.composeFile);
  const first = changeNodes({ topology, compose: services, volumes }, 'patroni', (node) => ({
    script: 'a',
    packages: ['pgbackrest'],
    patroni: { node },
  }));
  const { compose } = changeNodes(first, 'patroni', () => ({ script: 'b', packages: ['faketime'], patroni: { b: 1 } }));
  expect(compose['patroni2']?.['environment']).toMatchObject({
    CHAOS_ADD_ONS: 'a\nb\n',
    CHAOS_ADD_ON_CONFIG: '{"node":"patroni2"}\n{"b":1}\n',
  });
  expect(compose['consul1']).toEqual(services['consul1']);
  const file = join(tmpdir(), 'add-ons.yml');
  writeFileSync(file, stringify({ services: compose }));
  expect(targetsIn([file]).filter(hasPatroni)).toEqual(['patroni-consul.faketime.pgbackrest']);
});

it('an image with further packages keeps the user and the suite of its stage', () => {
  const dockerfile = 'ARG SUITE\nFROM x AS etcd\nUSER etcd\nFROM x AS other\nUSER other\n';
  expect(withPackageStages(dockerfile, ['other', 'etcd.openssl']).slice(dockerfile.length)).toMatch(
    /^FROM etcd AS etcd.openssl\nUSER root\nRUN .* install openssl .*\nUSER etcd\n$/,
  );
  const packages = { suite: 'trixie', versions: { etcd: 'forky', postgresql: 'bookworm' } } as const;
  expect(suiteOfImage(packages, 'etcd.openssl')).toBe('forky');
  expect(suiteOfImage(packages, 'patroni.faketime')).toBe('bookworm');
});
