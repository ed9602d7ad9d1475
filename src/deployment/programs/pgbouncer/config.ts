import type { Instance } from '../../deployment.js';
import type { Assumption } from '../../../cluster/source/origin.js';
import type { Database } from '../../../cluster/components/pgbouncer/config-file.js';
import type { Mistake } from './validate.js';
import type { Fate, Upstream } from './addresses.js';
import type { PgbouncerSource } from './source.js';

/** An entry of [databases], with its hosts as stand-ins and its port as a canonical one. */
export interface Entry extends Database, Upstream {
  /** The load takes `write` and `read`. `other` may carry writes too; `aside` is for reads, one node or another cluster. */
  use: 'write' | 'read' | 'other' | 'aside';
}

/** One host's pgbouncer.ini, with its mistakes. Line numbers count through `lines`. */
export interface PoolerConfig extends Pick<PgbouncerSource, 'statements' | 'lines'> {
  listens: PgbouncerSource['listens'] & { fate?: Fate | undefined };
  entries: Entry[];
  mistakes: Mistake[];
  release?: string | undefined;
  /** Whether it serves the PostgreSQL of its own host. */
  isBeside: boolean;
  /** Whether its host may bind a virtual IP that it does not hold; undefined where that was not read. */
  allowsNonlocalBind?: boolean | undefined;
  /** What each warning about its addresses rests on. */
  restsOn?: Assumption | undefined;
}

export type Pooler = Instance<PoolerConfig>;
