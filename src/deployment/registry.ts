import { ETCD_KIND } from './programs/etcd/kind.js';
import { HAPROXY_KIND } from './programs/haproxy/kind.js';
import { KEEPALIVED_KIND } from './programs/keepalived/kind.js';
import { PATRONI_KIND } from './programs/patroni/kind.js';
import { PGBOUNCER_KIND } from './programs/pgbouncer/kind.js';
import { VIP_MANAGER_KIND } from './programs/vip-manager/kind.js';
import type { ProgramKind, Sample } from './program-kind.js';
import type { Launch } from '../cluster/source/source.js';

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
