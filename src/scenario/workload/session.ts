import { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { Client, requirePassword } from '../../core/libpq/client.js';
import type { Security } from '../../core/libpq/security.js';
import { ABANDONED, TIMEOUT } from './classify.js';
import type { NodeIdentity } from './node-identity.js';
import type { Prepared } from './prepared.js';

export interface SessionTarget {
  host: string;
  port: number;
  user: string;
  /** If undefined, the server must not ask for one. */
  password: string | undefined;
  database: string;
  applicationName: string;
  connectTimeoutMs: number;
  statementTimeoutMs: number;
  /** TLS options; no TLS if absent. */
  tls?: ConnectionOptions | undefined;
  /** A pooler may give each transaction another server, where a prepared statement of this session is not known. */
  poolsTransactions?: boolean;
  /** What the user demands of the login; absent on a stack. */
  security?: Security;
  /** libpq's `options`. */
  options?: string | undefined;
}

/** Callbacks for the progress of a connection. */
export interface Progress {
  /** A server has begun to answer; `host`: which one, where several are tried in turn. */
  firstByte: (host?: string) => void;
  /** One of several hosts is tried next. */
  trying?: () => void;
}

export const NO_PROGRESS: Progress = { firstByte: () => undefined };

/**
 * A statement with its values. Rows have their columns by name. A statement with a name stays prepared on the session.
 */
export interface Statement {
  name?: string;
  text: string;
  values: unknown[];
}

/** Either of them makes transactions read-only (fe-connect.c, check for target_session_attrs). */
const READ_ONLY_PARAMETERS: readonly string[] = ['default_transaction_read_only', 'in_hot_standby'];
const SHOW_READ_ONLY: Statement = { text: 'SHOW transaction_read_only', values: [] };

const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** The message of the protocol, as pg emits it. */
type ParameterStatus = Record<'parameterName' | 'parameterValue', string>;

export class CodedError extends Error {
  constructor(
    message: string,
    readonly code: string,
  ) {
    super(message);
  }
}

/** One for all: an error takes a stack trace, and the load drops sessions all the time. */
const DROPPED = new CodedError('dropped', 'CLOSED');

/**
 * One connection to PostgreSQL. Every wait has a limit, and the socket can be dropped at once.
 */
export class Session {
  /** True if the server warned during the last statement that the commit is local only. */
  localOnly = false;
  /** Called when the open session ends without the caller having dropped it. */
  onLost: (() => void) | undefined;
  /** Statements that the caller has run on it. */
  statements = 0;
  /** When the server began to answer, by the clock of the caller. */
  firstByteMs: number | undefined;
  /** When its host was tried, by the clock of the caller; undefined where it was the only one. */
  askedMs: number | undefined;
  /** The node at the other end, if the caller has queried it. */
  answeredBy: Partial<NodeIdentity> | undefined;
  private broken: Error | null = null;
  /** What the server reports of itself; since PostgreSQL 14 this includes whether sessions are read-only. */
  private readonly reported = new Map<string, string>();

  private constructor(
    private readonly client: Client,
    private readonly socket: Socket,
    private readonly target: SessionTarget,
  ) {
    client.on('notice', (notice) => {
      if (notice.routine === 'SyncRepWaitForLSN') this.localOnly = true; // The text may be translated.
    });
    client.connection.on('parameterStatus', ({ parameterName, parameterValue }: ParameterStatus) => {
      if (READ_ONLY_PARAMETERS.includes(parameterName)) this.reported.set(parameterName, parameterValue);
    });
    client.on('error', (error) => this.lost(error));
    client.on('end', () => this.lost(this.broken ?? new CodedError('the connection was closed', 'CLOSED')));
  }

  /**
   * Connects. The first byte of the server must arrive within connectTimeoutMs, the rest within the same time again.
   * @throws with `code` TIMEOUT, ABANDONED (by `signal`), a system code or a SQLSTATE.
   */
  static async open(target: SessionTarget, signal?: AbortSignal, progress = NO_PROGRESS): Promise<Session> {
    const socket = new Socket();
    const client = new Client({
      host: target.host,
      port: target.port,
      user: target.user,
      // Called only if the server asks for a password.
      password: () => requirePassword(target.password),
      database: target.database,
      application_name: target.applicationName,
      stream: () => socket,
      security: target.security,
      options: target.options,
      ssl: target.tls ?? false,
    });
    const session = new Session(client, socket, target);
    const abandon = () => socket.destroy(new CodedError('another session got through first', ABANDONED));
    signal?.addEventListener('abort', abandon, { once: true });
    const limit: Limit = { ms: target.connectTimeoutMs, what: 'connection', firstByte: progress.firstByte };
    try {
      await session.limited(client.connect(), limit);
      return session;
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      signal?.removeEventListener('abort', abandon);
    }
  }

  /** True while no failure of the connection is known. */
  get usable(): boolean {
    return this.broken === null && !this.socket.destroyed;
  }

  /**
   * Whether transactions are read-only, by libpq's rule for target_session_attrs=read-write: what the server has
   * reported, and where it reports nothing (before PostgreSQL 14), its answer to SHOW transaction_read_only.
   */
  async isReadOnly(): Promise<boolean> {
    const reported = READ_ONLY_PARAMETERS.map((name) => this.reported.get(name));
    if (!reported.includes(undefined)) return reported.includes('on');
    const [row] = await this.query<{ transaction_read_only: string }>(SHOW_READ_ONLY);
    return row?.transaction_read_only === 'on';
  }

  get statementTimeoutMs(): number {
    return this.target.statementTimeoutMs;
  }

  /** Runs one statement within statementTimeoutMs. A time-out drops the connection, since its state is unknown. */
  async query<Row extends object>(statement: Statement): Promise<Row[]> {
    if (this.broken) throw this.broken;
    this.localOnly = false;
    const result = await this.limited(this.client.query<Row>(statement), {
      ms: this.statementTimeoutMs,
      what: 'answer',
    });
    // A text of several statements has a result for each.
    return [result].flat().at(-1)?.rows ?? [];
  }

  /** As `query`, for a prepared statement that returns at most one row. */
  async run<Row>({ name, text, read }: Prepared<Row>, values: unknown[]): Promise<Row | undefined> {
    const statement = {
      name: this.target.poolsTransactions ? '' : name,
      text,
      values,
      rowMode: 'array',
      types: AS_TEXT,
    };
    const [fields] = await this.query<(string | null)[]>(statement);
    return fields && read(fields);
  }

  /** Runs several statements without values, for set-up. */
  async script(text: string): Promise<void> {
    await this.query({ text, values: [] });
  }

  /** Drops the connection without a Terminate message, which could hang. */
  drop(): void {
    this.broken ??= DROPPED;
    this.socket.destroy();
  }

  private lost(error: Error): void {
    if (this.broken === null) this.onLost?.();
    this.broken ??= error;
  }

  private async limited<T>(work: Promise<T>, limit: Limit): Promise<T> {
    const giveUp = () => this.socket.destroy(new CodedError(`no ${limit.what} within ${limit.ms} ms`, TIMEOUT));
    const timer = setTimeout(giveUp, limit.ms);
    const { firstByte } = limit;
    if (firstByte) {
      this.socket.once('data', () => {
        timer.refresh();
        firstByte();
      });
    }
    try {
      return await work;
    } finally {
      clearTimeout(timer);
    }
  }
}

interface Limit {
  ms: number;
  what: 'answer' | 'connection';
  /** Called when the server begins to answer. The limit then starts anew. */
  firstByte?: () => void;
}
