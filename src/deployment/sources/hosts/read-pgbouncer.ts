import { parsePgbouncerLaunch } from '../../programs/pgbouncer/source.js';
import type { HostFacts, Notes } from '../../../cluster/source/host-facts.js';
import type { Host } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { noteChanged, openHostFiles, pathFor, readFiles, Unread } from '../../../targets/inspect/host-files.js';
import type { Signs } from '../../../targets/inspect/signs.js';

/** Reads a pgbouncer.ini with its includes. @throws Unread, also if it only leads to other clusters. */
export async function readPgbouncer(
  host: Host,
  program: HostProgram,
  signs: Signs,
  notes: Notes,
): Promise<HostFacts['poolers'][number]> {
  const { argv, startedAtMs } = program;
  const { name, addresses } = host;
  const path = argv.findLast((word, at) => at > 0 && !word.startsWith('-') && argv[at - 1] !== '-u');
  if (path === undefined) throw new Unread(`the PgBouncer on ${name} names no file`);
  const files = await readFiles(host, { path: pathFor(program, path) });
  const fileSystem = openHostFiles(host, pathFor(program, '.'));
  const launch = { program: 'pgbouncer', host: { name, addresses }, files, env: [], fileSystem } as const;
  const { databases = [] } = (await parsePgbouncerLaunch(launch)) ?? {};
  if (databases.length > 0 && databases.every(({ port }) => signs.foreignPorts.includes(port)))
    throw new Unread(`the PgBouncer on ${name} leads to another cluster`);
  noteChanged([...files, ...fileSystem.files], 'PgBouncer', startedAtMs, notes);
  return launch;
}
