import type { LogError } from '../../history/log-error.js';
import { OF_TRACE, parseLogEntry, type LogEntry } from './log-entry.js';
import { tagOf } from './log-tags.js';
import { formatMessage } from './format-message.js';

export type LogPosition = Pick<LogError, 't' | 'unc' | 'src' | 'node' | 'lineNumber' | 'source'>;
export type ReadError = Omit<LogError, 'id' | 'kind' | 'count'>;

/** The FATAL messages with which PostgreSQL refuses or ends a client's session. The server itself goes on. */
const TO_CLIENT =
  /^(?:the database system is|terminating (?!walreceiver due)|canceling |connection to client|sorry, too many|too many connections|remaining connection slots|number of requested standby|no pg_hba|pg_hba.conf rejects|\w+ authentication failed|(?:role|database) "|permission denied|unsupported frontend|no PostgreSQL user)/;
/** The form in which PostgreSQL's tools report an error. Patroni passes it on at the level INFO. */
const OF_TOOL = /^(?:stderr=)?([\w-]+: (?:error|fatal): .*)/;
const FAILED_COMMAND = /\bexited with (?:code[ =])?[1-9]/;
/** PostgreSQL logs the reason for some FATAL messages just before them, at the level LOG. */
const REASON = /^(?:could not|invalid (?!record|magic)|unrecognized|syntax error)|outside the valid range|requires a/;
const REASON_WITHIN_MS = 1000;
const TRACEBACK = 'Traceback (most recent call last)';
export const EXCEPTION = /^(?:\w+\.)*[A-Z]\w+: ./;
/** The next line of an exception's text, such as the file and line of a syntax error. Source code is indented further. */
const OF_EXCEPTION = /^ {2}(?!File )\w/;
/** A traceback through the REST API belongs to a request, such as a health check or our own poll. */
const IN_REST_API = /^\s+File ".*\/patroni\/api\.py"/;
const NOISE = [
  // Every recovery asks its restore_command for WAL that does not exist yet, which WAL-G logs as an error.
  /Archive '.*' does not exist/,
  // A health check that hangs up early causes these two warnings.
  /^(?:Exception happened during processing|Traceback)/,
  // Any slow cycle or failed poll has these warnings, which name no reason.
  /^(?:Loop time exceeded|Retry got exception: '?connection problems)/,
  // Patroni opens a new watch of etcd at once.
  /^watchprefix failed/,
  // Each poll of a standby that does not stream takes a local WAL sender, which a busy or stopped server cannot give.
  /^Can not fetch local timeline.*(timeout|max_wal_senders|database system is|Connection refused|No such file|closed)/,
];
/** The output of pg_isready and pg_ctl, which Patroni runs all the time. */
const OF_POLL = /:\d+ - |^server \w+$/;
const LONGEST_LINE = 20_000;

interface OpenError {
  program: LogError['program'];
  parts: string[];
  at: LogPosition;
  pid?: string | undefined;
  awaitsException?: boolean;
  hasException?: boolean;
  /** While the exception's text can go on: the line since its last part, which counts if an indented one follows. */
  pending?: string | undefined;
  isWarning?: true;
}

/**
 * Finds the errors in one log by their level and form, and joins each with the line that has its reason. PostgreSQL's
 * level ERROR is left out: it answers a client's statement, while recovery and replication fail with FATAL.
 */
export class ErrorReader {
  /** The programs of a node may share a log, so the lines of their messages can interleave. */
  private readonly open = new Map<LogEntry['program'], OpenError>();
  private reason: (LogEntry & { t: number }) | undefined;
  private isInTraceback = false;
  private output: { text: string; t: number } | undefined;

  constructor(private readonly onError: (error: ReadError) => void) {}

  read(whole: string, at: LogPosition): void {
    const line = whole.slice(0, LONGEST_LINE);
    const entry = parseLogEntry(line);
    if (entry?.program === 'postgresql') this.readPostgresql(entry, at);
    else if (entry) this.readPatroni(entry, at);
    else if (!line.startsWith('\t') && !OF_TRACE.test(line)) this.readOutput(line, at);
  }

  /** Reports the errors that could still have been continued. */
  flush(): void {
    for (const program of this.open.keys()) this.close(program);
  }

  private readPostgresql(entry: LogEntry, at: LogPosition): void {
    const { program, level, message, pid, detail } = entry;
    const open = this.open.get(program);
    if (open && open.pid === pid) {
      if (level === 'DETAIL' || level === 'HINT') open.parts.push(message);
      // Only a client's session has a statement.
      if (level === 'STATEMENT') this.open.delete(program);
      if (['DETAIL', 'HINT', 'CONTEXT'].includes(level)) return;
    }
    this.close(program);
    if (level === 'LOG' && REASON.test(message)) this.reason = { ...entry, t: at.t };
    const isFatal = (level === 'FATAL' && !TO_CLIENT.test(message)) || level === 'PANIC';
    if (!isFatal && !(level === 'LOG' && tagOf(message) === 'timeline-forked')) return;
    const { reason } = this;
    const hasReason = isFatal && pid !== undefined && reason?.pid === pid && at.t - reason.t < REASON_WITHIN_MS;
    this.open.set(program, { program, at, pid, parts: [message, hasReason ? reason.message : '', detail ?? ''] });
  }

  private readPatroni({ program, level, message, detail }: LogEntry, at: LogPosition): void {
    this.close(program);
    const ofTool = message.split('\n').flatMap((line) => OF_TOOL.exec(line.trim())?.[1] ?? []);
    if (ofTool.length > 0) this.report({ program: 'command', parts: ofTool.slice(0, 1), at });
    else if (level === 'INFO' && FAILED_COMMAND.test(message)) {
      const said = this.output && at.t - this.output.t < REASON_WITHIN_MS ? this.output.text : '';
      this.report({ program: 'command', parts: [message, said], at });
    } else if (['ERROR', 'CRITICAL', 'FATAL'].includes(level)) {
      this.open.set(program, { program, parts: [message], at });
      for (const line of detail?.split('\n') ?? []) this.readOutput(line, at);
    } else if (level === 'WARNING') this.open.set(program, { program, parts: [message], at, isWarning: true });
  }

  private readOutput(line: string, at: LogPosition): void {
    if (OF_TOOL.test(line)) this.report({ program: 'command', parts: [line], at });
    else if (line.startsWith(TRACEBACK)) this.beginTraceback(at);
    else this.readContinuation(line, at);
  }

  private readContinuation(line: string, at: LogPosition): void {
    const open = this.open.get('patroni');
    const isOfTraceback = this.isInTraceback && EXCEPTION.test(line);
    this.isInTraceback = line.startsWith('  ') || (this.isInTraceback && !isOfTraceback);
    if (open && IN_REST_API.test(line)) open.parts = [];
    if (open) continueException(open, line);
    if (open?.awaitsException && EXCEPTION.test(line)) {
      // Of a chain of exceptions, the first is the root cause.
      if (open.parts.length > 0 && !open.hasException) {
        open.parts.push(line);
        open.pending = '';
      }
      open.awaitsException = false;
      open.hasException = true;
    } else if (/^\S/.test(line) && !OF_POLL.test(line) && !isOfTraceback) this.output = { text: line, t: at.t };
  }

  /** A traceback that follows no message is that of a Patroni that has crashed. */
  private beginTraceback(at: LogPosition): void {
    if (at.t - (this.open.get('patroni')?.at.t ?? at.t) >= REASON_WITHIN_MS) this.close('patroni');
    const open = this.open.get('patroni') ?? { program: 'patroni', parts: [''], at };
    this.open.set('patroni', { ...open, awaitsException: true, pending: undefined });
  }

  private close(program: LogEntry['program']): void {
    const open = this.open.get(program);
    this.open.delete(program);
    if (open) this.report(open);
  }

  private report({ program, parts, at, isWarning }: OpenError): void {
    if (NOISE.some((pattern) => pattern.test(parts.join(': ')))) return;
    const message = parts.filter(Boolean).map(formatMessage).join(': ');
    const tag = tagOf(message);
    if (message !== '') this.onError({ ...at, program, message, ...(tag && { tag }), ...(isWarning && { isWarning }) });
  }
}

function continueException(open: OpenError, line: string): void {
  if (open.pending === undefined) return;
  if (OF_EXCEPTION.test(line)) {
    open.parts.push(open.pending, line);
    open.pending = '';
  } else open.pending = open.pending === '' && /^\S/.test(line) ? line : undefined;
}
