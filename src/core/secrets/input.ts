import { hideArguments, listArguments } from './commands.js';
import { HIDDEN } from './hidden.js';
import { ORDINARY, rememberSecret } from './known.js';
import { isSecretName, isSuspect, isToken, isValue } from './suspects.js';

/**
 * Hides the secrets in what a user has written: a command, a statement, a URL or a value. The rest stays as it is, so a
 * harmless text can be used again. Each hidden value is remembered, and is then also hidden wherever it is repeated.
 */

const URL = /\b[a-z][a-z\d+.-]*:\/\/[^\s'"]+/gi;
const VALUE = String.raw`'(?:[^']|'\\''|'')*'|"(?:[^"\\]|\\.)*"|\\"(?:(?!\\").)*\\"|(?:\\ |[^\s'"]|'\w+'(?=\w))*[^\s'";&|,)}\\]\}?`;
/** Each has the groups `before` and `value`. One with `name` counts only if that announces a secret. */
const PLACES = [
  // In quotes, as a header is, the value goes on to their end.
  String.raw`(?<=(?<quote>['"]))(?<before>(?<name>[\w.-]+)(?:: *|=))(?<value>[^\s'"][^'"\n]*)(?=\k<quote>)`,
  String.raw`(?<![\w.-])(?<before>(?<name>[\w.-]+)\\?["']?[ \t]*(?:=|:(?![:/]))[ \t]*)(?=(?<value>${VALUE}))`,
  String.raw`(?<!\S)(?<before>(?<name>--?[\w-]{3,})[ \t]+)(?=(?!-)(?<value>${VALUE}))`,
  String.raw`(?<before>\b(?:[Bb]earer|Basic) +)(?<value>[\w.~+/=-]{6,})`,
  String.raw`(?<before>(?<!\S)(?:-u|--user)[ =]?['"]?[^\s:'"]*:)(?<value>[^\s'"]+)`,
  String.raw`(?<before>\b(?:sshpass|mysql\w*|mariadb|mongo\w*|login|ipmitool|fence_\w+|sqlcmd)\b[^;|&\n]*? -[pP] ?)(?<value>${VALUE})`,
  String.raw`(?<before>\b(?:redis-cli\b[^;|&\n]*? -a|ldap\w+ [^;|&\n]*?-w|openssl\b[^;|&\n]*? -k) ?)(?<value>${VALUE})`,
  String.raw`(?<before>\b(?:echo|printf) +(?:-n +)?)(?<value>${VALUE})(?= *(?:\|[^|\n]*(?:pass|login|sudo)|>[^\n]*(?:pass|secret|token|key)))`,
].map((source) => new RegExp(source, 'gd'));
const SQL_PASSWORD =
  /(?<before>\bpassword\s+(?:E|U&)?)(?<value>'(?:[^'\\]|''|\\.)*'(?:\s*\n\s*'[^']*')*|(?<tag>\\?\$\w*\\?\$).*?\k<tag>)/dgis;
const SQL_LITERAL = /'((?:[^']|'')*)'/g;
const ABOUT_SECRETS =
  /pass|secret|token|(?<!primary |foreign )key|crypt|hmac|_command|credential|\w\.\w+'?\s*(?:=|to\b|,)\s*'/i;
const PLAIN_LITERAL = /^(?:[\d.:]{0,12}\s?[a-zA-Z]{0,3}|[a-z_][a-z_ ,.*%]*\d{0,2})$/;
const WORD = /(?<!\$\{?)(?<![^\s'"`=:,;&|()<>{}[\]?])[^\s'"`=:,;&|()<>{}[\]?\\]+/g;
const PLAIN_ARGUMENT =
  /^(?:-[a-zA-Z]{1,3}|--[a-z-]+|!|\]|\d{1,4}s?|(?:archive|wal)-[a-z]+|--stanza=[\w-]+|\d?>{1,2}|(?:\d?>{1,2}|<|--[a-z-]+=)?(?:%[a-z]|\.{0,2}\/)[\w./%-]*)$/;
const FILE = /^(?:\.{0,2}|~|\$\w+)\/|\.[a-z]{1,5}$/;

/** Hides a value that is known to be a secret. `before` is the text that stands before it. */
export function hideSecret(value: string, before = ''): string {
  // A program may repeat a token without its "Bearer".
  for (const part of value.split(/\s+/)) if (part !== value && isSuspect(part)) hideSecret(part);
  const isUnique = !ORDINARY.test(value) && (isSuspect(value) || value.length > 12);
  rememberSecret({ value, before, isUnique });
  return HIDDEN;
}

/** Hides the value of a variable, a header, a field or a setting, or else the secrets within it. */
export function hideValue(name: string, value: string): string {
  return isSecretName(name) && isValue(value) ? hideSecret(value, `${name}=`) : hideInText(value);
}

/** Hides what is named as a secret in a command or a text, and any word that looks like one. */
export function hideInText(text: string): string {
  return hideNamed(text).replace(WORD, (word, offset: number, whole: string) => {
    const isOption = /^[-+]/.test(word);
    const isHost = word.startsWith('//');
    if (isHost || FILE.test(word) || !(isOption ? isToken(word) : isSuspect(word))) return word;
    const before = /\S*\s?$/.exec(whole.slice(Math.max(0, offset - 20), offset))?.[0] ?? '';
    return hideSuspect(word, before);
  });
}

/** Hides only what is named as a secret, and the secrets of URLs. */
export function hideNamed(text: string): string {
  return [SQL_PASSWORD, ...PLACES].reduce(hidePlace, text.replace(URL, hideInUrl));
}

/** Returns a setting's command whole if its arguments are only options, paths and the like, and else only its program. */
export function hideCommandSetting(command: string): string {
  const isPlain = (word: string): boolean => PLAIN_ARGUMENT.test(word) && !isSuspect(word);
  const isHarmless = command.split(/[;|&]+/).every((one) => {
    const [program = '', ...words] = one.replaceAll(/["']/g, '').trim().split(/\s+/);
    return !program.includes('=') && words.every(isPlain);
  });
  if (hideInText(command) === command && isHarmless) return command;
  for (const argument of listArguments(command)) hideSuspect(argument, '');
  return hideArguments(command);
}

/** As `hideInText`, for the words of a command that no shell reads. */
export function hideInWords(words: readonly string[]): string[] {
  return words.map((word, index) => {
    const option = words[index - 1] ?? '';
    const isOfSecret = option.startsWith('-') && !word.startsWith('-') && isValue(word);
    const start = `${words.slice(0, index).join(' ')} `;
    // The earlier words say whether a secret follows.
    const probe = `${start}user:value`;
    return isOfSecret && PLACES.some((place) => findSpans(probe, place).some(({ end }) => end === probe.length))
      ? hideSecret(word, `${option} `)
      : hideInText(word);
  });
}

/** Hides the literals of statements, except for plain words and numbers in those that are not about secrets. */
export function hideInSql(sql: string): string {
  const isAboutSecrets = ABOUT_SECRETS.test(sql);
  const hideLiteral = (literal: string, value: string): string => {
    if (!isValue(value) || value.includes(HIDDEN) || (!isAboutSecrets && PLAIN_LITERAL.test(value))) return literal;
    hideInText(value);
    return `'${isAboutSecrets || isSuspect(value) ? hideSuspect(value, "'") : value}'`;
  };
  return hideNamed(sql)
    .replace(SQL_LITERAL, hideLiteral)
    .replaceAll(/(?<=\$\w*\$)\w+(?=\$)/g, (word) => (isSuspect(word) ? hideSuspect(word, '') : word))
    .replaceAll(/\w+/g, (word) => (isToken(word) ? hideSuspect(word, '') : word));
}

/** Hides the login of a URL, and those parts of its path and its query that are named or look like a secret. */
export function hideInUrl(url: string): string {
  const [, scheme = '', login, host = '', path = '', query = ''] =
    /^([^/?#]*\/\/)?(?:([^/?#:]*:(?!\d+[/?#])[^?]*|[^/?#]*)@)?([^/?#]*)([^?#]*)(.*)$/s.exec(url) ?? [];
  const hidePair = (_all: string, start: string, name: string, value: string): string => {
    const isSecret = (isSecretName(name.slice(0, -1)) || name === 'code=') && isValue(value);
    return start + name + (isSecret ? hideSecret(value, name) : isSuspect(value) ? hideSuspect(value, name) : value);
  };
  const shownPath = path.replaceAll(/[^/]+/g, (part) =>
    isSuspect(part) && !FILE.test(part) ? hideSuspect(part, '/') : part,
  );
  const shownQuery = query.replaceAll(/([?&#])([^=&#]*=|)([^&#]*)/g, hidePair);
  return scheme + (login === undefined ? '' : `${hideLogin(login)}@`) + host + shownPath + shownQuery;
}

function hideLogin(login: string): string {
  const [, user = '', password] = /^([^:]*)(?::(.*))?$/s.exec(login) ?? [];
  const shownUser = isToken(user) ? hideSuspect(user, '//') : user;
  if (password === undefined) return shownUser;
  return `${shownUser}:${isValue(password) ? hideSecret(password, `${user}:`) : password}`;
}

/** A word that only looks like a secret may as well be a name, which other texts have to keep. */
function hideSuspect(value: string, before: string): string {
  rememberSecret({ value, before: before.length > 1 ? before : '', isUnique: isToken(value) });
  return HIDDEN;
}

interface Span {
  start: number;
  end: number;
  before: string;
}

function hidePlace(text: string, place: RegExp): string {
  let [masked, from] = ['', 0];
  for (const { start, end, before } of findSpans(text, place)) {
    if (start < from) continue;
    masked += text.slice(from, start) + hideSecret(text.slice(start, end), before);
    from = end;
  }
  return masked + text.slice(from);
}

/** The secrets at one kind of place, without their quotes. */
function findSpans(text: string, place: RegExp): Span[] {
  return [...text.matchAll(place)].flatMap(({ groups = {}, indices }) => {
    const { before = '', name, value = '', tag } = groups;
    const quote = tag ?? /^(?:'|\\?")/.exec(value)?.[0] ?? '';
    const [from, to] = indices?.groups?.['value'] ?? [0, 0];
    const [start, end] = [from + quote.length, to - quote.length];
    const inner = text.slice(start, end);
    // A shell expands nothing between single quotes, and SQL never does.
    const isReference = !isValue(inner) && !(quote === "'" && /^\$\w/.test(inner) && isSuspect(inner.slice(1)));
    const isSecret = (name === undefined || isSecretName(name)) && !isReference && !inner.startsWith(HIDDEN);
    return isSecret ? { start, end, before: before + quote } : [];
  });
}
