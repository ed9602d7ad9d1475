import type { ProcessModel } from '../process-model.js';

export const PATRONI_PROCESS: ProcessModel = {
  title: 'Patroni',
  pgrep: "-f '^[^ ]*[p]ython[0-9.]* (-[^ ]+ )*[^ ]*patroni([.]py)?( |$)'",
  // An interpreter comes first: `python3 /usr/bin/patroni x.yml`.
  command: /^(\S*python\S* (-\S+ )*)?(\S*\/)?patroni(\.py)?( |$)/,
  roles: ['patroni'],
  canBeKeptDown: true,
  forksAsInit: true,
};

export const POSTMASTER_PROCESS: ProcessModel = {
  pgrep: '-x postgres',
  roles: ['patroni'],
  waitsForClients: true,
  canBeKeptDown: true,
};

/** The other processes of PostgreSQL, by their process titles with hyphens. */
export const POSTGRESQL_PROCESSES = {
  walsender: titled('walsender'),
  walreceiver: titled('walreceiver'),
  walwriter: titled('walwriter'),
  checkpointer: titled('checkpointer'),
  'background-writer': titled('background writer'),
  startup: titled('startup'),
  session: titled('app app'),
};

/** A process title of PostgreSQL: `postgres: chaos: walwriter`, with the cluster_name that Patroni sets. */
function titled(title: string): ProcessModel {
  return { pgrep: `-f '^[p]ostgres: ([^ ]+: )?${title}'`, roles: ['patroni'] };
}
