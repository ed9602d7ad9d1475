import { HIDDEN } from './hidden.js';

/** Where a text may have a password: in a login, in the query of a URL, or in a field that is named as one. */

/** The last word of a name decides, so `token_ttl` and `password_file` are no secrets. */
const SECRET_NAME =
  /(?:pass(?:word|wd|phrase)|secret|token|authorization|cookie|credentials?|signature|(?:^|[._-])(?:pass|pwd?|pin|sig|jwt|basic_?auth\w*)|(?:api|secret|access|private|signing|encryption|license|master|auth)[._-]?key(?:_base)?)\d*$/i;
/** Patroni, etcd and SQL have keys too. Only a variable or the query of a URL means a password by that word. */
const KEY_VARIABLE = /^[A-Z\d_]+_KEY$|^[?&](?:key|code)$/;
const NO_VALUE = /^(?:true|false|on|off|yes|no|null|none|undefined|\W*|(?:\w+ )?\$\{\w+\}|\$[A-Z_]+|\$\(.*|\{id\})$/is;

const QUOTED = String.raw`'(?:[^']|'')+'?|"(?:[^"\\]|\\.)+"?|\\"(?:(?!\\").)+(?:\\")?`;
/** It ends before the punctuation of its sentence, and before the quote that encloses the field. */
const BARE = String.raw`(?!["']{2})(?:\\ |\S)+?(?=[,;:)}]*(?:\s|$)|["'][,;)}\]\s]|["']$|,")`;
const VALUE = `(?<value>${QUOTED}|${BARE})`;
/** Spares the search for a value after most names, which would take quadratic time in a long line. */
const MAY_NAME = String.raw`(?![\w.-])(?<=(?i:pass|pw|pin|sig|jwt|secret|token|auth|cookie|credential|key)\w{0,12})`;
const SCHEME = '(?:(?:Bearer|Basic|Token|Digest) +)?';

/** A place with the group `name` counts only if that is the name of a secret. */
const PLACES = [
  String.raw`:\/\/[^\s:/@]*:(?!\d+[/?#])(?<value>[^\s"]{1,300})@`,
  String.raw`\bhttps?:\/\/(?<value>[^\s:/@"]+)@`,
  String.raw`(?<![\w.:/-])(?!mailto:)[\w.-]+:(?!\/\/)(?<value>[^\s"']{1,300})@(?!sha256:)[\w([]`,
  // A line of .pgpass.
  String.raw`(?<![^\s"'])[^\s:"']+:(?:\d{4,5}|\*):[\w*-]+:[\w*-]+:(?<value>[^\s"']+)`,
  String.raw`(?<!\S)(?:-u|--user)[ =]?['"]?[^\s:'"\d][^\s:'"]*:(?<value>[^\s'"]+)`,
  String.raw`\bBearer +(?!token\b)(?<value>[\w.~+/=-]+)`,
  String.raw`\b(?:PASSWORD|password) +E?(?<value>'(?:[^']|'')+'|(?<tag>\$\w*\$).+?\k<tag>)`,
  String.raw`(?<name>[?&][\w.-]+)=(?<value>[^\s&#"']*[^\s&#"',.:;)])`,
  String.raw`(?<!\S)(?<name>--[\w-]+)${MAY_NAME} +(?=(?!-)${VALUE})`,
  String.raw`<(?<name>[\w.-]+)>(?<value>[^<]+)<\/`,
  String.raw`(?<![\w.?&/-])(?<name>[\w.-]+)${MAY_NAME}\\?["']?\]? *(?:=>?|:(?!:|\/\/)) *${SCHEME}(?=${VALUE})`,
].map((source) => new RegExp(source, 'gd'));

/** A query in a sentence, without the punctuation after it. After a bare path, only one with a `=` counts. */
const QUERY = /\?(?:(?<=:\/\/[^\s?]*\?)|(?<=\/[^\s?]*\?)(?=[\w.%[\]-]+=))[^\s"<>]*[^\s"<>'`”\\,.:;)]/g;
/** A field of a query or of a fragment. One without a name is all value. */
const QUERY_FIELD = /[?&#](?:(?<name>[\w.%[\]-]+)=(?![=&#]|$))?(?<value>[^&#]+)/dg;
/** The parameters of Patroni's health checks and of libpq, which the judge and our advice need. */
const PLAIN_PARAMETER =
  /^(?:lag|replication_state|tag_\w+|application_name|host|port|dbname|user|ssl(?:mode|rootcert|cert)?|target_session_attrs|connect_timeout)$/;
const PLACEHOLDER = /^(?:\$\{\w+\}|\{id\})$/;

/** A text that may be a secret, and where it starts. `isPassword`: its place says that it is one. */
export interface FoundSecret {
  start: number;
  value: string;
  isPassword: boolean;
}

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name.replace(/^[?&]/, '').replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_')) || KEY_VARIABLE.test(name);
}

/** A switch, an empty text and a reference to a variable are no secrets, whatever their name is. */
export function isValue(text: string): boolean {
  return !NO_VALUE.test(text) && !text.startsWith(HIDDEN);
}

/** Replaces each password of a text, without its quotes, and the values of each query in it. */
export function maskPasswords(text: string): string {
  return hideFound(text, findSecrets(text));
}

/** The same for a text that is one URL of the user's. Its query may have any character, and no value of it stays. */
export function maskUrl(url: string): string {
  return hideFound(url, findInUrl(url));
}

export function findInUrl(url: string): FoundSecret[] {
  const { index = 0, 0: query = '' } = /[?#].*/s.exec(url) ?? {};
  return [...findPasswords(url), ...findInQuery(query, index)];
}

export function findSecrets(text: string): FoundSecret[] {
  const inQueries = [...text.matchAll(QUERY)].flatMap(({ 0: query, index }) =>
    findInQuery(query, index).filter(({ name }) => !PLAIN_PARAMETER.test(name)),
  );
  return [...findPasswords(text), ...inQueries];
}

function findInQuery(query: string, offset: number): (FoundSecret & { name: string })[] {
  return [...query.matchAll(QUERY_FIELD)].flatMap(({ groups: { name = '', value = '' } = {}, indices }) => {
    const start = offset + (indices?.groups?.['value']?.[0] ?? 0);
    return PLACEHOLDER.test(value) || value === HIDDEN ? [] : { start, value, name, isPassword: false };
  });
}

function findPasswords(text: string): FoundSecret[] {
  const matches = PLACES.flatMap((place) => [...text.matchAll(place)]);
  return matches.flatMap(({ groups = {}, indices }) => {
    const { name, value: quoted = '', tag } = groups;
    const quote = tag ?? /^(?:'|\\?")/.exec(quoted)?.[0] ?? '';
    const value = quoted.slice(quote.length, quote !== '' && quoted.endsWith(quote) ? -quote.length : undefined);
    const start = (indices?.groups?.['value']?.[0] ?? 0) + quote.length;
    return (name === undefined || isSecretName(name)) && isValue(value) ? { start, value, isPassword: true } : [];
  });
}

/** Places overlap, since a password may have a `?` and a query an `@`. All that any of them covers is hidden. */
function hideFound(text: string, found: readonly FoundSecret[]): string {
  let [masked, from] = ['', 0];
  for (const { start, value } of found.toSorted((a, b) => a.start - b.start)) {
    if (start > from || masked === '') masked += text.slice(from, start) + HIDDEN;
    from = Math.max(from, start + value.length);
  }
  return masked + text.slice(from);
}
