import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { BY_ROLE_SINCE, isSince } from '../../cluster/components/patroni/versions.js';
import { byHand, type Edit, type Setting } from '../../cluster/source/edit.js';
import type { Warning } from '../rules/rule.js';
import type { Input } from '../../deployment/input/input.js';
import { versionOf } from '../../deployment/input/places.js';

/**
 * A warning about a parameter that the user sets in `parameters_primary` points there, and is fixed by hand. The twin
 * has it among the plain parameters, where a fix would work on the twin alone.
 */
export function withRoleSettings(input: Input, warning: Warning): Warning {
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
