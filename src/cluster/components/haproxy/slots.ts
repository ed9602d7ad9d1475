import { presenceIn } from '../known-bugs/bug.js';
import { FROZEN_CONNECTIONS } from '../known-bugs/table.js';
import { parseStatistics } from './client.js';
import { scopeOf, valuesOf, type ConfigSection } from './config-file.js';
import { letsConnectionsFreeze, UNFREEZING_FILTER } from './freezing.js';
import type { Listener } from './listeners.js';
import { splitAddress } from './servers.js';

/** One `maxconn`, and the connections that count against it. */
export interface SlotLimit {
  /** Dead connections count against the first two. They have given their server's slot back. */
  of: 'process' | 'frontend' | 'server';
  /** Of the frontend, or "backend/server"; empty for the process. */
  name: string;
  taken: number;
  limit: number;
}

/** How full a user's HAProxy is. */
export interface ProxySlots {
  /** Its host or service. */
  name: string;
  /** Its settings and its release can leave dead connections, or that is not known. */
  mayLeak: boolean;
  /** Those that the clients of this cluster meet. Empty where `whyUnknown` says why. */
  limits: SlotLimit[];
  whyUnknown?: string;
}

/** A way to HAProxy's statistics. */
export interface StatsWay {
  /** The path of a socket, or a host and a port. */
  address: string[];
  /** Each is sent on a connection of its own. They only read. */
  requests: string[];
}

/** The sockets and pages that a configuration opens. Sockets come first, since a full HAProxy serves no page. */
export function statsWaysOf(sections: readonly ConfigSection[]): StatsWay[] {
  const global = sections.filter(({ kind }) => kind === 'global');
  const sockets = valuesOf(global, 'stats', 'socket').map((words) => ({ words, requests: ['show info;show stat\n'] }));
  const pages = sections.flatMap((section) => {
    const scope = scopeOf(section, sections);
    const last = (...keyword: string[]): string | undefined => valuesOf(scope, ...keyword).at(-1)?.[0];
    if (valuesOf(scope, 'stats').length === 0 || last('mode') !== 'http') return [];
    const [uri, login] = [last('stats', 'uri') ?? '/haproxy?stats', last('stats', 'auth')];
    const header = login === undefined ? '' : `Authorization: Basic ${Buffer.from(login).toString('base64')}\r\n`;
    const requests = [`${uri};norefresh`, `${uri};csv`].map((path) => `GET ${path} HTTP/1.0\r\n${header}\r\n`);
    return valuesOf([section], 'bind').map((words) => ({ words, requests }));
  });
  return [...sockets, ...pages].flatMap(({ words, requests }): StatsWay[] => {
    const [written = ''] = (words[0] ?? '').split(',');
    const path = written.replace(/^unix@/, '');
    if (words.includes('ssl') || words.includes('accept-proxy')) return [];
    if (path.startsWith('/')) return [{ address: [path], requests }];
    const { host, port } = splitAddress(written);
    const own = ['', '*', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host;
    return port === undefined ? [] : [{ address: [own, String(port)], requests }];
  });
}

/** Reads the answers to the requests of a `StatsWay`. Undefined where they are no statistics. */
export function parseSlots(
  answers: string,
  listeners: readonly Listener[],
): { limits: SlotLimit[]; version: string | undefined } | undefined {
  const start = answers.indexOf('# pxname,');
  const [, limit] = /(?:^Maxconn: |<b>maxconn = <\/b> )(\d+)/m.exec(answers) ?? [];
  const [, ofSocket, ofPage] = /^CurrConns: (\d+)|current conns = (\d+)/m.exec(answers) ?? [];
  if (start < 0 || limit === undefined || (ofSocket ?? ofPage) === undefined) return undefined;
  const ofProxies = parseStatistics(answers.slice(start)).flatMap((at): SlotLimit[] => {
    const counts = { taken: Number(at('scur')), limit: Number(at('slim')) };
    const isIn = (end: 'front' | 'back'): boolean => listeners.some((one) => one[end].name === at('pxname'));
    if (at('type') === '0' && isIn('front')) return [{ of: 'frontend', name: at('pxname'), ...counts }];
    return at('type') === '2' && isIn('back')
      ? [{ of: 'server', name: `${at('pxname')}/${at('svname')}`, ...counts }]
      : [];
  });
  // The page counts the connection that asks for it.
  const taken = ofSocket === undefined ? Number(ofPage) - 1 : Number(ofSocket);
  const all: SlotLimit[] = [{ of: 'process', name: '', taken, limit: Number(limit) }, ...ofProxies];
  return {
    limits: all.filter((one) => one.limit > 0),
    version: /(?:^Version: |HAProxy version )(\d+\.\d+\.\d+)/m.exec(answers)?.[1],
  };
}

/** Whether failovers can leave dead connections behind these ports (docs/reference/findings.md#leaked-sessions). */
export function mayLeak(listeners: readonly Listener[], sections: readonly ConfigSection[], version?: string): boolean {
  if (!listeners.some((one) => letsConnectionsFreeze(one, sections))) return false;
  return version === undefined || presenceIn(FROZEN_CONNECTIONS, version) !== 'absent';
}

/** "HAProxy on lb1 has 72 of 100 slots taken (global maxconn)" */
export function describeSlots(proxy: string, { of, name, taken, limit }: SlotLimit): string {
  const setting = of === 'process' ? 'global maxconn' : `maxconn of the ${of} ${name}`;
  return `HAProxy on ${proxy} has ${taken} of ${limit} slots taken (${setting})`;
}

export const FREE_SLOTS = `Reload HAProxy to free the slots of dead connections. From ${FROZEN_CONNECTIONS.releases.fixedIn[0]} on, or with "filter ${UNFREEZING_FILTER}" in each section with servers, it keeps none.`;
