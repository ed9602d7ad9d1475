import { SUITES, type Suite } from '../images/packages.js';
import type { Change } from '../topology/changes.js';
import { settingNamed, SETTINGS, type Setting } from '../components/settings-table.js';
import type { SettingOverrides } from '../components/settings.js';
import type { Members } from './members.js';

/** What a stack takes from a pgbouncer.ini. */
interface PgbouncerFile {
  /** Parameters that the table of settings does not have. */
  parameters: Record<string, string | number>;
  settings: SettingOverrides;
  changes: Change[];
}

interface Entry {
  line: number;
  section: string;
  name: string;
  value: string;
}

/** What became of an entry, or of a part of it. */
type Fate = Omit<Change, 'at'>;

const OWN = 'left out: the stack has its own';
/** Every other parameter is taken as it is. */
const LEFT_OUT: readonly [RegExp, string][] = [
  [/^(auth_|admin_users|stats_users)/, 'left out: accounts and secrets'],
  [/_tls/, 'left out: the stack uses no certificates'],
  [/^(listen_addr|listen_port|unix_socket_.*|peer_id|resolv_conf|pidfile|user|conffile|.*_name)$/, OWN],
  [/^(log|syslog|stats_period|verbose)/, OWN],
  [/^disable_pqexec$/, 'left out: the test load uses the simple query protocol'],
];
const NO_FAILOVER = 'left out: it does not matter to a failover';
const INCLUDE = '%include';
/** The section of PgBouncer's own parameters; others have its databases and users. */
const PARAMETERS = 'pgbouncer';

/** The first release whose PgBouncer has a parameter, where not all have it: PgBouncer does not start with another. */
const NEW_IN: Readonly<Record<string, Suite>> = {
  cancel_wait_timeout: 'trixie',
  max_db_client_connections: 'trixie',
  max_prepared_statements: 'trixie',
  max_user_client_connections: 'trixie',
  track_extra_parameters: 'trixie',
  query_wait_notify: 'forky',
  scram_iterations: 'forky',
  transaction_timeout: 'forky',
};

/** The entries of an INI file. Comments begin with ; or #. A line that includes another file is a section by itself. */
function entriesOf(text: string): Entry[] {
  let section = '';
  return text.split('\n').flatMap((written, index) => {
    const line = written.trim();
    if (line.startsWith(INCLUDE)) return [{ line: index + 1, section: INCLUDE, name: line, value: '' }];
    section = /^\[(.+)\]$/.exec(line)?.[1]?.trim().toLowerCase() ?? section;
    const [, name, value = ''] = /^([^;#[%][^=]*?)\s*=\s*(.*)$/.exec(line) ?? [];
    return name === undefined ? [] : [{ line: index + 1, section, name, value }];
  });
}

/** Whether a text is a pgbouncer.ini: it has a section of that name. */
export function isPgbouncerFile(text: string): boolean {
  return /^\s*\[pgbouncer\]\s*$/im.test(text);
}

/** @param suite The release that the PgBouncer of the stack comes from. */
export function readPgbouncerFile(
  text: string,
  file: string,
  { members, suite }: { members: Members; suite: Suite },
): PgbouncerFile {
  const result: PgbouncerFile = { parameters: {}, settings: {}, changes: [] };
  const ofDatabases: SettingOverrides = {};
  for (const entry of entriesOf(text)) {
    const fates =
      entry.section === 'databases' ? takeDatabase(entry, members, ofDatabases) : takeParameter(entry, suite, result);
    result.changes.push(...fates.map((fate) => ({ at: `${file}:${entry.line}`, ...fate })));
  }
  // Wherever they stand, they have priority over [pgbouncer].
  Object.assign(result.settings, ofDatabases);
  return result;
}

function takeParameter(entry: Entry, suite: Suite, { parameters, settings }: PgbouncerFile): Fate[] {
  const { name, value } = entry;
  const why = reasonFor(entry, suite);
  if (why !== undefined) return [{ was: name, why }];
  const parameter = name.toLowerCase();
  const setting = settingNamed('pgbouncer', parameter);
  if (setting === undefined) {
    parameters[parameter] = /^\d+$/.test(value) ? Number(value) : value;
    return [];
  }
  const row: Setting = SETTINGS[setting];
  const read = row.schema.safeParse(row.unit === 's' ? Number(value) : value);
  if (read.success) Object.assign(settings, { [setting]: read.data });
  const expected = read.error?.issues[0]?.message;
  return expected === undefined ? [] : [{ was: `${name} = ${value}`, why: `left out: ${expected}` }];
}

/** Why an entry is left out; undefined for a parameter that the stack takes. */
function reasonFor({ section, name, value }: Entry, suite: Suite): string | undefined {
  if (section === INCLUDE) return 'left out: replace this line by the content of that file';
  if (section !== PARAMETERS) return NO_FAILOVER;
  const parameter = name.toLowerCase();
  const why = LEFT_OUT.find(([pattern]) => pattern.test(parameter))?.[1];
  if (why !== undefined) return why;
  if (value === '') return 'left out: the stack takes no empty value';
  const since = NEW_IN[parameter];
  const isNewer = since !== undefined && SUITES.indexOf(suite) < SUITES.indexOf(since);
  return isNewer ? `left out: PgBouncer of ${suite} does not have it` : undefined;
}

/** The first entry decides where the PgBouncers connect to, and the first pool_mode holds for all databases. */
function takeDatabase({ name, value }: Entry, members: Members, settings: SettingOverrides): Fate[] {
  const parameters = parametersOf(value);
  const host = parameters.find(([key]) => key === 'host')?.[1] ?? '127.0.0.1';
  const others = parameters.filter(([key]) => !['host', 'port', 'dbname'].includes(key));
  return [
    { was: name, why: takeHost(host, members, settings) },
    // Without their values: some are passwords.
    ...others.map(([key, own]) => ({ was: `${name}: ${key}`, why: takeOfDatabase(key, own, settings) })),
  ];
}

/** The parameters of an entry of [databases]: host=10.0.0.1 pool_mode=session connect_query='SELECT 1'. */
function parametersOf(value: string): [key: string, value: string][] {
  const found = value.matchAll(/(\w+)\s*=\s*(?:'((?:[^']|'')*)'|(\S+))/g);
  return [...found].map(([, key = '', quoted, plain = '']) => [key, quoted ?? plain]);
}

function takeHost(list: string, members: Members, settings: SettingOverrides): string {
  const hosts = list.split(',');
  const nodes = hosts.map((host) => members.find({ name: host, host }));
  const isLocal = hosts.every((host) => /^(127\.|localhost$|::1$|\/)/.test(host));
  const known = nodes.every((node) => node !== null);
  settings.pgbouncerHost ??= known && !isLocal && nodes.length > 1 ? nodes.join(',') : '127.0.0.1';
  return known || isLocal
    ? 'changed: the addresses of the containers'
    : 'changed: PgBouncer connects to the PostgreSQL beside it';
}

function takeOfDatabase(key: string, value: string, settings: SettingOverrides): string {
  const isFirst = key === 'pool_mode' && settings.pgbouncerPoolMode === undefined;
  const mode = isFirst ? SETTINGS.pgbouncerPoolMode.schema.safeParse(value).data : undefined;
  if (mode === undefined) return 'left out: the stack has one entry for all databases';
  settings.pgbouncerPoolMode = mode;
  return 'changed: it holds for all databases of the stack';
}
