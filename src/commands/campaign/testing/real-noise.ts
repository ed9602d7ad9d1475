/** In 20 real rounds of `leader-kill` on the profile production: the outage, less what was left of ttl, in s. */
export const DEAD_LEADER_S = [
  6.556, 6.204, 6, 5.806, 8.159, 5.937, 6.938, 5.993, 6.755, 6.732, 7.484, 6.388, 7.221, 5.793, 6.865, 5.402, 5.78,
  6.074, 5.697, 5.909,
];

/** The outages of the six switchovers in docs/reference/timings.svg, on the profile production. */
export const SWITCHOVER_S = [6.2, 4.8, 4.6, 6.3, 7.3, 7.1];

/** The outages of the switchovers in the pinned baselines of seven releases, on the profile fast, with their outliers. */
export const FAST_SWITCHOVER_S = [
  2.461, 2.408, 2.333, 2.555, 2.104, 2.153, 2.787, 2.364, 2.32, 2.459, 2.161, 2.466, 2.636, 2.646, 7.914, 2.51, 4.467,
  2.532, 2.37, 1.961, 2.209,
];
