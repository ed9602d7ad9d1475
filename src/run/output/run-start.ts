import { getPriority } from 'node:os';
import type { Engine } from '../../infra/docker/engine.js';
import type { RunStart } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { RunningStack } from '../stack/start-stack.js';
import { hostOf } from '../../cluster/components/shared-hosts.js';

/** The event that says what runs where, without its time. */
export function runStartOf(
  { scenario, seed, engine }: { scenario: Scenario; seed: number; engine?: Engine | undefined },
  { cluster, used }: RunningStack & { used: boolean },
  startedAt: Date,
) {
  return {
    kind: 'run-start' as const,
    scenario: scenario.name,
    seed,
    profile: scenario.stack.profile,
    startedAt: startedAt.toISOString(),
    nice: getPriority(),
    isReused: used,
    wasUp: used,
    versions: cluster.versions,
    ...(engine && { host: machineOf(engine) }),
    nodes: cluster.nodes.map(({ name, role, ip, site }) => {
      const host = hostOf(cluster.topology.services, name);
      return { name, role, ip, ...(site && { site }), ...(host && { host }) };
    }),
    load: scenario.load,
    ...(cluster.ignoredLines && { ignoredLines: cluster.ignoredLines }),
  };
}

function machineOf({ name, cores, memoryBytes, architecture, serverVersion }: Engine): NonNullable<RunStart['host']> {
  return { name, cores, memoryBytes, architecture, docker: serverVersion };
}
