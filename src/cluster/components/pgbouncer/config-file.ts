import { USUAL_PORTS } from '../usual-ports.js';

/** Reads a pgbouncer.ini as PgBouncer does (libusual's cfparser.c, and loader.c). Names are case-sensitive. */

/** The section of PgBouncer's own parameters. */
export const PARAMETERS = 'pgbouncer';
export const DATABASES = 'databases';
/** The entries that the load asks for in a stack. */
export const LOAD_DATABASES = { write: 'app', read: 'app_read' } as const;

/** What a line says. A comment says nothing, and a header may have more after it. */
export interface Statement {
  /** PgBouncer does not start with a `malformed` one, whose `value` is the whole text. */
  kind: 'header' | 'setting' | 'include' | 'malformed';
  line: number;
  /** Where its value begins. */
  column: number;
  section: string;
  name: string;
  /** Up to the end of the line: PgBouncer knows no comment after a value. */
  value: string;
}

/** An entry of [databases]. */
export interface Database {
  name: string;
  line: number;
  /** It takes them in turn. A socket's directory begins with `/` or `@`. */
  hosts: string[];
  port: number;
  options: ReadonlyMap<string, string>;
}

export interface PgbouncerConfig {
  statements: Statement[];
  /** `*` is every address. Without a host it has only its socket. `line` is that of listen_addr, or of the section. */
  listens: { hosts: string[]; line: number; port: number; portLine: number };
  databases: Database[];
  /** In a stack's file: the entry that the load's writes take. Without one, PgBouncer refuses them. */
  write: Database | undefined;
  /** The same as `write`, unless reads have their own. */
  read: Database | undefined;
}

export function parsePgbouncerConfig(text: string): PgbouncerConfig {
  const statements = statementsOf(text);
  const header = statements.findLast(isParametersHeader)?.line ?? 1;
  const [address, port] = ['listen_addr', 'listen_port'].map((name) => parameterOf(statements, name));
  const socketDirectory = parameterOf(statements, 'unix_socket_dir')?.value ?? '/tmp';
  const entries = statements.filter(({ kind, section }) => kind === 'setting' && section === DATABASES);
  // A later entry replaces one of the same name.
  const databases = [...new Map(entries.map((one) => [one.name, databaseOf(one, socketDirectory)])).values()];
  const named = (wanted: string): Database | undefined => databases.find(({ name }) => name === wanted);
  const write = named(LOAD_DATABASES.write) ?? named('*');
  const listens = {
    hosts: listIn(address?.value),
    line: address?.line ?? header,
    port: portIn(port?.value) ?? USUAL_PORTS.pgbouncer,
    portLine: port?.line ?? header,
  };
  return { statements, listens, databases, write, read: named(LOAD_DATABASES.read) ?? write };
}

/** These have no default, so a further header leaves them alone. */
const NEVER_RESET = /^(auth_(file|user|dbname)|user)$/;

/** The line in force for a parameter. Each header [pgbouncer] sets the defaults again (cfparser.c, fill_defaults). */
export function parameterOf(statements: readonly Statement[], wanted: string): Statement | undefined {
  const start = NEVER_RESET.test(wanted) ? 0 : statements.findLastIndex(isParametersHeader);
  return statements
    .slice(Math.max(0, start))
    .findLast(({ kind, section, name }) => kind === 'setting' && section === PARAMETERS && name === wanted);
}

/** The options of a database, a user or a peer, in their order. `rest` begins where PgBouncer finds a syntax error. */
export function optionsOf(value: string): { options: [string, string][]; rest: string } {
  // A placeholder of a template counts as one word.
  const pairs = [...value.matchAll(/ *([^ =]+) *= *(?:'((?:[^']|'')+)'(?!').?|(\{\{.*?\}\}|[^ '][^ ]*))/gy)];
  const length = pairs.reduce((sum, [all]) => sum + all.length, 0);
  return {
    options: pairs.map(([, key = '', quoted, plain = '']) => [key, quoted?.replaceAll("''", "'") ?? plain]),
    rest: value.slice(length).trim(),
  };
}

export function isSocketDirectory(host: string): boolean {
  return /^([/@]|$)/.test(host);
}

export function isParametersHeader({ kind, name }: Statement): boolean {
  return kind === 'header' && name === PARAMETERS;
}

function listIn(text = ''): string[] {
  return text.split(',').flatMap((word) => word.trim() || []);
}

function portIn(text = ''): number | undefined {
  return Number.parseInt(text, 10) || undefined;
}

function databaseOf({ name, line, value }: Statement, socketDirectory: string): Database {
  const options = new Map(optionsOf(value).options);
  const hosts = options.get('host')?.split(',') ?? [socketDirectory];
  return { name, line, hosts, port: portIn(options.get('port')) ?? USUAL_PORTS.postgres, options };
}

function statementsOf(text: string): Statement[] {
  const statements: Statement[] = [];
  let section = '';
  for (const [index, whole] of text.split('\n').entries()) {
    const add = (kind: Statement['kind'], name: string, value: string): void => {
      statements.push({
        kind,
        line: index + 1,
        column: whole.replace(/[ \t\r]+$/, '').length - value.length + 1,
        section,
        name,
        value,
      });
    };
    let rest = whole.replaceAll(/^[ \t\r\f\v]+|[ \t\r\f\v]+$/g, '');
    // PgBouncer knows only the spaces of ASCII. The line is read all the same, so that it hides no other mistake.
    if (/^[^=;#']*[^\S \t]/.test(rest)) {
      add('malformed', '', rest);
      rest = rest.replaceAll(/\s/g, ' ').trim();
    }
    for (const [all, name = ''] of rest.matchAll(/\[([^\]]*)\]\s*/gy)) {
      section = name;
      add('header', name, '');
      rest = rest.slice(all.length);
    }
    const included = /^%include[ \t]+(.*)/s.exec(rest)?.[1];
    const [, quoted, plain, value] = /^(?:'([^']+)'|([\w.*-]*))[ \t]*=[ \t]*(.*)/s.exec(rest) ?? [];
    if (included !== undefined) add('include', '', included);
    else if (value !== undefined) add('setting', quoted ?? plain ?? '', value);
    else if (/^[^#;]/.test(rest)) add('malformed', '', rest);
  }
  return statements;
}
