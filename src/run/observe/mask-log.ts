import { maskServerMessage, maskText } from '../../cluster/components/patroni/mask-message.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { maskMessage } from '../../core/secrets/mask.js';
import { isSecretName } from '../../core/secrets/places.js';
import { readRecoveryLine } from '../../history/data.js';
import { EXCEPTION } from './error-reader.js';
import { isCsvLine, OF_BACKUP_TOOL, parseLogEntry } from './log-entry.js';
import { tagOf } from './log-tags.js';

/** The fields of jsonlog, and the columns of csvlog from the message on, by the level that a plain log gives them. */
const JSON_LEVELS: Readonly<Record<string, string>> = {
  detail: 'DETAIL',
  hint: 'HINT',
  internal_query: 'QUERY',
  context: 'CONTEXT',
  statement: 'STATEMENT',
};
const CSV_LEVELS = [undefined, 'DETAIL', 'HINT', 'QUERY', undefined, 'CONTEXT', 'STATEMENT'];
/** These belong to the message before them. */
const ATTACHED = /^(?:DETAIL|HINT|CONTEXT|STATEMENT|QUERY|LOCATION)$/;
/** The levels at which the server speaks of itself. At any other, it answers a client. */
const OF_SERVER = /^(?:LOG|FATAL|PANIC|DEBUG\d?)$/;
/** A message of PostgreSQL in any language: its level is in capitals, or in a script that has none. */
const ANY_LEVEL = /^(.{0,200}?)(?<![\p{L}\d])((?:\p{Lu}{3,}|[\p{Lo}\p{Lm}]{1,8})\d?)( ?: {2})(.*)/su;
/** Syslog numbers the parts of a message: [5-1], [5-2]. It may write a tab as #011. */
const SYSLOG_PART = /^(.{0,120}?(?:^|: )\[(?:\d+-)?(?:[2-9]|[1-9]\d+)\] |.{0,120}?(?=#011))/s;
/** A statement of a standby, which has only a slot's name and a position. */
const REPLICATION_COMMAND = /^START_REPLICATION (?:SLOT "\w+" )?(?:PHYSICAL )?[\dA-F]+\/[\dA-F]+(?: TIMELINE \d+)?$/;
/** How the line of another program begins, which can follow a statement at once. */
const OF_PROGRAM = /^(?:\W?\d{4}[-/]\d\d|[\w@./-]+: |\+ |\{")/;
const LEVEL_FIELDS = ['error_severity', 'levelname', 'level'];
const BEFORE_CSV_MESSAGE = /^.*?,([\p{Lu}\p{Lo}]+\d?),[\dA-Z]{5},/su;
const CSV_FIELD = /"((?:[^"]+|"")*)("?)|,/g;
const OF_PATRONI = /^[\d-]{10} [\d:]{8},\d{3} [A-Z]+: /;
/** The lines without a level that are no command's: a traceback, systemd's, and those of PostgreSQL's tools. */
const OF_SYSTEM =
  /^(?: {2}|Traceback \(|[\w@.-]+\.(?:service|scope|socket): |(?:Start|Stopp)(?:ing|ed) \S+\.service|pg_\w+: )/;

/**
 * Masks the lines of one log before anything else reads them. A line keeps its form, be that plain, CSV or JSON, so that
 * it can still be parsed.
 */
export class LogMask {
  /** In CSV, the further lines of a statement are not indented. */
  private isInCsvField = false;
  /** The last line ended in hidden text of the server. A log may have lost the tabs of its further lines. */
  private isInStatement = false;
  /** The level of PostgreSQL's last message, to which a DETAIL belongs. */
  private lastLevel = '';

  /** `isDatabase`: only there do commands of the user's print into the log. */
  constructor(private readonly isDatabase: boolean) {}

  maskLine(line: string): string {
    const isCsv = isCsvLine(line);
    const isContinued = !isCsv && this.isInCsvField;
    if (isCsv || isContinued) this.isInCsvField = isContinued !== (line.split('"').length % 2 === 0);
    // PostgreSQL indents the further lines of a statement.
    if (isContinued || line.startsWith('\t')) return `\t${HIDDEN}`;
    return (isCsv ? this.maskCsv(line) : this.maskJson(line)) ?? this.maskOfServer(line) ?? this.maskOther(line);
  }

  private maskCsv(line: string): string | undefined {
    const [head, level = ''] = BEFORE_CSV_MESSAGE.exec(line) ?? [];
    if (head === undefined) return undefined;
    let column = 0;
    const maskField = (all: string, text: string | undefined, end: string): string => {
      if (text === undefined) column += 1;
      if (text === undefined) return all;
      const own = column === 0 ? level : CSV_LEVELS[column];
      const plain = text.replaceAll('""', '"');
      const masked = own === undefined ? maskText(plain) : this.maskMessage(own, plain);
      return `"${masked.replaceAll('"', '""')}${end}`;
    };
    return head + line.slice(head.length).replace(CSV_FIELD, maskField);
  }

  private maskJson(line: string): string | undefined {
    if (!line.startsWith('{')) return undefined;
    const entry = parseLogEntry(line);
    const isOutput = !line.includes('"levelname"') && this.isOutput(line);
    const maskField = (name: string, value: unknown): unknown => {
      if (typeof value !== 'string' || LEVEL_FIELDS.includes(name)) return value;
      const level = name === 'message' && entry?.program === 'postgresql' ? entry.level : JSON_LEVELS[name];
      if (level !== undefined) return this.maskMessage(level, value);
      return isSecretName(name) ? HIDDEN : maskText(value, isOutput);
    };
    try {
      const masked = JSON.stringify(JSON.parse(line, maskField));
      // Writing it anew would round large numbers, such as etcd's ids.
      return masked.includes(HIDDEN) ? masked : line;
    } catch {
      return undefined;
    }
  }

  /** Masks a plain line of PostgreSQL, or a further line of its message. Undefined for the line of another program. */
  private maskOfServer(line: string): string | undefined {
    if (!this.isDatabase) return undefined;
    const [, head = '', level, separator = '', message = ''] = ANY_LEVEL.exec(line) ?? [];
    const entry = parseLogEntry(line);
    const isOfOther = OF_PATRONI.test(line) || OF_BACKUP_TOOL.test(line) || /^std(?:out|err)=/.test(message);
    if (level !== undefined && !isOfOther && entry?.program !== 'patroni' && !/^\s|^\++ /.test(head)) {
      const masked = this.maskMessage(level, message);
      this.isInStatement = masked.endsWith(HIDDEN) && !masked.includes(' command was: ');
      return maskText(head) + level + separator + masked;
    }
    const [start] = (isOfOther ? null : SYSLOG_PART.exec(line)) ?? [];
    if (start !== undefined) return `\t${maskMessage(start)}${HIDDEN}`;
    this.isInStatement &&= !(isOfOther || OF_PROGRAM.test(line) || isJudged(line));
    return this.isInStatement ? `\t${HIDDEN}` : undefined;
  }

  /** Masks a message of PostgreSQL, or a part of it such as its DETAIL. */
  private maskMessage(level: string, message: string): string {
    if (!ATTACHED.test(level)) this.lastLevel = level;
    if (REPLICATION_COMMAND.test(message)) return message;
    return maskServerMessage(level, message, {
      isOfClient: !OF_SERVER.test(this.lastLevel),
      isKnown: tagOf(message) !== null,
    });
  }

  private maskOther(line: string): string {
    const entry = parseLogEntry(line);
    if (!entry || !line.endsWith(entry.message)) return maskText(line, this.isOutput(line));
    const head = line.slice(0, line.length - entry.message.length);
    const isOfServer = entry.program === 'postgresql' && this.isDatabase;
    // A trace of a shell may have a level among its words.
    if (!isOfServer && this.isOutput(line)) return maskText(line, true);
    return maskMessage(head) + (isOfServer ? this.maskMessage(entry.level, entry.message) : maskText(entry.message));
  }

  /** Whether a command of the user's may have printed the line. Patroni's log.format is free, so INFO counts as its own. */
  private isOutput(line: string): boolean {
    const entry = parseLogEntry(line);
    if (!this.isDatabase || entry?.program === 'postgresql' || OF_PATRONI.test(line) || isJudged(line)) return false;
    if (!entry) return !OF_SYSTEM.test(line) && !EXCEPTION.test(line);
    return OF_BACKUP_TOOL.test(line) || entry.level !== 'INFO' || line.startsWith('+');
  }
}

function isJudged(line: string): boolean {
  return tagOf(line) !== null || readRecoveryLine(line) !== null;
}
