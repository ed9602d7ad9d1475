import { z } from 'zod';

/** A line that begins a message of PostgreSQL or Patroni. */
export interface LogEntry {
  program: 'postgresql' | 'patroni';
  level: string;
  message: string;
  pid?: string | undefined;
  /** What CSV and JSON have in the same line: PostgreSQL's detail, or Python's traceback. */
  detail?: string | undefined;
}

/** PostgreSQL puts two spaces after the level, whatever log_line_prefix is. Patroni's log.format is free. */
const PLAIN =
  /^(.{0,200}?)\b(DEBUG\d?|INFO|NOTICE|LOG|WARNING|ERROR|FATAL|PANIC|CRITICAL|DETAIL|HINT|CONTEXT|STATEMENT|QUERY|LOCATION)(: {2}|[\]:| -]+)(.*)/s;
/** csvlog has the pid in its fourth column, and level, SQLSTATE, message and detail side by side. */
const CSV =
  /^[\d-]{10} [\d:.]+ [\w+-]+,[^,]*,[^,]*,(\d+),.*?,([A-Z]+),[\dA-Z]{5},"((?:[^"]|"")*)(?:","((?:[^"]|"")*))?/;
/** pgBackRest and WAL-G log at INFO too, into the same output. */
export const OF_BACKUP_TOOL = /\bP\d{2,3} +[A-Z]+: |^[A-Z]+: \d{4}\//;
/** A command as `set -x` prints it. Its arguments are masked, so it tells little. */
export const OF_TRACE = /^\++ /;
const text = z.string().optional().catch(undefined);
const jsonSchema = z.object({
  message: text,
  // The names that etcd uses.
  msg: text,
  error: text,
  error_severity: text,
  pid: z.number().optional().catch(undefined),
  detail: text,
  levelname: text,
  level: text,
  exc_info: text,
});

/** Parses a line of a plain, CSV or JSON log. Returns null for a continuation, and for the output of a command. */
export function parseLogEntry(line: string): LogEntry | null {
  if (/^\s/.test(line) || OF_TRACE.test(line)) return null;
  if (line.startsWith('{')) return parseJson(line);
  return parseCsv(line) ?? parsePlain(line);
}

/** Whether the line begins a message of csvlog. */
export function isCsvLine(line: string): boolean {
  return /^[\d-]{10} [\d:.]+ [\w+-]+,/.test(line);
}

function parsePlain(line: string): LogEntry | null {
  const [, prefix = '', level, separator, message = ''] = PLAIN.exec(line) ?? [];
  // An exception or a command may quote the server: "pg_rewind: error: … FATAL:  …".
  if (level === undefined || /^[a-z_][\w.]*: |failed: $/i.test(prefix)) return null;
  // Patroni indents the output of a command, which also gives two spaces.
  if (separator === ':  ' && !/^std(out|err)=/.test(message)) {
    const pid = /\[(\d+)/.exec(prefix)?.[1];
    return { program: 'postgresql', level, message: message.replace(/^[\dA-Z]{5}: /, ''), pid };
  }
  return { program: 'patroni', level, message };
}

function parseCsv(line: string): LogEntry | null {
  const [, pid, level, message = '', detail] = CSV.exec(line) ?? [];
  if (level === undefined) return null;
  const unquoted = { message: message.replaceAll('""', '"'), detail: detail?.replaceAll('""', '"') };
  return { program: 'postgresql', level, pid, ...unquoted };
}

function parseJson(line: string): LogEntry | null {
  try {
    const { msg, error, message = msg, ...fields } = jsonSchema.parse(JSON.parse(line));
    const { error_severity, pid, detail, levelname, level, exc_info = error } = fields;
    if (message === undefined) return null;
    return error_severity === undefined
      ? { program: 'patroni', level: levelname ?? level ?? 'INFO', message, detail: exc_info }
      : { program: 'postgresql', level: error_severity, message, pid: pid?.toString(), detail };
  } catch {
    return null;
  }
}
