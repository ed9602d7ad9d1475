import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import { writeAndReadListeners } from '../../../cluster/components/haproxy/listeners.js';
import { serversOf, type Server } from '../../../cluster/components/haproxy/servers.js';
import { withVariables } from '../../../cluster/components/haproxy/variables.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { isLocal, parseHost } from '../../../cluster/source/addresses.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import { environmentOf, type HostLine, type Notes, type ProxyFacts } from '../../../cluster/source/host-facts.js';
import type { Host } from '../../../targets/inspect/connect.js';
import { configPathsIn, runs } from '../../../targets/inspect/running.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { accessTo, ask, noteChanged, pathFor, readLines, Unread } from '../../../targets/inspect/host-files.js';
import type { Signs } from '../../../targets/inspect/signs.js';

/** Each reload starts a new worker. Prints the version, and when the newest worker started. */
const LOOK_AT_HAPROXY = `
{ "/proc/$1/exe" -v || "$2" -v; } 2> /dev/null | head -n 1
age=$(ps -o etimes= --ppid "$1" 2> /dev/null | sort -n | head -n 1)
[ -z "$age" ] || echo "worker $(($(date +%s) - age))"`;

/** All the files of an HAProxy, without the sections of other services. @throws Unread if no section is left. */
export async function readHaproxy(host: Host, program: HostProgram, signs: Signs, notes: Notes): Promise<ProxyFacts> {
  const { argv, pid, executable, user, unit, environment } = program;
  const paths = configPathsIn(argv).map((path) => pathFor(program, path));
  const all: HostLine[] = [];
  for (const path of paths) all.push(...(await readLines(host, { path, endings: ['.cfg'] })));
  const text = all.map((line) => line.text).join('\n');
  const sections = sectionsOf(withVariables(text, environment));
  const isNear = ({ name, host: address }: Server): boolean =>
    signs.names.includes(name) ||
    signs.names.includes(address) ||
    (isLocal(parseHost(address) ?? address) && runs(host, 'patroni'));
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
  for (const { kind, name, number } of others) {
    const at = `${all[number - 1]?.file.path}:${all[number - 1]?.number}`;
    notes.changes.push({ at, was: `${kind} ${name}`, why: 'left out: it leads to no member', kind: 'unused' });
  }
  const blank = new Set(others.flatMap((one) => [one, ...one.lines].map(({ number }) => all[number - 1])));
  const files = [...new Set(all.map(({ file }) => file))].map((file) => ({
    ...file,
    text: all.flatMap((line) => (line.file === file ? `${blank.has(line) ? '' : line.text}\n` : [])).join(''),
  }));
  const output = await ask(host, ['sh', '-c', LOOK_AT_HAPROXY, 'sh', String(program.enclosure ? 0 : pid), executable], {
    user,
  });
  const readAtMs = Math.max(program.startedAtMs, 1000 * Number(/^worker (\d+)/m.exec(output)?.[1] ?? 0));
  noteChanged(files, 'HAProxy', readAtMs, notes);
  const env = Object.entries(environment)
    .filter(([key]) => /^\w+$/.test(key) && new RegExp(`\\b${key}\\b`).test(text))
    .map(([key, value]) => ({ name: key, value, file: environmentOf(host.name, 'HAProxy'), line: 1 }));
  const release = /version (\d+\.\d+\.\d+)/.exec(output)?.[1];
  const launch = { program: 'haproxy', files, env, release, fileSystem: openDeployedFiles([]) } as const;
  return { ...launch, host: { ...accessTo(host), addresses: host.addresses }, unit, executable, paths };
}
