import { isCommandSetting, maskParameter } from '../../cluster/components/patroni/secret-settings.js';
import { listArguments } from '../../core/secrets/commands.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import type { Mask } from '../../core/secrets/mask.js';
import { maskPlaces, SECRET_NAME } from '../../core/secrets/places.js';
import { readRecoveryLine } from '../../history/data.js';
import { EXCEPTION } from './error-reader.js';
import { isCsvLine, OF_BACKUP_TOOL, parseLogEntry, type LogEntry } from './log-entry.js';
import { tagOf } from './log-tags.js';
import { cutAtQuote, cutAtValue } from './quoted-text.js';

export interface LogMaskOptions {
  mask: Mask;
  /** The names that stay readable where a program quotes them. */
  members: readonly string[];
  /** Only there do commands of the user's print into the log. */
  isDatabase: boolean;
  /** Whether a setting that changes in this log is a user's. */
  isUsers: boolean;
}

/** Who has written a text. `client` is PostgreSQL's answer to a client's statement. */
type Author = 'patroni' | 'server' | 'client' | 'command';

/** The levels, and the fields of jsonlog, that have a statement or its values. */
const WITH_SQL = /^(?:STATEMENT|QUERY|CONTEXT|statement|internal_query|context)$/;
/** The same in csvlog, counted from the message. */
const SQL_COLUMNS = [3, 5, 6];
const LEVEL_FIELDS = ['error_severity', 'levelname', 'level'];
const BEFORE_CSV_MESSAGE = /^.*?,([A-Z]+),[\dA-Z]{5},/s;
const CSV_FIELD = /"((?:[^"]+|"")*)("?)|,/g;
const OF_PATRONI = /^[\d-]{10} [\d:]{8},\d{3} [A-Z]+: /;
/** The lines without a level that are no command's: a traceback, systemd's, and those of PostgreSQL's tools. */
const OF_SYSTEM =
  /^(?: {2}|Traceback \(|[\w@.-]+\.(?:service|scope|socket): |(?:Start|Stopp)(?:ing|ed) \S+\.service|pg_\w+: )/;
/** Of a connection string, only the password is hidden. */
const CHANGED = /^(parameter "(?!primary_conninfo)([^"]+)" changed to ")(.*)"$/s;
const SCRIPT = /^\w+ script `(.*)` exited/s;

/**
 * Masks the lines of one log before anything else reads them. A line keeps its form, be that plain, CSV or JSON, so that
 * it can still be parsed.
 */
export class LogMask {
  /** In CSV, the further lines of a statement are not indented. */
  private isInCsvField = false;

  constructor(private readonly options: LogMaskOptions) {}

  maskLine(line: string): string {
    const isCsv = isCsvLine(line);
    const isContinued = !isCsv && this.isInCsvField;
    if (isCsv || isContinued) this.isInCsvField = isContinued !== (line.split('"').length % 2 === 0);
    // PostgreSQL indents the further lines of a statement.
    if (isContinued || line.startsWith('\t')) return `\t${HIDDEN}`;
    return (isCsv ? this.maskCsv(line) : this.maskJson(line)) ?? this.maskPlain(line);
  }

  private maskCsv(line: string): string | undefined {
    const [head, level = ''] = BEFORE_CSV_MESSAGE.exec(line) ?? [];
    if (head === undefined) return undefined;
    let column = 0;
    const maskField = (all: string, text: string | undefined, end: string): string => {
      if (text === undefined) column += 1;
      if (text === undefined) return all;
      const masked = SQL_COLUMNS.includes(column)
        ? HIDDEN
        : this.maskText(text.replaceAll('""', '"'), findServerAuthor(level));
      return `"${masked.replaceAll('"', '""')}${end}`;
    };
    return head + line.slice(head.length).replace(CSV_FIELD, maskField);
  }

  private maskJson(line: string): string | undefined {
    if (!line.startsWith('{')) return undefined;
    const entry = parseLogEntry(line);
    const isOfPatroni = entry?.program === 'patroni' && line.includes('"levelname"');
    const author = isOfPatroni ? 'patroni' : this.findAuthor(entry, line);
    const maskField = (name: string, value: unknown): unknown => {
      if (typeof value !== 'string' || LEVEL_FIELDS.includes(name)) return value;
      return WITH_SQL.test(name) || SECRET_NAME.test(name) ? HIDDEN : this.maskText(value, author);
    };
    try {
      const masked = JSON.stringify(JSON.parse(line, maskField));
      // Writing it anew would round large numbers, such as etcd's ids.
      return masked.includes(HIDDEN) ? masked : line;
    } catch {
      return undefined;
    }
  }

  private maskPlain(line: string): string {
    const entry = parseLogEntry(line);
    const author = this.findAuthor(entry, line);
    if (!entry || !line.endsWith(entry.message)) return this.maskText(line, author);
    const messageAt = line.length - entry.message.length;
    const levelAt = line.lastIndexOf(entry.level, messageAt - entry.level.length);
    const head = line.slice(0, levelAt);
    const maskedHead = author === 'command' ? this.maskText(head, author) : this.options.mask.maskMessage(head);
    const message = WITH_SQL.test(entry.level) && entry.message !== '' ? HIDDEN : this.maskText(entry.message, author);
    return maskedHead + line.slice(levelAt, messageAt) + message;
  }

  /** Patroni's log.format is free, so a line that has a level and may be a decision counts as the server's. */
  private findAuthor(entry: LogEntry | null, line: string): Author {
    if (entry?.program === 'postgresql') return findServerAuthor(entry.level);
    if (!this.options.isDatabase) return 'server';
    if (OF_PATRONI.test(line)) return 'patroni';
    if (!entry) return OF_SYSTEM.test(line) || EXCEPTION.test(line) || isJudged(line) ? 'server' : 'command';
    if (OF_BACKUP_TOOL.test(line)) return 'command';
    return entry.level === 'INFO' || isJudged(line) ? 'server' : 'command';
  }

  /** Patroni's lines, and the messages that the judge reads, keep their quotes. */
  private maskText(text: string, author: Author): string {
    const { mask, members } = this.options;
    this.learnSecrets(text);
    const placed = maskPlaces(
      text.replace(
        CHANGED,
        (_all, before: string, name: string, value: string) => `${before}${maskParameter(name, value)}"`,
      ),
    );
    if (author === 'command') return cutAtQuote(mask.maskOutput(placed), members);
    const masked = mask.maskMessage(author === 'client' ? cutAtValue(placed) : placed);
    if (author === 'patroni' || !/['$]/.test(masked) || tagOf(masked)) return masked;
    return cutAtQuote(masked, members);
  }

  /** A command may be set during the run, or stand in a file that could not be read. */
  private learnSecrets(text: string): void {
    const [, , name = '', value] = (this.options.isUsers && CHANGED.exec(text)) || [];
    const command = isCommandSetting(name) ? value : SCRIPT.exec(text)?.[1];
    if (command !== undefined) this.options.mask.addSecrets(listArguments(command));
  }
}

function isJudged(line: string): boolean {
  return tagOf(line) !== null || readRecoveryLine(line) !== null;
}

function findServerAuthor(level: string): Author {
  return level === 'ERROR' ? 'client' : 'server';
}
