import type { Sign } from '../../../../history/no-cluster.js';
import { after, scopeOf, valuesOf } from '../config-file.js';
import {
  describePort,
  listenerOf,
  sendsUri,
  valuesInForce,
  type ParsedFile,
  type PortName,
  type ProxySetting,
  type Sent,
} from '../edit-file.js';
import { NO_HTTP_CHECK } from '../health-check.js';
import { otherName, useOf } from '../listeners.js';
import { serversOf, type Server } from '../servers.js';
import { checkTlsOf } from '../tls-checks.js';
import type { Setting } from '../../../deployment/edit.js';

interface ServerLine extends Server {
  /** The words after its address. */
  own: readonly string[];
}

/** A server of the twin's HAProxy. Its `host` is a stand-in. */
export interface ProxyServer extends ServerLine {
  /** Where its check goes, also through `track`; undefined: it has none. */
  check: { host: string; port: string } | undefined;
  /** In the user's file, since the twin has certificates of its own; undefined: it is not there, or not over HTTP. */
  checkTls: 'none' | 'anonymous' | 'certificate' | undefined;
  isDisabled: boolean;
  /** The same server in the user's file. */
  written: ServerLine | undefined;
  setting: Setting;
}

/** A port of HAProxy for writes, or one for reads. */
export interface ProxyPort {
  use: ProxySetting['port'];
  /** Set for one that the drills do not use. */
  side: PortName['side'];
  /** "port for writes (5433)", or "port 5436" for one that the drills do not use. */
  label: string;
  /** The words of each `default-server` that stands below a server, and so does not hold for it. */
  lateOptions: readonly string[];
  check: string;
  isSent: Sent;
  servers: ProxyServer[];
  /** Another backend, or a server with another check, can take over from its servers. */
  hasFallback: boolean;
  /** Patroni's port in the twin. */
  restPort: string;
  /** The most sessions that HAProxy and this port take. */
  maxconn: number;
  valuesOf: (option: ProxySetting['option']) => (string | undefined)[];
}

/** How a twin reports a port that leads no client to a node (stack/no-route.ts). */
export const DEAD_END: Readonly<Record<ProxyPort['use'], Sign>> = {
  write: 'write-dead-end',
  read: 'read-dead-end',
};

/** `lines`: the user's line for each line of `original`, the twin's file before any fix. */
export interface ProxyOrigin {
  written: ParsedFile;
  original: ParsedFile;
  lines: readonly number[];
}

/** The ports of the drills, that for writes first, and then the others. Ports with the same servers count once. */
export function portsOf(file: ParsedFile, origin: ProxyOrigin | undefined, restPort: string): ProxyPort[] {
  const all: PortName[] = [
    { port: 'write' },
    { port: 'read' },
    ...(origin?.written ?? file).others.map((one) => ({ port: useOf(one), side: otherName(one.back.name) })),
  ];
  // The twin lacks a section none of whose servers is a member.
  const names = all.filter(({ side }) => side === undefined || file.others.some(({ back }) => back.name === side));
  const backs = names.map((name) => listenerOf(file, name).back);
  const distinct = names.filter((name, index) => backs.indexOf(listenerOf(file, name).back) === index);
  return distinct.map((name) => {
    const {
      check,
      front,
      back,
      checked,
      servers: [first],
    } = listenerOf(file, name);
    const written = origin ? writtenServers(origin, name) : [];
    const scopes = [file.sections.filter(({ kind }) => kind === 'global'), scopeOf(front, file.sections)];
    const servers = linesOf(file, name).map((server, index): ProxyServer => {
      const tracked = after(server.options, 'track')?.split('/').at(-1);
      return {
        ...server,
        check: checkOf(serversOf(checked, file.sections).find((one) => one.name === tracked) ?? server),
        checkTls: origin && writtenCheckTls(origin, name, server.name),
        isDisabled: isOn(server, 'disabled', 'enabled') || after(server.options, 'weight') === '0',
        written: written[index],
        setting: {
          of: 'layout',
          path: `haproxy:${(listenerOf(origin?.original ?? file, name).servers[index] ?? server).line}`,
        },
      };
    });
    return {
      use: name.port,
      side: name.side,
      label: describePort(name, listenerOf(origin?.written ?? file, name).port),
      lateOptions: back.lines.flatMap(({ number, words }) =>
        words[0] === 'default-server' && number > (first?.line ?? 0) ? words : [],
      ),
      check,
      isSent: sendsUri(file, name),
      servers,
      hasFallback: hasFallback(origin?.written ?? file, name),
      restPort,
      maxconn: Math.min(...scopes.map((scope) => Number(valuesOf(scope, 'maxconn').at(-1)?.[0]) || Infinity)),
      valuesOf: (option) => valuesInForce(file, { ...name, option }),
    };
  });
}

function hasFallback(file: ParsedFile, port: PortName): boolean {
  const { front, back, servers } = listenerOf(file, port);
  const backends = [...valuesOf([front], 'use_backend'), ...valuesOf([front], 'default_backend')];
  const checkers = servers.map((one) => after(one.options, 'track')?.split('/')[0] ?? (checkOf(one) && back.name));
  return backends.some(([name]) => name !== back.name) || new Set(checkers).size > 1;
}

/** Empty unless each server of the twin has a line of its own at the same position. */
function writtenServers({ written, original, lines }: ProxyOrigin, port: PortName): ServerLine[] {
  const servers = linesOf(written, port);
  const expected = new Set(listenerOf(original, port).servers.map(({ line }) => lines[line - 1]));
  return servers.map(({ line }) => line).join() === [...expected].join() ? servers : [];
}

function writtenCheckTls(
  { written, original, lines }: ProxyOrigin,
  port: PortName,
  name: string,
): ProxyServer['checkTls'] {
  const { servers, checked, check } = listenerOf(written, port);
  const line = lines[(listenerOf(original, port).servers.find((one) => one.name === name)?.line ?? 0) - 1];
  const own = servers.find((one) => one.line === line);
  if (!own || check === NO_HTTP_CHECK) return undefined;
  const tracked = after(own.options, 'track')?.split('/').at(-1);
  const server = serversOf(checked, written.sections).find((one) => one.name === tracked) ?? own;
  if (!checkTlsOf(checked, written.sections, server)) return 'none';
  return server.options.includes('crt') ? 'certificate' : 'anonymous';
}

function linesOf(file: ParsedFile, port: PortName): ServerLine[] {
  const { servers, back } = listenerOf(file, port);
  return servers.map((one) => ({
    ...one,
    own: back.lines.find(({ number }) => number === one.line)?.words.slice(3) ?? [],
  }));
}

function checkOf(server: Server): ProxyServer['check'] {
  if (!isOn(server, 'check', 'no-check')) return undefined;
  return { host: after(server.options, 'addr') ?? server.host, port: server.checkPort ?? String(server.port) };
}

function isOn({ options }: Server, on: string, off: string): boolean {
  return options.find((word) => word === on || word === off) === on;
}
