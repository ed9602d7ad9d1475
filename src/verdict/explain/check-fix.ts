import { tableNameOf } from '../../cluster/components/haproxy/edit-file.js';
import { formatSetName, formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import { settingLabel } from '../../cluster/components/settings.js';
import type { Edit } from '../../cluster/source/edit.js';
import { formatList, sentence } from '../../core/words.js';
import type { FileDifferences, Override } from '../../scenario/file/files-say.js';

/** A fix before it is put into words. */
export interface FixDraft {
  /** The rule whose warning it removes. */
  rule?: string | undefined;
  edits: readonly Edit[];
  /** The cluster has the hosts or programs that it asks for. */
  isInPlace?: boolean | undefined;
}

export interface CheckedFix {
  /** False if the user's files need no part of it. */
  isNeeded: boolean;
  /** The edits that the files do not have yet. */
  edits: Edit[];
  /** Sentences on what the files have, where the run had something else in force. */
  notes: string[];
  /** The values for `--set` with which a run tests the files as they are. */
  set?: string[];
}

/** Compares a fix with the user's files. The fixes of rules, of timers and of symptoms all come through here. */
export function checkFix({ rule, edits, isInPlace }: FixDraft, differences: FileDifferences | undefined): CheckedFix {
  if (isInPlace) return { isNeeded: false, edits: [], notes: [] };
  const { overrides = [], rulesOfOverrides = [], ignored = [] } = differences ?? {};
  const findMade = (edit: Edit): Override | undefined =>
    overrides.find((override) => override.name === nameSetting(edit) && isMadeInFiles(edit, override));
  const made = edits.flatMap((edit) => findMade(edit) ?? []);
  const lacking = edits.filter((edit) => !findMade(edit));
  const isOfOverrides = rule !== undefined && rulesOfOverrides.includes(rule);
  if (made.length > 0 && (isOfOverrides || lacking.length === 0)) {
    const set = overrides.map(({ name, written }) => formatSetPair({ path: [name], value: written }));
    return {
      isNeeded: false,
      edits: [],
      notes: [`Your files need no change: they have ${describeOverrides(made)}.`],
      set,
    };
  }
  const notes = [
    ...(made.length > 0 ? [`Keep ${describeOverrides(made)}.`] : []),
    ...(isOfOverrides ? [`Your files need this only together with ${listSources(overrides)}.`] : []),
    ...ignored
      .filter(({ name }) => lacking.some((edit) => nameSetting(edit) === name))
      .map(({ text, at }) => sentence(`${text} (${formatList(at)})`)),
  ];
  return { isNeeded: true, edits: lacking, notes };
}

/** The setting of an edit, as `--set` names it. */
function nameSetting(edit: Edit): string | undefined {
  if (edit.of === 'dynamic') return formatSetName(edit.path);
  return edit.of === 'proxy' ? settingLabel(tableNameOf(edit) ?? '') : undefined;
}

/** Whether the files have the edit's value, or a number that goes further in the same direction. */
function isMadeInFiles({ value }: Edit, { name, written, inForce }: Override): boolean {
  if (typeof value === 'object') return false;
  if (formatSetPair({ path: [name], value }) === formatSetPair({ path: [name], value: written })) return true;
  return (Number(value) - Number(inForce)) * (Number(written) - Number(value)) > 0;
}

function describeOverrides(overrides: readonly Override[]): string {
  const values = overrides.map(({ name, written, at }) =>
    at.length > 0 ? `\`${name}: ${written}\` (${formatList(at)})` : `\`${name}: ${written}\``,
  );
  return `${formatList(values)}, overruled here by ${listSources(overrides)}`;
}

function listSources(overrides: readonly Override[]): string {
  return formatList([...new Set(overrides.map(({ by }) => by))]);
}
