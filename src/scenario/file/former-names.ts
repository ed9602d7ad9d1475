/** The names that `audit` and `drill` had for failures up to 0.16.0, each with its scenario. */
export const FORMER_NAMES: ReadonlyMap<string, string> = new Map([
  ['consumer-follows', 'logical-leader-kill'],
  ['dcs-lost', 'etcd-quorum-loss'],
  ['dcs-member-lost', 'etcd-leader-loss'],
  ['disk-stalls', 'disk-stall'],
  ['diverged-leader-returns', 'leader-diverged'],
  ['holder-dies', 'vip-haproxy-kill'],
  ['host-dies', 'leader-kill'],
  ['host-dies-with-dcs-member', 'leader-and-etcd-leader-kill'],
  ['leader-stops', 'leader-stop'],
  ['patroni-frozen', 'patroni-freeze'],
  ['patroni-killed', 'patroni-kill'],
  ['postgresql-crashes', 'postmaster-kill'],
  ['proxy-dies', 'vip-haproxy-down'],
  ['replica-lags', 'replica-falls-behind'],
  ['silent-cut', 'leader-network-loss'],
  ['standby-lost', 'replica-kill'],
]);

/** Returns today's name of a stored drill. */
export function upgradeName(name: string): string {
  return FORMER_NAMES.get(name) ?? name;
}
