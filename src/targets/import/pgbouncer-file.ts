import { basename } from 'node:path';
import { settingNamed, SETTINGS, type Setting } from '../../cluster/components/settings-table.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { UsageError } from '../../core/errors.js';
import { SUITES, type Suite } from '../../infra/images/packages.js';
import type { Change } from '../../cluster/topology/changes.js';
import { ADDRESS, CERTIFICATE, type Reason } from './haproxy-rules.js';
import type { PgbouncerPlace } from './pgbouncer-place.js';
import {
  INCLUDE,
  MALFORMED,
  optionsOf,
  parameterOf,
  PARAMETERS,
  type Entry,
  type PgbouncerSource,
} from './pgbouncer-source.js';
import { placeholderIn } from './placeholders.js';

/** What a stack takes from a pgbouncer.ini. */
interface PgbouncerFile {
  /** Parameters that the table of settings does not have. */
  parameters: Record<string, string | number>;
  settings: SettingOverrides;
  changes: Change[];
}

/** What became of an entry, or of a part of it. */
type Fate = Omit<Change, 'at'>;
type Target = Omit<PgbouncerFile, 'changes'> & { suite: Suite };

/** PgBouncer's defaults for what compose/pgbouncer/image/pgbouncer.ini sets otherwise. */
const UPSTREAM_DEFAULTS = { default_pool_size: 20, max_client_conn: 100 };

/** Stands for "no limit" where the bounds of a failover need one. */
const LONG_TIMEOUT_S = 3600;
const NAMES_OBJECT = /\b(from|call)\b|\b(?!pg_catalog)[a-z_]\w*\.\w+\(/i;

const OWN: Reason = { why: 'left out: the stack has its own', routine: true };
/** Every other parameter is taken as it is. */
const LEFT_OUT: readonly [RegExp, Reason][] = [
  [/^(auth_|admin_users|stats_users|password)/, { why: 'left out: accounts and secrets', routine: true }],
  [/_tls/, CERTIFICATE],
  [/^(listen_addr|listen_port|unix_socket_.*|peer_id|resolv_conf|pidfile|user|conffile|.*_name)$/, OWN],
  [/^(log|syslog|stats_period|verbose)/, OWN],
  // The image would take these for the place of its servers.
  [/^(host|port|read_port)$/, ADDRESS],
  [/^disable_pqexec$/, { why: 'left out: the test load uses the simple query protocol' }],
  [
    /^(connect_query|client_encoding|datestyle|timezone|pool_idle_timeout)$/,
    { why: 'left out: the stack has no setting for it' },
  ],
];

/** Options of a database or a user that have another name in [pgbouncer]. */
const GLOBAL_NAMES = new Map([
  ['pool_size', 'default_pool_size'],
  ['reserve_pool', 'reserve_pool_size'],
]);

/** The first release whose PgBouncer has a parameter, where not all have it: PgBouncer does not start with another. */
const NEW_IN: Readonly<Record<string, Suite>> = {
  cancel_wait_timeout: 'trixie',
  load_balance_hosts: 'trixie',
  max_db_client_connections: 'trixie',
  max_prepared_statements: 'trixie',
  max_user_client_connections: 'trixie',
  track_extra_parameters: 'trixie',
  query_wait_notify: 'forky',
  scram_iterations: 'forky',
  transaction_timeout: 'forky',
};

/**
 * The load has one database and one user, so the options of one of each become parameters of [pgbouncer].
 * @param suite The release that the PgBouncer of the stack comes from.
 * @throws UsageError `IMPORT_PGBOUNCER` for a placeholder whose value the stack needs.
 */
export function readPgbouncerFile(source: PgbouncerSource, place: PgbouncerPlace, suite: Suite): PgbouncerFile {
  const { entries } = source;
  const settings = place.isBeforeHaproxy ? {} : { pgbouncerHost: place.host };
  const target: Target = { suite, parameters: { ...UPSTREAM_DEFAULTS }, settings };
  const staff = ['admin_users', 'stats_users', 'auth_user'].flatMap((name) =>
    parameterOf(source, name)?.split(/[\s,]+/),
  );
  const user = entries.find(({ section, name }) => section === 'users' && !staff.includes(name));
  const fatesOf = (entry: Entry): Fate[] => {
    const { section, name: was } = entry;
    if (section === INCLUDE) return [{ was, why: 'left out: that file was not found; put a copy beside this one' }];
    if (section === MALFORMED) return [{ was, why: 'left out: PgBouncer expects name = value' }];
    if (section === 'users') return takeOptions(entry, entry === user, target);
    if (section === 'databases')
      return [
        { was: describeDatabase(entry), ...(entry === place.entry ? place.reason : OWN) },
        ...takeOptions(entry, entry === place.entry, target),
      ];
    if (section === 'peers') return [{ was: `peer ${was}`, ...ADDRESS }];
    if (section !== PARAMETERS) return [{ was, why: 'left out: it stands in no section that PgBouncer has' }];
    const reason = take(was.toLowerCase(), entry.value, entry, target);
    return reason ? [{ was, ...reason }] : [];
  };
  // Wherever they stand, a user has priority over a database, and that over [pgbouncer].
  const rank = ({ section }: Entry) => ['databases', 'users'].indexOf(section);
  const fates = new Map(entries.toSorted((a, b) => rank(a) - rank(b)).map((entry) => [entry, fatesOf(entry)]));
  const changes = entries.flatMap((entry) =>
    (fates.get(entry) ?? []).map((fate) => ({ at: `${basename(entry.path)}:${entry.line}`, ...fate })),
  );
  return { parameters: target.parameters, settings, changes };
}

/** Its name, and a placeholder in its address: that leaves PgBouncer's place in doubt. */
function describeDatabase(entry: Entry): string {
  const options = optionsOf(entry);
  const placeholder = placeholderIn(`${options.get('host')} ${options.get('port')}`);
  return placeholder ? `${entry.name} (${placeholder} has no value)` : entry.name;
}

/** The fates have no values: some are passwords. */
function takeOptions(entry: Entry, isOfLoad: boolean, target: Target): Fate[] {
  const options = [...optionsOf(entry)].filter(([key]) => !['host', 'port', 'dbname'].includes(key));
  return options.map(([key, value]) => {
    const reason = isOfLoad
      ? (take(GLOBAL_NAMES.get(key) ?? key, value, entry, target) ?? {
          why: `changed: it holds for all ${entry.section} of the stack`,
        })
      : (reasonAgainst(key, target.suite) ?? { why: `left out: the stack has one entry for all ${entry.section}` });
    return { was: `${entry.name}: ${key}`, ...reason };
  });
}

/** Puts a parameter into `target`, and returns why it is left out or changed. */
function take(parameter: string, value: string, entry: Entry, target: Target): Reason | undefined {
  const reason = reasonAgainst(parameter, target.suite);
  if (reason) return reason;
  const placeholder = placeholderIn(value);
  if (placeholder) {
    const at = `${entry.path}:${entry.line}:${entry.column + entry.value.indexOf(placeholder)}`;
    throw new UsageError(`${at}: expected a value for the placeholder, got ${placeholder}`, {
      code: 'IMPORT_PGBOUNCER',
      hint: 'Give variables with --env-file FILE, or import the file that PgBouncer runs with.',
    });
  }
  const plain = value.replace(/^([\w.]+)\s+[;#].*/, '$1').replace(/^(["'])([^"']*)\1$/, '$2');
  const typed = /^\d*\.?\d+$/.test(plain) ? Number(plain) : plain;
  if (parameter.endsWith('_query') && NAMES_OBJECT.test(plain))
    return { why: 'left out: the twin has none of your objects' };
  if (parameter === 'server_connect_timeout' && typed === 0) {
    target.settings.pgbouncerServerConnectTimeout = LONG_TIMEOUT_S;
    return { why: `changed: ${LONG_TIMEOUT_S} s in the place of no limit` };
  }
  const setting = settingNamed('pgbouncer', parameter);
  if (setting === undefined) {
    // The image takes an empty text for "not set"; PgBouncer takes a space for the empty text.
    target.parameters[parameter] = typed === '' ? ' ' : typed;
    return undefined;
  }
  const row: Setting = SETTINGS[setting];
  const read = row.schema.safeParse(typeof typed === 'string' ? typed.toLowerCase() : typed);
  if (!read.success) return { why: `left out: ${read.error.issues[0]?.message}, got ${value}` };
  Object.assign(target.settings, { [setting]: read.data });
  return undefined;
}

function reasonAgainst(parameter: string, suite: Suite): Reason | undefined {
  const since = NEW_IN[parameter];
  const isUnknown =
    !/^[a-z_]+$/.test(parameter) || (since !== undefined && SUITES.indexOf(suite) < SUITES.indexOf(since));
  const unknown = isUnknown ? { why: `left out: PgBouncer of ${suite} does not have it` } : undefined;
  return LEFT_OUT.find(([pattern]) => pattern.test(parameter))?.[1] ?? unknown;
}
