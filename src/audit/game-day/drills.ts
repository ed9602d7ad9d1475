import type { Drill, RealCluster, Standard } from '../drills/define-drill.js';
import { seconds } from '../drills/parts.js';
import { DRILLS, waysOn } from '../drills/registry.js';

/** The drills that apply to a user's cluster, each with the ways to do it, and the names of those that need a twin. */
export function realDrills(cluster: RealCluster): { ways: [Drill, ...Drill[]][]; twinOnly: string[] } {
  const all = DRILLS.map((kind) => ({ name: kind.name, ways: waysOn(kind, cluster) }));
  return {
    ways: all.flatMap(({ ways }): [Drill, ...Drill[]][] => {
      const [first, ...others] = ways === 'twin-only' ? [] : ways;
      return first ? [[first, ...others]] : [];
    }),
    twinOnly: all.flatMap(({ name, ways }) => (ways === 'twin-only' ? name : [])),
  };
}

/** The names of the drills that would also apply if the members of the DCS were within reach. */
export function drillsOfDcs(cluster: RealCluster): string[] {
  const namesOn = (one: RealCluster): string[] => realDrills(one).ways.map(([{ name }]) => name);
  const without = namesOn(cluster);
  const all = namesOn({ ...cluster, configuration: { ...cluster.configuration, dcsMembers: 3 } });
  return all.filter((name) => !without.includes(name));
}

/** After failsafe mode the replicas take part in no election for ttl, which the next drill would count as an outage. */
export function withFailsafeOver(drills: readonly Drill[], { configuration: { patroni } }: Standard): Drill[] {
  const hitsDcs = (drill: Drill | undefined): boolean =>
    drill?.situations.some((one) => one === 'dcs-gone' || one === 'dcs-member-gone' || one === 'dcs-stalls') === true;
  return drills.map((drill, index) => {
    const next = drills[index + 1];
    if (!patroni.failsafeMode || !hitsDcs(drill) || hitsDcs(next) || next?.situations.includes('standby-gone'))
      return drill;
    return { ...drill, steps: [...drill.steps, { wait: seconds(patroni.ttlMs) }] };
  });
}
