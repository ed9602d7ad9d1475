import { listOf, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { parseBoolean, scalarText, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import type { Reason } from '../../../cluster/source/section.js';

export interface ImportedArchive {
  restoreWal: boolean;
  createReplicas: boolean;
}

export const BY_PGBACKREST: Reason = {
  why: 'changed: the twin uses its own pgBackRest, and never runs your command',
  kind: 'stand-in',
  routine: false,
};

/** Placeholders that keep archive_mode on without an archive. */
const DOES_NOTHING = /^((\S*\/)?(true|false)|:|exit \d+|cd [./]|cp \S+ \/dev\/null)?\s*;?\s*(#.*)?$/;
const ARCHIVE_TOOL = /backrest|wal[-_]?[eg]\b|wale_|walg_|barman|probackup|pghoard|pgmoneta/i;

/**
 * How the cluster uses a WAL archive, of whichever tool; undefined if no node does. The arguments are the sections
 * `postgresql:`. Commands are only classified: nothing of their text reaches the twin.
 */
export function findArchive(dynamic: Mapping, local: readonly Mapping[]): ImportedArchive | undefined {
  const uses = (local.length > 0 ? local : [{}]).flatMap((own) => useOfNode(dynamic, own) ?? []);
  if (uses.length === 0) return undefined;
  return {
    restoreWal: uses.some(({ restoreWal }) => restoreWal),
    createReplicas: uses.some(({ createReplicas }) => createReplicas),
  };
}

function useOfNode(dynamic: Mapping, own: Mapping): ImportedArchive | undefined {
  const section = { ...dynamic, ...own };
  const parameters = { ...inLowerCase(dynamic['parameters']), ...inLowerCase(own['parameters']) };
  const { archive_mode: mode, archive_command: command, archive_library: library } = parameters;
  if (parseBoolean(mode) === false) return undefined;
  const archives = scalarText(mode) !== '' && (doesSomething(command) || doesSomething(library));
  // These two also give away an archive that is set up in a postgresql.conf.
  const restoreWal = doesSomething(
    parameters['restore_command'] ?? inLowerCase(section['recovery_conf'])['restore_command'],
  );
  const [first = 'basebackup'] = listOf(section['create_replica_methods'] ?? section['create_replica_method']);
  const method = `${first} ${scalarText(valueAt(section, [first, 'command']))}`;
  const isTool = ARCHIVE_TOOL.test(method);
  if (!archives && !restoreWal && !isTool) return undefined;
  return { restoreWal, createReplicas: isTool || !method.includes('basebackup') };
}

export function doesSomething(command: unknown): boolean {
  return !DOES_NOTHING.test(scalarText(command).trim());
}

function inLowerCase(section: unknown): Mapping {
  return Object.fromEntries(Object.entries(sectionOf(section)).map(([name, value]) => [name.toLowerCase(), value]));
}
