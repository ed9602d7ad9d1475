import type { Clock } from '../../core/clock.js';
import { END_PROBES } from '../../core/connection-bounds.js';
import { seededRandom } from '../../core/random.js';
import { READ_ONLY } from '../../core/sqlstates.js';
import type { PollRate } from '../../history/poll-rate.js';
import type { Read, RecordEvent, Write } from '../../history/events.js';
import { classify } from './classify.js';
import { dial, type RouteTarget } from './dial.js';
import type { NewConnections } from './connection-limit.js';
import { outagePace } from './outage-pace.js';
import { PacedLoad, type AttemptResult, type PacedOptions } from './paced.js';
import type { Prepared } from './prepared.js';
import type { WorkloadConfig } from './protocol.js';
import type { ProxyReachability } from './proxy-reachability.js';
import type { Session } from './session.js';
import { INSERT_WRITE, SELECT_NEWEST, SELECT_IDENTITY } from './tables.js';
import type { Ticker } from './ticker.js';
import { timed } from './timed-open.js';
import { nameOfNode, nodeIdentity, type NodeIdentity } from './node-identity.js';
import { UntimedConnections } from './untimed.js';

const WRITE: Prepared<{ node: string | undefined; inRecovery: boolean; timeline: number; lsn: string }> = {
  name: 'write',
  text: INSERT_WRITE,
  read: ([node, inRecovery, timeline, lsn]) => ({
    node: nameOfNode(node),
    inRecovery: inRecovery === 't',
    timeline: Number(timeline),
    lsn: lsn ?? '',
  }),
};

/** An event that the recorder has not numbered yet. */
type New<E> = Omit<E, 'id'>;

const READ: Prepared<{ node: string | undefined; inRecovery: boolean; newestSentMs: number | null }> = {
  name: 'read',
  text: SELECT_NEWEST,
  read: ([node, inRecovery, newestUs]) => ({
    node: nameOfNode(node),
    inRecovery: inRecovery === 't',
    newestSentMs: newestUs == null ? null : Number(newestUs) / 1000,
  }),
};

/** Cheap on purpose. Every session on a read-only node runs it: many a second while no other node answers. */
const ASK_IDENTITY: Prepared<NodeIdentity> = {
  name: 'identity',
  text: SELECT_IDENTITY,
  read: ([node, inRecovery]) => nodeIdentity(node, inRecovery),
};

/** A load that can be started and ended. */
export interface Load {
  start(): void;
  /** Starts nothing more and waits until every attempt has its outcome. */
  drain(): Promise<void>;
}

/**
 * How often a reader gets a new session while nothing happens: each costs as much as several reads. Writers keep their
 * pace, since the judge takes the times of new sessions from them (measure/outage/session-times.ts).
 */
const IDLE_ROTATE_READERS_MS = 2000;

/** The end of a read outage need not be known as exactly as that of a write outage. */
const READ_OUTAGE_INTERVAL_MS = 20;

/** What the loads of a run share. */
export interface LoadContext {
  clock: Clock;
  record: RecordEvent;
  limit: NewConnections;
  /** Watches the route to the read-write port. */
  reachability: ProxyReachability;
  /** As in WorkloadConfig. */
  sparesProxy?: boolean | undefined;
  /** Timer of all loads. If absent, each has its own. */
  ticker?: Ticker;
  /** Raised while operations fail or hang. */
  pollRate?: PollRate | undefined;
  /** Gets the connections without a timeout of every port. */
  untimed?: UntimedConnections[] | undefined;
}

/** The fields that every operation event has, whatever its outcome. */
function operation(clock: Clock, src: string, startMs: number) {
  return { t: clock.now(), unc: 0, src, startMs };
}

/** A failed connection is in an unknown state, unless its node answered that it is read-only. */
export function afterFailure(session: Session, readOnly: boolean): AttemptResult {
  if (!readOnly) session.drop();
  return { ok: false, session: readOnly ? 'read-only' : 'broken' };
}

export interface WriteLoadConfig extends Pick<
  WorkloadConfig,
  'readWrite' | 'writesPerSecond' | 'writers' | 'backoff' | 'seed'
> {
  /** The number of its first writer in the ledger. */
  firstWriter?: number;
  /** Connections in addition to the pool that look for the end of an outage. */
  probes?: number;
  /** Between attempts during an outage that cost a server nothing. */
  outageIntervalMs?: number;
  /** How often one session of the pool, in turn, is replaced by a new one. */
  rotateEveryMs?: number | undefined;
}

export interface ReadLoadConfig extends Pick<
  WorkloadConfig,
  'readOnly' | 'readsPerSecond' | 'readers' | 'backoff' | 'seed'
> {
  /** The number of its first reader. */
  firstReader?: number;
  probes?: number;
  outageIntervalMs?: number;
  /** How often one session of the pool, in turn, is replaced by a new one. */
  rotateEveryMs?: number | undefined;
}

/** Inserts through the read-write port. Every attempt has a new id and is never repeated. */
export function writeLoad(config: WriteLoadConfig, context: LoadContext): PacedLoad {
  const { clock, record } = context;
  const { firstWriter = 0, probes = END_PROBES.writes, outageIntervalMs } = config;
  const [target, random] = [named(config.readWrite, 'writer'), seededRandom(config.seed ?? 0)];
  const sequence = new Array<number>(config.writers).fill(0);
  const nextSeq = (slot: number) => (sequence[slot] = (sequence[slot] ?? 0) + 1);
  const connectFailed: PacedOptions['connectFailed'] = (slot, startMs, error) => {
    const writer = firstWriter + slot;
    const failure = { ...classify(error, 'connect'), stage: 'connect' as const };
    const attempt = { ...operation(clock, `writer-${writer}`, startMs), writer, seq: nextSeq(slot) };
    record({ kind: 'write', ...attempt, ...failure });
  };
  const options: PacedOptions = {
    name: 'writer',
    perSecond: config.writesPerSecond,
    sessions: config.writers,
    ...context,
    ...poolOf(config),
    outageIntervalMs: outagePace(outageIntervalMs, context.pollRate),
    rotateEveryMs: config.rotateEveryMs,
    hostTimeoutMs: target.hosts.length > 1 ? target.connectTimeoutMs : undefined,
    // What a proxy has accepted says nothing about a client that goes past it.
    reachability: target.hosts.length > 1 ? undefined : context.reachability,
    probes,
    untimed: untimedTo(target, 'write', context),
    identify: async (session) => (await askIdentity(session)).node,
    open: timed(clock, (signal, progress) => dial(target, { signal, progress, random })),
    connectFailed,
    execute: async (slot, startMs, session) => {
      const writer = firstWriter + slot;
      const src = `writer-${writer}`;
      const seq = nextSeq(slot);
      const nth = (session.statements += 1);
      try {
        const values = [writer, seq, Math.round(startMs * 1000)];
        const row = await session.run(WRITE, values);
        const t = clock.now();
        // Built field by field. At thousands of events a second, copying objects would cost more than the rest of an
        // attempt.
        const written: New<Write> = {
          kind: 'write',
          t,
          unc: 0,
          src,
          startMs,
          writer,
          seq,
          stage: 'execute',
          outcome: 'ok',
        };
        if (row) {
          if (row.node) written.node = row.node;
          written.inRecovery = row.inRecovery;
          written.timeline = row.timeline;
          written.lsn = row.lsn;
        }
        if (session.localOnly) written.localOnly = true;
        // The session of a probe may have been opened long before its first write.
        if (nth === 1 && session.firstByteMs !== undefined && session.firstByteMs >= startMs)
          written.firstByteMs = session.firstByteMs;
        if (nth === 1 && session.askedMs !== undefined) written.askedMs = session.askedMs;
        record(written);
        return { ok: true, session: 'good', ...nodeOf(written) };
      } catch (error) {
        const failure = classify(error, 'execute');
        const ended = operation(clock, src, startMs);
        const readOnly = failure.code === READ_ONLY;
        if (readOnly) session.answeredBy ??= await askIdentity(session);
        const done = { ...ended, writer, seq, stage: 'execute' as const, nth, ...(readOnly ? session.answeredBy : {}) };
        record({ kind: 'write', ...done, ...failure });
        return { ...afterFailure(session, readOnly), ...nodeOf(done), code: failure.code };
      }
    },
  };
  return new PacedLoad(options);
}

/**
 * Paced reads through the read-only port. Records which node answers, whether it is in recovery, and how fresh its data
 * is.
 */
export function readLoad(config: ReadLoadConfig, context: LoadContext): PacedLoad {
  const { clock, record } = context;
  const { firstReader = 0, probes = END_PROBES.reads, outageIntervalMs = READ_OUTAGE_INTERVAL_MS } = config;
  const [target, random] = [named(config.readOnly, 'reader'), seededRandom(config.seed ?? 0)];
  return new PacedLoad({
    name: 'reader',
    perSecond: config.readsPerSecond,
    sessions: config.readers,
    clock,
    record,
    limit: context.limit,
    pollRate: context.pollRate,
    sparesProxy: context.sparesProxy,
    ...(context.ticker ? { ticker: context.ticker } : {}),
    ...poolOf(config),
    hostTimeoutMs: target.hosts.length > 1 ? target.connectTimeoutMs : undefined,
    probes,
    outageIntervalMs: outagePace(outageIntervalMs, context.pollRate),
    rotateEveryMs: config.rotateEveryMs,
    untimed: untimedTo(target, 'read', context),
    idleRotateEveryMs: IDLE_ROTATE_READERS_MS,
    open: timed(clock, (signal, progress) => dial(target, { signal, progress, random })),
    connectFailed: (slot, startMs, error) => {
      const reader = firstReader + slot;
      const failure = { ...classify(error, 'connect'), stage: 'connect' as const };
      record({ kind: 'read', ...operation(clock, `reader-${reader}`, startMs), reader, ...failure });
    },
    execute: async (slot, startMs, session) => {
      const reader = firstReader + slot;
      const src = `reader-${reader}`;
      try {
        const row = await session.run(READ, []);
        const t = clock.now();
        const read: New<Read> = { kind: 'read', t, unc: 0, src, startMs, reader, stage: 'execute', outcome: 'ok' };
        if (row) {
          if (row.node) read.node = row.node;
          read.inRecovery = row.inRecovery;
          read.newestSentMs = row.newestSentMs;
          if (!row.inRecovery && session.firstByteMs !== undefined) read.openedMs = session.firstByteMs;
        }
        record(read);
        return { ok: true, session: 'good', ...nodeOf(read) };
      } catch (error) {
        const done = { ...operation(clock, src, startMs), reader, stage: 'execute' as const };
        const failure = classify(error, 'execute');
        record({ kind: 'read', ...done, ...failure });
        return { ...afterFailure(session, false), code: failure.code };
      }
    },
  });
}

/** None for a list of hosts, which needs a timeout to get past a silent one. */
function untimedTo(
  { hosts }: RouteTarget,
  port: 'write' | 'read',
  context: LoadContext,
): UntimedConnections | undefined {
  return hosts[0] && hosts.length === 1 ? new UntimedConnections(hosts[0], port, context) : undefined;
}

function poolOf({ backoff, seed }: Pick<WorkloadConfig, 'backoff' | 'seed'>): Pick<PacedOptions, 'backoff' | 'seed'> {
  return { ...(backoff ? { backoff } : {}), ...(seed === undefined ? {} : { seed }) };
}

function nodeOf({ node }: { node?: string | undefined }): Pick<AttemptResult, 'node'> {
  return node === undefined ? {} : { node };
}

function named(target: RouteTarget, role: string): RouteTarget {
  return { ...target, applicationName: `patroni-chaos ${role}` };
}

/** Asks a read-only node for its name. Empty if it no longer answers. */
async function askIdentity(session: Session): Promise<Partial<NodeIdentity>> {
  try {
    return (await session.run(ASK_IDENTITY, [])) ?? {};
  } catch {
    return {};
  }
}
