import type { Change } from '../../../cluster/topology/changes.js';
import { formatList } from '../../../core/words.js';
import { withoutComments } from '../../file-forms.js';
import { draftOf } from './drafts.js';
import { askForFile, type TakenFile } from './file-list.js';
import type { Survey } from './survey.js';

export const UNREAD_PATRONI = 'patroni-settings';

const MOST_NAMED = 6;

/** Returns the doubt about files among which none has a setting of Patroni that we can read. */
export function describeUnreadPatroni(unread: readonly string[]): Change {
  const rank = (path: string): number => (/patroni|spilo/i.test(path) ? 0 : 1);
  const paths = [...new Set(unread)].toSorted((a, b) => rank(a) - rank(b));
  const more = paths.length > MOST_NAMED ? [`${paths.length - MOST_NAMED} more`] : [];
  const left = paths.length > 0 ? `; left unread: ${formatList([...paths.slice(0, MOST_NAMED), ...more])}` : '';
  return {
    at: 'not known',
    was: "Patroni's settings",
    why: `not read: no setting of Patroni could be read from your files${left}`,
    kind: 'unread',
    affects: 'cluster',
    overrules: ['patroni', 'dynamic'],
    name: UNREAD_PATRONI,
    option: askForFile('patroni'),
  };
}

const DYNAMIC_SETTINGS = /\bbootstrap["']?:[^]*\bdcs["']?:|\bpatronictl\b.*\bedit-config\b/;

/**
 * Returns the YAML files, such as tasks of Ansible, that hold the dynamic configuration which the files that were read
 * lack. Patroni's defaults would otherwise stand in for it.
 */
export function findUnreadDynamicConfig({ files, candidates }: Survey, taken: readonly TakenFile[]): string[] {
  const hasSettings = ({ text }: { text: string }): boolean => DYNAMIC_SETTINGS.test(withoutComments(text));
  const mayHaveThem = ({ path, kind }: TakenFile): boolean => {
    const file = candidates.find((one) => one.path === path);
    return /^(showConfig|stack)$/.test(kind) || (file ? hasSettings(file) : /^(patroni|envFile)$/.test(kind));
  };
  if (taken.some(mayHaveThem)) return [];
  const others = files.filter(({ path }) => !candidates.some((one) => one.path === path));
  return others.filter((file) => hasSettings(file) && draftOf(file) === undefined).map(({ path }) => path);
}
