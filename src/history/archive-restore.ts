import type { Base } from './events.js';
import type { FinalRead } from './final-read.js';

/** The ledger of a server that was restored from the WAL archive alone, after the final read. */
export interface ArchiveRestore extends Base, Pick<FinalRead, 'timeline' | 'present' | 'message'> {
  kind: 'archive-restore';
  startMs: number;
  /** `unusable`: the archive gave no server that answers. `unknown`: the attempt says nothing about the archive. */
  outcome: 'restored' | 'unusable' | 'unknown';
}
