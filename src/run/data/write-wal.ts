import { NotPossibleError } from '../../core/errors.js';
import { lsnBytes } from '../../core/lsn.js';
import type { SessionTarget } from '../../scenario/workload/session.js';
import { ask, stateOf } from './database.js';
import { formatBytes } from '../../core/units.js';

/** Not in the ledger's schema, which a subscriber copies. */
const TABLE = 'patroni_chaos_wal.rows';
/** Run before the checkpoint, so that each round of a campaign starts from the same size. */
export const EMPTY_WAL_TABLE = `DO $$BEGIN
  CREATE SCHEMA IF NOT EXISTS patroni_chaos_wal;
  DROP TABLE IF EXISTS ${TABLE};
  CREATE TABLE ${TABLE} (id bigint PRIMARY KEY, filler char(84) DEFAULT '') WITH (autovacuum_enabled = off);
END$$`;
/** The WAL of one row and its index entry. The row is about as wide as one of pgbench_accounts. */
const ROW_BYTES = 216;
const MOST_ROWS = 200_000;

/**
 * Inserts rows until the leader has that much WAL since its last checkpoint.
 * @throws NotPossibleError if the stack's own settings start a checkpoint before.
 */
export async function writeWal(
  leader: SessionTarget | undefined,
  bytes: number,
  { signal, onStage }: { signal: AbortSignal; onStage: (stage: string) => void },
): Promise<void> {
  const { redoLsn } = await stateOf(leader, signal);
  for (let rows = 0; ;) {
    const now = await stateOf(leader, signal);
    const written = now.position - (lsnBytes(redoLsn) ?? 0);
    if (now.redoLsn !== redoLsn) {
      throw new NotPossibleError(
        `this stack cannot have ${formatBytes(bytes)} of WAL to replay: a checkpoint ended after ` +
          `${formatBytes(written)}; ask for less, or raise max_wal_size (${now.maxWalSize}) and checkpoint_timeout`,
      );
    }
    if (written >= bytes) return;
    onStage(`${Math.floor((100 * written) / bytes)} %`);
    const more = Math.min(MOST_ROWS, Math.ceil((bytes - written) / ROW_BYTES));
    await ask(leader, `INSERT INTO ${TABLE} SELECT generate_series(${rows + 1}, ${rows + more})`, signal);
    rows += more;
  }
}
