import { didYouMean } from '../../core/nearest.js';
import { scenarioFiles } from './files.js';
import { UsageError } from '../../core/errors.js';

/** For each drill of `audit` and `drill`, the built-in scenario with the same failure; null where there is none. */
export const SCENARIO_BY_DRILL: ReadonlyMap<string, string | null> = new Map([
  ['consumer-follows', 'logical-leader-kill'],
  ['dcs-lost', 'etcd-quorum-loss'],
  ['dcs-member-lost', 'etcd-leader-loss'],
  ['disk-stalls', 'disk-stall'],
  ['diverged-leader-returns', null],
  ['every-node-leads', null],
  ['holder-dies', 'vip-haproxy-kill'],
  ['host-dies', 'leader-kill'],
  ['host-dies-with-dcs-member', 'leader-and-etcd-leader-kill'],
  ['leader-stops', 'leader-stop'],
  ['patroni-frozen', 'patroni-freeze'],
  ['patroni-killed', 'patroni-kill'],
  ['postgresql-crashes', 'postmaster-kill'],
  ['proxy-dies', 'vip-haproxy-down'],
  ['replica-lags', 'replica-lag'],
  ['short-cut', null],
  ['short-dcs-stall', null],
  ['silent-cut', 'leader-network-loss'],
  ['standby-lost', 'replica-kill'],
  ['switchover', 'switchover'],
]);

/** The drill with the same failure as a built-in scenario. */
export function findDrill(scenario: string): string | undefined {
  return [...SCENARIO_BY_DRILL].find(([, same]) => same === scenario)?.[0];
}

/** The end of a message about an unknown scenario, as `didYouMean` gives it. It also knows the names of drills. */
export function suggestScenarios(name: string, scenarios: readonly string[]): string {
  const same = SCENARIO_BY_DRILL.get(name);
  if (same === undefined || same === name) return didYouMean(name, scenarios);
  return same === null
    ? `: that is a drill, which \`patroni-chaos audit . --drills ${name}\` runs`
    : `: did you mean ${same}? It has the same failure as that drill.`;
}

/** The same for an unknown drill, which may be the name of a scenario. */
export function suggestDrills(name: string, drills: readonly string[]): string {
  const same = findDrill(name);
  if (same !== undefined && drills.includes(same))
    return `: did you mean ${same}? It has the same failure as that scenario.`;
  return scenarioFiles().has(name)
    ? `: that is a scenario, which \`patroni-chaos run ${name}\` runs`
    : didYouMean(name, drills);
}

/** @throws UsageError `TAG_UNKNOWN` if none of the scenarios has the tag. */
export function requireTag(tag: string, scenarios: readonly { tags: readonly string[] }[]): void {
  const known = [...new Set(scenarios.flatMap(({ tags }) => tags))].sort();
  if (known.includes(tag)) return;
  throw new UsageError(`expected a tag (${known.join(', ')}), got ${tag}${didYouMean(tag, known)}`, {
    code: 'TAG_UNKNOWN',
  });
}
