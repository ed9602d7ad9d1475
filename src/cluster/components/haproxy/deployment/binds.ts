import { isIP } from 'node:net';
import { tokensOf } from '../config-file.js';
import { splitAddress } from '../servers.js';
import { addressStandIn } from '../../../topology/programs/stand-ins.js';
import type { HaproxySource } from './source.js';
import { isWildcard, LOOPBACK, parseHost } from '../../../deployment/addresses.js';
import type { Hosts } from '../../../deployment/hosts.js';

/** The addresses that HAProxy binds. They matter in a twin only where the load comes through a virtual IP. */

export interface Bind {
  /** Empty for all addresses. */
  host: string;
  port: number;
  twinPort: number;
  /** The index of its line in the twin's text. */
  index: number;
  use: 'write' | 'read' | undefined;
}

export interface HaproxyTexts {
  source: HaproxySource;
  /** Undefined where the twin has an HAProxy of ours. */
  text: string | undefined;
  /** For each line of `text`, the number of the user's line. */
  lineNumbers: readonly number[];
}

/** Those of the port for writes come first. */
export function bindsOf({ source, text = '', lineNumbers }: HaproxyTexts): Bind[] {
  const all = text.split('\n').flatMap((line, index) => {
    const [keyword, list = ''] = tokensOf(line);
    const number = lineNumbers[index] ?? 0;
    if (keyword !== 'bind') return [];
    const twinPorts = list.split(',').flatMap((one) => splitAddress(one).port ?? []);
    const written = (tokensOf(source.lines[number - 1] ?? '')[1] ?? '')
      .replaceAll('"', '')
      .split(',')
      .map(splitAddress);
    const ports = [...new Set(written.map(({ port }) => port))];
    return written.flatMap(({ host, port }): Bind[] => {
      const isSplit = twinPorts.length < ports.length;
      const twinPort = isSplit ? twinPorts.find((one) => one === port) : twinPorts[ports.indexOf(port)];
      const use = (['write', 'read'] as const).find(
        (one) => source[one].port === port && source[one].front.lines.some((own) => own.number === number),
      );
      const named = parseHost(host) ?? host;
      return port && twinPort ? [{ host: isWildcard(named) ? '' : named, port, twinPort, index, use }] : [];
    });
  });
  return all.toSorted((a, b) => Number(b.use === 'write') - Number(a.use === 'write'));
}

/** The twin's text in which the ports of the load listen where the user's do. A name may be any address, and so is all. */
export function withBinds(text: string, binds: readonly Bind[], hosts: Hosts, firstHost: string): string {
  const addressOf = ({ host, use }: Bind): string => {
    const vip = hosts.vipAt(host);
    if (use === undefined || (!vip && isIP(host) === 0)) return '*';
    return host === LOOPBACK ? host : addressStandIn(vip ?? hosts.at(host) ?? firstHost);
  };
  return text
    .split('\n')
    .map((line, index) => {
      const own = binds.filter((one) => one.index === index);
      const list = [...new Set(own.map((one) => `${addressOf(one)}:${one.twinPort}`))].join(',');
      return own.length === 0 ? line : line.replace(/(?<=bind )\S+/, list);
    })
    .join('\n');
}
