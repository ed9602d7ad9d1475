import { ETCD_KIND } from '../components/etcd/deployment/kind.js';
import { HAPROXY_KIND } from '../components/haproxy/deployment/kind.js';
import { KEEPALIVED_KIND } from '../components/keepalived/deployment/kind.js';
import { PATRONI_KIND } from '../components/patroni/deployment/kind.js';
import { PGBOUNCER_KIND } from '../components/pgbouncer/deployment/kind.js';
import { VIP_MANAGER_KIND } from '../components/vip-manager/deployment/kind.js';
import type { ProgramKind, Sample } from './program-kind.js';
import type { Launch } from './source.js';

/** In the order of a stack's `programs`. */
export const PROGRAM_KINDS: readonly ProgramKind[] = [
  PATRONI_KIND,
  HAPROXY_KIND,
  KEEPALIVED_KIND,
  VIP_MANAGER_KIND,
  PGBOUNCER_KIND,
  ETCD_KIND,
];

/** Returns the program whose configuration a file is. */
export function detectProgram(file: Sample): Launch['program'] | undefined {
  return PROGRAM_KINDS.find(({ detect }) => detect(file))?.name;
}
