/** Which names announce a secret, and which values look like one. */

const SECRET_NAME =
  /pass(?!ive|_?through|ed\b)|(?:^|[^a-z])(?:pw|pin|sig|jwt|otp|psk|pat|sas)(?![a-z])|pwd|secret|token|key(?!board|word|space)|auth(?:orization)?$|cookie|credential|signature|signing|salt|pepper|vault|bearer|webhook|session.?id|licen[cs]e/i;
/** Such a setting says where a secret is, or how it is treated. */
const ABOUT_SECRET = /(?:file|path|dir|encryption|method|type|stdin|timeout|ttl|length|size|name|prefix)$|^-*no-/i;
const SWITCH = /^(?:true|false|on|off|yes|no|null|none|\W*)$/i;
/** A variable, a command's output, or the number of a request. `$3cr3t` is more likely a password than a variable. */
const REFERENCE = /^(?:(?:\w+ |[a-z]+[-_])?(?:\$\{\w+\}|\$(?:[A-Z\d_]+|[a-z_]+\d?)|\{id\})|\$\(.*|`.*)$/s;

const WORDS = /^(?:[a-z]*(?:[A-Z][a-z]+)*[A-Z]{0,3}|[A-Z]+|[A-Z]+[a-z]*(?:Exception|Error|Server|Client))$/;
/** A release, a size, a time, or a member of a group: pg17, sha256, 512MB, patroni2. */
const NUMBERED =
  /^(?:\d+[A-Za-z]{0,3}|\d+T\d+Z?|[A-Za-z]{1,4}\d{1,3}(?:[a-z]|sum)?|(?:patroni|postgres(?:ql)?|haproxy|pgbouncer|consul|zookeeper|python|psycopg|proxy|nobody|server|worker|replica|standby|client|member|cluster|site|orders?)\d{1,2})$/i;
const SHORTEST_SUSPECT = 6;
const SHORTEST_TOKEN = 10;
/** No word is that long, unless it is made of several. */
const TOO_LONG = /[a-z]{20}|[A-Z]{20}|\d{13}|\w{40}/;

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name) && !ABOUT_SECRET.test(name);
}

/** Whether a text can be the value of a secret at all. */
export function isValue(text: string): boolean {
  return !SWITCH.test(text) && !REFERENCE.test(text);
}

/** Whether a word has a part that is no word, name or number, such as `hunter2`. */
export function isSuspect(word: string): boolean {
  return listOddParts(word).length > 0;
}

/** Whether a word has a part that only a generator would make, such as `sk_live_4eC39HqLyjWD`. */
export function isToken(word: string): boolean {
  return listOddParts(word).some(
    (part) => part.length >= SHORTEST_TOKEN && /\d\D|\D\d/.test(part) && !/^[A-Z]?[a-z]+\d{1,2}$/.test(part),
  );
}

function listOddParts(word: string): string[] {
  return word
    .split(/%[a-z](?![a-z\d])|(?<![A-Za-z\d])\$\w+|[^A-Za-z\d!#%^*$]+/)
    .map((part) => part.replaceAll(/^[!#%^*$]+|[!#%^*$]+$/g, ''))
    .filter((part) => part.length >= SHORTEST_SUSPECT)
    .filter((part) => TOO_LONG.test(part) || !(WORDS.test(part) || NUMBERED.test(part)));
}
