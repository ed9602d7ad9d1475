import { type ProxyPort, listPorts } from '../../deployment/programs/haproxy/proxy-ports.js';
import type { Edit } from '../../cluster/source/edit.js';
import type { Files } from '../../deployment/files.js';
import { asStored } from '../rules/cluster-state.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { applyRules } from '../rules/registry.js';
import type { Objectives, Warning } from '../rules/rule.js';
import { withRoleSettings } from './by-role.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { judgeEachProxy } from './each-proxy.js';
import { editInput } from '../../deployment/input/edit-input.js';
import { type Input, findDeployment } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import { listOpenParts, markAssumed } from './untested.js';

/** What the rules say of the user's configuration, or of that with some edits. @throws as editInput */
export async function warningsOf(
  input: Input,
  objectives: Objectives,
  edits: readonly Edit[] = [],
): Promise<Warning[]> {
  const edited = await editInput(input, edits);
  const warnings = await judgeEachProxy(input, edited.stack, findDeployment(edited).haproxy, async (stack, proxy) => {
    const configuration = await configurationOf({ ...edited, stack });
    return applyRules({
      configuration,
      objectives,
      files: stack.project ? undefined : filesOf(input, edited, configuration, proxy ? listPorts(proxy.config) : []),
      walTroubles: input.wal?.troubles,
      stored: edited.imported && asStored(edited.imported.deployment.patroni.dynamic?.values ?? {}),
    });
  });
  return warnings.map((warning) => markAssumed(input, withRoleSettings(input, warning), objectives));
}

/** Returns what the rules read of `edited`. Places are always those of the input. */
function filesOf(input: Input, edited: Input, configuration: Configuration, ports: readonly ProxyPort[]): Files {
  const deployment = findDeployment(edited);
  const { source, legend } = edited.imported ?? {};
  const { layout, dynamic } = deployment.patroni;
  return {
    deployment,
    layout,
    nodes: configuration.nodes.map(({ name, label, tags }) => ({
      ...layout.nodes[name],
      name,
      label,
      namesake: layout.nodes[name]?.name,
      mayLead: !tags.nofailover,
      written: edited.imported?.deployment.nodes.files.get(name)?.values,
    })),
    ports: ports.filter(({ side }) => side === undefined),
    otherPorts: ports.filter(({ side }) => side !== undefined),
    way: deployment.clientPath,
    // Only a script, or a program's unread configuration, can make up for a mistake.
    isPathUntested: listOpenParts({ ...input, whyNoAddress: undefined }).some(
      ({ affects, option, overrules }) => affects === 'way' && (option === undefined || overrules !== undefined),
    ),
    isFromHosts: source?.hosts !== undefined,
    dynamic: dynamic?.values ?? {},
    names: legend?.names ?? {},
    placeOf: (setting) => placeOf(input, setting),
  };
}
