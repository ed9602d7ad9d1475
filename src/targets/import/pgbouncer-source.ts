import { UsageError } from '../../core/errors.js';
import { readWithIncludes } from './includes.js';
import { fillIn, refuseStatements } from './placeholders.js';

export interface Entry {
  /** Of the file that has it, which may be an included one. */
  path: string;
  line: number;
  /** Where its value begins. */
  column: number;
  section: string;
  name: string;
  value: string;
}

/** A pgbouncer.ini of the user. */
export interface PgbouncerSource {
  /** As it is written. */
  text: string;
  path: string;
  entries: Entry[];
}

/** A line that includes a file that was not found is a section by itself. */
export const INCLUDE = '%include';
/** So is a line that PgBouncer cannot read. */
export const MALFORMED = '%malformed';
/** The section of PgBouncer's own parameters; others have its databases and users. */
export const PARAMETERS = 'pgbouncer';

/** Reads a pgbouncer.ini with the files that it includes. @throws UsageError */
export async function readPgbouncerSource(
  path: string,
  variables: Readonly<Record<string, string>>,
): Promise<PgbouncerSource> {
  const format = { what: 'a pgbouncer.ini', code: 'IMPORT_PGBOUNCER', include: /^\s*%include\s+(.*\S)/ };
  const lines = await readWithIncludes(path, format);
  const source = parsePgbouncer(lines.map(({ text }) => text).join('\n'), path, variables);
  const located = (entry: Entry): Entry => {
    const origin = lines[entry.line - 1] ?? entry;
    return { ...entry, path: origin.path, line: origin.line };
  };
  return { ...source, entries: source.entries.map(located) };
}

/** @throws UsageError `IMPORT_PGBOUNCER` for a text without the section [pgbouncer]. */
export function parsePgbouncer(
  text: string,
  path: string,
  variables: Readonly<Record<string, string>>,
): PgbouncerSource {
  refuseStatements(text, path, 'IMPORT_PGBOUNCER');
  const sections: string[] = [];
  const entries = fillIn(text, variables)
    .split('\n')
    .flatMap((written, index): Omit<Entry, 'path'>[] => {
      const line = written.trim();
      if (line.startsWith(INCLUDE)) return [{ line: index + 1, column: 1, section: INCLUDE, name: line, value: '' }];
      const header = /^\[([^\]]+)\]/.exec(line)?.[1];
      if (header !== undefined) sections.push(header.trim().toLowerCase());
      const [, name, value = ''] = /^([^;#[%][^=]*)=\s*(.*)$/.exec(line) ?? [];
      if (name === undefined && /^[^;#[]/.test(line))
        return [{ line: index + 1, column: 1, section: MALFORMED, name: 'the line', value: '' }];
      const column = written.trimEnd().length - value.length + 1;
      return name === undefined
        ? []
        : [{ line: index + 1, column, section: sections.at(-1) ?? '', name: name.trim(), value }];
    });
  if (sections.includes(PARAMETERS)) return { text, path, entries: entries.map((one) => ({ ...one, path })) };
  throw new UsageError(`${path}:1:1: expected a pgbouncer.ini with a section [pgbouncer], got none`, {
    code: 'IMPORT_PGBOUNCER',
  });
}

/** A parameter of [pgbouncer]. */
export function parameterOf({ entries }: PgbouncerSource, wanted: string): string | undefined {
  return entries.findLast(({ section, name }) => section === PARAMETERS && name.toLowerCase() === wanted)?.value;
}

/** The options of a database or a user: host=10.0.0.1 pool_mode=session connect_query='SELECT 1'. */
export function optionsOf({ value }: Pick<Entry, 'value'>): Map<string, string> {
  const found = value.matchAll(/\b(\w+)\s*=\s*(?:'((?:[^']|'')*)'|(\{\{.*?\}\}|\S+))/g);
  return new Map([...found].map(([, key = '', quoted, plain = '']) => [key, quoted ?? plain]));
}
