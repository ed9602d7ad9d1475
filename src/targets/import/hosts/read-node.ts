import { posix } from 'node:path';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText, type Mapping } from '../../../cluster/components/patroni/values.js';
import { seenBy, type Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import type { EnvEntry } from '../../../cluster/deployment/env-file.js';
import { parseEndpoints } from '../../../cluster/deployment/addresses.js';
import { nodeSection } from '../../../cluster/components/patroni/deployment/file.js';
import { openDeployedFiles } from '../../../cluster/deployment/file-system.js';
import { Findings } from '../../../cluster/deployment/section.js';
import {
  environmentOf,
  type HostFile,
  type HostLine,
  type NodeFacts,
  type Notes,
} from '../../../cluster/deployment/host-facts.js';
import {
  accessTo,
  ask,
  noteChanged,
  orAssume,
  pathFor,
  readFiles,
  readLines,
  Unread,
  type Include,
} from './host-files.js';
import { readUnit } from './read-unit.js';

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
  const [unit, hba, watchdog] = await Promise.all([
    orAssume(UNIT, notes, readUnit(host, program, notes)),
    orAssume(HBA, notes, readHba(patroni, notes)),
    orAssume('watchdog device', notes, readDevice(patroni)),
  ]);
  const beside = [program.argv[scriptAt(program)], program.argv[0]].find((word) => word?.includes('/'));
  const ctl = beside === undefined ? 'patronictl' : pathFor(program, `${posix.dirname(beside)}/patronictl`);
  return {
    program: 'patroni',
    fileSystem: openDeployedFiles([]),
    host: { ...accessTo(host), addresses: host.addresses },
    user: program.user,
    python: pythonOf(program),
    files,
    env,
    patronictl: [ctl, ...(path === undefined ? [] : ['-c', path])],
    unit,
    hba,
    watchdog,
  };
}

/** `postgres -C` prints a setting and ends. With the postmaster's arguments it reads the same files. */
async function readHba(patroni: Patroni, notes: Notes): Promise<HostLine[]> {
  const { host } = patroni;
  const postmaster = postmasterOf(patroni);
  if (!postmaster) throw new Unread(`${host.name}: PostgreSQL does not run`);
  const { executable, argv, user, startedAtMs } = postmaster;
  const command = [executable, '-C', 'hba_file', ...argv.slice(1), '-D', dataDirectoryOf(patroni)];
  const path = (await ask(host, command, { user })).trim().split('\n').at(-1) ?? '';
  const lines = await readLines(host, { path }, hbaInclude);
  // Patroni reloads PostgreSQL whenever it has written the file.
  const isManaged = lines[0]?.text.startsWith('# Do not edit this file manually') === true;
  const files = isManaged ? [] : lines.map(({ file }) => file);
  noteChanged(files, 'PostgreSQL', startedAtMs, notes);
  return lines.reduce<HostLine[]>((all, line) => {
    const last = all.at(-1);
    if (last?.file !== line.file || !last.text.endsWith('\\')) return [...all, line];
    return all.with(-1, { ...last, text: last.text.slice(0, -1) + line.text });
  }, []);
}

function hbaInclude(line: string, file: string): Include | undefined {
  const [, kind, quoted, plain] = /^\s*include(_if_exists|_dir)?\s+(?:"([^"]*)"|([^\s#]+))/.exec(line) ?? [];
  const path = quoted ?? plain;
  if (path === undefined) return undefined;
  return { path: posix.resolve(file, '..', path), endings: ['.conf'], isOptional: kind === '_if_exists' };
}

async function readDevice({ host, program, values }: Patroni): Promise<NodeFacts['watchdog']> {
  const path = pathFor(program, scalarText(valueAt(values, ['watchdog', 'device'])) || '/dev/watchdog');
  const [state, ...owner] = (await ask(host, ['sh', '-c', LOOK_AT_DEVICE, 'sh', path, program.user])).trim().split(' ');
  const device = (['usable', 'denied', 'missing', 'no-driver'] as const).find((one) => one === state);
  // Whether its host has the driver cannot be seen from in there.
  if (program.enclosure && device === 'no-driver') return { path, device: 'missing', owner: '' };
  return { path, device, owner: owner.join(' ') };
}
