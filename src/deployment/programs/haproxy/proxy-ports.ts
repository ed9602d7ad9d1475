import type { Sign } from '../../../history/no-cluster.js';
import type { Setting } from '../../../cluster/source/edit.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import {
  after,
  connectIn,
  scopeOf,
  valuesOf,
  type ConfigSection,
} from '../../../cluster/components/haproxy/config-file.js';
import {
  describePort,
  listenerOf,
  sendsUri,
  valuesInForce,
  type ParsedFile,
  type PortName,
  type ProxySetting,
  type Sent,
} from '../../../cluster/components/haproxy/edit-file.js';
import { checkScopeOf, NO_HTTP_CHECK } from '../../../cluster/components/haproxy/health-check.js';
import { otherName, useOf } from '../../../cluster/components/haproxy/listeners.js';
import { isOn, serversOf, type Server } from '../../../cluster/components/haproxy/servers.js';
import { checkTlsOf } from '../../../cluster/components/haproxy/tls-checks.js';
import { isDatabase, resolveCheckPort, resolvePort, type PlannedProxy } from './proxies.js';

interface ServerLine extends Server {
  /** The words after its address. */
  own: readonly string[];
}

/** A server whose `host` is resolved to a node, and whose ports are the canonical ones. */
export interface ProxyServer extends Server {
  /** Where its check goes, also through `track`; undefined: it has none. */
  check: { host: string; port: string } | undefined;
  /** Undefined in a stack file, where `tls` decides, and for a check that is not over HTTP. */
  checkTls: 'none' | 'anonymous' | 'certificate' | undefined;
  isDisabled: boolean;
  /** The option by which HAProxy opens each session or check with bytes that the node refuses. */
  wrongOpening: string | undefined;
  /** With the user's address. Undefined unless each server of the port is a member with a line of its own. */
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
  /** The canonical port of Patroni's REST API. */
  restPort: string;
  /** The most sessions that HAProxy and this port take. */
  maxconn: number;
  /** The rule that turns away every client. */
  rejection: Setting | undefined;
  valuesOf: (option: ProxySetting['option']) => (string | undefined)[];
}

/** How a twin reports a port that leads no client to a node (stack/no-route.ts). */
export const DEAD_END: Readonly<Record<ProxyPort['use'], Sign>> = {
  write: 'write-dead-end',
  read: 'read-dead-end',
};

/** The configuration of one HAProxy. That of a stack file has no plan, since its addresses are resolved already. */
export interface ProxyFile {
  file: ParsedFile;
  placed?: PlannedProxy | undefined;
  /** Returns the line that a person edits for a line of `file`. */
  locate: (line: number) => Setting;
}

/** Returns the servers of a section that are members, with resolved addresses. */
export function listServers(
  { file, placed }: ProxyFile,
  section: ConfigSection,
): (Server & { checkHost?: string | undefined; isDatabase: boolean })[] {
  if (!placed)
    return serversOf(section, file.sections).map((one) => ({
      ...one,
      checkHost: after(one.options, 'addr'),
      isDatabase: true,
    }));
  return (placed.plan.servers.get(section) ?? []).map((one) => ({
    ...one,
    host: one.node,
    port: resolvePort(one, section, placed),
    checkPort: one.checkPort && String(resolveCheckPort(one, section, placed)),
    isDatabase: isDatabase(one),
  }));
}

/** Returns the ports of the drills, that for writes first, and then the others. Ports with the same servers count once. */
export function listPorts(proxy: ProxyFile): ProxyPort[] {
  const { file, locate } = proxy;
  const others = file.others.filter(({ back }) => listServers(proxy, back).length > 0);
  const names: PortName[] = [
    { port: 'write' },
    { port: 'read' },
    ...others.map((one) => ({ port: useOf(one), side: otherName(one.back.name) })),
  ];
  const backs = names.map((name) => listenerOf(file, name).back);
  const distinct = names.filter((name, index) => backs.indexOf(listenerOf(file, name).back) === index);
  return distinct.map((name) => {
    const { check, front, back, port, servers } = listenerOf(file, name);
    const scopes = [file.sections.filter(({ kind }) => kind === 'global'), scopeOf(front, file.sections)];
    const rejection = findRejection(scopeOf(front, file.sections)) ?? findRejection(scopeOf(back, file.sections));
    return {
      use: name.port,
      side: name.side,
      label: describePort(name, port),
      lateOptions: back.lines.flatMap(({ number, words }) =>
        words[0] === 'default-server' && number > (servers[0]?.line ?? 0) ? words : [],
      ),
      check,
      isSent: sendsUri(file, name),
      servers: describeServers(proxy, name),
      hasFallback: hasFallback(file, name),
      restPort: String(USUAL_PORTS.rest),
      maxconn: Math.min(...scopes.map((scope) => Number(valuesOf(scope, 'maxconn').at(-1)?.[0]) || Infinity)),
      rejection: rejection === undefined ? undefined : locate(rejection),
      valuesOf: (option) => valuesInForce(file, { ...name, option }),
    };
  });
}

function describeServers(proxy: ProxyFile, name: PortName): ProxyServer[] {
  const { file, placed, locate } = proxy;
  const { back, checked, check, servers: written } = listenerOf(file, name);
  const [servers, checkers] = [listServers(proxy, back), listServers(proxy, checked)];
  const hasOwnLines = new Set(servers.map(({ line }) => line)).size === written.length;
  const isHttp = check !== NO_HTTP_CHECK;
  const connect = connectIn(checkScopeOf(checked, file.sections)) ?? ['default'];
  return servers.map((server, index) => {
    const tracked = after(server.options, 'track')?.split('/').at(-1);
    const checker = checkers.find((one) => one.name === tracked) ?? server;
    const tls = checker.options.includes('crt') ? 'certificate' : 'anonymous';
    const own = back.lines.find(({ number }) => number === server.line)?.words.slice(3) ?? [];
    const ofCheck =
      connect.includes('default') && isOn(checker, 'check-send-proxy')
        ? 'check-send-proxy'
        : connect.find((word) => word === 'send-proxy');
    return {
      ...server,
      check: isOn(checker, 'check')
        ? { host: checker.checkHost ?? checker.host, port: checker.checkPort ?? String(checker.port) }
        : undefined,
      checkTls: placed && isHttp ? (checkTlsOf(checked, file.sections, checker) ? tls : 'none') : undefined,
      isDisabled: isOn(server, 'disabled', 'enabled') || after(server.options, 'weight') === '0',
      wrongOpening: server.isDatabase ? (findWrongOpening(server) ?? (isHttp ? ofCheck : undefined)) : undefined,
      written: hasOwnLines && written[index] ? { ...written[index], own } : undefined,
      setting: locate(server.line),
    };
  });
}

/** PostgreSQL and PgBouncer know no PROXY header. TLS from the first byte needs ALPN (ProcessSSLStartup, since 17). */
function findWrongOpening(server: Server): string | undefined {
  const { options } = server;
  return options.find(
    (word) => (word.startsWith('send-proxy') || (word === 'ssl' && !options.includes('alpn'))) && isOn(server, word),
  );
}

/** Returns the line of a `reject` without a condition, unless an earlier rule of its stage may accept the client. */
function findRejection(scope: readonly ConfigSection[]): number | undefined {
  const rules = scope.flatMap(({ lines }) => lines).filter(({ words }) => words[0] === 'tcp-request');
  return rules.find(
    ({ words: [, stage, ...action] }, index) =>
      /^(reject|silent-drop)$/.test(action.join(' ')) &&
      !rules.slice(0, index).some(({ words }) => words[1] === stage && /^(accept|lua\.)/.test(words[2] ?? '')),
  )?.number;
}

function hasFallback(file: ParsedFile, port: PortName): boolean {
  const { front, back, servers } = listenerOf(file, port);
  const backends = [...valuesOf([front], 'use_backend'), ...valuesOf([front], 'default_backend')];
  const checkers = servers.map(
    (one) => after(one.options, 'track')?.split('/')[0] ?? (isOn(one, 'check') && back.name),
  );
  return backends.some(([name]) => name !== back.name) || new Set(checkers).size > 1;
}
