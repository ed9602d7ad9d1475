import { after, valuesOf, type ConfigSection } from './config-file.js';

type Passing = 'leader' | 'replicas' | 'all';

/** Stands for the check of a section that does not ask Patroni: every running node passes it. */
export const NO_HTTP_CHECK = 'TCP /';

/**
 * The check over HTTP of a section with its `defaults`: "GET /primary". What it expects follows only where that changes
 * which nodes pass: "GET /primary expect status 503".
 */
export function checkIn(scope: readonly ConfigSection[]): string | undefined {
  const [kind, ...option] = valuesOf(scope, 'option').findLast(([name = '']) => /(chk|-check)$/.test(name)) ?? [];
  if (kind !== 'httpchk') return undefined;
  // One word is the URI, also "OPTIONS/master": Patroni looks for "master" anywhere in it.
  const [method, uri = '/'] = option.length > 1 ? option : ['OPTIONS', ...option];
  const sent = valuesOf(scope, 'http-check', 'send').at(-1) ?? [];
  const path = (after(sent, 'uri') ?? after(sent, 'uri-lf') ?? uri).replace(/^(https?:\/\/[^/]*|[A-Z]*)\/?/, '/');
  const request = `${after(sent, 'meth') ?? method} ${path}`;
  const expectations = scope.map((one) => valuesOf([one], 'http-check', 'expect')).findLast((all) => all.length > 0);
  const checks = (expectations ?? []).map((words) => `${request} expect ${words.join(' ')}`);
  return checks.find((check) => passedBy(check) !== passedBy(request)) ?? request;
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
  if (match === undefined) return status === 200;
  if (match === 'status') return pattern.split(',').some((range) => isWithin(status, range)) === !not;
  if (match === 'rstatus') return matches(status, pattern) === !not;
  const named = { leader: /master|primary/.test(pattern), replicas: /replica\b/.test(pattern) };
  return named.leader || named.replicas ? named[node] === !not : true;
}

function isWithin(status: number, range: string): boolean {
  const [from = 0, to = from] = range.split('-').map((code) => Number.parseInt(code, 10));
  return from <= status && status <= to;
}

function matches(status: number, pattern: string): boolean {
  try {
    // Words come without their backslashes.
    return new RegExp(pattern.replaceAll('d', '\\d')).test(String(status));
  } catch {
    // PCRE has forms that JavaScript lacks.
    return status === 200;
  }
}
