import { isSince } from '../../../components/patroni/versions.js';
import { USUAL_PORTS } from '../../../components/usual-ports.js';
import type { Program } from '../program.js';
import { addressStandIn, hostOfStandIn, placeKey } from '../stand-ins.js';
import {
  clientListenFlag,
  ETCD,
  flagOf,
  formatUrls,
  isWhole,
  parseEtcdFile,
  parseUrls,
  settingOf,
  textOf,
  type EtcdSetting,
  type EtcdUrl,
} from './file.js';
import { hasFlag } from './flags.js';
import { describeBadValue } from './value-types.js';

/** A line of the user's, or a key of the legend. */
export type Place = { of: 'line'; path: string; line: number } | { of: 'layout'; path: string };

/** What is wrong, as a clause about a member, and the line to blame. */
export interface Fault {
  why: string;
  setting: Place;
  /** The release is not known, and another one has no such fault. */
  restsOnRelease?: boolean;
  /** The client's own settings for TLS do not fit the member. */
  isOfTls?: boolean;
}

export const WILDCARD = /^(0\.0\.0\.0|\[::\])$/;
export const LOCAL = /^(localhost|127\.0\.0\.1|\[::1\])$/;
/** The stand-in for a host's name where etcd wants an IP address. */
export const HOST_NAME = 'name.invalid';

/** The members of a twin that have a file, in the order of their hosts. */
export function membersOf(programs: readonly Program[] = []): EtcdMember[] {
  return programs
    .filter(({ program, file }) => program === ETCD && file !== undefined)
    .toSorted((a, b) => a.host.localeCompare(b.host))
    .map(({ host, file = '' }) => new EtcdMember(host, parseEtcdFile(`the file of etcd on ${host}`, file)));
}

/** Returns the members at the addresses that any member advertises to clients. Patroni asks only those. */
export function listAdvertisedMembers(members: readonly EtcdMember[]): string[] {
  return [...new Set(members.flatMap((member) => member.advertisedHosts))];
}

/** What a member of etcd makes of its file (embed/config.go). */
export class EtcdMember {
  readonly isWhole: boolean;
  /** Why it ends at its first start. The twin finds what this does not know. */
  readonly refusal: Fault | undefined;
  private readonly texts = new Map<string, string | undefined>();

  constructor(
    readonly host: string,
    readonly settings: EtcdSetting[],
    readonly release?: string,
  ) {
    this.isWhole = isWhole(this.settings);
    this.refusal = this.findRefusal();
  }

  text(flag: string): string | undefined {
    if (!this.texts.has(flag)) this.texts.set(flag, textOf(this.settings, flag));
    return this.texts.get(flag);
  }

  isOn(flag: string): boolean | undefined {
    const text = this.text(flag);
    return text === undefined ? undefined : /^(1|t|true)$/i.test(text);
  }

  /** The line of the first of these flags that is set, or else the first line. */
  placeOf(...flags: string[]): Place {
    const own = flags.map((flag) => settingOf(this.settings, flag)).find(Boolean);
    // A variable that etcd ignores, such as a Dockerfile's ETCD_VERSION, does not show where its settings are.
    const isRead = (one: EtcdSetting): boolean => ![undefined, 'version'].includes(flagOf(one));
    return this.locate(own ?? this.settings.find(isRead) ?? this.settings[0]);
  }

  locate({ path, line = 1 }: Partial<EtcdSetting> = {}): Place {
    return path === undefined
      ? { of: 'layout', path: placeKey({ program: ETCD, host: this.host }, line) }
      : { of: 'line', path, line };
  }

  get name(): string {
    return this.text('name') ?? 'default';
  }

  listens(side: 'client' | 'peer'): EtcdUrl[] {
    const flag = side === 'peer' ? 'listen-peer-urls' : clientListenFlag(this.settings);
    return parseUrls(
      this.text(flag) ?? `http://localhost:${side === 'peer' ? USUAL_PORTS.etcdPeer : USUAL_PORTS.etcd}`,
    );
  }

  /** Without the setting, a member that listens on all addresses advertises that of its default route. */
  advertises(side: 'client' | 'peer'): EtcdUrl[] {
    const written = this.text(side === 'peer' ? 'initial-advertise-peer-urls' : 'advertise-client-urls');
    const [first] = this.listens(side);
    const usual = side === 'peer' ? USUAL_PORTS.etcdPeer : USUAL_PORTS.etcd;
    const unset = first?.host === '0.0.0.0' ? `${addressStandIn(this.host)}:${first.port}` : `localhost:${usual}`;
    return parseUrls(written ?? `http://${unset}`);
  }

  /** The members to which its advertised URLs lead a client. Any address that is no member's counts as its own. */
  get advertisedHosts(): string[] {
    if (!this.isWhole) return [this.host];
    return this.advertises('client').map(({ host }) => /^dcs\d$/.exec(hostOfStandIn(host) ?? '')?.[0] ?? this.host);
  }

  /** The members with which it first starts. Without the setting it is alone. */
  get peers(): EtcdUrl[] {
    const written = this.text('initial-cluster');
    return written === undefined
      ? this.advertises('peer').map((url) => ({ ...url, name: this.name }))
      : parseUrls(written);
  }

  /** Its listeners at a port of its host's address, or of its loopback. */
  listenersAt(side: 'client' | 'peer', port: number | undefined, viaLoopback: boolean): EtcdUrl[] {
    const isThere = (host: string): boolean => (viaLoopback ? LOCAL.test(host) : host === addressStandIn(this.host));
    return this.listens(side).filter((one) => one.port === port && (WILDCARD.test(one.host) || isThere(one.host)));
  }

  /** An authority alone makes it demand one too (transport/listener.go). */
  get demandsCertificate(): boolean {
    return this.isOn('client-cert-auth') === true || this.text('trusted-ca-file') !== undefined;
  }

  /** Why it does not serve that API over HTTP. */
  whyNotServing(api: 2 | 3): Fault | undefined {
    const { release = '3.5' } = this;
    const flag = api === 2 ? 'enable-v2' : 'enable-grpc-gateway';
    const setting = this.placeOf(flag);
    if (api === 2 && isSince(release, '3.6')) return { why: 'has no v2 API, which was removed in etcd 3.6', setting };
    const isOn = this.isOn(flag) ?? (!this.isWhole || defaultOf(flag, this.settings, release));
    if (isOn) return undefined;
    const what = api === 2 ? 'the v2 API' : 'the JSON gateway of the v3 API';
    const unset = api === 2 ? 'since etcd 3.4' : 'in the YAML file of etcd 3.4';
    if (this.text(flag) !== undefined) return { why: `has ${what} off`, setting };
    return { why: `has ${what} off, as is the default ${unset}`, setting, restsOnRelease: this.release === undefined };
  }

  private findRefusal(): Fault | undefined {
    for (const setting of this.settings) {
      const why = this.whyRefusing(setting);
      if (why !== undefined)
        return { why, setting: this.locate(setting), restsOnRelease: !this.release && this.isShadowed(setting) };
    }
    return this.isWhole ? this.refusalOfAddresses() : undefined;
  }

  private isShadowed(setting: EtcdSetting): boolean {
    return setting.way === 'variable' && settingOf(this.settings, flagOf(setting) ?? '')?.way === 'flag';
  }

  private whyRefusing(setting: EtcdSetting): string | undefined {
    const { way, name, value } = setting;
    const flag = flagOf(setting);
    if (way === 'argument')
      return 'has an argument on its command line that is not a flag; a boolean flag takes its value after `=`';
    if (way === 'flag' && !hasFlag(name, this.release)) return `does not know the flag --${name}`;
    if (this.isShadowed(setting)) return `has ${flag} both as a flag and as a variable`;
    const bad = describeBadValue(setting, this.release);
    if (bad !== undefined || flag === undefined || settingOf(this.settings, flag) !== setting) return bad;
    const text = this.text(flag) ?? '';
    if (!/-urls$|^initial-cluster$/.test(flag)) return undefined;
    const urls = parseUrls(text).filter(({ scheme }) => !scheme?.startsWith('unix'));
    if (
      typeof value !== 'string' ||
      urls.some(({ scheme = '', port, path }) => !/^https?$/.test(scheme) || !port || path)
    )
      return `takes only a string of URLs, each with its scheme and port and without a path, for ${flag}`;
    if (!flag.startsWith('listen-')) return undefined;
    if (urls.some(({ host }) => host === HOST_NAME)) return `takes no host name in ${flag}, only an IP address`;
    const isOwn = (host: string): boolean =>
      WILDCARD.test(host) || LOCAL.test(host) || host === addressStandIn(this.host);
    return urls.every(({ host }) => isOwn(host)) ? undefined : `has an address in ${flag} that is not its host's`;
  }

  private refusalOfAddresses(): Fault | undefined {
    const fault = (why: string, ...flags: string[]): Fault => ({ why, setting: this.placeOf(...flags) });
    for (const [side, prefix] of [
      ['client', ''],
      ['peer', 'peer-'],
    ] as const) {
      const hasCertificate = this.text(`${prefix}cert-file`) ?? this.isOn(`${prefix}auto-tls`);
      if (!hasCertificate && this.listens(side).some(({ scheme }) => scheme === 'https'))
        return fault(`has no certificate for the https in listen-${side}-urls`, `listen-${side}-urls`);
    }
    if (this.settings[0]?.way !== 'yaml' && this.text('listen-client-urls') && !this.text('advertise-client-urls'))
      return fault('needs advertise-client-urls beside listen-client-urls', 'listen-client-urls');
    const advertised = this.advertises('peer').map(({ host }) => hostOfStandIn(host));
    if (advertised.every((host) => host?.startsWith('dcs') && host !== this.host))
      return fault("has another member's address in initial-advertise-peer-urls", 'initial-advertise-peer-urls');
    const own = this.peers.filter(({ name }) => name === this.name);
    if (own.length === 0) return fault('does not find its name in initial-cluster', 'name', 'initial-cluster');
    const keyOf = (urls: EtcdUrl[]): string =>
      urls
        .map((url) => formatUrls([{ ...url, name: undefined, host: url.host.replace(LOCAL, '') }]))
        .toSorted()
        .join();
    if (keyOf(own) === keyOf(this.advertises('peer'))) return undefined;
    const why = 'has another address for itself in initial-cluster than in initial-advertise-peer-urls';
    return fault(why, 'initial-advertise-peer-urls', 'initial-cluster');
  }
}

/** The switches whose default depends on the release. */
export const VARYING = ['enable-v2', 'enable-grpc-gateway', 'pre-vote'] as const;

export function defaultOf(flag: (typeof VARYING)[number], settings: readonly EtcdSetting[], release: string): boolean {
  if (flag === 'enable-v2') return !isSince(release, '3.4');
  if (flag === 'pre-vote') return isSince(release, '3.5');
  return settings[0]?.way !== 'yaml' || isSince(release, '3.5') || !isSince(release, '3.4');
}

/** The timers of the member with the longest elections, which the bounds go by; none without a file. */
export function timersOf(files: readonly (readonly EtcdSetting[])[]): {
  etcdHeartbeatMs?: number;
  etcdElectionMs?: number;
} {
  const all = files.map((settings) => {
    const msOf = (flag: string): number | undefined =>
      Number(/^\d+$/.exec(textOf(settings, flag) ?? '')?.[0]) || undefined;
    const etcdElectionMs = msOf('election-timeout') ?? Math.max(1000, 5 * (msOf('heartbeat-interval') ?? 0));
    return { etcdHeartbeatMs: msOf('heartbeat-interval') ?? 100, etcdElectionMs };
  });
  return all.toSorted((a, b) => b.etcdElectionMs - a.etcdElectionMs)[0] ?? {};
}
