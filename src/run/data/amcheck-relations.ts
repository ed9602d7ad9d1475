import { messageOf } from '../../core/errors.js';
import type { Session } from '../../scenario/workload/session.js';

/** A table or a B-tree index. */
export interface Relation {
  oid: number;
  /** With its schema. A TOAST table also names the table that it belongs to. */
  name: string;
  /** Of an index: the oid of its table. */
  table: number | null;
}

/** What amcheck says of one relation. */
export type RelationResult = { outcome: 'sound' } | { outcome: 'damaged' | 'unchecked'; message: string };

/** What pg_amcheck selects, with the tables first. A standby cannot read an unlogged relation. */
export const SELECT_RELATIONS = `
SELECT c.oid, i.indrelid AS table,
  format('%I.%I', n.nspname, c.relname) || coalesce(' (TOAST of ' || parent.oid::regclass || ')', '') AS name
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_am am ON am.oid = c.relam
  LEFT JOIN pg_index i ON i.indexrelid = c.oid
  LEFT JOIN pg_class parent ON parent.reltoastrelid = coalesce(i.indrelid, c.oid)
WHERE c.relpersistence = 'p' AND (am.amname = 'heap' AND c.relkind IN ('r', 'm', 't')
  OR am.amname = 'btree' AND c.relkind = 'i' AND i.indisvalid AND i.indisready)
ORDER BY i.indrelid IS NOT NULL, c.oid`;

/** data_corrupted, index_corrupted and undefined_file. */
const DAMAGE_CODES: readonly unknown[] = ['XX001', 'XX002', '58P01'];
/** A standby cancels a long read that holds up its replay, as after an autovacuum on the leader. */
const RECOVERY_CONFLICT = '40001';
const MOST_ATTEMPTS = 3;

/**
 * Runs amcheck on a relation. `schema` is that of the extension, quoted. An index also has to have each row of its
 * table (heapallindexed), which shows a table and an index from two different timelines.
 * @throws if the session ends.
 */
export async function checkRelation(session: Session, schema: string, relation: Relation): Promise<RelationResult> {
  const text =
    relation.table === null
      ? `SELECT format('block %s: %s', blkno, msg) AS message
         FROM ${schema}.verify_heapam($1::oid, on_error_stop => true, check_toast => true)`
      : `SELECT NULL AS message FROM ${schema}.bt_index_check($1::oid, true)`;
  for (let attempt = 1; ; attempt++) {
    try {
      const [row] = await session.query<{ message: string | null }>({ text, values: [relation.oid] });
      return row?.message ? { outcome: 'damaged', message: row.message } : { outcome: 'sound' };
    } catch (error) {
      if (!session.usable) throw error;
      const { code } = error as { code?: unknown };
      if (code === RECOVERY_CONFLICT && attempt < MOST_ATTEMPTS) continue;
      return { outcome: DAMAGE_CODES.includes(code) ? 'damaged' : 'unchecked', message: messageOf(error) };
    }
  }
}
