import type { Clock } from '../../core/clock.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import type { FinalRead } from '../../history/events.js';
import { countRows } from '../../verdict/measure/writes/row-difference.js';
import { codeOf } from '../../scenario/workload/classify.js';
import type { Session } from '../../scenario/workload/session.js';
import type { NodeAnswer } from './attempt.js';
import { bounded } from './backend-limit.js';
import { patient, withSession } from './connect.js';
import type { HatestSettings, TableName } from './hatest-settings.js';
import { identityOf } from './statements.js';
import { isTableMissing, quoted } from './table.js';

/** The rows of one route to read: those with its id `run`, from one sequence number to another. */
export interface WrittenRows {
  writer: number;
  run: string;
  fromSeq: number;
  toSeq: number;
}

/** What a node holds of them. */
export type RowsFound = Required<Pick<FinalRead, 'present' | 'duplicated'>> & { answer: NodeAnswer };

async function rowsAt(session: Session, table: TableName, written: readonly WrittenRows[]): Promise<RowsFound> {
  const found: RowsFound = { answer: await identityOf(session), present: {}, duplicated: [] };
  const rows = `${quoted(table)} WHERE run = $1 AND seq BETWEEN $2 AND $3`;
  const selectRanges = `SELECT min(seq)::float8 AS first, max(seq)::float8 AS last
    FROM (SELECT seq, seq - row_number() OVER (ORDER BY seq) AS run FROM (SELECT DISTINCT seq FROM ${rows}) AS rows) AS numbered
    GROUP BY run ORDER BY first`;
  const selectDuplicates = `SELECT seq::float8, count(*)::int AS times FROM ${rows} GROUP BY seq HAVING count(*) > 1`;
  for (const { writer, run, fromSeq, toSeq } of written) {
    const values = [run, fromSeq, toSeq];
    const ranges = await session.query<{ first: number; last: number }>(bounded(session, selectRanges, values));
    const twice = await session.query<{ seq: number; times: number }>(bounded(session, selectDuplicates, values));
    found.present[writer] = ranges.map(({ first, last }) => [first, last]);
    for (const row of twice) found.duplicated.push({ writer, ...row });
  }
  return found;
}

/** The final read of one member. One that cannot be read is recorded as such. */
export async function readMember(
  node: string,
  settings: HatestSettings,
  written: readonly WrittenRows[],
  clock: Clock,
): Promise<Omit<FinalRead, 'id'>> {
  const read = await withSession(patient(settings), (session) => rowsAt(session, settings.table, written)).then(
    ({ answer: { inRecovery, timeline }, ...found }) => ({
      ok: true,
      inRecovery,
      ...(timeline !== undefined && { timeline }),
      rows: countRows(found.present),
      ...found,
    }),
    (error: unknown) => ({ ok: false, message: messageOf(error) }),
  );
  return { kind: 'final-read', t: clock.now(), unc: 0, src: 'final-read', node, ...read };
}

/**
 * Reads all rows of a run, as writer 0, from the primary that a route leads to; waits until one answers.
 * @throws EnvironmentError at the deadline.
 */
export function readBack(settings: HatestSettings, run: string, signal: AbortSignal): Promise<RowsFound> {
  const all = [{ writer: 0, run, fromSeq: 1, toSeq: Number.MAX_SAFE_INTEGER }];
  const read = (session: Session) =>
    rowsAt(session, settings.table, all).catch((error: unknown) => {
      if (!isTableMissing(codeOf(error))) throw error;
      // On a primary: the failover came before the table was replicated, so its rows are lost.
      return rowsAt(session, settings.table, []);
    });
  const look = async () => settled(await withSession(patient(settings), read, signal));
  return waitFor(look, { what: 'the final read', timeoutMs: timeout('hatestFinalRead'), intervalMs: 500, signal });
}

/** What a node in recovery has, or has not, is not final. */
export function settled(found: RowsFound) {
  if (!found.answer.inRecovery) return { done: true as const, value: found };
  return { done: false as const, saw: 'a node in recovery, which may not have everything yet' };
}
