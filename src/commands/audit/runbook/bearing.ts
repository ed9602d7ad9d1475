import type { Edit } from '../../../verdict/rules/edit.js';
import { DRILL_NAMES, FAILOVER_DRILLS, type DrillName, type Warning } from '../../../verdict/rules/rule.js';

const OF_DCS: readonly DrillName[] = ['dcs-lost', 'dcs-member-lost', 'short-dcs-stall', 'short-cut'];
const OF_LEADER: readonly DrillName[] = [...FAILOVER_DRILLS, 'patroni-killed', 'postgresql-crashes', 'switchover'];
const OF_REJOIN: readonly DrillName[] = ['every-node-leads', 'diverged-leader-returns'];

/** The drills whose result a setting can change. The first row that fits counts. */
const BEARINGS: readonly (readonly [setting: RegExp, drills: readonly DrillName[]])[] = [
  [/^(ttl|loop_wait|retry_timeout)$/, [...OF_LEADER, ...OF_DCS, 'standby-lost']],
  [/synchronous_/, [...OF_LEADER, 'standby-lost', 'short-cut', 'dcs-lost', 'every-node-leads']],
  [/^(failsafe_mode|restapi\.allowlist)$/, [...OF_DCS, 'silent-cut', 'host-dies-with-dcs-member']],
  [/^(watchdog\.|unit device)/, [...OF_DCS, 'patroni-frozen', 'patroni-killed', 'silent-cut', 'every-node-leads']],
  [/^unit /, ['patroni-killed']],
  [/^primary_start_timeout$/, ['postgresql-crashes']],
  [/^maximum_lag_on_failover$/, [...OF_LEADER, 'every-node-leads']],
  [/^hba$|use_pg_rewind|wal_log_hints|full_page_writes|unix_socket_directories/, OF_REJOIN],
  [/use_slots/, [...OF_REJOIN, 'consumer-follows']],
  [/sync_replication_slots|hot_standby_feedback/, ['consumer-follows']],
  [/^restapi\.verify_client$/, ['switchover']],
  [/^proxy side /, []],
  [/^proxy read /, ['replica-lags', 'every-node-leads']],
  [/^proxy write (fast|down)inter$/, ['host-dies', 'switchover', 'patroni-killed', 'short-cut', 'dcs-lost']],
  [
    /^proxy write (on-marked-down|filter)$/,
    ['silent-cut', 'patroni-frozen', 'patroni-killed', 'switchover', 'short-cut'],
  ],
];

function nameOf(edit: Edit): string {
  if (edit.of === 'proxy') return `proxy ${edit.side === undefined ? edit.port : 'side'} ${edit.option}`;
  if (edit.of === 'unit') return `unit ${edit.key}`;
  return 'path' in edit ? edit.path.join('.') : edit.of;
}

/** Whether a fix can change what a drill shows. A setting without a row bears on all drills. */
export function bearsOn({ fix }: Warning, drill: DrillName): boolean {
  return (fix?.edits ?? []).some((edit) =>
    (BEARINGS.find(([setting]) => setting.test(nameOf(edit)))?.[1] ?? DRILL_NAMES).includes(drill),
  );
}
