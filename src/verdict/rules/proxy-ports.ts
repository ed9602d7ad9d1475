import { after, scopeOf, valuesOf } from '../../cluster/components/haproxy/config-file.js';
import {
  sendsUri,
  valuesInForce,
  type ParsedFile,
  type ProxySetting,
} from '../../cluster/components/haproxy/edit-file.js';
import { NO_HTTP_CHECK } from '../../cluster/components/haproxy/health-check.js';
import { serversOf, type Server } from '../../cluster/components/haproxy/servers.js';
import { checkTlsOf } from '../../cluster/components/haproxy/tls-checks.js';
import type { Setting } from './edit.js';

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

/** HAProxy's port for writes, or that for reads. */
export interface ProxyPort {
  use: ProxySetting['port'];
  check: string;
  /** The check's path stands in `http-check send`, which overrules `option httpchk`. */
  isSent: boolean;
  servers: ProxyServer[];
  /** Patroni's port in the twin. */
  restPort: string;
  /** The most sessions that HAProxy and this port take. */
  maxconn: number;
  valuesOf: (option: ProxySetting['option']) => (string | undefined)[];
}

/** How a twin reports a port that leads no client to a node (stack/no-route.ts). */
export const DEAD_END: Readonly<Record<ProxyPort['use'], RegExp>> = {
  write: /HAProxy (?:does not lead to|has no server for) the leader/,
  read: /HAProxy leads to no node/,
};

/** `lines`: the user's line for each line of `original`, the twin's file before any fix. */
export interface ProxyOrigin {
  written: ParsedFile;
  original: ParsedFile;
  lines: readonly number[];
}

export function portsOf(file: ParsedFile, origin: ProxyOrigin | undefined, restPort: string): ProxyPort[] {
  const uses = file.read.back === file.write.back ? (['write'] as const) : (['write', 'read'] as const);
  return uses.map((use) => {
    const { check, front, checked } = file[use];
    const written = origin ? writtenServers(origin, use) : [];
    const scopes = [file.sections.filter(({ kind }) => kind === 'global'), scopeOf(front, file.sections)];
    const servers = linesOf(file, use).map((server, index): ProxyServer => {
      const tracked = after(server.options, 'track')?.split('/').at(-1);
      return {
        ...server,
        check: checkOf(serversOf(checked, file.sections).find(({ name }) => name === tracked) ?? server),
        checkTls: origin && writtenCheckTls(origin, use, server.name),
        isDisabled: isOn(server, 'disabled', 'enabled') || after(server.options, 'weight') === '0',
        written: written[index],
        setting: { of: 'layout', path: `haproxy:${(origin?.original[use].servers[index] ?? server).line}` },
      };
    });
    return {
      use,
      check,
      isSent: sendsUri(file, { port: use }),
      servers,
      restPort,
      maxconn: Math.min(...scopes.map((scope) => Number(valuesOf(scope, 'maxconn').at(-1)?.[0]) || Infinity)),
      valuesOf: (option) => valuesInForce(file, { port: use, option }),
    };
  });
}

/** Empty unless each server of the twin has a line of its own at the same position. */
function writtenServers({ written, original, lines }: ProxyOrigin, use: ProxyPort['use']): ServerLine[] {
  const servers = linesOf(written, use);
  const expected = new Set(original[use].servers.map(({ line }) => lines[line - 1]));
  return servers.map(({ line }) => line).join() === [...expected].join() ? servers : [];
}

function writtenCheckTls(
  { written, original, lines }: ProxyOrigin,
  use: ProxyPort['use'],
  name: string,
): ProxyServer['checkTls'] {
  const { servers, checked, check } = written[use];
  const line = lines[(original[use].servers.find((one) => one.name === name)?.line ?? 0) - 1];
  const own = servers.find((one) => one.line === line);
  if (!own || check === NO_HTTP_CHECK) return undefined;
  const tracked = after(own.options, 'track')?.split('/').at(-1);
  const server = serversOf(checked, written.sections).find((one) => one.name === tracked) ?? own;
  if (!checkTlsOf(checked, written.sections, server)) return 'none';
  return server.options.includes('crt') ? 'certificate' : 'anonymous';
}

function linesOf(file: ParsedFile, use: ProxyPort['use']): ServerLine[] {
  const { servers, back } = file[use];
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
