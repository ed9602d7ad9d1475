import { isCsvLine } from './log-entry.js';
import { tagOf } from './log-tags.js';

export const HIDDEN = '[hidden]';
/** What PostgreSQL, pgaudit and auto_explain put before a statement or its values. */
const BEFORE_SQL =
  /(\b(?:statement|STATEMENT|QUERY|CONTEXT|AUDIT|[Pp]arameters|Query Text|process was running|(?:execute|parse|(?<!could not )bind) [^:]{1,80}): |"(?:statement|internal_query|context)":|Failing row contains ).*/s;
/** `password=x`, `"password": "x"`, `PASSWORD 'x'`, `--password x`; not "password authentication failed". */
const BEFORE_SECRET =
  /((?:pass(?:word|wd|phrase)|secret|token|_key|cipher[_-]pass)\w*["']?\s*(?:[=:]|(?=(?:E|U&)?['$]))|--[\w-]*(?:pass|secret|token)[\w-]*\s).*/is;
const IN_URL = /(:\/\/[^\s:/@]*:)\S*@/g;
/** A statement that has no marker: in a column of CSV, or on a line of its own. */
const FROM_LITERAL = /(?:'(?![st]\b)|\$[A-Za-z_]*\$).*/s;
const DOLLAR_QUOTED = /\$[A-Za-z_]*\$.*/s;
/** Patroni logs a script with its arguments, and any of them can be a password. */
const ARGUMENTS = /(script `[^\s`]+ ).*(?=` exited)/s;
/** Patroni logs these commands whole, and both values of a parameter that it changes. */
const BEFORE_COMMAND =
  /(bootstrap script: |fetch the missing wal: |Trying to archive \S+: |Changed \S+ from (?!'?(?:\d+[a-zA-Z]{0,3}|on|off)'? to )).*/s;
/** The value of a parameter that holds a command or a login, and the part of one that does not parse. */
const BEFORE_VALUE =
  /(_(?:command|conninfo)"?:? (?=")|connection string syntax: |command was: |near token |\s-[pP] ?(?=\S)).*/s;
/** The exceptions of the network, a DCS and Patroni. Their text is their own, while a KeyError quotes a user's value. */
const OF_NETWORK =
  /\b(?:(?:New)?Connect|ReadTimeout|Timeout|Protocol|Remote|SSL|Retry|Etcd|Consul|ZooKeeper|K8s|Kubernetes|PostgresConnection|PatroniFatal|Watchdog|DCS)\w*(?:\(|: )(?:\d+, )?"?/;
/** The quotes that stay: a host, an address, an apostrophe, '*', a plain path or value, a slot, an answer of etcd, and such an exception. */
const HARMLESS_QUOTES = [
  /(?<=host=)'[\w.-]*'/.source,
  /'\d+(?:\.\d+){3}:\d+'/.source,
  `(?<=${OF_NETWORK.source})'[^']*'`,
  /'[st]\b/.source,
  /'\*'/.source,
  /'\/[\w./-]*'/.source,
  /(?<=(?:from|to) )'(?:\d+[a-zA-Z]{0,3}|on|off)'/.source,
  /(?<=slot )'\w+'/.source,
  /'etcdserver: [^']*'/.source,
];
const UNTIL_QUOTED = new RegExp(`^(?:[^']|${HARMLESS_QUOTES.join('|')})*`);
/** How Python names an object in an exception. It would take the room of the reason, which follows it. */
const PYTHON_OBJECT = /<[\w.]+ object at 0x[\da-f]+>[:,] /g;
const LONGEST_MESSAGE = 300;
const OF_PATRONI = /^[\d-]{10} [\d:]{8},\d{3} [A-Z]+: /;
/** Whole messages of systemd and HAProxy that quote only a result of a unit, or the name of a section. */
const HARMLESS = [
  /^[\w@.-]+\.(?:service|scope|socket): (?:Failed with result|State) '[a-z-]+'(?: timed out)?\.(?: [A-Za-z ]+\.)?$/,
  /^(?:\[ALERT\] [\d/ ]*\(\d+\) : )?(?:proxy|backend) '[\w.:-]+' has no server available!$/,
];
/** Where PostgreSQL quotes a value, and not a name. A number, a toggle and the synchronous standbys are no secret. */
const BEFORE_DOUBLE_QUOTED =
  /((?::|near|value|(?<!"synchronous_standby_names") changed to) )(?!"(?:\d{1,6}[a-zA-Z]{0,3}|on|off)"$)".*/s;

/**
 * A line of a user's server without what can hold a password: statements, values of settings with such a name, logins
 * in URLs, and quoted text. Patroni's lines, and the messages that the judge reads, keep their quotes.
 */
export function maskSecrets(line: string): string {
  // PostgreSQL indents the further lines of a statement.
  if (line.startsWith('\t')) return `\t${HIDDEN}`;
  if (HARMLESS.some((message) => message.test(line))) return line;
  const masked = maskMarked(line);
  const keepsQuotes = OF_PATRONI.test(line) || (tagOf(masked) !== null && !isCsvLine(line));
  return keepsQuotes ? masked : masked.replace(FROM_LITERAL, HIDDEN);
}

/** A message as reports quote it: one short line, masked as by `maskSecrets`. The names of `members` keep their quotes. */
export function formatMessage(message: string, members: readonly string[] = []): string {
  const line = message
    .replaceAll(PYTHON_OBJECT, '')
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  const isHarmless = HARMLESS.some((harmless) => harmless.test(line));
  const text = isHarmless ? line : maskQuoted(maskMarked(line).replace(BEFORE_VALUE, `$1${HIDDEN}`), members);
  return text.length > LONGEST_MESSAGE ? `${text.slice(0, LONGEST_MESSAGE)}…` : text;
}

/** A message of PostgreSQL without the values that it quotes, such as the input that a client's statement got wrong. */
export function maskValues(message: string): string {
  return message.replace(BEFORE_DOUBLE_QUOTED, `$1${HIDDEN}`).replace(DOLLAR_QUOTED, HIDDEN);
}

function maskQuoted(text: string, members: readonly string[]): string {
  // The stand-in has the length of the name, so the position of the first harmful quote holds for the text too.
  const plain = members.reduce((rest, name) => rest.replaceAll(`'${name}'`, '_'.repeat(name.length + 2)), text);
  const { length } = UNTIL_QUOTED.exec(plain)?.[0] ?? '';
  return length === text.length ? text : text.slice(0, length) + HIDDEN;
}

function maskMarked(text: string): string {
  return text
    .replace(ARGUMENTS, `$1${HIDDEN}`)
    .replace(BEFORE_COMMAND, `$1${HIDDEN}`)
    .replace(BEFORE_SQL, `$1${HIDDEN}`)
    .replace(BEFORE_SECRET, `$1${HIDDEN}`)
    .replaceAll(IN_URL, `$1${HIDDEN}@`);
}
