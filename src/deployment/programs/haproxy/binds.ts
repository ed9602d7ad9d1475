import { isIP } from 'node:net';
import { isWildcard, LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import type { Hosts } from '../../hosts.js';
import type { Reason } from '../../../cluster/source/section.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import type { ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import type { ParsedFile } from '../../../cluster/components/haproxy/edit-file.js';
import { splitAddress } from '../../../cluster/components/haproxy/servers.js';
import type { HaproxyPlan } from './plan.js';

/** One address of a `bind` line. */
export interface Bind {
  /** Empty for all addresses. */
  host: string;
  port: number;
  twinPort: number;
  front: ConfigSection;
  line: number;
  use: 'write' | 'read' | undefined;
}

export interface ResolvedBind extends Bind {
  /** A host, a virtual IP, `loopback` or `all`. */
  at: string;
  /** The address is surely that of another host. */
  isForeign?: boolean;
  twinHost: string;
  difference?: Reason;
}

/** Where an HAProxy runs, and how its clients come to it. */
export interface BindSite {
  hosts: Hosts;
  /** The host whose file it has. */
  owner: string;
  /** Whether a source, and no guess, has put it there. */
  isStated: boolean;
  entrance: 'virtual-ip' | 'pooler' | 'direct';
}

const LOCAL_CLIENTS: Reason = {
  why: "assumed: the applications run on HAProxy's host, since it listens only on the loopback",
  kind: 'assumed',
  affects: 'way',
};

/** The kernel's default is 0, with which HAProxy does not start on a host that lacks the address. */
export const NONLOCAL_BIND = {
  was: 'the bind to the virtual IP',
  why: 'assumed: ip_nonlocal_bind is 1, without which HAProxy does not start on a host that lacks the address',
  kind: 'assumed',
  affects: 'way',
  name: 'ip_nonlocal_bind',
  option: '--accept ip_nonlocal_bind=REASON',
} as const;

/** Such a bind takes an address that the host does not have. */
export function isTransparent({ front, line }: Bind): boolean {
  return front.lines.some(({ number, words }) => number === line && words.includes('transparent'));
}

export function listBinds(file: ParsedFile, plan?: HaproxyPlan): Bind[] {
  const fronts = file.sections.filter((one) => !plan?.foreign.has(one));
  return fronts.flatMap((front) =>
    front.lines.flatMap(({ number: line, words: [keyword, list = ''] }) =>
      (keyword === 'bind' ? list.split(',') : []).map(splitAddress).flatMap(({ host, port }) => {
        if (port === undefined) return [];
        const use = (['write', 'read'] as const).find((one) => file[one].port === port && file[one].front === front);
        const named = parseHost(host) ?? host;
        return {
          host: isWildcard(named) ? '' : named,
          port,
          twinPort: plan?.ports.get(front)?.get(port) ?? port,
          front,
          line,
          use,
        };
      }),
    ),
  );
}

/** A name may be any address, so it stands for all. So does the host's own address, unless a virtual IP is in use. */
export function resolveBinds(binds: readonly Bind[], { hosts, owner, isStated, entrance }: BindSite): ResolvedBind[] {
  return binds.map((bind) => {
    const { host, front, use } = bind;
    const isKept = entrance === 'virtual-ip' && use !== undefined;
    if (host === LOOPBACK) {
      const isOnly = binds.every((one) => one.front !== front || one.host === LOOPBACK);
      const isOpened = use && isOnly && entrance === 'direct' && !hosts.network.isTrial;
      return { ...bind, at: 'loopback', twinHost: isKept ? host : '*', ...(isOpened && { difference: LOCAL_CLIENTS }) };
    }
    const at = hosts.vipAt(host) ?? (isIP(host) === 0 ? 'all' : (hosts.at(host) ?? owner));
    const nodes = isIP(host) === 0 ? [] : hosts.network.at(host).map(({ node }) => node);
    const isForeign = isStated && entrance !== 'virtual-ip' && nodes.length > 0 && !nodes.includes(owner);
    const twinHost = at !== 'all' && (isKept || isForeign) ? addressStandIn(at) : '*';
    return { ...bind, at: entrance === 'direct' && !isForeign ? 'all' : at, isForeign, twinHost };
  });
}
