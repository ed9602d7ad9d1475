import { basename } from 'node:path';
import {
  DATABASES,
  LOAD_DATABASES,
  optionsOf,
  parameterOf,
  PARAMETERS,
  type Database,
  type Statement,
} from '../config-file.js';
import { OWN_DIRECTORY, TWIN_PATHS } from '../twin-paths.js';
import type { Change } from '../../../topology/changes.js';
import { UsageError } from '../../../../core/errors.js';
import type { FileLine } from '../../../../core/user-text.js';
import type { Suite } from '../../../../infra/images/packages.js';
import { listenAddresses, listenPort, upstreamOf, type Fate, type Site, type Upstream } from './addresses.js';
import { entriesOfLoad } from './place.js';
import { ACCOUNTS, HIDDEN, isBefore, isTakenAsWritten, STAND_IN, translateValue } from './values.js';
import { placeholderIn } from '../../../deployment/placeholders.js';

/** One host's pgbouncer.ini in stand-ins. Each line is kept, also one that PgBouncer refuses; comments are not. */
interface PgbouncerFile {
  /** The twin's lines, each with the place of the user's. */
  lines: FileLine[];
  changes: Change[];
  /** Where the load's writes go, and the user's entry for them. */
  write: (Upstream & { entry: Database }) | undefined;
}

interface Context extends Site, ReturnType<typeof entriesOfLoad> {
  suite: Suite;
  note: (was: string, fate: Fate | undefined) => void;
}

/**
 * @param suite The release that the twin's PgBouncer comes from.
 * @throws UsageError `IMPORT_PGBOUNCER` for a placeholder whose value the twin needs.
 */
export function translatePgbouncer(site: Site, suite: Suite): PgbouncerFile {
  const { source } = site;
  const entries = entriesOfLoad(source, site);
  const changes: Change[] = [];
  const lines = source.statements.flatMap((statement) => {
    const { path = `${source.lines[0]?.path}`, line = 1 } = source.lines[statement.line - 1] ?? {};
    const note: Context['note'] = (was, fate) => {
      if (fate)
        changes.push({ at: `${source.launch.host?.name === undefined ? basename(path) : path}:${line}`, was, ...fate });
    };
    return translate(statement, { ...site, ...entries, suite, note }).map((text) => ({ path, line, text }));
  });
  return { lines, changes, write: entries.write && { ...upstreamOf(entries.write, site), entry: entries.write } };
}

function translate(statement: Statement, context: Context): string[] {
  const { kind, section, name, value } = statement;
  if (kind === 'include') {
    const why = 'left out: that file was not found; put a copy beside this one';
    context.note(`%include ${value}`, { why, ...(section !== 'users' && { replaces: 'way' }) });
    return [];
  }
  // Its words may be a password on a line of its own.
  if (kind === 'malformed') return [`${/^\[?[a-z]+(_[a-z]+)+\b|^\[[a-z]+$/.exec(value)?.[0] ?? HIDDEN} ...`];
  if (section === 'peers' && isBefore(context.suite, 'trixie')) {
    context.note('[peers]', { why: "left out: the twin's PgBouncer is too old for it" });
    return [];
  }
  if (kind === 'header') return [`[${shown(name)}]`];
  if (section === DATABASES) return database(statement, context);
  if (section === 'users') return [`${userName(name, context)} = ${options(statement, [], context)}`.trim()];
  if (section === 'peers') return [`${shown(name)} = host=${OWN_DIRECTORY}`];
  return parameter(statement, context);
}

/** A name that can be no address. */
function shown(name: string): string {
  return /^[\w -]*$/.test(name) ? name : HIDDEN;
}

function parameter(statement: Statement, context: Context): string[] {
  const { section, name, value: written } = statement;
  const { source, note } = context;
  const isInForce = parameterOf(source.statements, name) === statement;
  if (name === 'listen_addr') {
    const { value, fate } = listenAddresses(context);
    note(name, isInForce && fate ? fate : value === written ? undefined : STAND_IN);
    return [`${name} = ${isInForce ? value : '*'}`.trim()];
  }
  if (name === 'listen_port' && (/^\d+$/.test(written) || placeholderIn(written))) {
    const port = String(listenPort(context));
    note(name, port === written ? undefined : STAND_IN);
    return [`${name} = ${port}`];
  }
  const value = valueOf(statement, name, written, context);
  if (value === undefined) return [];
  // Such a PgBouncer needs no file of users, but the password that takes its place does.
  const needsUsers = section === PARAMETERS && name === 'auth_type' && /^(cert|pam|ldap)$/i.test(written);
  return [`${shown(name)} = ${value}`.trim(), ...(needsUsers ? [`auth_file = ${TWIN_PATHS.auth_file}`] : [])];
}

function valueOf(statement: Statement, name: string, written: string, context: Context): string | undefined {
  const { section, column, line } = statement;
  const placeholder = isTakenAsWritten(name) ? placeholderIn(written) : undefined;
  if (placeholder) {
    const origin = context.source.lines[line - 1];
    const at = `${origin?.path}:${origin?.line}:${column + statement.value.indexOf(placeholder)}`;
    throw new UsageError(`${at}: expected a value for the placeholder, got ${placeholder}`, {
      code: 'IMPORT_PGBOUNCER',
      hint: 'Give variables with --env-file FILE, or import the file that PgBouncer runs with.',
    });
  }
  const { value, fate } = translateValue(section, name, written, context.suite);
  context.note(section === PARAMETERS ? shown(name) : `${statement.name}: ${shown(name)}`, fate);
  return name === 'auth_dbname' && value ? databaseName(written, context) : value;
}

/** The options of an entry, but for those that the caller writes. */
function options(statement: Statement, except: readonly string[], context: Context): string {
  const { options: all, rest } = optionsOf(statement.value);
  const kept = all.flatMap(([name, written]) => {
    const value = except.includes(name) ? undefined : valueOf(statement, name, written, context);
    if (value === undefined) return [];
    return `${shown(name)}=${/[ ']/.test(value) ? `'${value.replaceAll("'", "''")}'` : value}`;
  });
  // A word without a value is a syntax error, as the user's rest is.
  return [...kept, ...(rest === '' ? [] : [HIDDEN])].join(' ');
}

/** Each entry leads to the twin's only database. */
function database(statement: Statement, context: Context): string[] {
  const { source, write, read, note } = context;
  const entry = source.databases.find(({ name }) => name === statement.name);
  if (!entry) return [];
  const { hosts, port, readPort, fate } = upstreamOf(entry, context);
  const isOfLoad = [write, read].includes(entry) && entry.line === statement.line;
  note(entry.name, isOfLoad && fate ? fate : STAND_IN);
  const written = entry.options.get('port') ?? '1';
  const isPort = Number.parseInt(written, 10) > 0 || placeholderIn(written) !== undefined;
  const rest = options(statement, ['host', 'port', 'dbname'], context);
  const line = (name: string, to: number): string =>
    `${name} = host=${hosts.join(',')} port=${isPort ? to : HIDDEN} dbname=${LOAD_DATABASES.write} ${rest}`.trim();
  const own = line(databaseName(entry.name, context), port);
  if (entry !== write || read || readPort === undefined) return [own];
  note(`${entry.name}: reads`, {
    why: "changed: the twin has a copy of this entry that leads to HAProxy's port for reads",
  });
  return [own, line(LOAD_DATABASES.read, readPort)];
}

/** Equal names stay equal. `*` takes every name that has no entry, and `pgbouncer` is reserved. */
function databaseName(name: string, { source, write, read }: Context): string {
  if (name === '*' || name === PARAMETERS) return name;
  if (name === write?.name) return LOAD_DATABASES.write;
  if (name === read?.name) return LOAD_DATABASES.read;
  return `db${source.databases.findIndex((one) => one.name === name) + 1}`;
}

/** The first user that has no task in PgBouncer stands for the application's. */
function userName(name: string, { source: { statements }, note }: Context): string {
  const named = (parameterName: string): string[] =>
    parameterOf(statements, parameterName)?.value.split(/[\s,]+/) ?? [];
  if (named('auth_user').includes(name)) return ACCOUNTS.staff;
  const staff = [ACCOUNTS.staff, ...['admin_users', 'stats_users', 'auth_user'].flatMap(named)];
  const users = statements
    .filter(({ kind, section }) => kind === 'setting' && section === 'users')
    .map((one) => one.name);
  if (name !== users.find((one) => !staff.includes(one))) return `user${users.indexOf(name) + 1}`;
  note(`user ${name}`, { why: "assumed: the application's, so the twin's load has its options" });
  return ACCOUNTS.application;
}
