import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { AUTHORITY_FILE, filesOf } from '../../../cluster/components/tls.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import {
  clientListenFlag,
  flagOf,
  formatUrls,
  intendedFlag,
  parseUrls,
  type EtcdUrl,
} from '../../../cluster/topology/programs/etcd/file.js';
import { hasFlag, TWIN_RELEASE } from '../../../cluster/topology/programs/etcd/flags.js';
import { HOST_NAME } from '../../../cluster/topology/programs/etcd/member.js';
import { DATA_DIRECTORY, OBSERVER_PORT_NUMBER } from '../../../cluster/topology/programs/etcd/with-etcd.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isLocal, isSameHost, isWildcard, LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import type { StandIns } from '../../stand-ins.js';
import { describeBadValue } from '../../../cluster/topology/programs/etcd/value-types.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import type { Findings, Reason } from '../../../cluster/source/section.js';
import { memberAt, urlsOf, type UsersMember } from './members.js';
import { MONITORING, placeOf, type EtcdSource, type Written } from './source.js';

const REDACTED = 'redacted';
/** Numbers, switches and lengths of time tell nothing of the user. */
const PLAIN = /^(|-?\d{1,20}|true|false|[tf]|yes|no|on|off|(\d+(\.\d+)?[a-zµ]{1,3})+)$/i;
/** These take a word of etcd's own, which stays also if it is misspelled. */
const HAS_WORDS =
  /^(initial-cluster-state|auto-compaction-mode|log-level|logger|metrics|proxy|cipher-suites|tls-m..-version|v2-deprecation)$|freelist-type$/;
/** What systemd fills in, such as the host's name. */
export const SPECIFIER = /%[Hilm]\b/;
const SECRET = /pass|secret|token|user|key/i;

/** By flag, the first that matches: the value that the twin has, or why it has no such line. */
const OURS: readonly [flag: RegExp, value: string | Reason][] = [
  [/^data-dir$/, DATA_DIRECTORY],
  [/^wal-dir$/, `${DATA_DIRECTORY}/wal`],
  [/crl-file$|-cert-allowed-/, { why: 'left out: the twin has its own certificates', kind: 'stand-in' }],
  [/log-rotation|^log-output$|tracing|^cors$/, { why: 'left out: logs, traces and browsers', kind: 'monitoring' }],
  [
    /^host-whitelist$/,
    {
      why: 'left out: it is assumed to have the addresses that Patroni uses',
      kind: 'left-out',
      affects: 'dcs',
      name: 'host-whitelist',
    },
  ],
  [/ca-file$/, AUTHORITY_FILE],
  [/^peer-.*cert-file$/, filesOf('peer').cert],
  [/^peer-.*key-file$/, filesOf('peer').key],
  [/cert-file$/, filesOf('etcd').cert],
  [/key-file$/, filesOf('etcd').key],
  [/^log-outputs$/, 'stderr'],
  [/^auth-token$/, 'simple'],
];

export function takesUrls(flag: string): boolean {
  return /-urls$|^initial-cluster$/.test(flag);
}

/** Replaces the addresses, names, secrets and paths in the members' files. Equal stays equal, and so does each mistake. */
export class Translator {
  private readonly names: string[] = [];
  private readonly tokens: string[] = [];
  /** Several members, or all nodes, run on one machine, where the loopback is their address. */
  private readonly isOnLoopback: boolean;

  constructor(
    private readonly members: readonly UsersMember[],
    private readonly context: { standIns: StandIns; findings: Findings; isTrial: boolean; release: string | undefined },
  ) {
    const local = members.filter(({ hosts }) => hosts[0] === LOOPBACK);
    this.isOnLoopback = context.isTrial || new Set(local.flatMap(({ peerPort }) => peerPort ?? [])).size > 1;
    for (const [index, { name }] of members.entries()) this.names.push(name ?? `\0${index}`);
  }

  /** The stand-in for the name under which the latest list has a member. */
  nameOf(member: UsersMember): string {
    return `member${this.members.indexOf(member) + 1}`;
  }

  /** The file of `owner` for the member `self`, which is another one if it has no file of its own. */
  translate(source: EtcdSource, owner: UsersMember | undefined, self: UsersMember | undefined): Written[] {
    return source.flatMap((setting): Written[] => {
      const [flag = '', isRead] = [intendedFlag(setting), flagOf(setting) !== undefined];
      const ours = OURS.find(([pattern]) => pattern.test(flag))?.[1];
      const hasName =
        setting.way === 'argument' || [setting.name, setting.parent ?? 'a'].every((one) => /^[a-z][\w-]*$/i.test(one));
      const note = (reason: Reason): [] => {
        this.context.findings.changes.push({
          at: placeOf(setting),
          was: hasName ? setting.name : 'a setting',
          ...reason,
        });
        return [];
      };
      const { release } = this.context;
      if (!hasName) return note({ why: 'left out: etcd has no such name', kind: 'ignored' });
      const isRefused =
        describeBadValue(setting, release) !== undefined || (setting.way === 'flag' && !hasFlag(flag, release));
      // Old releases took a number here.
      if (flag === 'auto-compaction-retention' && !isRefused && typeof setting.value === 'number')
        return [{ ...setting, value: String(setting.value) }];
      const reason = typeof ours === 'object' ? ours : explainLack(setting, flag);
      if (isRead && !isRefused && reason) return note(reason);
      const one = (value: unknown): unknown => {
        if (Array.isArray(value)) return value.map(one);
        if (value === undefined || value === null || value === '' || typeof value === 'boolean') return value;
        if (typeof value !== 'string' && typeof value !== 'number') return REDACTED;
        if (isRefused && typeof value === 'number') return 1;
        if (typeof ours === 'string') return ours;
        const isOpen = (placeholderIn(String(value)) ?? SPECIFIER.exec(String(value))) !== null;
        if (flag === 'name')
          return self && (self !== owner || isOpen) ? this.nameOf(self) : this.standInFor(String(value));
        if (flag === 'initial-cluster-token') return `token${numberIn(this.tokens, String(value))}`;
        if (takesUrls(flag))
          return formatUrls(parseUrls(String(value)).map((url) => this.url(url, flag, { source, owner, self })));
        if (SECRET.test(setting.name) && flag !== 'auth-token-ttl') return REDACTED;
        const isWord = HAS_WORDS.test(flag) && /^[a-z][\w,-]*(\.\d)?$/i.test(String(value));
        return isWord || PLAIN.test(String(value)) ? value : REDACTED;
      };
      const value = one(setting.value);
      if (!isDeepStrictEqual(value, setting.value))
        note({ why: 'changed: a name, address or path of the twin', kind: 'stand-in' });
      return [{ ...setting, value }];
    });
  }

  /** etcd does not trim the names of a list. */
  private standInFor(name: string): string {
    return name.replace(/\S(.*\S)?/s, (own) => `member${numberIn(this.names, own)}`);
  }

  private url(
    url: EtcdUrl,
    flag: string,
    { source, owner, self }: { source: EtcdSource; owner: UsersMember | undefined; self: UsersMember | undefined },
  ): EtcdUrl {
    const name = url.name === undefined ? undefined : this.standInFor(url.name);
    if (url.scheme?.startsWith('unix'))
      return { name, scheme: url.scheme, host: 'socket', port: url.port ?? 0, path: '' };
    const written = parseHost(url.host) ?? '';
    const [isListen, isList] = [flag.startsWith('listen-'), flag === 'initial-cluster'];
    const isOwn = !isList && (isLocal(written) || owner?.hosts.some((one) => isSameHost(one, written)));
    const member = isOwn ? owner : this.otherAt({ ...url, host: written }, isList);
    // A member that lists only itself does so on each host.
    const isMoved = member === owner && (!isList || written === LOOPBACK);
    const there = isMoved ? self : member;
    const standIn = there ? `dcs${this.members.indexOf(there) + 1}` : undefined;
    const port = this.port(url.port, flag, member?.source ?? source, member?.source === undefined && isList);
    const rest = {
      name,
      scheme: url.scheme,
      port,
      path: url.path.replace(/.{2,}/s, `/${REDACTED}`).replace(/^[^/]$/, '/'),
    };
    if (isWildcard(written)) return { ...rest, host: '0.0.0.0' };
    if (written === LOOPBACK && !(this.isOnLoopback && standIn)) return { ...rest, host: LOOPBACK };
    if (isListen && isIP(written) === 0) return { ...rest, host: HOST_NAME };
    // The twin has one address for a host, and no IPv6.
    return { ...rest, host: addressStandIn(standIn ?? this.context.standIns.nameOf('nobody', written)) };
  }

  /** A list may have a member by its name in the DNS where its own file has an IP address, or the reverse. */
  private otherAt(url: EtcdUrl, isList: boolean): UsersMember | undefined {
    const named = this.members.find(({ name }) => isList && name === url.name?.trim());
    const isComparable = isIP(url.host) !== 0 && named?.hosts.some((one) => isIP(one) !== 0);
    return memberAt(this.members, url) ?? (isComparable ? undefined : named);
  }

  /** The port that a member serves its clients or peers at becomes etcd's usual one. */
  private port(port: number | undefined, flag: string, source: EtcdSource, isUnknown: boolean): number | undefined {
    if (port === undefined || isUnknown) return port && USUAL_PORTS.etcdPeer;
    const sides = [
      [USUAL_PORTS.etcd, clientListenFlag(source), 'advertise-client-urls'],
      [USUAL_PORTS.etcdPeer, 'listen-peer-urls', 'initial-advertise-peer-urls'],
    ] as const;
    const isForPeers = /peer|cluster/.test(flag);
    for (const [usual, listen, advertise] of isForPeers ? sides.toReversed() : sides) {
      const [listened, advertised] = [urlsOf(source, listen), urlsOf(source, advertise)];
      const main = listened.find((one) => advertised.some((other) => other.port === one.port)) ?? listened[0];
      if (port === (main?.port ?? usual)) return usual;
      if (!flag.startsWith('listen-') && port === advertised[0]?.port && this.isForwarded(listen, advertise))
        return usual;
    }
    const isListened = [...sides.map(([, listen]) => listen), flag].some(
      (one) => one.startsWith('listen-') && urlsOf(source, one).some((url) => url.port === port),
    );
    if (!isListened) return CLOSED_PORT;
    return port >= OBSERVER_PORT_NUMBER && port <= USUAL_PORTS.etcdPeer ? port + 20_000 : port;
  }

  /** Whether all members listen on all addresses, and advertise a port that is none of theirs, as in containers. */
  private isForwarded(listen: string, advertise: string): boolean {
    return this.members.every(({ source }) => {
      if (!source) return true;
      const all = ['listen-client-urls', 'listen-peer-urls'].flatMap((flag) => urlsOf(source, flag));
      const [advertised] = urlsOf(source, advertise);
      return (
        urlsOf(source, listen).some(({ host }) => isWildcard(host)) &&
        !all.some(({ port }) => port === advertised?.port)
      );
    });
  }
}

/** Says why the twin's etcd cannot take a setting that another release takes. */
function explainLack(setting: Written, flag: string): Reason | undefined {
  const isTaken = hasFlag(flag, TWIN_RELEASE) && !describeBadValue(setting) && setting.value !== 'capnslog';
  if (isTaken || flag.startsWith('discovery')) return undefined;
  const why = `left out: a twin takes the settings of etcd ${TWIN_RELEASE}, which lacks it`;
  if (MONITORING.test(flag) || flag.endsWith('check-time')) return { why, kind: 'monitoring', routine: false };
  if (/compaction|defrag|learners|mlock|catchup|freelist/.test(flag)) return { why, kind: 'sizing', routine: false };
  if (/ca-file$|verification$/.test(flag)) return { why, kind: 'stand-in', routine: false };
  return { why, kind: 'left-out', affects: 'dcs', name: flag };
}

function numberIn(seen: string[], value: string): number {
  return seen.indexOf(value) + 1 || seen.push(value);
}
