import { PROCESS_MODELS, programTitle } from '../../cluster/components/process-models.js';
import { SETTING_ROWS } from '../../cluster/components/settings-table.js';
import { settingLabel } from '../../cluster/components/settings.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { formatList } from '../../core/words.js';
import { OMITTED, type ConfigurationRecord } from '../../scenario/file/configuration-record.js';
import { listChangedLines, mergeChanges, type ConfigurationChange } from './changed-lines.js';

/** One of two configurations that are compared. */
export interface ComparedConfiguration {
  /** Those of its test cluster, and whatever else can change the figures. */
  settings: Readonly<Record<string, string | number | boolean>>;
  /** Absent in older campaigns. */
  configuration?: ConfigurationRecord | undefined;
  /** The settings of `--set`: ttl=25. */
  set?: readonly string[] | undefined;
}

/**
 * What has changed: the lines of the user's files, and the settings that no such line explains. Another release
 * records other settings, so one that only comes or goes is a change only with `isSameRelease`.
 */
export function listConfigurationChanges(
  before: ComparedConfiguration,
  after: ComparedConfiguration,
  isSameRelease = true,
): ConfigurationChange[] {
  const [oldFiles = [], files = []] = [before, after].map(({ configuration }) => configuration?.files);
  const lines = oldFiles.length > 0 && files.length > 0 ? listChangedLines(oldFiles, files) : [];
  const edited = new Set(lines.map(({ program }) => program));
  const listSet = ({ set = [] }: ComparedConfiguration): string[] => set.map((pair) => pair.replace(/=.*/s, ''));
  const [setBefore, setNow] = [listSet(before), listSet(after)];
  const settings = Object.keys({ ...after.settings, ...before.settings }).flatMap((key): ConfigurationChange[] => {
    const [from, to] = [before.settings[key]?.toString(), after.settings[key]?.toString()];
    const isUnknown = (from === undefined || to === undefined) && !isSameRelease;
    // A masked value cannot be compared with the one that an earlier release has stored.
    if (from === to || isUnknown || to?.includes(HIDDEN)) return [];
    const { name, program } = nameSetting(key);
    const isSet = (names: string[]): boolean => names.some((one) => one === settingLabel(key) || one.endsWith(name));
    const isEdited = program !== undefined && (edited.has(program) || edited.has('stack'));
    if (isEdited && !isSet([...setBefore, ...setNow])) return [];
    const at = isSet(setNow) ? ['--set'] : (after.configuration?.settingLines?.[name] ?? []);
    return [{ name, from: from === '' ? 'none' : from, to: to === '' ? 'none' : to, at }];
  });
  return mergeChanges([...lines, ...settings]);
}

/** The name that the setting has in its own program's file. What no program has keeps its key. */
function nameSetting(key: string): { name: string; program?: string } {
  const row = SETTING_ROWS.find(([name]) => name === key)?.[1];
  if (!row) {
    const isPassedToPatroni = /[._]/.test(key);
    return { name: key.replace(/^postgresql\./, ''), ...(isPassedToPatroni && { program: 'patroni' }) };
  }
  const { component, nativeName } = row;
  const name = component in PROCESS_MODELS ? `${programTitle(component)} ${nativeName}` : settingLabel(key);
  return { name: component === 'patroni' ? nativeName : name, program: component };
}

/** "ttl 30 → 20 (db1.yml:14 and 2 more)", "added HAProxy maxconn 100 (haproxy.cfg:2)". */
export function formatConfigurationChange({ name, from, to, at }: ConfigurationChange): string {
  const isOmitted = from === to || (from === OMITTED && to?.includes(OMITTED));
  const words =
    from === undefined || to === undefined
      ? [from === undefined ? 'added' : 'removed', name, (from ?? to) !== OMITTED && (from ?? to)]
      : [name, isOmitted ? 'edited' : `${from} → ${to}`];
  return `${words.filter(Boolean).join(' ')}${formatPlaces(at)}`;
}

const MOST_PLACES = 2;

/** " (db1.yml:14 and 2 more)", " (haproxy.cfg:16 and 26)"; empty without a place. */
export function formatPlaces(at: readonly string[]): string {
  const [first = '', ...others] = at;
  const file = first.replace(/\d+$/, '');
  const shorten = (place: string): string => (place.startsWith(file) ? place.slice(file.length) : place);
  const shown = [first, ...(at.length > MOST_PLACES ? [`${others.length} more`] : others.map(shorten))];
  return at.length === 0 ? '' : ` (${formatList(shown)})`;
}
