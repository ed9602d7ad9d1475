import { type ProxyPort, listPorts } from '../../deployment/programs/haproxy/proxy-ports.js';
import { type Edit, byHand, type Setting } from '../../cluster/source/edit.js';
import type { Files } from '../../deployment/files.js';
import { asStored } from '../cluster-state.js';
import { promisesOf, type Configuration } from '../../verdict/hazards/promises.js';
import { applyRules } from '../registry.js';
import type { Objectives, Warning } from '../rule.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { BY_ROLE_SINCE, isSince } from '../../cluster/components/patroni/versions.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { judgeEachProxy } from './each-proxy.js';
import { editInput } from '../../deployment/input/edit-input.js';
import { type Input, findDeployment } from '../../deployment/input/input.js';
import { placeOf, versionOf } from '../../deployment/input/places.js';
import type { Standard } from './standard.js';
import { explainUntested, listOpenParts, markAssumed } from './untested.js';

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

/**
 * A warning about a parameter that the user sets in `parameters_primary` points there, and is fixed by hand. An edit
 * of the plain parameters would not overrule it.
 */
function withRoleSettings(input: Input, warning: Warning): Warning {
  const { fix, cause = fix?.edits[0] } = warning;
  const blamed = cause && byRole(input, cause);
  const edits = fix?.edits.map((edit) => {
    const path = byRole(input, edit)?.path;
    return path && 'value' in edit
      ? byHand(`set \`${path.at(-1)}: ${scalarText(edit.value)}\` in parameters_primary`)
      : edit;
  });
  return { ...warning, ...(blamed && { cause: blamed }), ...(fix && edits && { fix: { ...fix, edits } }) };
}

function byRole(input: Input, setting: Setting | Edit): (Setting & { of: 'node' | 'dynamic' }) | undefined {
  const deployment = input.imported?.deployment;
  if (!deployment || !isSince(versionOf(input), BY_ROLE_SINCE)) return undefined;
  if ((setting.of !== 'dynamic' && setting.of !== 'node') || setting.path[1] !== 'parameters') return undefined;
  const path = setting.path.with(1, 'parameters_primary');
  const [node] = [...deployment.nodes.files].find(([, { values }]) => valueAt(values, path) !== undefined) ?? [];
  if (node !== undefined) return { of: 'node', node, path };
  return valueAt(deployment.patroni.dynamic?.values, path) === undefined
    ? undefined
    : { of: 'dynamic', path, isAsStored: true };
}

export async function standardOf(input: Input, objectives: Objectives): Promise<Standard> {
  const configuration = await configurationOf(input);
  return {
    configuration,
    promises: promisesOf(configuration),
    objectives,
    untested: explainUntested(input, objectives),
  };
}
