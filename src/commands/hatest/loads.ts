import type { Clock } from '../../core/clock.js';
import { messageOf } from '../../core/errors.js';
import { READ_ONLY } from '../../core/sqlstates.js';
import { classify } from '../../scenario/workload/classify.js';
import { ConnectionLimit } from '../../scenario/workload/connection-limit.js';
import { afterFailure } from '../../scenario/workload/load.js';
import { PacedLoad, type PacedOptions } from '../../scenario/workload/paced.js';
import type { ProxyReachability } from '../../scenario/workload/proxy-reachability.js';
import type { Session } from '../../scenario/workload/session.js';
import { Ticker } from '../../scenario/workload/ticker.js';
import type { NodeAnswer, StatementAttempt } from './attempt.js';
import type { Open } from './connect.js';
import { ROTATE_EVERY_MS, SESSIONS, type HatestSettings, type TableName } from './hatest-settings.js';
import { ReplayLag } from './replay-lag.js';
import {
  answerOf,
  freshnessOf,
  identityOf,
  insertInto,
  selectFreshness,
  SELECT_READABLE,
  type ReadRow,
} from './statements.js';
import { ensureTable, isTableMissing, quoted } from './table.js';
import { ChaosError, EnvironmentError } from '../../core/errors.js';
import { bounded, NoWriteSlot, writeInSlot } from './backend-limit.js';

export interface LoadContext {
  settings: HatestSettings;
  /** The place of its route among those of the session, from 0; the first is that of the load. */
  index: number;
  clock: Clock;
  open: Open;
  /** Called for every attempt once its outcome is known. */
  record: (attempt: StatementAttempt) => void;
  /** Called for errors that waiting cannot solve: a table that hatest did not make, a missing privilege. */
  fatal: (error: ChaosError) => void;
  pace: Pace;
}

/** When a load makes its attempts. */
export interface Pace {
  ticker: Ticker;
  /** The interval in ms, at this moment of an outage, between attempts that are refused at once. */
  outageIntervalMs: () => number;
  /** Knows when the leader has changed. */
  reachability?: ProxyReachability;
}

/**
 * The pace of a session by itself. Nothing else rests on its wake-ups, each of which costs more than an insert
 * (workload/ticker.ts). In an outage it is no faster than requested: the cluster may not be a test cluster, and an
 * outage must not bring it additional load.
 */
export function steadyPace({ rate }: HatestSettings, clock: Clock): Pace {
  const intervalMs = 1000 / rate;
  return { ticker: new Ticker(clock, undefined, intervalMs), outageIntervalMs: () => intervalMs };
}

const INSUFFICIENT_PRIVILEGE = '42501';

/** The fields of an attempt that ends now. */
function operation({ settings: { route }, index, clock }: LoadContext, startMs: number) {
  return { t: clock.now(), unc: 0, startMs, ...(index > 0 && route !== null && { route }) };
}

function answeredBy(answer: NodeAnswer | undefined) {
  return answer && { answer, inRecovery: answer.inRecovery };
}

/** Common part of writes and reads. */
function paced(context: LoadContext, own: Pick<PacedOptions, 'connectFailed' | 'execute'>): PacedLoad {
  const { settings, clock, open, pace } = context;
  const severalHosts = settings.hosts.length > 1;
  return new PacedLoad({
    name: 'hatest',
    ticker: pace.ticker,
    outageIntervalMs: pace.outageIntervalMs,
    // It tells of a proxy, and a list goes past it.
    reachability: severalHosts ? undefined : pace.reachability,
    perSecond: settings.rate,
    sessions: SESSIONS,
    clock,
    limit: new ConnectionLimit(clock),
    // Skipped attempts need no record: they widen the uncertainty of an outage, which is computed from the attempts
    // made.
    record: () => undefined,
    open,
    rotateEveryMs: ROTATE_EVERY_MS,
    hostTimeoutMs: severalHosts ? settings.connectTimeoutMs : undefined,
    sparesProxy: true,
    identify: settings.readOnly ? undefined : async (session) => (await whoIs(session))?.postmasterStart,
    ...own,
  });
}

/** Inserts numbered rows. Creates the table once a primary answers, and again if a failover lost it. */
export function writes(context: LoadContext, run: string): PacedLoad {
  const { settings, index, clock, record } = context;
  const table = new TableOnDemand(settings, context.fatal);
  const insert = insertInto(settings.table);
  let [lastSeq, lastUnsent] = [0, 0];
  // The judge knows a write by its number. One that sent no row gets a negative number, which no row has.
  const write = (startMs: number, seq = (lastUnsent -= 1)) => ({
    kind: 'write' as const,
    src: `writer-${index}`,
    writer: index,
    seq,
    ...operation(context, startMs),
  });
  const connectFailed: PacedOptions['connectFailed'] = (_slot, startMs, error) =>
    record({ ...write(startMs), stage: 'connect', ...classify(error, 'connect') });
  const execute: PacedOptions['execute'] = async (_slot, startMs, session) => {
    let seq: number | undefined;
    try {
      await table.ensure(session);
      seq = lastSeq += 1;
      const answer = await writeInSlot(session, insert, [run, seq, clock.toWall(startMs)]);
      const { timeline, lsn } = answer;
      const said = { ...answeredBy(answer), timeline, lsn, ...(session.localOnly && { localOnly: true }) };
      record({ ...write(startMs, seq), stage: 'execute', outcome: 'ok', ...said });
      return { ok: true, session: 'good', node: answer.postmasterStart ?? '' };
    } catch (error) {
      // A row that was never sent cannot have been applied.
      const failure = classify(error, seq === undefined || error instanceof NoWriteSlot ? 'connect' : 'execute');
      const ended = write(startMs, seq);
      if (isTableMissing(failure.code)) table.forget();
      const readOnly = failure.code === READ_ONLY;
      record({ ...ended, stage: 'execute', ...failure, ...answeredBy(readOnly ? await whoIs(session) : undefined) });
      return afterFailure(session, readOnly || isTableMissing(failure.code));
    }
  };
  return paced(context, { connectFailed, execute });
}

/** Reads the node's identity, role and freshness. */
export function reads(context: LoadContext): PacedLoad {
  const { settings, index, clock, record } = context;
  const tableOf = new WeakMap<Session, TableName | null>();
  const replayLag = new ReplayLag();
  const read = (startMs: number) => ({
    kind: 'read' as const,
    src: `reader-${index}`,
    reader: index,
    ...operation(context, startMs),
  });
  return paced(context, {
    connectFailed: (_slot, startMs, error) =>
      record({ ...read(startMs), stage: 'connect', ...classify(error, 'connect') }),
    execute: async (_slot, startMs, session) => {
      try {
        const table = tableOf.get(session) ?? (await readable(session, settings.table));
        tableOf.set(session, table);
        const [row] = await session.query<ReadRow>(bounded(session, selectFreshness(table)));
        const ended = read(startMs);
        const said = row && {
          ...answeredBy(answerOf(row)),
          freshness: freshnessOf(row, clock.toWall(ended.t), replayLag),
        };
        record({ ...ended, stage: 'execute', outcome: 'ok', ...said });
        return { ok: true, session: 'good' };
      } catch (error) {
        record({ ...read(startMs), stage: 'execute', ...classify(error, 'connect') });
        return afterFailure(session, false);
      }
    },
  });
}

async function readable(session: Session, table: TableName): Promise<TableName | null> {
  const [row] = await session.query<{ readable: boolean }>({
    text: SELECT_READABLE,
    values: [`"${table.schema}"`, quoted(table)],
  });
  return row?.readable ? table : null;
}

function whoIs(session: Session): Promise<NodeAnswer | undefined> {
  return identityOf(session).catch(() => undefined);
}

/** Creates the table in the first session; the others wait for it. */
class TableOnDemand {
  private making: Promise<void> | null = null;

  constructor(
    private readonly settings: HatestSettings,
    private readonly fatal: (error: ChaosError) => void,
  ) {}

  async ensure(session: Session): Promise<void> {
    this.making ??= ensureTable(session, this.settings);
    const { making } = this;
    try {
      await making;
    } catch (error) {
      if (this.making === making) this.making = null;
      const hopeless = this.hopeless(error);
      if (hopeless) this.fatal(hopeless);
      throw error;
    }
  }

  forget(): void {
    this.making = null;
  }

  private hopeless(error: unknown): ChaosError | null {
    if (error instanceof ChaosError) return error;
    if ((error as { code?: unknown }).code !== INSUFFICIENT_PRIVILEGE) return null;
    const { user, database, table } = this.settings;
    return new EnvironmentError(`cannot create the table ${table.schema}.${table.name}: ${messageOf(error)}`, {
      code: 'TABLE_PRIVILEGE',
      hint:
        `GRANT CREATE ON DATABASE ${database} TO ${user}; or use --table with a schema where ${user} may create one; ` +
        'or use --read-only.',
      cause: error,
    });
  }
}
