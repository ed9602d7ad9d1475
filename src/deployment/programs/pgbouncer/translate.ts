import { UsageError } from '../../../core/errors.js';
import { DEFAULT_SUITE, type Suite } from '../../../core/packages.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import type { ProgramKind } from '../../program-kind.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { placeKey } from '../../../cluster/topology/programs/stand-ins.js';
import { isNewerThanTables } from '../../../cluster/components/known-bugs/bug.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import {
  DATABASES,
  LOAD_DATABASES,
  optionsOf,
  parameterOf,
  PARAMETERS,
  type Statement,
} from '../../../cluster/components/pgbouncer/config-file.js';
import { OWN_DIRECTORY, TWIN_PATHS } from '../../../cluster/components/pgbouncer/twin-paths.js';
import { findSetting } from './validate.js';
import type { Fate } from './addresses.js';
import type { PoolerConfig } from './config.js';
import { formatPlace, locateStatement } from './source.js';
import { ACCOUNTS, classifyLack, HIDDEN, isTakenAsWritten, PGBOUNCER_IN, STAND_IN, translateValue } from './values.js';

interface Context extends PoolerConfig {
  suite: Suite;
  /** The user has given the file, and can fill in its placeholders. */
  isLoose: boolean;
  note: (was: string, fate: Fate | undefined) => void;
}

/**
 * Prints each host's pgbouncer.ini in stand-ins. Each line is kept, also one that PgBouncer refuses; comments are not.
 * @throws UsageError `IMPORT_PGBOUNCER` for a placeholder whose value the twin needs.
 */
export const translatePgbouncer: ProgramKind['translate'] = ({ pgbouncer }, findings) => {
  const { instances, suite = DEFAULT_SUITE, places = {} } = pgbouncer;
  const programs: Program[] = [];
  for (const { host, launch, config } of instances) {
    const lines = config.statements.flatMap((statement) => {
      const note: Context['note'] = (was, fate) => {
        if (fate) findings.changes.push({ at: formatPlace(config, statement.line), was, ...fate });
      };
      const texts = printStatement(statement, { ...config, suite, note, isLoose: !launch.host });
      return texts.map((text) => ({ text, origin: locateStatement(config, statement.line) }));
    });
    const program: Program = {
      program: 'pgbouncer',
      host: host.value,
      file: lines.map(({ text }) => `${text}\n`).join(''),
    };
    for (const [index, { origin }] of lines.entries()) places[placeKey(program, index + 1)] = origin;
    programs.push(program);
    const balancer = config.entries.find(({ use }) => use === 'write')?.balancer;
    if (balancer && !programs.some((one) => one.host === balancer))
      programs.push({ program: 'haproxy', host: balancer });
  }
  return { programs };
};

function printStatement(statement: Statement, context: Context): string[] {
  const { kind, section, name, value } = statement;
  if (kind === 'include') {
    const why = 'left out: that file was not found; put a copy beside this one';
    const unread = { kind: 'unread', affects: 'way', name: 'pgbouncer-include' } as const;
    context.note(`%include ${value}`, { why, ...(section === 'users' ? { kind: 'sizing', routine: false } : unread) });
    return [];
  }
  // Its words may be a password on a line of its own.
  if (kind === 'malformed') return [`${/^\[?[a-z]+(_[a-z]+)+\b|^\[[a-z]+$/.exec(value)?.[0] ?? HIDDEN} ...`];
  if (section === 'peers' && !isSince(PGBOUNCER_IN[context.suite], '1.19')) {
    context.note('[peers]', { why: "left out: the twin's PgBouncer is too old for it", kind: 'sizing' });
    return [];
  }
  if (kind === 'header') return [`[${redactName(name)}]`];
  if (section === DATABASES) return printEntry(statement, context);
  if (section === 'users') return [`${renameUser(name, context)} = ${printOptions(statement, [], context)}`.trim()];
  if (section !== 'peers') return printParameter(statement, context);
  context.note('[peers]', STAND_IN);
  return [`${redactName(name)} = host=${OWN_DIRECTORY}`];
}

/** A name that can be no address. */
function redactName(name: string): string {
  return /^[\w -]*$/.test(name) ? name : HIDDEN;
}

function printParameter(statement: Statement, context: Context): string[] {
  const { section, name, value: written } = statement;
  const { statements, listens, note } = context;
  const isInForce = parameterOf(statements, name) === statement;
  if (name === 'listen_addr') {
    const [value, fate] = [listens.hosts.join(), listens.fate];
    if (isInForce && value.includes('vip') && context.allowsNonlocalBind !== true)
      note('net.ipv4.ip_nonlocal_bind', {
        why: 'added: the twin sets it; without it PgBouncer does not listen on a virtual IP that comes later',
        ...{ kind: 'added', affects: 'way', name: 'ip_nonlocal_bind' },
        ...(context.allowsNonlocalBind === undefined && { option: '--ssh HOST' }),
      });
    note(name, isInForce && fate ? fate : value === written ? undefined : STAND_IN);
    return [`${name} = ${isInForce ? value : '*'}`.trim()];
  }
  if (name === 'listen_port' && (/^\d+$/.test(written) || placeholderIn(written))) {
    const port = String(listens.port);
    note(name, port === written ? undefined : STAND_IN);
    return [`${name} = ${port}`];
  }
  const value = printValue(statement, name, written, context);
  if (value === undefined) return [];
  // Such a PgBouncer needs no file of users, but the password that takes its place does.
  const needsUsers = section === PARAMETERS && name === 'auth_type' && /^(cert|pam|ldap)$/i.test(written);
  return [`${redactName(name)} = ${value}`.trim(), ...(needsUsers ? [`auth_file = ${TWIN_PATHS.auth_file}`] : [])];
}

function printValue(statement: Statement, name: string, written: string, context: Context): string | undefined {
  const { section, column, line } = statement;
  const { release, mistakes, isLoose } = context;
  const setting = findSetting(section, name);
  const placeholder = isTakenAsWritten(name) || setting?.isText === false ? placeholderIn(written) : undefined;
  if (placeholder && isLoose && isTakenAsWritten(name)) {
    const origin = locateStatement(context, line);
    const at = `${origin.path}:${origin.line}:${column + statement.value.indexOf(placeholder)}`;
    throw new UsageError(`${at}: expected a value for the placeholder, got ${placeholder}`, {
      code: 'IMPORT_PGBOUNCER',
      hint: 'Give variables with --env-file FILE, or import the file that PgBouncer runs with.',
      advises: ['--env-file'],
    });
  }
  const isNewer =
    !setting && isNewerThanTables('pgbouncer', release ?? '0') && !mistakes.some((one) => one.line === line);
  const why = placeholder
    ? 'assumed: the default, since its value is not known'
    : "left out: the twin's PgBouncer is too old for it";
  const { value, fate } =
    placeholder || isNewer
      ? { value: undefined, fate: { why, ...classifyLack(redactName(name)) } }
      : translateValue(section, name, written, context.suite);
  context.note(section === PARAMETERS ? redactName(name) : `${statement.name}: ${redactName(name)}`, fate);
  return name === 'auth_dbname' && value ? renameDatabase(written, context) : value;
}

/** The options of an entry, but for those that the caller writes. */
function printOptions(statement: Statement, except: readonly string[], context: Context): string {
  const { options: all, rest } = optionsOf(statement.value);
  const kept = all.flatMap(([name, written], index) => {
    // An unknown name after a password is the rest of a password that lacks its quotes.
    if (!findSetting(statement.section, name) && all.slice(0, index).some(([key]) => /pas+w/i.test(key)))
      return `${HIDDEN}=${HIDDEN}`;
    const value = except.includes(name) ? undefined : printValue(statement, name, written, context);
    if (value === undefined) return [];
    return `${redactName(name)}=${/[ ']/.test(value) ? `'${value.replaceAll("'", "''")}'` : value}`;
  });
  // A word without a value is a syntax error, as the user's rest is.
  return [...kept, ...(rest === '' || placeholderIn(rest) ? [] : [HIDDEN])].join(' ');
}

/** Each entry leads to the twin's only database. */
function printEntry(statement: Statement, context: Context): string[] {
  const { entries, note } = context;
  const entry = entries.find(({ name }) => name === statement.name);
  if (!entry) return [];
  const { hosts, port, fate, use } = entry;
  const isFollowed = use !== 'aside' && entry.line === statement.line;
  note(entry.name, isFollowed && fate ? fate : STAND_IN);
  const written = entry.options.get('port') ?? '1';
  const isPort = Number.parseInt(written, 10) > 0 || placeholderIn(written) !== undefined;
  const rest = printOptions(statement, ['host', 'port', 'dbname'], context);
  const to = `host=${hosts.join(',')} port=${isPort ? port : HIDDEN} dbname=${LOAD_DATABASES.write}`;
  return [`${renameDatabase(entry.name, context)} = ${to} ${rest}`.trim()];
}

/** Equal names stay equal. `*` takes every name that has no entry, and `pgbouncer` is reserved. */
function renameDatabase(name: string, { entries }: Context): string {
  if (name === '*' || name === PARAMETERS) return name;
  const index = entries.findIndex((one) => one.name === name);
  const use = entries[index]?.use;
  return use === 'write' || use === 'read' ? LOAD_DATABASES[use] : `db${index + 1}`;
}

/** The first user that has no task in PgBouncer stands for the application's. */
function renameUser(name: string, { statements, note }: Context): string {
  const named = (parameterName: string): string[] =>
    parameterOf(statements, parameterName)?.value.split(/[\s,]+/) ?? [];
  if (named('auth_user').includes(name)) return ACCOUNTS.staff;
  const staff = [ACCOUNTS.staff, ...['admin_users', 'stats_users', 'auth_user'].flatMap(named)];
  const users = statements
    .filter(({ kind, section }) => kind === 'setting' && section === 'users')
    .map((one) => one.name);
  if (name !== users.find((one) => !staff.includes(one))) return `user${users.indexOf(name) + 1}`;
  note(`user ${name}`, {
    why: "assumed: the application's, so the twin's load has its options",
    kind: 'stand-in',
    routine: false,
  });
  return ACCOUNTS.application;
}
