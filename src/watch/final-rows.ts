import { messageOf } from '../core/errors.js';
import type { Clock } from '../core/clock.js';
import { openerFor } from './hatest/connect.js';
import type { HatestSettings } from './hatest/hatest-settings.js';
import { answerOf, deleteOld, SELECT_IDENTITY, selectRanges, type IdentityRow } from './hatest/statements.js';
import type { NewEvent } from '../history/events.js';
import { NO_PROGRESS, type Session } from '../workload/session.js';
import { bounded } from './hatest/backend-limit.js';

/** For an hour's rows. */
const STATEMENT_MS = 15_000;

/** The rows of one route that a report is about. */
export interface WrittenRows {
  writer: number;
  run: string;
  fromSeq: number;
  toSeq: number;
}

/** What one member holds of the rows; a member that cannot be read is recorded as such. */
export async function readRows(
  node: string,
  settings: HatestSettings,
  written: readonly WrittenRows[],
  clock: Clock,
): Promise<NewEvent> {
  const base = () => ({ kind: 'final-read' as const, t: clock.now(), unc: 0, src: 'final-read', node });
  let session: Session | undefined;
  try {
    const open = openerFor({ ...settings, readOnly: true, statementTimeoutMs: STATEMENT_MS });
    session = await open(new AbortController().signal, NO_PROGRESS);
    const [identity] = await session.query<IdentityRow>({ text: SELECT_IDENTITY, values: [] });
    if (!identity) throw new Error('a SELECT without FROM returned no row');
    const { inRecovery, timeline } = answerOf(identity);
    const present: { [writer: string]: [number, number][] } = {};
    for (const { writer, run, fromSeq, toSeq } of written) {
      const values = [run, fromSeq, toSeq];
      const rows = await session.query<{ first: number; last: number }>(
        bounded(session, selectRanges(settings.table), values),
      );
      present[writer] = rows.map(({ first, last }) => [first, last]);
    }
    const rows = Object.values(present)
      .flat()
      .reduce((sum, [first, last]) => sum + last - first + 1, 0);
    return {
      ...base(),
      ok: true,
      inRecovery,
      present,
      rows,
      duplicated: [],
      ...(timeline === undefined ? {} : { timeline }),
    };
  } catch (error) {
    return { ...base(), ok: false, message: messageOf(error) };
  } finally {
    session?.drop();
  }
}

/** Deletes the rows of some sessions that were written before a time. */
export async function deleteRows(
  settings: HatestSettings,
  runs: readonly string[],
  beforeEpochMs: number,
): Promise<void> {
  const open = openerFor({ ...settings, statementTimeoutMs: STATEMENT_MS });
  const session = await open(new AbortController().signal, NO_PROGRESS);
  try {
    await session.query(bounded(session, deleteOld(settings.table), [runs, beforeEpochMs]));
  } finally {
    session.drop();
  }
}
