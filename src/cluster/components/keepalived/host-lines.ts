import { ancestorsOf, type Statement } from './statements.js';

/** The lines of a keepalived.conf that no twin has. The list is complete for 2.3.3 (`install_keyword` in its parsers). */

const KINDS = {
  /** All that start a program or read further lines, but for `script`, which gets another value. */
  command:
    /^(include.?|notify(_(master|backup|fault|stop|deleted|master_rx_lower_pri|up|down))?|\w*notify_fifo\w*|(startup|shutdown)_script\w*|misc_path|quorum_(up|down))$/,
  balancer: /^(virtual_server(_group)?|SSL|lvs_\w+)$/,
  network:
    /^(static_(ipaddress|routes|rules)|virtual_(routes|rules)|net_namespace\w*|namespace_with_ipsets|vrf|use_(vmac\w*|ipvlan)|vmac_\w+|bfd_instance|track_bfd|linkbeat_interfaces|garp_group|interface_up_down_delays|native_ipv6|vrrp_mcast_group6)$/,
  /** Of keepalived 2.4. */
  newer: /^(auth_hmac|vrrp_delay_after_boot)$/,
  housekeeping:
    /^(smtp_\w+|notification_email\w*|instance|(enable_)?(dbus|snmp)\w*|enable_traps|reload_\w+|\w+_(dump_file|dir|directory)|init_file|include_check|\w+_(cpu_affinity|rt_priority|no_swap)|\w*process_names?)$/,
};

type HostLineKind = keyof typeof KINDS;

export function hostLineKind(keyword: string): HostLineKind | undefined {
  return (Object.keys(KINDS) as HostLineKind[]).find((kind) => KINDS[kind].test(keyword));
}

/** Whether a statement is such a line, or in the block of one. */
export function isOfHost(statement: Statement): boolean {
  return ancestorsOf(statement).some(({ keyword }) => hostLineKind(keyword) !== undefined);
}
