/**
 * Returns how long a backup waits for an advertisement before it takes the address, in ms. The skew is a share of one
 * second in VRRP 2, keepalived's default, and of the interval in VRRP 3 (keepalived's vrrp.h, VRRP_TIMER_SKEW_CALC).
 */
export function predictMasterDownMs(advertIntMs: number, priority: number, version: number, adverts = 3): number {
  return adverts * advertIntMs + ((256 - priority) / 256) * (version === 3 ? advertIntMs : 1000);
}
