import type { HarmKind } from '../../verdict/hazards/harms.js';
import { all, drop, readPort, replace, type Change, type Variation } from '../../rules/testing/sample.js';

export { OBJECTIVES, SECRET, writeCluster } from '../../rules/testing/sample.js';

/** One mistake in a configuration that is sound otherwise, and the drill that shows it. */
export interface Plant extends Variation {
  rule: string;
  /** Where the audit has to find it, and the start of that line. */
  at: { file: string; line: string };
  drill: string;
  harm: HarmKind;
  change: Change;
}

const ASYNCHRONOUS = all(replace('synchronous_mode: true', 'synchronous_mode: false'), drop('mode_strict'));

export const PLANTS: readonly Plant[] = [
  {
    rule: 'no-shutdown-sessions',
    at: { file: 'haproxy.cfg', line: 'default-server' },
    drill: 'leader-network-loss',
    harm: 'hang',
    change: replace(' on-marked-down shutdown-sessions', ''),
  },
  {
    rule: 'writes-to-replicas',
    at: { file: 'haproxy.cfg', line: 'option httpchk GET /health' },
    drill: 'short-cut',
    harm: 'misroutes',
    change: replace('GET /primary', 'GET /health'),
  },
  {
    rule: 'no-rewind',
    at: { file: 'db1.yml', line: 'use_pg_rewind' },
    drill: 'leader-diverged',
    harm: 'stuck',
    change: replace('use_pg_rewind: true', 'use_pg_rewind: false'),
  },
  {
    rule: 'no-failsafe',
    at: { file: 'db1.yml', line: 'dcs:' },
    drill: 'etcd-quorum-loss',
    harm: 'outage',
    change: replace('    failsafe_mode: true\n', ''),
  },
  {
    rule: 'no-watchdog',
    at: { file: 'db1.yml', line: 'mode' },
    drill: 'patroni-freeze',
    harm: 'split-brain',
    // In synchronous mode the commits of the old leader hang.
    change: all(ASYNCHRONOUS, replace('mode: required', "mode: 'off'")),
    objectives: { rtoMs: 45_000 },
  },
  {
    rule: 'asynchronous',
    at: { file: 'db1.yml', line: 'synchronous_mode' },
    drill: 'leader-diverged',
    harm: 'loss',
    change: ASYNCHRONOUS,
  },
  {
    rule: 'strict-two-nodes',
    at: { file: 'db1.yml', line: 'synchronous_mode_strict' },
    drill: 'replica-kill',
    harm: 'outage',
    change: drop('server db3'),
    nodes: 2,
  },
  {
    rule: 'small-dcs',
    at: { file: 'db1.yml', line: 'hosts' },
    drill: 'leader-and-etcd-leader-kill',
    harm: 'outage',
    change: replace(',192.0.2.23:2379', ''),
  },
  {
    rule: 'no-successor',
    at: { file: 'db2.yml', line: 'nofailover' },
    drill: 'leader-kill',
    harm: 'outage',
    change: all(
      replace('nofailover: false', 'nofailover: true', 'db2.yml'),
      replace('nosync: false', 'nosync: true', 'db3.yml'),
    ),
  },
  {
    rule: 'no-lag-limit',
    at: { file: 'haproxy.cfg', line: 'option httpchk GET /replica' },
    drill: 'replica-falls-behind',
    harm: 'stale-reads',
    change: readPort('option httpchk GET /replica'),
  },
];
