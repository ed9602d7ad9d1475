import { listOf, valueAt } from '../../cluster/components/patroni/node-config.js';
import type { Edit } from '../../cluster/source/edit.js';
import { pathsInStack } from '../../deployment/input/edit-stack.js';
import { isOfDynamicHba } from '../../deployment/input/enactment.js';
import type { Input } from '../../deployment/input/input.js';
import { findOldPath, spellPath } from '../../deployment/programs/patroni/edit.js';
import { withGroup } from '../../run/rehearsal/script/machines.js';
import { UNKNOWN_SCOPE, type Identity } from '../../run/rehearsal/script/site.js';
import { printLines, words } from '../../run/rehearsal/script/shell.js';
import { HBA_KEY, PRINT_VALUES, setArgument, valueLine, type Overwrite } from '../../run/rehearsal/script/values.js';

/** The value that the audit has taken for the live one. */
export function auditedValue(input: Input, path: readonly string[]): unknown {
  return input.imported
    ? valueAt(input.imported.deployment.patroni.dynamic?.values, path)
    : valueAt(input.stack, pathsInStack({ of: 'dynamic', path })[0] ?? []);
}

/** Each key once. A setting loses the name that it had before Patroni 3.0, and pg_hba is replaced as a whole. */
export function overwritesOf(input: Input, version: string, edits: readonly Edit[]): Overwrite[] {
  const settings = edits.flatMap((edit): Overwrite[] => {
    if (edit.of !== 'dynamic') return [];
    const [path, old] = [spellPath(version, edit.path), findOldPath(version, edit.path)];
    const audited = auditedValue(input, input.imported ? path : edit.path);
    const oldValue = old && auditedValue(input, old);
    return [
      { key: path.join('.'), audited, wanted: edit.value },
      ...(old && oldValue !== undefined ? [{ key: old.join('.'), audited: oldValue, wanted: undefined }] : []),
    ];
  });
  const added = edits.filter((edit) => isOfDynamicHba(input, edit)).map(({ value }) => value);
  const audited = auditedValue(input, HBA_KEY.split('.'));
  const hba = { key: HBA_KEY, audited, wanted: [...added.toReversed(), ...listOf(audited)] };
  return added.length === 0 ? settings : [...settings, hba];
}

/** One command for a node. It changes nothing unless the live values are the audited ones, and keeps them in a file. */
export function checkedEditConfig(overwrites: readonly Overwrite[], identity: Identity): string {
  const scope = identity.scope === UNKNOWN_SCOPE ? [] : [identity.scope];
  const ctl = (command: string): string => words('patronictl', ...withGroup([command, ...scope], identity));
  const live = `${ctl('show-config')} | ${words('python3', '-c', PRINT_VALUES, ...overwrites.map(({ key }) => key))}`;
  const audited = printLines(overwrites.map(({ key, audited: value }) => valueLine(key, value)));
  return [
    `{ test "$(${live})" = "$(${audited})" || ! echo 'The live values are not the audited ones.' >&2; }`,
    `${ctl('show-config')} > "dynamic.before-$(date +%s)"`,
    `${ctl('edit-config')} ${words(...overwrites.flatMap(({ key, wanted }) => ['-s', setArgument(key, wanted)]))}`,
  ].join(' && ');
}
