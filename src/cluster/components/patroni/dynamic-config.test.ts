import { expect, it } from 'vitest';
import { misreadValues, readDynamicConfig } from './dynamic-config.js';

it.each([
  [
    { ttl: '40', synchronous_node_count: '2' },
    { ttl: 40, synchronous_node_count: 2 },
  ],
  [
    { synchronous_mode: 0, pause: 'true' },
    { synchronous_mode: false, pause: true },
  ],
  [
    { synchronous_mode: 'False', synchronous_mode_strict: 'no' },
    { synchronous_mode: false, synchronous_mode_strict: false },
  ],
  [{ maximum_lag_on_failover: '16MB' }, { maximum_lag_on_failover: 1_048_576 }],
  [{ standby_cluster: { host: '' } }, { standby_cluster: undefined }],
  [{ standby_cluster: { port: 1 }, synchronous_mode: true }, { synchronous_mode: false }],
  [{ postgresql: { use_pg_rewind: 'true' } }, { postgresql: { use_pg_rewind: true } }],
])('converts %j', (stored, converted) => {
  expect(readDynamicConfig(stored)).toMatchObject(converted);
});

it('names the values that do not mean what they seem to', () => {
  const stored = { ttl: '30', maximum_lag_on_failover: '16MB', postgresql: { use_pg_rewind: 'off' } };
  expect(misreadValues(stored).map(({ message }) => message)).toEqual([
    'Patroni cannot read maximum_lag_on_failover "16MB", and uses 1048576',
    'Patroni takes use_pg_rewind "off" as true, like any other string',
  ]);
});
