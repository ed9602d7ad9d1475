import { openDeployedFiles } from '../../../cluster/deployment/file-system.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import { writeAndReadListeners } from '../../../cluster/components/haproxy/listeners.js';
import { serversOf, type Server } from '../../../cluster/components/haproxy/servers.js';
import { withVariables } from '../../../cluster/components/haproxy/variables.js';
import type { Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import type { EnvEntry } from '../../../cluster/deployment/env-file.js';
import { isLocal, parseHost } from '../../../cluster/deployment/addresses.js';
import {
  environmentOf,
  type HostLine,
  type JoinedText,
  type Notes,
  type ProxyFacts,
} from '../../../cluster/deployment/host-facts.js';
import { accessTo, ask, joined, noteChanged, pathFor, readLines, Unread } from './host-files.js';
import { configPathsIn } from '../../inspect/running.js';

/** What tells this cluster's servers from others in the same proxy. */
export interface Signs {
  /** Of its members and their hosts. */
  names: readonly string[];
  /** Of their PostgreSQL and REST API. */
  ports: readonly number[];
  /** Those that only other clusters have on the named hosts. */
  foreignPorts: readonly number[];
}

interface RunningProxy extends ProxyFacts {
  env: EnvEntry[];
  version: string | undefined;
}

/** Each reload starts a new worker. Prints the version, and when the newest worker started. */
const LOOK_AT_HAPROXY = `
{ "/proc/$1/exe" -v || "$2" -v; } 2> /dev/null | head -n 1
age=$(ps -o etimes= --ppid "$1" 2> /dev/null | sort -n | head -n 1)
[ -z "$age" ] || echo "worker $(($(date +%s) - age))"`;

/** All the files of an HAProxy, without the sections of other services. @throws Unread if no section is left. */
export async function readHaproxy(host: Host, program: HostProgram, signs: Signs, notes: Notes): Promise<RunningProxy> {
  const { argv, pid, executable, user, unit, environment } = program;
  const paths = configPathsIn(argv).map((path) => pathFor(program, path));
  const all: HostLine[] = [];
  for (const path of paths) all.push(...(await readLines(host, { path, endings: ['.cfg'] })));
  const { text } = joined('', all);
  const sections = sectionsOf(withVariables(text, environment));
  const isNear = ({ name, host: address }: Server): boolean =>
    signs.names.includes(name) ||
    signs.names.includes(address) ||
    (isLocal(parseHost(address) ?? address) && hasPatroni(host));
  const isForeign = ({ port, checkPort }: Server): boolean => signs.foreignPorts.includes(Number(checkPort ?? port));
  const servers = sections.map((section) => serversOf(section, sections));
  // It may know the nodes by other names.
  const trustsAll = !servers.flat().some(isNear) && writeAndReadListeners(sections);
  const isOurs = servers.map((some) => some.some((one) => (trustsAll || isNear(one)) && !isForeign(one)));
  // The same hosts may run other services behind it.
  const isDatabase = ({ port = 0 }: Server): boolean => [...signs.ports, USUAL_PORTS.pgbouncer].includes(port);
  const own = sections.filter((_section, index) => isOurs[index] || servers[index]?.length === 0);
  if (!servers.some((some, index) => isOurs[index] && some.some(isDatabase)) && !writeAndReadListeners(own))
    throw new Unread(`the HAProxy on ${host.name} leads to no member`);
  const others = sections.filter((section) => !own.includes(section));
  const name = `${host.name}:HAProxy`;
  for (const { kind, name: title, number } of others)
    notes.changes.push({ at: `${name}:${number}`, was: `${kind} ${title}`, why: 'left out: it leads to no member' });
  const blank = new Set(others.flatMap((one) => [one, ...one.lines].map(({ number }) => number)));
  const lines = all.map((line, index) => (blank.has(index + 1) ? { ...line, text: '' } : line));
  const output = await ask(host, ['sh', '-c', LOOK_AT_HAPROXY, 'sh', String(program.enclosure ? 0 : pid), executable], {
    user,
  });
  const readAtMs = Math.max(program.startedAtMs, 1000 * Number(/^worker (\d+)/m.exec(output)?.[1] ?? 0));
  noteChanged(
    all.map(({ file }) => file),
    'HAProxy',
    readAtMs,
    notes,
  );
  const env = Object.entries(environment)
    .filter(([key]) => /^\w+$/.test(key) && new RegExp(`\\b${key}\\b`).test(text))
    .map(([key, value]) => ({ name: key, value, file: environmentOf(host.name, 'HAProxy'), line: 1 }));
  const version = /version (\d+\.\d+\.\d+)/.exec(output)?.[1];
  return {
    ...joined(name, lines),
    ...{ program: 'haproxy', files: [joined(name, lines)], fileSystem: openDeployedFiles([]) },
    host: accessTo(host),
    unit,
    executable,
    paths,
    env,
    version,
  };
}

function hasPatroni({ programs }: Host): boolean {
  return programs.some(({ name }) => name === 'patroni');
}

/** The twin has one file for all hosts. Names the first line in which another differs by more than its own address. */
export function noteDifferences([first, ...others]: readonly JoinedText[], notes: Notes): void {
  const essence = ({ lines }: JoinedText): HostLine[] =>
    lines
      .map((line) => ({ ...line, text: line.text.replace(/(^|\s)[#;].*/, '').replace(/(bind\s+)\S*:/, '$1') }))
      .map((line) => ({ ...line, text: line.text.trim().split(/\s+/).join(' ') }))
      .filter(({ text }) => text !== '' && !/^(node|description|stats|log)\b/.test(text));
  if (!first) return;
  const model = essence(first);
  for (const own of others.map(essence)) {
    const shorter = own.length < model.length ? own.at(-1) : undefined;
    const line = own.find(({ text }, index) => text !== model[index]?.text) ?? shorter;
    if (!line) continue;
    const why = `assumed: like that of ${first.lines[0]?.file.host.name}, from which it differs; to audit it, name its host first`;
    notes.changes.push({ at: `${line.file.path}:${line.number}`, was: 'the file from here on', why });
  }
}
