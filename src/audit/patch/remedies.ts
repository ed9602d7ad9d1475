import { valueOfSetting, withSetting } from '../../components/haproxy/edit-file.js';
import { valueAt } from '../../components/patroni/node-config.js';
import { withNamesOf } from '../../components/patroni/versions.js';
import { UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { variablesOf } from '../../import/env-file.js';
import { parseHaproxy } from '../../import/haproxy-source.js';
import type { ImportedStack } from '../../import/import-stack.js';
import { parse } from '../../import/patroni-source.js';
import type { Section } from '../../import/section.js';
import type { Edit } from '../../rules/edit.js';
import type { Input } from '../input.js';
import { describeEdit, lineIn, overriding, placeOf } from '../places.js';
import type { Remedies } from '../result.js';
import { withYamlValue } from './edit-yaml.js';
import { PatchedFiles } from './patched-files.js';

type Sources = ImportedStack['read'];

/** The patch for the user's files, which is to be stored at `patchPath`, and what else makes these fixes. */
export function remediesFor(
  input: Input,
  fixes: readonly (readonly Edit[])[],
  { patchPath, version }: { patchPath: string; version: string },
): { remedies: Remedies; patch: string | null } {
  const { edits, conflicting } = merged(fixes);
  const files = new PatchedFiles();
  const left = edits.filter((edit) => !addToPatch(files, input, edit));
  const patch = files.toPatch();
  const settings = edits.flatMap((edit) => {
    if (edit.of !== 'dynamic') return [];
    return Object.keys(withNamesOf(version, { [edit.path.join('.')]: null })).map((key) => `-s ${key}=${edit.value}`);
  });
  const remedies = {
    patchCommand:
      patch &&
      `patch --binary -p1 -d ${shellQuoted(shownPath(patch.directory))} < ${shellQuoted(shownPath(patchPath))}`,
    editConfig: settings.length === 0 ? null : `patronictl edit-config ${settings.join(' ')}`,
    byHand: [
      ...left.map((edit) => [describeEdit(input, edit), placeOf(input, edit)].filter(Boolean).join(', at ')),
      ...conflicting.map((edit) => `${describeEdit(input, edit)} is left out: its fix contradicts a more urgent one`),
    ],
  };
  return { remedies, patch: patch?.text ?? null };
}

/** Each edit once. Of two fixes that want different values, the first is made. */
function merged(fixes: readonly (readonly Edit[])[]): { edits: Edit[]; conflicting: Edit[] } {
  const settingOf = ({ value: _value, ...setting }: Edit): string => JSON.stringify(setting);
  const [edits, conflicting] = [new Map<string, Edit>(), [] as Edit[]];
  for (const fix of fixes) {
    if (fix.some((edit) => (edits.get(settingOf(edit)) ?? edit).value !== edit.value)) conflicting.push(...fix);
    else for (const edit of fix) edits.set(settingOf(edit), edit);
  }
  return { edits: [...edits.values()], conflicting };
}

/** Returns whether the patch and `patronictl` together make the edit. */
function addToPatch(files: PatchedFiles, { imported, haproxyPath }: Input, edit: Edit): boolean {
  if (!imported) return edit.of === 'dynamic';
  const { nodes, env } = imported.read;
  const set = (file: Section, path: readonly string[]): boolean => {
    const name = lineIn(file, path)?.path;
    const read = (text: string): ReturnType<typeof parse> => parse({ path: name ?? '', label: '', text }, env);
    return name !== undefined && files.edit(name, (lines) => withYamlValue(lines, path, edit.value, read));
  };
  switch (edit.of) {
    case 'dynamic': {
      const initial = [...nodes.values()].filter(({ values }) => valueAt(values, ['bootstrap', 'dcs']) !== undefined);
      return [
        ...initial.map((file) => set(file, ['bootstrap', 'dcs', ...edit.path])),
        ...overriding(nodes.values(), edit.path).map((file) => set(file, edit.path)),
      ].every(Boolean);
    }
    case 'node': {
      const own = [...nodes].filter(([name]) => name === (edit.node ?? name));
      return own.length > 0 && own.map(([, file]) => set(file, edit.path)).every(Boolean);
    }
    case 'proxy':
      return haproxyPath !== undefined && files.edit(haproxyPath, (lines) => editedProxy(lines, edit, env));
    case 'hba':
    case 'hand':
      return false;
  }
}

function editedProxy(
  lines: readonly string[],
  edit: Edit & { of: 'proxy' },
  env: Sources['env'],
): string[] | undefined {
  const read = (from: readonly string[]): ReturnType<typeof parseHaproxy> =>
    parseHaproxy(from.join('\n'), '', variablesOf(env));
  const value = String(edit.value);
  try {
    const edited = withSetting(lines, read(lines), edit, value);
    return valueOfSetting(read(edited), edit) === value ? edited : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
