import { UsageError } from '../errors.js';
import { didYouMean } from '../nearest.js';
import { decodeUrlPart } from '../url-part.js';
import { badSetting, checkedValue, isKeyword, KEYWORDS, type LibpqParameters } from './keywords.js';

type Pair = [keyword: string, value: string];

const URL_PARTS = /^postgres(?:ql)?:\/\/(?:([^:/?]*)(?::([^/]*))?@)?([^/?@#]*)(?:\/([^?@#]*))?(?:\?(.*))?$/s;
const KEYWORD_PAIR = /\s*(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(?!')((?:[^\s\\]|\\.)+|$))/gsy;
const SECRET = /((?<![\w:])(?:(?:ssl|pg)?password|oauth_client_secret|scram_\w+_key)\s*=).*/is;

/** Whether psql would take the text for a connection string, and not for a name. */
export function isConninfo(text: string): boolean {
  return /=|:\/\//.test(text);
}

/**
 * Reads a connection string of libpq: a URL, or `keyword=value` pairs. No message repeats it.
 * @param where The option that has it.
 * @throws UsageError with `code` for its form; as checkedValue and decodeUrlPart.
 */
export function parseConninfo(text: string, where: string, code = 'CONNECTION_SETTING'): LibpqParameters {
  const pairs = /^\w+:\/\//.test(text) ? pairsOfUrl(text) : pairsOfKeywords(text);
  if (!pairs) {
    throw new UsageError(`${where}: expected postgres://USER@HOST:PORT/DATABASE or keyword=value pairs`, {
      code,
      hint: 'Inside a part of a URL, write / as %2F, @ as %40, ? as %3F, & as %26, = as %3D and # as %23.',
    });
  }
  const parameters: LibpqParameters = {};
  for (const [keyword, value] of pairs.map(modernised)) {
    if (!isKeyword(keyword)) {
      // It may be the rest of a password that lacks its quotes.
      const shown = SECRET.test(text) || /\?.*@/s.test(text) ? 'an unknown one' : keyword;
      throw badSetting(`${where}: expected a parameter of libpq, got ${shown}${didYouMean(keyword, KEYWORDS)}`);
    }
    if (!isSecret(keyword) && SECRET.test(value)) {
      throw badSetting(`${where}: expected a separator after ${keyword}: & in a URL, else a space`);
    }
    parameters[keyword] = checkedValue(keyword, value, where);
  }
  return parameters;
}

function modernised([keyword, value]: Pair): Pair {
  if (keyword === 'requiressl') return ['sslmode', value.startsWith('1') ? 'require' : 'prefer'];
  return keyword === 'ssl' && value === 'true' ? ['sslmode', 'require'] : [keyword, value];
}

function pairsOfKeywords(text: string): Pair[] | null {
  if (text.trim() === '' || text.replace(KEYWORD_PAIR, '').trim() !== '') return null;
  return [...text.matchAll(KEYWORD_PAIR)].map(([, keyword = '', quoted, plain = '']) => [
    keyword,
    (quoted ?? plain).replace(/\\(.)/gs, '$1'),
  ]);
}

/** Not by `URL`, which takes one host only, and reads + as a space. */
function pairsOfUrl(text: string): Pair[] | null {
  const [whole, user = '', password = '', list = '', dbname = '', query = ''] = URL_PARTS.exec(text) ?? [];
  const hosts = list.split(',').map((host) => /^(?:\[([^\]]+)\]|([^:[\]]*))(?::(\d*))?$/.exec(host));
  const queried = query.split('&').flatMap((pair) => (pair === '' ? [] : [pair.split('=')]));
  if (whole === undefined || hosts.includes(null) || queried.some(({ length }) => length !== 2)) return null;
  // A parameter with a plain @ has been taken for the login.
  if (SECRET.test(password)) return null;
  const host = hosts.map((found) => found?.[1] ?? found?.[2]).join(',');
  const port = hosts.map((found) => found?.[3] ?? '').join(',');
  const parts = Object.entries({ user, password, host, port, dbname }).filter(([, value]) => value !== '');
  return [...parts, ...queried].map(([keyword = '', value = '']) => [decodeUrlPart(keyword), decodeUrlPart(value)]);
}

export function isSecret(keyword: string): boolean {
  return SECRET.test(`${keyword}=`);
}

/** The parameters as a URL, without those that are secret. */
export function formatConninfo({ user = '', dbname = '', ...others }: LibpqParameters): string {
  const query = Object.entries(others)
    .filter(([keyword]) => !isSecret(keyword))
    .map(([keyword, value]) => `${keyword}=${encodeURIComponent(value)}`)
    .join('&');
  return `postgresql://${encodeURIComponent(user)}@/${encodeURIComponent(dbname)}${query && `?${query}`}`;
}

/** A word of a command line without the login of its URL, and without all that follows `password=`. */
export function withoutPassword(word: string): string {
  // A keyword may be percent-encoded too.
  const plain = word.replace(/%(?:[46][1-9a-f]|[57][0-9a]|5f)/gi, (letter) => decodeURIComponent(letter));
  const cut = plain.replace(SECRET, '$1…');
  return cut.includes('//') ? cut.replace(/\/\/.*@/s, '//…@') : cut.replace(/[^=:\s]*:.*@/s, '…@');
}
