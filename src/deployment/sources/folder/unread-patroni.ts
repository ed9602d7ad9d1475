import type { Difference } from '../../../cluster/topology/changes.js';
import { formatList } from '../../describe.js';
import { askForFile } from './file-list.js';

export const UNREAD_PATRONI = 'patroni-settings';

const MOST_NAMED = 6;

/** Returns the doubt about files among which none has a setting of Patroni that we can read. */
export function describeUnreadPatroni(unread: readonly string[]): Difference {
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
