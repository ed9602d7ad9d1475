import { expect, test } from 'vitest';
import { overriddenBy, refusedByPatroni } from './without-effect.js';

const STORED = { ttl: 20, loop_wait: 1, retry_timeout: 3, primary_start_timeout: 300 };
const refused = (patch: Record<string, unknown>, version = '4.0.7') =>
  refusedByPatroni(patch, { ...STORED, ...patch }, version).join('; ');
const overridden = (own: object, changed: object) =>
  overriddenBy({ postgresql: own }, { postgresql: changed }, { postgresql: changed });

test.each<[Record<string, unknown>, RegExp]>([
  [{ ttl: 10 }, /runs ttl 10 as 20/],
  [{ loop_wait: 19 }, /runs loop_wait 19 as 14/],
  [{ maximum_lag_on_failover: 'much' }, /cannot read maximum_lag_on_failover/],
  [{ master_start_timeout: 5 }, /primary_start_timeout, which wins/],
  [{ watchdog: { mode: 'required' } }, /own file/],
  [{ postgresql: { use_pg_rewnid: true } }, /did you mean use_pg_rewind/],
  [{ postgresql: { parameters: { max_connections: 10 } } }, /refuses max_connections 10/],
  [{ postgresql: { pg_hba: null } }, /leaves pg_hba.conf as it is/],
])('Patroni does not run %j', (patch, reason) => {
  expect(refused(patch)).toMatch(reason);
});

test('what Patroni takes is not refused', () => {
  const postgresql = { pg_hba: ['local all all trust'], parameters: { work_mem: '8MB', max_connections: null } };
  expect(refused({ ttl: 40, pause: true, failsafe_mode: true, standby_cluster: { host: 'a' }, postgresql })).toBe('');
});

test('an old Patroni does not know new settings', () => {
  expect(refused({ failsafe_mode: true, primary_start_timeout: 0 }, '2.0.2')).toMatch(
    /primary_start_timeout: 0.*failsafe_mode/,
  );
});

test("a node's own file overrides parameters one by one, and other keys as a whole", () => {
  const own = { pg_hba: ['a'], recovery_conf: { restore_command: 'x' }, parameters: { WORK_MEM: '7MB' } };
  const changed = { pg_hba: ['b'], recovery_conf: { recovery_min_apply_delay: '1h' }, parameters: { work_mem: null } };
  expect(overridden(own, changed)).toEqual(['pg_hba', 'recovery_conf', 'work_mem (7MB)']);
});

test('it overrides neither use_slots, nor a cluster-wide parameter, nor an equal value', () => {
  const own = { use_slots: true, use_pg_rewind: true, parameters: { max_connections: 50, work_mem: '8MB' } };
  const changed = { use_slots: false, use_pg_rewind: true, parameters: { max_connections: 99, work_mem: '8MB' } };
  expect(overridden(own, changed)).toEqual([]);
});
