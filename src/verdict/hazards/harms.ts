/** Worst first. */
export const HARMS = [
  'split-brain',
  'no-cluster',
  'loss',
  'misroutes',
  'outage',
  'hang',
  'unanswered',
  'no-route',
  'no-lead',
  'stuck',
  'failed-check',
  'read-outage',
  'failover',
  'stale-reads',
] as const;

export type HarmKind = (typeof HARMS)[number];
