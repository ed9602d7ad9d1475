import { createServer, type AddressInfo, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import type { Write } from '../../../history/events.js';
import type { SessionTarget } from '../session.js';
import { BOUND, dataRow, message, PARSED, READY } from './scripted-server.js';

/** A statement as the node received it. */
export interface Received {
  text: string;
  values: string[];
  /** The number of its session, from 1. */
  session: number;
  isWrite: boolean;
}

/** An event of the probe or the load, with the fields of any kind that tests look at. */
export interface Recorded extends Omit<Write, 'kind' | 'outcome'> {
  kind: string;
  outcome: string;
  reader?: number;
  openedMs?: number;
  walReceiver?: string | null;
  count?: number;
  fromMs?: number;
}

type Value = string | number | boolean | null;
export type Row = Record<string, Value>;

/**
 * What the node does in place of its usual answer.
 * - `hang`: it executes the statement only at `resume()`.
 * - `close`: it executes the statement, and closes the connection without an answer.
 * - `local-only`: it answers, with the warning that the wait for the standby was cancelled.
 */
export type Reply = 'hang' | 'close' | 'local-only' | Row[] | { code: string; message?: string; severity?: string };

const TYPE_IDS: Readonly<Record<string, number>> = { boolean: 16, number: 701 };
const TEXT_TYPE_ID = 25;
const READ_ONLY: Reply = { code: '25006', message: 'cannot execute INSERT in a read-only transaction' };
const LOCAL_ONLY = message('N', 'SWARNING\0C01000\0Mcanceling wait\0RSyncRepWaitForLSN\0\0');

/**
 * A PostgreSQL for the statements of tables.ts. It answers with the columns that a statement names with AS, in the
 * statement's order, so that a reader which expects another order goes wrong here too.
 */
export class FakeNode {
  /** The value of each column, by its name. A node in recovery refuses writes. */
  readonly columns: Row = {
    node: 'patroni1',
    in_recovery: false,
    timeline: 3,
    lsn: '0/5000',
    received_lsn: null,
    wal_receiver: null,
    sessions: 7,
    newest_us: null,
    executed: 0,
  };
  readonly received: Received[] = [];
  /** The writes that it has executed. */
  readonly stored: Received[] = [];
  /** The startup message of each session. */
  readonly logins: string[] = [];
  readonly sockets = new Set<Socket>();
  /** What it does in place of accepting a login. */
  login: Exclude<Reply, Row[] | 'local-only'> | undefined;
  reply: (statement: Received) => Reply | undefined = () => undefined;
  private readonly held = new Map<Socket, () => void>();

  private constructor(readonly target: SessionTarget) {}

  /** It is closed with the test. No timeout of its `target` is reached on a slow machine. */
  static async start(columns: Row = {}): Promise<FakeNode> {
    const server = createServer((socket) => node.accept(socket));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const login = { user: 'app', password: undefined, database: 'app', applicationName: 'test' };
    const limits = { connectTimeoutMs: 60_000, statementTimeoutMs: 60_000 };
    const node = new FakeNode({ host: '127.0.0.1', port, ...login, ...limits });
    Object.assign(node.columns, columns);
    onTestFinished(() => {
      node.closeSessions();
      server.close();
    });
    return node;
  }

  /** How many sessions wait for `resume()`. */
  get hanging(): number {
    return this.held.size;
  }

  resume(): void {
    for (const answer of this.held.values()) answer();
    this.held.clear();
  }

  closeSessions(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private accept(socket: Socket): void {
    this.sockets.add(socket.setNoDelay(true));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.sockets.delete(socket);
      this.held.delete(socket);
    });
    socket.once('data', (startup: Buffer) => {
      const session = this.logins.push(startup.toString());
      if (this.login === 'close') socket.destroy();
      else if (typeof this.login === 'object') socket.end(encodeError({ severity: 'FATAL', ...this.login }));
      else if (this.login === undefined) this.serve(socket, session);
    });
  }

  private serve(socket: Socket, session: number): void {
    socket.write(Buffer.concat([message('R', Buffer.alloc(4)), READY]));
    const prepared = new Map<string, string>();
    // All messages of one execution come in one chunk.
    socket.on('data', (chunk: Buffer) => {
      const { text, values, isParsed } = decodeExecution(chunk, prepared);
      const statement = { text, values, session, isWrite: text.includes('INSERT') };
      this.received.push(statement);
      const reply = this.reply(statement);
      if (isParsed) socket.write(PARSED);
      if (reply === 'hang') this.held.set(socket, () => this.execute(statement, socket));
      else this.execute(statement, socket, reply);
    });
  }

  private execute(statement: Received, socket: Socket, given?: Exclude<Reply, 'hang'>): void {
    const reply = given ?? (statement.isWrite && this.columns['in_recovery'] ? READ_ONLY : undefined);
    if (typeof reply === 'object' && 'code' in reply) {
      if (reply.severity === 'FATAL') socket.end(encodeError(reply));
      else socket.write(Buffer.concat([encodeError(reply), READY]));
      return;
    }
    if (statement.isWrite) this.stored.push(statement);
    if (reply === 'close') {
      socket.destroy();
      return;
    }
    const rows = Array.isArray(reply) ? reply : [this.selectRow(statement.text)];
    socket.write(Buffer.concat([BOUND, ...(reply === 'local-only' ? [LOCAL_ONLY] : []), ...encodeRows(rows), READY]));
  }

  private selectRow(text: string): Row {
    const names = [...text.matchAll(/\bAS (\w+)/g)].map(([, name = '']) => name);
    return Object.fromEntries(names.map((name) => [name, this.columns[name] ?? null]));
  }
}

function decodeExecution(chunk: Buffer, prepared: Map<string, string>) {
  const execution = { text: '', values: [] as string[], isParsed: false };
  for (let at = 0; at < chunk.length; at += 1 + chunk.readInt32BE(at + 1)) {
    const body = chunk.subarray(at + 5, at + 1 + chunk.readInt32BE(at + 1));
    const [type, [first = '', second = '']] = [chunk.toString('latin1', at, at + 1), body.toString().split('\0')];
    if (type === 'P') prepared.set(first, second);
    if (type === 'P') execution.isParsed = true;
    if (type === 'B') execution.text = prepared.get(second) ?? '';
    if (type === 'B') execution.values = decodeValues(body.subarray(first.length + second.length + 2));
  }
  return execution;
}

/** Reads the part of Bind after its two names. */
function decodeValues(body: Buffer): string[] {
  let at = 2 + 2 * body.readInt16BE(0) + 2;
  return Array.from({ length: body.readInt16BE(at - 2) }, () => {
    const start = at + 4;
    at = start + body.readInt32BE(at);
    return body.toString('utf8', start, at);
  });
}

function encodeRows(rows: readonly Row[]): Buffer[] {
  const columns = Object.entries(rows[0] ?? {});
  const described = columns.flatMap(([name, value]) => {
    const details = Buffer.alloc(18);
    details.writeInt32BE(TYPE_IDS[typeof value] ?? TEXT_TYPE_ID, 6);
    return [`${name}\0`, details];
  });
  const encode = (value: Value): string | null =>
    typeof value === 'boolean' ? (value ? 't' : 'f') : (value?.toString() ?? null);
  return [
    message('T', Buffer.from([0, columns.length]), ...described),
    ...rows.map((row) => dataRow(...Object.values(row).map(encode))),
    message('C', `SELECT ${rows.length}\0`),
  ];
}

function encodeError({ code, message: text = code, severity = 'ERROR' }: Extract<Reply, { code: string }>): Buffer {
  return message('E', `S${severity}\0C${code}\0M${text}\0\0`);
}
