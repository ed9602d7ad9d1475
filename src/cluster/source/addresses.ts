import { BlockList, isIP, SocketAddress } from 'node:net';
import { scalarText } from '../components/patroni/values.js';
import { placeholderIn } from './placeholders.js';

export interface Endpoint {
  host: string;
  port: number | undefined;
}

export const LOOPBACK = '127.0.0.1';

/** The text of a value; undefined where it is empty or has a placeholder. */
export function decidedText(value: unknown): string | undefined {
  const text = scalarText(value).trim();
  return text === '' || placeholderIn(text) ? undefined : text;
}

/** One spelling for each host. Undefined for a placeholder, also one such as NODE_IP or 10.0.0.x. */
export function parseHost(written: string): string | undefined {
  const host = written.trim().replaceAll(/^\[|(%\w+)?\]$|\.$/g, '');
  if (/^(localhost(\.localdomain)?|127(\.\d+){3}|[0:]*:0*1)$/i.test(host)) return LOOPBACK;
  if (isIP(host) === 6) return new SocketAddress({ address: host, family: 'ipv6' }).address;
  if (isIP(host) === 4 || isWildcard(host)) return host;
  const isName = /^[\w.-]+$/.test(host) && !/^[A-Z_]+$|^[A-Z\d]*_[A-Z_\d]*$|^[\dxX]+(\.[\dxX]+)+$/.test(host);
  return isName ? host.toLowerCase() : undefined;
}

export function isWildcard(host: string): boolean {
  return ['', '*', '0.0.0.0', '::'].includes(host);
}

/** Whether a connection to that host stays on the caller's own. */
export function isLocal(host: string): boolean {
  return host === LOOPBACK || isWildcard(host);
}

/** "a,b:5432", "[::1]:8008" or a URL, as Patroni's `split_host_port` reads it. Empty where it is not decided. */
export function parseEndpoints(value: unknown, usualPort?: number): Endpoint[] {
  const text = decidedText(value)?.replaceAll(/^\w+:\/\/(.*@)?|\/.*/g, '');
  if (text === undefined) return [];
  const [, list = text, port] = /^(.*):(\d+)$/.exec(text) ?? [];
  const hosts = list.split(',').map(parseHost);
  if (!hosts.every((host) => host !== undefined)) return [];
  return hosts.map((host) => ({ host, port: port === undefined ? usualPort : Number(port) }));
}

/** A short name stands for the same name with a domain. */
export function isSameHost(one: string, other: string): boolean {
  if (one === other) return true;
  return isIP(one) === 0 && isIP(other) === 0 && (one.split('.')[0] === other || other.split('.')[0] === one);
}

export interface Subnet {
  has: (address: string) => boolean;
  size: 'one' | 'some' | 'all';
  /** Bits. */
  prefix: number;
}

/** An IP address, alone or with a prefix length or a netmask after a slash. */
export function parseSubnet(text: string): Subnet | undefined {
  const [address = '', mask] = text.split('/');
  const version = isIP(address);
  const [family, bits] = version === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const prefix = mask === undefined ? bits : prefixOf(mask, version);
  if (version === 0 || prefix === undefined || prefix > bits) return undefined;
  const list = new BlockList();
  list.addSubnet(address.replace(/%.*/, ''), prefix, family);
  const has = (other: string): boolean => isIP(other) === version && list.check(other, family);
  if (prefix === 0) return { has, prefix, size: 'all' };
  return { has, prefix, size: prefix === bits ? 'one' : 'some' };
}

function prefixOf(mask: string, version: number): number | undefined {
  if (/^\d+$/.test(mask)) return Number(mask);
  if (isIP(mask) !== version) return undefined;
  const groups = mask.split(/[.:]/).map((group) => Number.parseInt(group || '0', version === 6 ? 16 : 10));
  return groups.map((group) => group.toString(2).replaceAll('0', '')).join('').length;
}
