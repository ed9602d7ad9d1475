import { parseSubnet } from '../../../../cluster/source/addresses.js';
import { scalarText } from '../../../../cluster/components/patroni/values.js';
import { parseHbaLine, type HbaLine } from './hba-line.js';

/** A line for one database and one user. */
interface Entry extends Pick<HbaLine, 'type' | 'address'> {
  database: string;
  user: string;
  /** The method with its options. */
  check: string;
}

/**
 * Whether two pg_hba lists are sure to treat every connection alike, although their spelling or their order may differ.
 * False where that is not known.
 */
export function admitsSame(one: unknown, other: unknown): boolean {
  const [ours, theirs] = [listEntries(one), listEntries(other)];
  return !!ours && !!theirs && isKeptBy(ours, theirs) && isKeptBy(theirs, ours);
}

function listEntries(list: unknown): Entry[] | undefined {
  if (!Array.isArray(list)) return undefined;
  const lines = list.flatMap((item) => scalarText(item).split('\n')).map((text) => parseHbaLine(text));
  if (lines.includes('invalid') || lines.includes('unknown')) return undefined;
  return lines
    .filter((line) => typeof line !== 'string')
    .flatMap(({ type, address, databases, users, method, options }) => {
      const check = [method, ...options.toSorted()].join(' ');
      return databases.flatMap((database) => users.map((user) => ({ type, address, database, user, check })));
    });
}

/** The first line that matches decides. So a line of another check may stand before ours only if it does in both lists. */
function isKeptBy(ours: readonly Entry[], theirs: readonly Entry[]): boolean {
  return ours.every((entry, index) => {
    const isDecidedEarlier = (one: Entry): boolean => ours.slice(0, index).some((earlier) => covers(earlier, one));
    if (isDecidedEarlier(entry)) return true;
    const found = theirs.findIndex((one) => one.check === entry.check && covers(one, entry));
    const rivals = theirs.slice(0, found).filter((one) => one.check !== entry.check && mayOverlap(one, entry));
    return found >= 0 && rivals.every(isDecidedEarlier);
  });
}

function covers(wide: Entry, narrow: Entry): boolean {
  return (
    (wide.type === narrow.type || (wide.type === 'host' && narrow.type !== 'local')) &&
    (wide.database === narrow.database || (wide.database === 'all' && !/^(replication$|@)/.test(narrow.database))) &&
    (wide.user === narrow.user || wide.user === 'all') &&
    coversAddress(wide.address, narrow.address)
  );
}

function coversAddress(wide = '', narrow = ''): boolean {
  if (wide === narrow || wide === 'all') return true;
  const [outer, inner] = [parseSubnet(wide), parseSubnet(narrow)];
  return !!outer && !!inner && outer.prefix <= inner.prefix && outer.has(narrow.replace(/\/.*/, ''));
}

function mayOverlap(one: Entry, other: Entry): boolean {
  const isName = (name: string): boolean => /^\w+$/.test(name) && !/^(all|same(user|role|group))$/.test(name);
  const differ = (a: string, b: string): boolean => a !== b && isName(a) && isName(b);
  const areSubnets = [one, other].every(({ address = '' }) => parseSubnet(address));
  return !(
    (one.type === 'local') !== (other.type === 'local') ||
    differ(one.user, other.user) ||
    differ(one.database, other.database) ||
    [one.database, other.database].toSorted().join() === 'all,replication' ||
    (areSubnets && !coversAddress(one.address, other.address) && !coversAddress(other.address, one.address))
  );
}
