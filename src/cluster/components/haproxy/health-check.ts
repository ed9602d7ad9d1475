import { after, checkOptionIn, scopeOf, scopeOfCheck, valuesOf, type ConfigSection } from './config-file.js';
import { serversOf } from './servers.js';

type Passing = 'leader' | 'replicas' | 'all';

/** Stands for the check of a section that does not ask Patroni: every running node passes it. */
export const NO_HTTP_CHECK = 'TCP /';

/** Marks what a `tcp-check` expects: it looks at the whole reply, and takes any unless it says otherwise. */
const REPLY = 'reply';
const WHOLE_REQUEST = /^((?:GET|HEAD|OPTIONS) \/[\w/?=&.%+-]*) HTTP\/1\.[01]\r?\n(?:[^\r\n]+\r?\n)*\r?\n$/;
const STATUS_LINES: Readonly<Record<number, string>> = {
  200: 'HTTP/1.0 200 OK',
  503: 'HTTP/1.0 503 Service Unavailable',
};

/**
 * The sections with the check of a section's servers. Where servers name different ones, it is the odd one: that which
 * every node passes, or else the rarest.
 */
export function checkScopeOf(section: ConfigSection, all: readonly ConfigSection[]): ConfigSection[] {
  const scopes = serversOf(section, all).map(({ options }) => scopeOfCheck(section, all, options));
  const passing = scopes.map((scope) => passedBy(checkIn(scope) ?? NO_HTTP_CHECK));
  const counts = passing.map((one) => (one === 'all' ? 0 : passing.filter((other) => other === one).length));
  return scopes[counts.indexOf(Math.min(...counts))] ?? scopeOf(section, all);
}

/** As `checkIn`, for the servers of a section. */
export function checkOf(section: ConfigSection, all: readonly ConfigSection[]): string | undefined {
  return checkIn(checkScopeOf(section, all));
}

/**
 * The check over HTTP of a section with its `defaults`: "GET /primary". What it expects follows only where that changes
 * which nodes pass: "GET /primary expect status 503".
 */
export function checkIn(scope: readonly ConfigSection[]): string | undefined {
  const [kind, ...option] = checkOptionIn(scope);
  if (kind === 'tcp-check') return rawCheckIn(scope);
  if (kind !== 'httpchk') return undefined;
  // One word is the URI, also "OPTIONS/master": Patroni looks for "master" anywhere in it.
  const [method, uri = '/'] = option.length > 1 ? option : ['OPTIONS', ...option];
  const sent = valuesOf(scope, 'http-check', 'send').at(-1) ?? [];
  const path = (after(sent, 'uri') ?? after(sent, 'uri-lf') ?? uri).replace(/^(https?:\/\/[^/]*|[A-Z]*)\/?/, '/');
  const request = `${after(sent, 'meth') ?? method} ${dropUnreadParameters(path)}`;
  const expectations = scope.map((one) => valuesOf([one], 'http-check', 'expect')).findLast((all) => all.length > 0);
  return withExpectations(request, expectations ?? []);
}

/** Removes from each URI in a text the parameters that Patroni's api.py does not read. They may hold a token. */
export function dropUnreadParameters(text: string): string {
  return text.replaceAll(/\?([^\s"'\\]*)/g, (_all, query: string) => {
    const read = query.split('&').filter((parameter) => /^(lag|mode|replication_state|tag_[^=]+)=/.test(parameter));
    return read.length > 0 ? `?${read.join('&')}` : '';
  });
}

function withExpectations(request: string, expectations: readonly string[][]): string {
  const checks = expectations.map((words) => `${request} expect ${words.join(' ').replace(/[\r\n]/g, '')}`);
  return checks.find((check) => passedBy(check) !== passedBy(request)) ?? request;
}

/** The `tcp-check` rules in force: a section's own replace those of its `defaults`. */
function rawRulesIn(scope: readonly ConfigSection[]): string[][] {
  const rules = scope.map((one) => valuesOf([one], 'tcp-check')).findLast((all) => all.length > 0) ?? [];
  return rules.filter(([rule]) => rule !== 'comment');
}

/** A `tcp-check` that sends one whole HTTP request on one connection, and looks for text in the reply. */
function rawCheckIn(scope: readonly ConfigSection[]): string | undefined {
  const rules = rawRulesIn(scope);
  if (!/^(connect )?(send(-lf)? )+(expect )*$/.test(rules.map(([rule]) => `${rule} `).join(''))) return undefined;
  const sent = rules.flatMap(([rule = '', data = '']) => (rule.startsWith('send') ? data : []));
  const request = / HTTP\/1\.[01]/.test(sent[0] ?? '') ? WHOLE_REQUEST.exec(sent.join(''))?.[1] : undefined;
  const expectations = rules.filter(([rule]) => rule === 'expect').map((words) => words.with(0, REPLY));
  if (request === undefined || !expectations.every((words) => words.some((word) => /^!?r?string$/.test(word))))
    return undefined;
  return withExpectations(dropUnreadParameters(request), expectations.length > 0 ? expectations : [[REPLY]]);
}

/** Whether a script, an agent or raw bytes may tell the role of a section's servers. A twin cannot have these. */
export function hasUnreadCheck(section: ConfigSection, all: readonly ConfigSection[]): boolean {
  const scope = checkScopeOf(section, all);
  const [kind] = checkOptionIn(scope);
  const expects = rawRulesIn(scope).some(([rule]) => rule === 'expect');
  if (kind === 'external-check' || (kind === 'tcp-check' && expects && checkIn(scope) === undefined)) return true;
  return serversOf(section, all).some(({ options }) => options.includes('agent-check'));
}

/** Which nodes of a healthy cluster pass a check; undefined: none, or Patroni has no such path. */
export function passedBy(check: string): Passing | undefined {
  if (check === NO_HTTP_CHECK) return 'all';
  const [, path = '', expected = ''] = /^\S+ ([^\s?]*)\S*(?: expect (.*))?$/.exec(check) ?? [];
  const answering = answeredBy(path);
  if (answering === undefined) return undefined;
  const leader = meets(expected, answering === 'replicas' ? 503 : 200, 'leader');
  const replicas = meets(expected, answering === 'leader' ? 503 : 200, 'replicas');
  if (leader) return replicas ? 'all' : 'leader';
  return replicas ? 'replicas' : undefined;
}

/** Whether only the holder of the leader key passes HAProxy's check. */
export function acceptsLeaderOnly(check: string): boolean {
  return passedBy(check) === 'leader';
}

/** Which nodes answer 200, in the order of `do_GET` in Patroni's api.py. */
function answeredBy(path: string): Passing | undefined {
  if (/standby[-_]leader/.test(path)) return undefined;
  if (/^\/$|leader|master|primary|read-write/.test(path)) return 'leader';
  if (/replica|^\/(a?sync(hronous)?|quorum)$/.test(path)) return 'replicas';
  return /read-only|health|^\/(patroni|liveness|readiness)$/.test(path) ? 'all' : undefined;
}

/** Whether a node's answer meets `http-check expect`. Of the body only the role is considered. */
function meets(expected: string, status: number, node: 'leader' | 'replicas'): boolean {
  const [, not, match, pattern = ''] = /(?:^| )(! ?)?(r?status|r?string) (.*)/.exec(expected) ?? [];
  if (match === undefined) return status === 200 || expected === REPLY;
  if (match === 'status') return pattern.split(',').some((range) => isWithin(status, range)) === !not;
  if (match === 'rstatus') return (matches(String(status), pattern) ?? status === 200) === !not;
  const named = { leader: /master|primary/.test(pattern), replicas: /replica\b/.test(pattern) };
  if (named.leader || named.replicas) return named[node] === !not;
  const isOfStatusLine = expected.startsWith(REPLY) && /HTTP|\d{3}|OK|Unavailable/.test(pattern);
  return isOfStatusLine ? isInStatusLine(status, match, pattern) === !not : true;
}

function isInStatusLine(status: number, match: string, pattern: string): boolean {
  const line = STATUS_LINES[status] ?? '';
  if (match === 'string') return line.includes(pattern.replace(/ comment .*/, ''));
  // A pattern that fits no answer has more likely lost a backslash here than that it is wrong.
  const isUnderstood = Object.values(STATUS_LINES).some((one) => matches(one, pattern));
  return isUnderstood ? matches(line, pattern) === true : status === 200;
}

function isWithin(status: number, range: string): boolean {
  const [from = 0, to = from] = range.split('-').map((code) => Number.parseInt(code, 10));
  return from <= status && status <= to;
}

function matches(text: string, pattern: string): boolean | undefined {
  try {
    // Words come without their backslashes.
    return new RegExp(pattern.replaceAll('d', '\\d')).test(text);
  } catch {
    // PCRE has forms that JavaScript lacks.
    return undefined;
  }
}
