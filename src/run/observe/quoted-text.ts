import { HIDDEN } from '../../core/secrets/hidden.js';

/** A message can quote a user's data, of which nothing is known. These functions cut it off there. */

const DOLLAR_QUOTED = /\$[A-Za-z_]*\$.*/s;
/** The exceptions of the network, a DCS and Patroni. Their text is their own, while a KeyError quotes a user's value. */
const OF_NETWORK =
  /\b(?:(?:New)?Connect|ReadTimeout|Timeout|Protocol|Remote|SSL|Retry|Etcd|Consul|ZooKeeper|K8s|Kubernetes|PostgresConnection|PatroniFatal|Watchdog|DCS)\w*(?:\(|: )(?:\d+, )?"?/;
/** The quotes that stay: a host, an address, an apostrophe, '*', a plain path or value, a WAL file, a slot, an answer of etcd, and such an exception. */
const HARMLESS_QUOTES = [
  /(?<=host=)'[\w.-]*'/.source,
  /'\d+(?:\.\d+){3}:\d+'/.source,
  `(?<=${OF_NETWORK.source})'[^']*'`,
  /'[st]\b/.source,
  /'\*'/.source,
  /'(?:\/|[\w./-]*\[hidden\])(?:[\w./-]|\[hidden\])*'/.source,
  /'(?:pg_wal\/)?0(?:[\dA-F]{23}|[\dA-F]{7}\.history)[\w.]*'/.source,
  /'connection problems'/.source,
  /(?<=(?:from|to) )'(?:\d+[a-zA-Z]{0,3}|on|off)'/.source,
  /(?<=slot )'\w+'/.source,
  /'etcdserver: [^']*'/.source,
];
const UNTIL_QUOTED = new RegExp(`^(?:[^']+|${HARMLESS_QUOTES.join('|')})*`);
/** How Python names an object in an exception. It would take the room of the reason, which follows it. */
const PYTHON_OBJECT = /<[\w.]+ object at 0x[\da-f]+>[:,] /g;
/** What stays of a long message. Its subject is at the start, and its reason at the end. */
const KEPT = { start: 300, end: 100 };
/** Whole messages of systemd and HAProxy that quote only a result of a unit, or the name of a section. */
const HARMLESS = [
  /^[\w@.-]+\.(?:service|scope|socket): (?:Failed with result|State) '[a-z-]+'(?: timed out)?\.(?: [A-Za-z ]+\.)?$/,
  /^(?:\[ALERT\] )?(?:[\d/ ]*\(\d+\) : )?(?:proxy|backend) '[\w.:-]+' has no server available!$/,
];
/** Where PostgreSQL quotes a value, and not a name. A number, a toggle and the synchronous standbys are no secret. */
const BEFORE_DOUBLE_QUOTED =
  /((?::|near|value|(?<!"synchronous_standby_names") changed to) )(?!"(?:\d{1,6}[a-zA-Z]{0,3}|on|off)"$)".*/s;

/** A masked message as reports quote it: one short line. Here Patroni's messages are cut at a quote, too. */
export function formatMessage(message: string, members: readonly string[] = []): string {
  const line = message
    .replaceAll(PYTHON_OBJECT, '')
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  const text = cutAtQuote(line, members);
  return text.length > KEPT.start + KEPT.end ? `${text.slice(0, KEPT.start)}…${text.slice(-KEPT.end)}` : text;
}

/** Cuts a message of PostgreSQL at the first value that it quotes, such as the input that a statement got wrong. */
export function cutAtValue(message: string): string {
  return message.replace(BEFORE_DOUBLE_QUOTED, `$1${HIDDEN}`);
}

/** Cuts a text at its first literal that is not known to be harmless. The names of `members` keep their quotes. */
export function cutAtQuote(whole: string, members: readonly string[]): string {
  const text = whole.replace(DOLLAR_QUOTED, HIDDEN);
  if (!text.includes("'") || HARMLESS.some((harmless) => harmless.test(text))) return text;
  // The stand-in has the length of the name, so the position of the first harmful quote holds for the text too.
  const plain = members.reduce((rest, name) => rest.replaceAll(`'${name}'`, '_'.repeat(name.length + 2)), text);
  const { length } = UNTIL_QUOTED.exec(plain)?.[0] ?? '';
  return length === text.length ? text : text.slice(0, length) + HIDDEN;
}
