import { scopeOf, valuesOf, type ConfigSection } from './config-file.js';
import { checkOf, passedBy } from './health-check.js';
import { backendNamed, checkedBy, serversOf } from './servers.js';

/** Where a `frontend` or `listen` sends its clients while the cluster is healthy. */
export function usualBackend(front: ConfigSection, all: readonly ConfigSection[]): ConfigSection | undefined {
  const rules = valuesOf([front], 'use_backend');
  const chosen = rules.find(([, ...condition]) => holds(condition, front, all));
  if (!chosen && serversOf(front, all).length > 0) return front;
  const [name] = chosen ?? valuesOf(scopeOf(front, all), 'default_backend').at(-1) ?? rules[0] ?? [];
  return backendNamed(name, all);
}

/** Only the number of servers can be known here: a condition on anything else counts as the exception. */
function holds([keyword, ...words]: readonly string[], front: ConfigSection, all: readonly ConfigSection[]): boolean {
  if (keyword === undefined) return true;
  const alternatives = words
    .join(' ')
    .split(/ (?:\|\||or) /)
    .map((terms) =>
      [...terms.matchAll(/(! ?)?(?:\{ (.*?) \}|(\S+))/g)].map(([, not, inline, name = '']) => {
        const value = countHolds(inline ?? valuesOf([front], 'acl', name)[0]?.join(' ') ?? '', front, all);
        return value === undefined ? undefined : value === !not;
      }),
    );
  return keyword === 'unless'
    ? alternatives.every((terms) => terms.includes(false))
    : alternatives.some((terms) => terms.every(Boolean));
}

/** "nbsrv(replicas) gt 0"; undefined for a test of another kind. */
function countHolds(test: string, front: ConfigSection, all: readonly ConfigSection[]): boolean | undefined {
  const [, name = front.name, operator = 'eq', limit] =
    /^nbsrv(?:\((.+)\))? (?:-m int )?(?:(\w\w) )?(\d+)$/.exec(test) ?? [];
  const back = backendNamed(name, all);
  if (!back || limit === undefined) return undefined;
  const { length } = serversOf(back, all);
  const passing = passedBy(checkOf(checkedBy(back, all), all) ?? '') ?? 'all';
  const more = { leader: 1, replicas: Math.max(1, length - 1), all: length }[passing] - Number(limit);
  return { eq: more === 0, ge: more >= 0, gt: more > 0, le: more <= 0, lt: more < 0 }[operator];
}
