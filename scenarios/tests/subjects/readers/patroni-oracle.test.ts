import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import * as fc from 'fast-check';
import { beforeAll, expect, it } from 'vitest';
import { readDynamicConfig, type DynamicConfig } from '../../../../src/cluster/components/patroni/dynamic-config.js';
import { bootstrapConfig, withEnvironment } from '../../../../src/cluster/components/patroni/node-config.js';
import { DEFAULT_PARAMETERS } from '../../../../src/cluster/components/patroni/parameters.js';
import { parsePyYaml } from '../../../../src/cluster/components/patroni/pyyaml.js';
import { readTags } from '../../../../src/cluster/components/patroni/tags.js';
import { timesInForce } from '../../../../src/cluster/components/patroni/times-in-force.js';
import type { Mapping } from '../../../../src/cluster/components/patroni/values.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import { importTexts } from '../../../../src/deployment/sources/testing/import-texts.js';
import { patroniFile } from '../../support/patroni-files.js';

interface Answer {
  stored: Mapping;
  name: string;
  dcs: string;
  dynamic: DynamicConfig;
  rewinds: boolean;
  parameters: Mapping;
  tags: Mapping;
}

const files = await fc.sample(patroniFile, { seed: 20_151_001, numRuns: 400 });
let cases: ((typeof files)[number] & { patroni: Answer })[] = [];

beforeAll(async () => {
  const { names } = await ensureImages(await connectEngine(), { targets: ['patroni'] });
  const script = readFileSync(new URL('../../support/patroni-oracle.py', import.meta.url), 'utf8');
  const args = ['run', '--rm', '-i', '--network=none', '--entrypoint=python3', names.patroni, '-c', script];
  const { stdout } = await execa('docker', args, { input: JSON.stringify(files), timeout: 120_000 });
  const answers = JSON.parse(stdout) as Answer[];
  cases = files.map((file, index) => ({ ...file, patroni: answers[index] as Answer }));
});

it('parses a file and converts its values as Patroni does', () => {
  for (const { text, env, patroni } of cases) {
    const local = withEnvironment(parsePyYaml('patroni.yml', text).value, env);
    expect(bootstrapConfig(local), text).toEqual(patroni.stored);
    const config = readDynamicConfig(patroni.stored);
    expect({ ...config, ...timesInForce(config) }, text).toMatchObject(patroni.dynamic);
    expect(readTags(local['tags']), text).toMatchObject(patroni.tags);
  }
});

it('imports a twin with the values that Patroni would run', async () => {
  for (const { text, env, patroni } of cases) {
    const variables = Object.entries(env)
      .map((entry) => entry.join('='))
      .join('\n');
    const { stack, members } = await importTexts({ 'patroni.yml': text, 'node.env': variables });
    const given = text + variables;
    expect(readDynamicConfig(stack.patroni), given).toMatchObject(withinStackLimits(patroni));
    expect(inOneSpelling({ ...DEFAULT_PARAMETERS, ...stack.postgresql }), given).toEqual(
      inOneSpelling(patroni.parameters),
    );
    expect(readTags(stack.tags?.['patroni1']), given).toMatchObject(patroni.tags);
    expect(stack.topology, given).toBe(patroni.dcs === 'etcd3' ? 'haproxy' : patroni.dcs);
    expect(members, given).toMatchObject([{ name: patroni.name, host: patroni.name, node: 'patroni1' }]);
  }
});

/** With the changes that an import lists. */
function withinStackLimits({ dynamic, rewinds }: Answer): Mapping {
  return {
    ...dynamic,
    pause: false,
    maximum_lag_on_failover: Math.max(0, dynamic.maximum_lag_on_failover),
    primary_start_timeout: Math.max(0, dynamic.primary_start_timeout),
    synchronous_node_count: Math.max(1, dynamic.synchronous_node_count),
    synchronous_mode_strict: dynamic.synchronous_mode !== false && dynamic.synchronous_mode_strict,
    postgresql: { ...dynamic.postgresql, use_pg_rewind: rewinds },
  };
}

function inOneSpelling(parameters: Mapping): Mapping {
  const synonyms = new Map<unknown, string>([
    [true, 'on'],
    [false, 'off'],
    ['hot_standby', 'replica'],
  ]);
  return Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, synonyms.get(value) ?? value]));
}
