import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { resolveSettings, settingsToEnvironment } from '../../cluster/components/settings.js';
import { parseRate, parseSize, spellSize } from '../../core/size.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { parseScenario } from './load.js';

const load = async (more: object) =>
  (await parseScenario(stringify({ name: 'sizes', expect: { leader: 'any', writeOutage: 'any' }, ...more }), 'a.yaml'))
    .scenario;

test('a size that is spelt reads as the same number of bytes', async () => {
  const sizes = fc.tuple(fc.nat(5000), fc.nat(4)).map(([amount, power]) => amount * 1024 ** power);
  await fc.assert(
    fc.property(
      sizes,
      (bytes) => parseSize(spellSize(bytes)) === bytes && parseRate(`${spellSize(bytes)}/s`) === bytes,
    ),
    { seed: 1 },
  );
  expect(['16', 'MB', '1Mbit', '-1MB', '1,5GB', '1MB/s'].map(parseSize)).toEqual(Array.from({ length: 6 }, () => null));
});

test.each([
  { dataDisk: '512MB', basebackupMaxRate: '10MB/s', maximumLagOnFailover: '16MB' },
  { dataDisk: '512m', basebackupMaxRate: '10M', maximumLagOnFailover: 16_777_216 },
])('each program gets %j as it reads sizes', async (settings) => {
  const { stack } = await load({ stack: { settings } });
  expect(settingsToEnvironment(resolveSettings(await loadProfile('fast'), stack.settings))).toMatchObject({
    PATRONI_CHAOS_DATA_DISK: '524288k',
    PATRONI_CHAOS_BASEBACKUP_MAX_RATE: '10240k',
    PATRONI_CHAOS_MAXIMUM_LAG_ON_FAILOVER: '16777216',
  });
});

test('the quota of the stack wins over that of the fault', async () => {
  const steps = [{ fault: 'etcd-quota', target: 'dcs-leader' }];
  expect((await load({ steps, stack: { etcdQuota: '16MB' } })).stack.etcdQuota).toBe('16MB');
});

test.each([
  { fault: 'memory', size: '256MB' },
  { fault: 'bandwidth', rate: '1MB/s' },
])('%j is a step', async (step) => {
  expect((await load({ steps: [{ ...step, target: 'leader' }] })).steps).toMatchObject([step]);
});

test.each<[object, string]>([
  [{ fault: 'memory', target: 'leader' }, 'expected the key size: a size with its unit'],
  [{ fault: 'memory', target: 'leader', size: 256 }, 'expected a size with its unit, from 8MB to 1TB, got 256'],
  [{ fault: 'memory', target: 'leader', size: '1GB', megabytes: 9 }, 'got megabytes'],
  [{ fault: 'bandwidth', target: 'leader', rate: '10Mbit' }, 'expected a rate with its unit, from 8kB/s'],
  [{ configure: { maximum_lag_on_failover: '16MB' } }, 'Patroni reads no unit here: 16777216'],
])('%j is refused', async (step, message) => {
  await expect(load({ steps: [step] })).rejects.toThrow(message);
});
