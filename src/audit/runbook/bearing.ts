import type { Edit } from '../../cluster/source/edit.js';
import type { Situation, Warning } from '../../rules/rule.js';

const OF_DCS: readonly Situation[] = ['dcs-gone', 'dcs-member-gone', 'dcs-stalls', 'network-blip', 'leader-demotes'];
const OF_LEADER: readonly Situation[] = ['leader-gone', 'patroni-dies', 'postgres-dies', 'handover'];
const OF_REJOIN: readonly Situation[] = ['each-node-leads', 'divergence'];

/** The situations in which a setting can change a drill's result. The first row that fits counts. */
const BEARINGS: readonly (readonly [setting: RegExp, when: readonly Situation[]])[] = [
  [/^(ttl|loop_wait|retry_timeout)$/, [...OF_LEADER, ...OF_DCS, 'standby-gone']],
  [/synchronous_/, [...OF_LEADER, 'standby-gone', 'network-blip', 'dcs-gone', 'each-node-leads']],
  [/^(failsafe_mode|restapi\.allowlist)$/, [...OF_DCS, 'leader-cut']],
  [/^(watchdog\.|unit device)/, [...OF_DCS, 'patroni-hangs', 'patroni-dies', 'leader-cut', 'each-node-leads']],
  [/^unit /, ['patroni-dies']],
  [/^primary_start_timeout$/, ['postgres-dies']],
  [/^maximum_lag_on_failover$/, [...OF_LEADER, 'each-node-leads']],
  [/^hba$|use_pg_rewind|wal_log_hints|full_page_writes|unix_socket_directories/, OF_REJOIN],
  [/use_slots/, [...OF_REJOIN, 'consumer-moves']],
  [/sync_replication_slots|hot_standby_feedback/, ['consumer-moves']],
  [/^restapi\.verify_client$/, ['handover']],
  [/^proxy side /, []],
  [/^proxy read /, ['replica-behind', 'each-node-leads']],
  [/^proxy write (fast|down)inter$/, ['host-lost', 'handover', 'patroni-dies', 'dcs-gone']],
  [
    /^proxy write (on-marked-down|filter)$/,
    ['leader-silent', 'patroni-hangs', 'patroni-dies', 'handover', 'network-blip'],
  ],
];

function nameOf(edit: Edit): string {
  if (edit.of === 'proxy') return `proxy ${edit.side === undefined ? edit.port : 'side'} ${edit.option}`;
  if (edit.of === 'unit') return `unit ${edit.key}`;
  return 'path' in edit ? edit.path.join('.') : edit.of;
}

/** Whether a fix can change what a drill shows. A setting without a row bears on all drills. */
export function bearsOn({ fix }: Warning, { situations }: { situations: readonly Situation[] }): boolean {
  return (fix?.edits ?? []).some(
    (edit) =>
      BEARINGS.find(([setting]) => setting.test(nameOf(edit)))?.[1].some((one) => situations.includes(one)) ?? true,
  );
}
