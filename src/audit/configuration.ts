import { findDcs, recordedDcs } from '../components/dcs-models.js';
import { readDynamicConfig } from '../components/patroni/dynamic-config.js';
import { dynamicConfig } from '../components/patroni/dynamic-settings.js';
import { withValue } from '../components/patroni/node-config.js';
import { readTags } from '../components/patroni/tags.js';
import { PATRONI_IN } from '../components/patroni/versions.js';
import { haproxyTimeMs } from '../components/settings-table.js';
import { membersAt } from '../components/sites.js';
import type { EffectiveConfig } from '../history/events.js';
import { writtenIn } from '../judge/configuration.js';
import { predict } from '../judge/predictions.js';
import type { Configuration } from '../judge/promises.js';
import { asStored } from '../rules/cluster-state.js';
import type { Edit } from '../rules/edit.js';
import { applyRules } from '../rules/registry.js';
import type { Objectives, Warning } from '../rules/rule.js';
import { dcsInForce, programsInForce } from '../run/effective.js';
import { patroniInForce } from '../run/in-force.js';
import { resolveStack, type ResolvedStack } from '../topology/resolve-stack.js';
import { LOAD } from './drills.js';
import { withEdits } from './edit-stack.js';
import { labelOf, type Input, type Stack } from './input.js';

/** What the rules say of the user's configuration, or of that with some edits. @throws as withEdits */
export async function warningsOf(
  input: Input,
  objectives: Objectives,
  edits: readonly Edit[] = [],
): Promise<Warning[]> {
  const stack = edits.length === 0 ? input.stack : await withEdits(input.stack, edits);
  const dynamic = edits.reduce(
    (before, edit) => (edit.of === 'dynamic' ? withValue(before, edit.path, edit.value) : before),
    input.imported?.read.dynamic.values ?? {},
  );
  const configuration = await configurationOf({ ...input, stack });
  return applyRules({ configuration, objectives, stored: input.imported && asStored(dynamic) });
}

/** What the rules and the promises go by. Of a compose project, only the settings of the table are known. */
export async function configurationOf(input: Input): Promise<Configuration> {
  const { stack } = input;
  const resolved = await resolveStack(stack);
  const { topology, settings } = resolved;
  const version = PATRONI_IN[stack.versions?.['patroni'] ?? stack.suite];
  const config = expectedConfig(stack, resolved, version);
  const dcs = findDcs(topology.services);
  const nodes = membersAt(topology.services);
  const { haproxy } = config;
  const prediction = { config, dcs: dcs ?? recordedDcs(), writePacingMs: 1000 / LOAD.writesPerSecond };
  return {
    patroni: config.patroni,
    version,
    nodes: nodes.map((name) => ({ name, label: labelOf(input, name), tags: readTags(stack.tags?.[name], version) })),
    dcsMembers: dcs?.members,
    proxy:
      haproxy && hasOwnProxy(stack)
        ? { ...haproxy, timeoutServerMs: haproxyTimeMs(settings.haproxyTimeoutServer) }
        : undefined,
    failoverMs: predict({ ...prediction, mode: 'gone' }).outage.maxMs,
    ...writtenIn(stack, nodes),
  };
}

/** The configuration that a run of the stack will find in force. */
function expectedConfig(stack: Stack, { topology, settings }: ResolvedStack, version: string): EffectiveConfig {
  const [name = ''] = stack.routes ?? Object.keys(topology.routes);
  const hosts = membersAt(topology.services).length;
  return {
    ...{ kind: 'config', id: 0, t: 0, unc: 0, src: 'audit' },
    patroni: patroniInForce(readDynamicConfig({ ...stack.patroni, ...dynamicConfig(settings) }), version),
    route: { name, router: topology.routes[name]?.router ?? name, write: '', read: '', hosts },
    ...dcsInForce(settings, topology),
    ...programsInForce(settings, topology),
  };
}

/** Otherwise the twin has the proxy of its profile, which is not the user's to fix. */
function hasOwnProxy({ settings }: Stack): boolean {
  return Object.keys(settings).some((name) => name.startsWith('haproxy'));
}
