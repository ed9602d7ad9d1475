import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { Section } from '../../../cluster/source/section.js';

/** The major version of PostgreSQL that a `bin_dir` names, and the line of that setting. */
export interface BinDirVersion {
  major: string;
  at: string;
}

/** "16", "16.4", "9.6" and "96". The group is the major version. */
const VERSION = String.raw`v?([12]\d|9\.?[0-6])(?:\.\d+)*`;
/** How packages call PostgreSQL before its number, with the editions of EDB (as, pge) and Postgres Pro (std, ent, 1c). */
const PRODUCT = '(?:postgres(?:ql)?|pgsql|pgpro|pge?|as|std|ent|1c)';
const NAMED_FOLDER = new RegExp(`(?:^|[-_])${PRODUCT}[-_@]?${VERSION}$`);
const NUMBERED_FOLDER = new RegExp(`^${VERSION}$`);

/** Returns the major version in a path such as /usr/lib/postgresql/16/bin or /usr/pgsql-16/bin. */
export function parseBinDir(path: string): string | undefined {
  const folders = path.toLowerCase().split(/[/\\]+/);
  for (const [index, folder] of [...folders.entries()].toReversed()) {
    // A number elsewhere may be that of a disk or a host.
    const mayBeNumber = folders[index + 1] === 'bin' || folders.slice(0, index).some((one) => /postgres|pg/.test(one));
    const match = NAMED_FOLDER.exec(folder) ?? (mayBeNumber ? NUMBERED_FOLDER.exec(folder) : null);
    if (match?.[1]) return match[1].replace(/^9\.?/, '9.');
  }
  return undefined;
}

/** Returns the version that the nodes' files name. Nodes with another one are noted, since they cannot replicate. */
export function findBinDirVersion(files: readonly Section[]): BinDirVersion | undefined {
  let first: BinDirVersion | undefined;
  for (const file of files) {
    const postgresql = file.section('postgresql');
    const major = parseBinDir(scalarText(postgresql.values['bin_dir']));
    if (major === undefined) continue;
    first ??= { major, at: postgresql.place('bin_dir').at };
    if (major === first.major) continue;
    const why = `changed: all nodes of the twin have one version, but ${first.at} names PostgreSQL ${first.major}`;
    postgresql.note('bin_dir', { why, kind: 'changed', name: 'mixed-versions' }, `PostgreSQL ${major}`);
  }
  return first;
}
