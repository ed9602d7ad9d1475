import { posix } from 'node:path';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { seenBy, type Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import type { EnvEntry } from '../../../cluster/deployment/env-file.js';
import { parseEndpoints } from '../../../cluster/deployment/addresses.js';
import { nodeSection } from '../../../cluster/components/patroni/deployment/file.js';
import { openDeployedFiles } from '../../../cluster/deployment/file-system.js';
import type { SourceFile } from '../../../cluster/deployment/source.js';
import { Findings } from '../../../cluster/deployment/section.js';
import { environmentOf, type HostFile, type NodeFacts, type Notes } from '../../../cluster/deployment/host-facts.js';
import { accessTo, ask, noteChanged, orAssume, pathFor, readFiles, openHostFiles, Unread } from './host-files.js';
import { readUnit } from './read-unit.js';
import {
  expandPostgresFile,
  joinContinued,
  readCustomConf,
} from '../../../cluster/components/patroni/deployment/postgres-files.js';

/** A running Patroni with its configuration. */
export interface Patroni {
  /** As the program sees it. */
  host: Host;
  program: HostProgram;
  /** What its command line names. */
  path: string | undefined;
  files: HostFile[];
  env: EnvEntry[];
  values: Mapping;
}

export const HBA = 'pg_hba in force';
export const UNIT = "Patroni's supervisor";

/** Opening the device would arm it, so `test` only asks the kernel for the permission. */
const LOOK_AT_DEVICE = `
if [ ! -e "$1" ]; then modprobe -n softdog > /dev/null 2>&1 && echo missing || echo no-driver
elif if [ "$(id -u)" = 0 ]; then runuser -u "$2" -- test -w "$1"; else test -w "$1"; fi; then echo usable
else echo "denied $(stat -Lc '%U:%G, mode %a' -- "$1")"; fi`;

const LIST_PGPASS_USERS = `
file=\${1:-\${2:-$(getent passwd "$3" | cut -d: -f6)}/.pgpass}
[ ! -r "$file" ] || sed -n 's/\\\\.//g; s/^[^#:][^:]*:[^:]*:[^:]*:\\([^:]*\\):.*/\\1/p' "$file"`;

/** The index of the script, or of the module after `-m`. */
function scriptAt({ argv }: HostProgram): number {
  return argv.findIndex((word) => /(^|\/)patroni(\.py|\.__main__|\/__main__\.py)?$/.test(word));
}

/** @throws Unread; UsageError for a file that Patroni would refuse too. */
export async function readPatroni(machine: Host, program: HostProgram): Promise<Patroni> {
  const host = seenBy(machine, program);
  const named = program.argv.slice(scriptAt(program) + 1).find((word) => !word.startsWith('-'));
  const path = named ? pathFor(program, named) : undefined;
  const files = path === undefined ? [] : await readFiles(host, { path, endings: ['.yml', '.yaml'] });
  const env = Object.entries(program.environment)
    .filter(([name]) => name.startsWith('PATRONI_'))
    .map(([name, value]) => ({ name, value, file: environmentOf(host.name, 'Patroni'), line: 1 }));
  return { host, program, path, files, env, values: nodeSection({ files, env }, new Findings()).values };
}

/** Undefined for a Patroni that is packed into one binary. */
export function pythonOf({ executable }: HostProgram): string | undefined {
  return /python[^/]*$/.test(executable) ? executable : undefined;
}

/** The port that a section of its configuration listens at, by the host's number. */
export function portIn({ values, program }: Patroni, section: 'restapi' | 'postgresql'): number | undefined {
  const usual = section === 'postgresql' ? USUAL_PORTS.postgres : undefined;
  const port = parseEndpoints(valueAt(values, [section, 'listen']), usual)[0]?.port;
  return port && (program.enclosure?.portOnHost(port) ?? port);
}

export function postmasterOf(patroni: Patroni): HostProgram | undefined {
  const all = patroni.host.programs.filter(
    ({ name, enclosure }) => name === 'postmaster' && enclosure?.name === patroni.program.enclosure?.name,
  );
  return (
    all.find(({ directory }) => directory === valueAt(patroni.values, ['postgresql', 'data_dir'])) ??
    all.find(({ listens }) => listens.some(({ port }) => port === portIn(patroni, 'postgresql')))
  );
}

export function dataDirectoryOf(patroni: Patroni): string {
  return postmasterOf(patroni)?.directory || scalarText(valueAt(patroni.values, ['postgresql', 'data_dir']));
}

/** All that the host knows of a node beside its configuration. */
export async function readNode(patroni: Patroni, notes: Notes): Promise<NodeFacts> {
  const { host, program, path, files, env } = patroni;
  noteChanged(files, 'Patroni', program.startedAtMs, notes);
  const [unit, hba, watchdog, customConf = [], libpqUsers] = await Promise.all([
    orAssume(UNIT, notes, readUnit(host, program, notes)),
    orAssume(HBA, notes, readHba(patroni, notes)),
    orAssume('watchdog device', notes, readDevice(patroni)),
    orAssume('custom_conf', notes, fetchCustomConf(patroni)),
    orAssume('passwords that the files lack', notes, listLibpqUsers(patroni)),
  ]);
  const beside = [program.argv[scriptAt(program)], program.argv[0]].find((word) => word?.includes('/'));
  const ctl = beside === undefined ? 'patronictl' : pathFor(program, `${posix.dirname(beside)}/patronictl`);
  return {
    program: 'patroni',
    fileSystem: openDeployedFiles(customConf),
    host: { ...accessTo(host), addresses: host.addresses },
    user: program.user,
    python: pythonOf(program),
    files,
    env,
    patronictl: [ctl, ...(path === undefined ? [] : ['-c', path])],
    unit,
    hba,
    watchdog,
    libpqUsers,
  };
}

/** `postgres -C` prints a setting and ends. With the postmaster's arguments it reads the same files. */
async function readHba(patroni: Patroni, notes: Notes): Promise<NodeFacts['hba']> {
  const { host } = patroni;
  const postmaster = postmasterOf(patroni);
  if (!postmaster) throw new Unread(`${host.name}: PostgreSQL does not run`);
  const { executable, argv, user, startedAtMs } = postmaster;
  const command = [executable, '-C', 'hba_file', ...argv.slice(1), '-D', dataDirectoryOf(patroni)];
  const path = (await ask(host, command, { user })).trim().split('\n').at(-1) ?? '';
  if (!posix.isAbsolute(path)) throw new Unread(`${host.name}: \`postgres -C hba_file\` prints no path`);
  const fileSystem = openHostFiles(host);
  const [file] = await fileSystem.find(path, { path, text: '' });
  if (!file) throw new Unread(`${host.name}: cannot read ${path}`);
  const lines = await expandPostgresFile(file, { fileSystem, host });
  // Patroni reloads PostgreSQL whenever it has written the file.
  const isManaged = lines[0]?.text.startsWith('# Do not edit this file manually') === true;
  const files = isManaged ? [] : fileSystem.files;
  noteChanged(files, 'PostgreSQL', startedAtMs, notes);
  return joinContinued(lines);
}

/** Returns the files of `custom_conf`. */
async function fetchCustomConf({ host, files, values }: Patroni): Promise<SourceFile[]> {
  const fileSystem = openHostFiles(host);
  await readCustomConf(
    { program: 'patroni', host, files, env: [], fileSystem },
    sectionOf(values['postgresql']),
    new Findings(),
  );
  return fileSystem.files.map((file) => ({ ...file, deployedAt: file.ownPath }));
}

/** No password leaves the host. Undefined where the environment could not be read. */
async function listLibpqUsers({ host, program: { environment, user } }: Patroni): Promise<string[] | undefined> {
  if (Object.keys(environment).length === 0) return undefined;
  const { PGPASSWORD, PGSERVICE, PGPASSFILE = '', HOME = '' } = environment;
  if (PGPASSWORD || PGSERVICE) return ['*'];
  return (await ask(host, ['sh', '-c', LIST_PGPASS_USERS, 'sh', PGPASSFILE, HOME, user], { user })).split('\n');
}

async function readDevice({ host, program, values }: Patroni): Promise<NodeFacts['watchdog']> {
  const path = pathFor(program, scalarText(valueAt(values, ['watchdog', 'device'])) || '/dev/watchdog');
  const [state, ...owner] = (await ask(host, ['sh', '-c', LOOK_AT_DEVICE, 'sh', path, program.user])).trim().split(' ');
  const device = (['usable', 'denied', 'missing', 'no-driver'] as const).find((one) => one === state);
  // Whether its host has the driver cannot be seen from in there.
  if (program.enclosure && device === 'no-driver') return { path, device: 'missing', owner: '' };
  return { path, device, owner: owner.join(' ') };
}
