import type { Reason } from '../../../cluster/source/section.js';
import { checkOptionIn, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { checkIn } from '../../../cluster/components/haproxy/health-check.js';

/** The sections and lines of a haproxy.cfg that have no place in a stack, and why. All others are carried over. */

export function leaveOut(why: string): Reason {
  return { why: `left out: ${why}`, kind: 'left-out', affects: 'way' };
}

export const CERTIFICATE: Reason = { why: 'changed: `tls` decides, with certificates of the stack', kind: 'stand-in' };
export const ADDRESS: Reason = { why: 'left out: addresses of your network', kind: 'stand-in' };
export const SECRET: Reason = { why: 'left out: a secret', kind: 'stand-in' };
export const OWN: Reason = { why: 'left out: the container has its own', kind: 'stand-in' };
export const SIZING: Reason = { ...OWN, kind: 'sizing' };
export const ROUTE = leaveOut('the twin lacks this address or route, on which pg_hba and the connection depend');
export const BALANCER = leaveOut(
  'clients must come through a balancer that sends this header, which no file describes',
);
const MONITORING: Reason = { why: 'left out: it only reports', kind: 'monitoring' };
const PATH: Reason = { why: 'left out: a path of your host', kind: 'stand-in' };
const FOR_HTTP: Reason = { why: 'left out: a port in mode tcp ignores it', kind: 'ignored', routine: true };
const DEFINITION: Reason = { why: 'left out: it has no effect without the lines that use it', kind: 'equivalent' };
const PROGRAM = leaveOut('it needs a program or a file of your host');
const DESTINATION = leaveOut('it would send clients to your network');
const CLIENTS = leaveOut('it depends on addresses, credentials or files that the stack lacks');

export const SECTIONS_LEFT_OUT: Readonly<Record<string, Reason>> = {
  resolvers: ADDRESS,
  peers: ADDRESS,
  mailers: MONITORING,
  ring: MONITORING,
  'log-forward': MONITORING,
  'fcgi-app': DEFINITION,
  traces: MONITORING,
  healthcheck: { why: 'changed: its check is in the sections that name it', kind: 'equivalent' },
  'http-errors': PATH,
  userlist: SECRET,
  program: PROGRAM,
  'crt-store': CERTIFICATE,
  acme: CERTIFICATE,
};

const begins = (keywords: string) => new RegExp(`^(${keywords.replaceAll(' ', '|')})( |$)`);
const action = (names: string) => new RegExp(`^(http-\\S+|tcp-re\\S+ \\S+) (${names.replaceAll(' ', '|')})([ (]|$)`);

const RULES: readonly [RegExp, Reason][] = [
  [begins('chroot daemon master-worker pidfile user group uid gid node description localpeer unix-bind'), OWN],
  [begins('set-dumpable cpu-\\S+ nbproc (stats\\s)?bind-process ulimit-n setcap'), SIZING],
  [begins('debug log-send-hostname trace email-alert'), MONITORING],
  [begins('zero-warning'), { why: 'assumed: your HAProxy starts without a warning', kind: 'default' }],
  [begins('resetenv unsetenv'), OWN],
  [/^external-check( preserve-env)?$|^httpclient/, DEFINITION],
  [
    begins('crt ca-base crt-base key-base ssl-\\S+ tune\\.ssl\\S* issuers-chain-path ocsp-update\\S+ acme\\S+'),
    CERTIFICATE,
  ],
  [begins('stats\\ssocket \\S*stats-file default-path errorfiles? http-error h1-case-adjust-file'), PATH],
  [begins('server-state-\\S+ load-server-state\\S*'), PATH],
  [
    begins(
      'lua-\\S+ (option\\s)?external-check use-fcgi-app filter\\s(?!bwlim|comp|cache|trace\\squiet$)\\S+ module-\\S+',
    ),
    PROGRAM,
  ],
  [action('send-spoe-group (use-service\\s)?lua\\.\\S+'), PROGRAM],
  [begins('errorloc\\d* redirect cookie http-\\S+\\sredirect'), FOR_HTTP],
  [begins('source'), ROUTE],
  [begins('monitor-net'), CLIENTS],
  [action('set-src set-src-port'), CLIENTS],
  [action('expect-proxy expect-netscaler-cip'), BALANCER],
  [begins('dispatch (option\\s)?transparent option\\shttp_proxy'), DESTINATION],
  [action('set-dst set-dst-port do-resolve attach-srv'), DESTINATION],
  // Headers may log in somewhere; variables often hold a password.
  [begins('stats\\sauth setenv presetenv cluster-secret dynamic-cookie-key'), SECRET],
  [action('\\S+-header'), SECRET],
  [/^(http-\S+ )?set-var(-fmt|.* str\()/, SECRET],
];
const RAW_CHECK = leaveOut('it may hold a secret, so the check only connects');

/** A test that the load cannot meet as the user's clients do. HAProxy also looks up the host names in it. */
const FOREIGN_TEST =
  /(^acl \S+|\{) (src|dst|\w+_(src|dst)|\S*_ip|\S*ssl_\w+|http_auth_group|(req\.)?(f?hdr|cook|urlp|url_param)\w*(?!\([Hh]ost\)))[ ,(]| -f | -m ip |,map\w*\(|\blua\./;
const IP_ADDRESS = /\b\d{1,3}(\.\d{1,3}){3}\b/;
const REFUSES = action('reject deny silent-drop');

/** Why lines of a section are left out, by their numbers. `scope` is the section with its `defaults`. */
export function linesLeftOut(scope: readonly ConfigSection[]): Map<number, Reason> {
  const lines = scope.flatMap((section) => section.lines).map((line) => ({ ...line, text: line.words.join(' ') }));
  const isForeign = (text: string) =>
    /^acl | (if|unless) /.test(text) && (FOREIGN_TEST.test(text) || IP_ADDRESS.test(text));
  const acls = lines.filter(({ words, text }) => words[0] === 'acl' && isForeign(text)).map(({ words }) => words[1]);
  const reasons = new Map<number, Reason>();
  let hasLostException = false;
  for (const { number, words, text } of lines) {
    const named = words[0] === 'acl' ? [words[1]] : (/ (?:if|unless) (.*)/.exec(text)?.[1]?.split(/[ !]+/) ?? []);
    const depends = isForeign(text) || named.some((name) => name === 'LOCALHOST' || acls.includes(name));
    // After `accept if { src … }`, a bare `reject` would turn away the whole load.
    const refusesAll = hasLostException && named.length === 0 && REFUSES.test(text);
    const known =
      words[0] === 'tcp-check' ? reasonAgainstRaw(words, scope) : RULES.find(([rule]) => rule.test(text))?.[1];
    const lost = words[0] === 'acl' ? DEFINITION : /^(http-re|stats )/.test(text) ? FOR_HTTP : CLIENTS;
    const reason = known ?? (depends || refusesAll ? lost : undefined);
    if (reason) reasons.set(number, reason);
    hasLostException ||= depends;
  }
  return reasons;
}

/** The bytes of a `tcp-check` may log in somewhere, so they are kept only if they ask Patroni over HTTP. */
function reasonAgainstRaw([, rule]: readonly string[], scope: readonly ConfigSection[]): Reason | undefined {
  const [kind = 'tcp-check'] = checkOptionIn(scope);
  if (kind !== 'tcp-check' || rule === 'comment') return SECRET;
  return rule !== 'connect' && checkIn(scope) === undefined ? RAW_CHECK : undefined;
}
