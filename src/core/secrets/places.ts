import { HIDDEN } from './hidden.js';

/** Where a text says that it has a password: in a login, or in a field that is named as one. */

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

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name.replace(/^[?&]/, '').replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_')) || KEY_VARIABLE.test(name);
}

/** A switch, an empty text and a reference to a variable are no secrets, whatever their name is. */
export function isValue(text: string): boolean {
  return !NO_VALUE.test(text) && !text.startsWith(HIDDEN);
}

/** Replaces each password of a text, without its quotes. `onFound` gets each one. */
export function maskPasswords(text: string, onFound?: (password: string) => void): string {
  return PLACES.reduce((rest, place) => {
    let [masked, from] = ['', 0];
    for (const { groups: { name, value = '', tag } = {}, indices } of rest.matchAll(place)) {
      const quote = tag ?? /^(?:'|\\?")/.exec(value)?.[0] ?? '';
      const password = value.slice(quote.length, quote !== '' && value.endsWith(quote) ? -quote.length : undefined);
      const start = (indices?.groups?.['value']?.[0] ?? 0) + quote.length;
      if (start < from || (name !== undefined && !isSecretName(name)) || !isValue(password)) continue;
      onFound?.(password);
      masked += rest.slice(from, start) + HIDDEN;
      from = start + password.length;
    }
    return masked + rest.slice(from);
  }, text);
}
