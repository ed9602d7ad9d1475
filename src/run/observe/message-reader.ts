import { HIDDEN } from '../../core/secrets/hidden.js';
import type { LogMessage } from '../../history/log-message.js';
import { EXCEPTION, type LogPosition } from './error-reader.js';
import { isCsvLine, OF_BACKUP_TOOL, OF_TRACE, parseLogEntry, type LogEntry } from './log-entry.js';
import { formatMessage } from './format-message.js';

export interface ReadMessage extends Pick<LogMessage, 'program' | 'level' | 'message'> {
  at: LogPosition;
  /** Patroni logged it at the level INFO, or passed it on from one of PostgreSQL's tools. */
  isDecision: boolean;
}

const LONGEST_LINE = 2000;
/** The further lines of a tool's output, which Patroni passes on without a prefix. */
const OF_TOOL = /^pg_\w+: /;
/** A member's status or the parameters of a request. They are long, and can hold the user's own values. */
const OBJECT = /\{.*/s;
/** These belong to PostgreSQL's message before them, and can hold a statement or its values. */
const ATTACHED = ['DETAIL', 'HINT', 'CONTEXT', 'STATEMENT', 'QUERY', 'LOCATION'];
/** The lines of a traceback that are not indented, besides its exception. ErrorReader joins that to its message. */
const OF_TRACEBACK = /^(?:Traceback \(most|During handling of the above|The above exception was)/;
/** What programs put before a message: times, anything in brackets, a process id, and the level of etcd before 3.5. */
const PREFIX =
  /^(?:[\d/:.,TZ+-]{6,}|[A-Z][a-z]{2} [A-Z][a-z]{2} [\d :]+:|\[[^\]]{0,80}\]|<\d+>|\(\d+\) :|[A-Z] \||(?:DEBUG|INFO|WARN(?:ING)?|ERROR)\b:?|[ -])+/;

/** Turns the masked lines of one log into messages, without their prefixes. */
export class MessageReader {
  /** The last message of PostgreSQL, which a DETAIL may still follow. */
  private open: (ReadMessage & Pick<LogEntry, 'pid'>) | undefined;
  private isCsv = false;

  constructor(
    private readonly onMessage: (message: ReadMessage) => void,
    private readonly node: { isDatabase: boolean },
  ) {}

  read(whole: string, at: LogPosition): void {
    const line = whole.slice(0, whole.startsWith('{') ? undefined : LONGEST_LINE);
    if (/^\s|^$/.test(line)) return;
    const entry = parseLogEntry(line);
    if (entry) this.isCsv = isCsvLine(line);
    if (entry?.program === 'postgresql' && this.node.isDatabase) {
      this.readPostgresql(entry, at);
      return;
    }
    this.flush();
    if (entry) this.readEntry(entry, line, at);
    // In CSV, the further lines of a statement are not indented.
    else if (!this.isCsv) this.readOutput(line, at);
  }

  /** Reports the message that could still have been continued. */
  flush(): void {
    if (this.open) this.onMessage(this.open);
    this.open = undefined;
  }

  private readPostgresql({ level, message, detail, pid }: LogEntry, at: LogPosition): void {
    if (level === 'DETAIL' && pid === this.open?.pid) this.addDetail(message);
    if (ATTACHED.includes(level)) return;
    this.flush();
    const text = this.format(message);
    if (text === '') return;
    this.open = { program: 'postgresql', level: classifyLevel(level), message: text, at, isDecision: false, pid };
    if (detail !== undefined) this.addDetail(detail);
  }

  /** The detail of an error can hold a row of the user's. ErrorReader keeps that of the server's own errors. */
  private addDetail(detail: string): void {
    if (!this.open || this.open.level === 'error') return;
    const text = this.format(detail);
    if (/[^:]$/.test(text) && !text.includes(HIDDEN)) this.open.message = this.format(`${this.open.message}: ${text}`);
  }

  private readEntry({ level, message, detail }: LogEntry, line: string, at: LogPosition): void {
    const isOfPatroni = this.node.isDatabase && level !== 'LOG' && !OF_BACKUP_TOOL.test(line);
    const [first = '', ...further] = message.slice(0, LONGEST_LINE).split('\n');
    const texts = isOfPatroni
      ? [first, ...further.filter((one) => OF_TOOL.test(one))].map((text) => text.replace(/^\s*std(?:out|err)=/, ''))
      : [[first.replace(PREFIX, ''), detail].filter(Boolean).join(': ')];
    const program = isOfPatroni ? 'patroni' : 'other';
    for (const text of texts)
      this.report(text, { program, level: classifyLevel(level), at, isDecision: isOfPatroni && level === 'INFO' });
  }

  private readOutput(line: string, at: LogPosition): void {
    if (OF_TRACEBACK.test(line) || OF_TRACE.test(line) || EXCEPTION.test(line)) return;
    const isDecision = this.node.isDatabase && OF_TOOL.test(line);
    const [prefix = ''] = PREFIX.exec(line) ?? [];
    const text = isDecision ? line : line.slice(prefix.length);
    this.report(text, { program: 'other', level: classifyLevel(prefix), at, isDecision });
  }

  private report(text: string, rest: Omit<ReadMessage, 'message'>): void {
    const message = this.format(text);
    if (/\p{L}/u.test(message)) this.onMessage({ ...rest, message });
  }

  private format(text: string): string {
    return formatMessage(text.replace(OBJECT, '{…}'));
  }
}

function classifyLevel(words: string): LogMessage['level'] {
  if (/\b(?:ERR|ERROR|FATAL|PANIC|CRITICAL|ALERT|EMERG)\b|\b[EC] \|/i.test(words)) return 'error';
  return /\bWARN(?:ING)?\b|\bW \|/i.test(words) ? 'warning' : 'info';
}
