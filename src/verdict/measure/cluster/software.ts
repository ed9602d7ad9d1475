import { DCS_MODELS, findDcs } from '../../../cluster/components/dcs-models.js';
import { freezingPortsOf } from '../../../cluster/components/haproxy/freezing.js';
import type { Setup, Software } from '../../../cluster/components/known-bugs/bug.js';
import { findBugs, type FoundBug } from '../../../cluster/components/known-bugs/find.js';
import type { EffectiveConfig } from '../../../history/events.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { chosenSettings } from '../../../cluster/topology/replication.js';
import type { Analysis } from '../analysis.js';

/** What a stack tells of the settings that expose known bugs. */
export function exposureOf(
  stack: Scenario['stack'],
  { haproxy }: Pick<EffectiveConfig, 'haproxy'>,
): Omit<Software, 'releases'> {
  const freezingPorts = freezingPortsOf(stack.haproxy, haproxy?.onMarkedDown);
  if (stack.project) return { freezingPorts };
  return {
    freezingPorts,
    synchronousNodeCount: chosenSettings(stack).synchronousNodeCount ?? 1,
    hasDottedSettings: Object.keys(stack.postgresql ?? {}).some((name) => name.includes('.')),
  };
}

/** Undefined where no DCS is among the nodes. */
export function usesEtcd(nodes: readonly { role: string }[]): boolean | undefined {
  const dcs = findDcs(nodes);
  return dcs ? dcs.model === DCS_MODELS.etcd : undefined;
}

/** The known bugs of the releases and settings of a run, or of those on one of its routes. */
export function bugsInForce(analysis: Analysis, config = analysis.facts.config): FoundBug[] {
  const setup = setupOf(analysis, config);
  return setup ? findBugs(setup) : [];
}

/** The releases and settings of a run; null where it ended before they were read. */
export function setupOf({ facts, scenario: { stack } }: Analysis, config = facts.config): Setup | null {
  if (!config || !facts.start) return null;
  const { versions, nodes } = facts.start;
  return {
    ...exposureOf(stack, config),
    ...(config.haproxy?.hasWorkaround && { freezingPorts: [] }),
    // A checkout has the number of the release before it, whatever was fixed since.
    releases: { patroni: stack.patroniSource ? [] : [versions.patroni], haproxy: [versions['haproxy']] },
    usesEtcd: usesEtcd(nodes),
    databaseNodes: facts.patroniNodes.length,
    patroni: config.patroni,
  };
}
