import { sectionsOf, type ConfigSection } from '../../cluster/components/haproxy/config-file.js';
import { writeAndReadListeners } from '../../cluster/components/haproxy/listeners.js';
import { POOLER_NAMES, PROXY_MODELS } from '../../cluster/components/router-models.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import type { Change } from '../../cluster/topology/changes.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Patroni } from '../inspect/patroni.js';
import { runs } from '../inspect/running.js';
import { hasFailed, type ProjectContainer } from './containers.js';
import type { ContainerHost } from './hosts.js';

/** What of the user's own configuration a run does not consider. All of it stays in force. */

const NOT_IN_BOUNDS = 'in force, but the bounds of a failover do not consider it';
const NO_LOAD = 'not used by the test load';
const NOT_READ = 'in force, but its file is not read';
const NO_PART = 'not part of the cluster: left alone';
const FAILED = 'not running: see the log of its container';
const NOT_READY = 'not all of its ports led to the cluster: choose the route with --via HOST:PORT';

/** Lines of a section that the settings come from, or that only say where something is. */
const CONSIDERED = new RegExp(
  '^(bind|server|default-server|mode|retries|use_backend|default_backend|(http|tcp)-check|option (httpchk|tcp-check)|' +
    'timeout (check|connect|client|server))( |$)',
);
/** Lines about the process, its log and its statistics, which bear on no failover. */
const OF_PROCESS =
  /^(daemon|master-worker|user|group|uid|gid|chroot|pidfile|description|node|log(-\S+)?|stats|option (\w*log\w*|log-\S+))( |$)/;
/** Options of a server that are considered, with the number of words that follow. */
const OPTIONS: Readonly<Record<string, number>> = {
  ...{ check: 0, 'check-ssl': 0, verify: 1, port: 1, healthcheck: 1 },
  ...{ inter: 1, fastinter: 1, downinter: 1, fall: 1, rise: 1, 'on-marked-down': 1 },
};

/** The lines of a haproxy.cfg that a run does not consider. */
export function ignoredOfHaproxy(
  text: string,
  placeOf: (line: number) => string,
  listeners = writeAndReadListeners(sectionsOf(text)),
): Change[] {
  const used = listeners
    ? [listeners.write.front, listeners.write.back, listeners.read.front, listeners.read.back]
    : [];
  const isUsed = ({ number }: ConfigSection) => used.some((section) => section.number === number);
  return sectionsOf(text).flatMap((section) => {
    const { kind, name, number, lines } = section;
    if (kind !== 'global' && kind !== 'defaults' && !isUsed(section))
      return [{ at: placeOf(number), was: `${kind} ${name}`.trim(), why: NO_LOAD }];
    return lines.flatMap(({ number: line, words }) => {
      const was = ignoredIn(words);
      return was === '' ? [] : [{ at: placeOf(line), was, why: NOT_IN_BOUNDS }];
    });
  });
}

/** The words of a line that are not considered. */
function ignoredIn(words: readonly string[]): string {
  if (OF_PROCESS.test(words.join(' '))) return '';
  // What follows may be a password.
  if (!CONSIDERED.test(words.join(' '))) return words.slice(0, 2).join(' ');
  const [keyword = ''] = words;
  const before = { server: 3, 'default-server': 1 }[keyword];
  if (before === undefined) return '';
  const ignored: string[] = [];
  for (let index = before; index < words.length; index += 1) {
    const word = words[index] ?? '';
    const following = OPTIONS[word];
    if (following === undefined) ignored.push(word);
    else index += following;
  }
  return ignored.join(' ');
}

/** An HAProxy whose file cannot be read, or has settings that ours have no form for. */
export function unreadHaproxy(service: string): Change {
  return { at: service, was: 'HAProxy', why: NOT_READ };
}

/** A proxy that is not on the load's route. Another proxy may still lead through it. */
export function unusedProxy(service: string, title: string): Change {
  return { at: service, was: title, why: 'the load does not connect to it' };
}

/** A port that the applications seem to use, and the load does not. */
export function refusingPort(address: string, user: string): Change {
  return { at: address, was: 'endpoint', why: `not measured, since it refuses ${user}: name a login with --via` };
}

/** A proxy that did not lead to the cluster in time. The load takes another route, or another port. */
export function unreadyProxy(service: string): Change {
  return { at: service, was: 'proxy', why: NOT_READY };
}

/** Keys of Patroni's dynamic configuration. Only their names: a value may hold a secret. */
export function ignoredOfPatroni(keys: readonly string[]): Change[] {
  return keys.map((was) => ({ at: 'GET /config', was, why: NOT_IN_BOUNDS }));
}

/**
 * Services that are no part of the cluster, and poolers, whose settings are not asked for. Without their commands,
 * which may hold a secret.
 */
export function ignoredServices(hosts: readonly ContainerHost[], nodes: readonly { ref: NodeRef }[]): Change[] {
  return hosts.flatMap((host) => {
    const { id, service, inspected } = host.container;
    const pooler = POOLER_NAMES.find((name) => runs(host, name));
    if (pooler !== undefined) return [{ at: service, was: PROXY_MODELS[pooler].title, why: NOT_READ }];
    const isPart = nodes.some(({ ref }) => ref.id === id);
    return isPart ? [] : [{ at: service, was: inspected.Config.Image, why: NO_PART }];
  });
}

/** Services that have ended with an error, such as a proxy that did not start. */
export function failedServices(containers: readonly ProjectContainer[]): Change[] {
  return containers
    .filter(hasFailed)
    .map(({ service, inspected }) => ({ at: service, was: `exit code ${inspected.State.ExitCode}`, why: FAILED }));
}

/** A member, with its variables and those of its files that can be read. */
interface MemberConfig extends Pick<Patroni, 'files' | 'env'> {
  container: ProjectContainer;
}

/**
 * What a run knows, what only says where something is, and what is read only when a cluster is made: keys of a
 * patroni.yml, or Patroni's variables without their prefix.
 */
const KNOWN_OF_MEMBER = new RegExp(
  '^(name|scope|namespace|bootstrap|restapi|superuser|replication|rewind|\\w+[._]hosts?|' +
    'postgresql[._](listen|connect_address|data_dir|bin_dir|authentication))([._]|$)',
);
const VARIABLE = 'PATRONI_';

/**
 * The settings in the members' own files and variables that a run does not consider: the REST API does not tell them.
 * Only their names: a value may hold a secret. What several members have in the same line is listed once.
 */
export function ignoredOfMembers(members: readonly MemberConfig[]): Change[] {
  const all = members.flatMap((member) => ignoredOfMember(member));
  const alike = (one: MemberLine) => all.filter(({ place, was }) => place === one.place && was === one.was);
  const listed = all.filter((line) => alike(line)[0] === line);
  return listed.map((line) => {
    const services = alike(line).map(({ service }) => service);
    return { at: services.join(', ') + line.place, was: line.was, why: NOT_IN_BOUNDS };
  });
}

interface MemberLine {
  service: string;
  /** " /etc/patroni.yml:12"; empty for a variable. */
  place: string;
  was: string;
}

function ignoredOfMember({ container: { service }, files, env }: MemberConfig): MemberLine[] {
  const variables = env
    .map(({ name }) => name)
    .filter((name) => !KNOWN_OF_MEMBER.test(name.slice(VARIABLE.length).toLowerCase()))
    .map((was) => ({ service, place: '', was }));
  if (files.length === 0) return [{ service, place: '', was: 'patroni.yml' }, ...variables];
  const lines = files.flatMap(({ ownPath, text }) => {
    const source = tryPyYaml(text);
    return keysIn(source?.value)
      .filter((path) => !KNOWN_OF_MEMBER.test(path.join('.')))
      .map((path) => ({
        service,
        place: ` ${ownPath}:${source?.at(path).line ?? 1}`,
        was: path.join('.') || 'patroni.yml',
      }));
  });
  return [...lines, ...variables];
}

/** The paths of all values in a map of maps. That of anything else is empty. */
function keysIn(value: unknown): string[][] {
  if (!isMapping(value)) return [[]];
  return Object.entries(value).flatMap(([key, below]) => keysIn(below).map((path) => [key, ...path]));
}
