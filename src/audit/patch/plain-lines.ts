import { isPlainServer } from '../../cluster/components/haproxy/plain-lines.js';
import { REPLACEMENT } from '../../core/user-text.js';

/** A key with a switch, a number or addresses, or a health check without headers. */
const PLAIN_SETTING = new RegExp(
  [
    /[a-z_]+: *(["']?)(true|false|on|off|yes|no|auto|automatic|local|disabled?|-?\d{0,9})\1/,
    /(listen|connect_address|allowlist|unix_socket_directories):[\w\s.,:/*'"[\]-]*/,
    /maximum_lag_on_failover: *\d+/,
    /verify_client: *["']?required["']?/,
    /mode\s+http|timeout\s+[a-z]+\s+\d+[a-z]*|http-check\s+expect\s+(!\s*)?status\s+[\d,-]+/,
    /option\s+(tcp-check|pgsql-check(\s+user\s+\w+)?)/,
    /(option|type)\s+httpchk(\s+[A-Z]+)?(\s+[A-Z]*\/[a-z-]*(\?lag=\w+)?)?(\s+HTTP\/1\.[01])?/,
    /tcp-check\s+send\s+"?[A-Z]+\\? \/[a-z-]*(\?lag=\w+)?\\? HTTP\/1\.[01](\\[rn])*"?/,
    /tcp-check\s+expect\s+(!\s*)?r?string\s+"?\^?(HTTP\/1[\\.[\]01]*\\? )?\d{3}(\\? OK)?"?/,
    /http-check\s+send(\s+meth\s+[A-Z]+|\s+uri\s+\/[a-z-]*(\?lag=\w+)?|\s+ver\s+HTTP\/1\.[01])+/,
  ]
    .map(({ source }) => `^\\s*(?:${source})\\s*$`)
    .join('|'),
  'i',
);
/** Ordinary words and short numbers, and none that announces a secret. */
const PLAIN_COMMENT =
  /^(?!.*(?:pass|pw|secret|token|key|cred|login|user))(?:[\s#,.;()'`|-]|:(?!\S)|\b[A-Z]?[a-z_]+\b|\b\d{1,4}[a-z]?\b)*$/;

/** Whether a line that a fix changes certainly holds no secret, so that a patch may show it. */
export function isPlain(line: string): boolean {
  const [, setting = '', comment = ''] = /^([^#]*)(.*)$/s.exec(line.trimEnd()) ?? [];
  // Letters with accents count as ordinary ones, also in Latin-1.
  const words = comment.replaceAll(REPLACEMENT, 'a').replace(/[^\P{L}A-Za-z]/gu, 'a');
  return (
    (PLAIN_SETTING.test(setting) || isPlainServer(setting)) &&
    PLAIN_COMMENT.test(words.replace(/\b[A-Z](?=[a-z]*\b)/g, (one) => one.toLowerCase()))
  );
}

/** Lines that no fix changes, but which say where a change belongs. */
const PLAIN_NEIGHBOUR = new RegExp(
  [
    /(global|defaults|listen|frontend|backend|healthcheck|default_backend|balance|mode|log|option)(\s+[\w.:-]+)?/,
    /(maxconn|retries)\s+\d+|bind\s+[\w.,:*[\]-]+|tcp-check\s+connect(\s+port\s+\d+)?/,
    /(scope|name|namespace|data_dir|bin_dir|config_dir|wal_level|mode|device): *[\w./'"-]*/,
    /(ttl|loop_wait|safety_margin|port|max_\w+|\w+_(timeout|count|priority|size|segments|buffers)): *-?\d+[a-z]{0,3}/,
    /- *(local|host[a-z]*)(\s+[\w.,:/+-]+){2,4}\s+(trust|reject|peer|ident|cert|md5|password|scram-sha-256)/,
    /\.(else|endif)|\.(if|elif)\s+version_\w+\([\d.]+\)|- *data-checksums|---|#*/,
  ]
    .map(({ source }) => `^\\s*(?:${source})\\s*$`)
    .join('|'),
  'i',
);
/** A number is plain only under a key that we know, since a password can be one too. */
const NUMBER_OF_ANY_KEY = /^\s*(?!maximum_lag_on_failover)\w+: *["']?-?\d/;

/** Whether a patch may show an unchanged line. That is never one with a comment, which can say anything. */
export function isAnchor(line: string): boolean {
  if (PLAIN_NEIGHBOUR.test(line)) return true;
  const isNumber = NUMBER_OF_ANY_KEY.test(line) && !/[.:]\d/.test(line);
  return !line.includes('#') && !isNumber && isPlain(line);
}
