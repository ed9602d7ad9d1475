import { sectionsOf, type ConfigSection } from '../../cluster/components/haproxy/config-file.js';
import { writeAndReadListeners } from '../../cluster/components/haproxy/listeners.js';
import type { Change } from '../../cluster/topology/changes.js';

/** What of the user's own configuration a run does not consider. All of it stays in force. */

export const NOT_IN_BOUNDS = 'in force, but the bounds of a failover do not consider it';
const NO_LOAD = 'not used by the test load';
export const NOT_READ = 'in force, but its file is not read';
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
      return [{ at: placeOf(number), was: `${kind} ${name}`.trim(), why: NO_LOAD, kind: 'equivalent' }];
    return lines.flatMap(({ number: line, words }) => {
      const was = ignoredIn(words);
      return was === '' ? [] : [{ at: placeOf(line), was, why: NOT_IN_BOUNDS, kind: 'equivalent' }];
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
  return { at: service, was: 'HAProxy', why: NOT_READ, kind: 'equivalent' };
}

/** A proxy that is not on the load's route. Another proxy may still lead through it. */
export function unusedProxy(service: string, title: string): Change {
  return { at: service, was: title, why: 'the load does not connect to it', kind: 'equivalent' };
}

/** A port that the applications seem to use, and the load does not. */
export function refusingPort(address: string, user: string): Change {
  return {
    at: address,
    was: 'endpoint',
    why: `not measured, since it refuses ${user}: name a login with --via`,
    kind: 'equivalent',
  };
}

/** A proxy that did not lead to the cluster in time. The load takes another route, or another port. */
export function unreadyProxy(service: string): Change {
  return { at: service, was: 'proxy', why: NOT_READY, kind: 'equivalent' };
}

/** Keys of Patroni's dynamic configuration. Only their names: a value may hold a secret. */
export function ignoredOfPatroni(keys: readonly string[]): Change[] {
  return keys.map((was) => ({ at: 'GET /config', was, why: NOT_IN_BOUNDS, kind: 'equivalent' }));
}
