import { isIP } from 'node:net';
import { listOf, usedDcsSection, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import {
  readVipManager,
  settingOf,
  TWIN_LEADER_KEY,
  TWIN_SCOPE,
  type Entry,
  type SettingName,
} from '../../../cluster/components/vip-manager/config-file.js';
import { asksAgent } from '../../../cluster/components/vip-manager/releases.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { decidedText, isLocal, parseEndpoints } from '../../../cluster/source/addresses.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import {
  isAddress,
  maskRestPath,
  note,
  swapOwner,
  UNKNOWN_VALUE,
  usesTls,
  type Placed,
  type VipContext,
} from '../vip/context.js';
import type { ParsedVipManager } from './parse.js';

/** Patroni's other keys below its scope (dcs/__init__.py). */
const KEY_PART = /^(leader|members|optime|status|config|initialize|sync|failover|history|failsafe|master|primary)$/i;
const DEFAULTS: Partial<Record<SettingName, string>> = {
  'dcs-type': 'etcd',
  interval: '1000',
  'retry-after': '250',
  'retry-num': '3',
  verbose: 'false',
};

/** Patroni's section for the DCS, by its name. */
export function findDcsSection({ hosts }: VipContext): [name: string | undefined, values: Mapping] {
  const values = hosts.machineOf('patroni1').file?.values ?? {};
  const name = usedDcsSection(values);
  return [name, sectionOf(values[name ?? ''])];
}

/** Returns the settings with stand-ins for addresses, members and the scope. Each mistake stays. */
export function resolveEntries(placed: Placed<ParsedVipManager>, context: VipContext): Entry[] {
  const resolver = new Resolver(placed, context);
  resolver.noteAssumptions();
  return [...placed.entries, ...resolver.listDefaults()].map((entry) => ({
    ...entry,
    value: entry.value && resolver.resolve(entry),
  }));
}

class Resolver {
  private readonly config: ReturnType<typeof readVipManager>;
  private readonly asksPatroni: boolean;

  constructor(
    private readonly placed: Placed<ParsedVipManager>,
    private readonly context: VipContext,
  ) {
    this.config = readVipManager(placed.entries);
    this.asksPatroni = this.config.dcsType.value === 'patroni';
  }

  /** The loopback of the user's host is several containers in a twin, so the default endpoint gets a line. */
  listDefaults(): Entry[] {
    const { dcsType, endpoints } = this.config;
    const port = this.asksPatroni ? `${USUAL_PORTS.rest}/` : dcsType.value.startsWith('etcd') && USUAL_PORTS.etcd;
    return endpoints.length === 0 && port
      ? [{ ...dcsType, name: 'dcs-endpoints', value: `http://127.0.0.1:${port}` }]
      : [];
  }

  noteAssumptions(): void {
    const { value, ip, dcsType } = this.config;
    const { context, placed } = this;
    if (!value) this.assume('trigger-value', "each host has the name of its member, which is vip-manager's default");
    const [, dcs] = findDcsSection(context);
    const own = (name: string): string | undefined => placed.entries.find((one) => settingOf(one.name) === name)?.value;
    const [user, password] = [decidedText(dcs['username']), decidedText(dcs['password'])];
    const isOther =
      own('etcd-user') === user && password && (decidedText(own('etcd-password')) ?? password) !== password;
    if (dcsType.value.startsWith('etcd') && user && (isOther || !(own('etcd-user') ?? own('etcd-cert-file'))))
      note(context.findings, ip ?? dcsType, {
        was: 'etcd-user and etcd-password',
        why: `changed: the twin's login works, but this file ${isOther ? 'has another password than Patroni' : 'has none, although Patroni logs in'}`,
        kind: 'changed',
        name: 'etcd-password',
      });
  }

  resolve(entry: Entry): string {
    const { name, value } = entry;
    const { hosts } = this.context;
    const setting = settingOf(name);
    switch (setting) {
      case 'ip':
        if (isAddress(value)) return addressStandIn(hosts.addVip(value));
        // vip-manager refuses an address with a prefix.
        return /\/\d+$/.test(value) && isIP(value.split('/')[0] ?? '')
          ? `${addressStandIn(hosts.addVip(value.split('/')[0] ?? ''))}/24`
          : 'word';
      case 'netmask':
        return placeholderIn(value) || (Number(value) > 32 && isIP(this.config.ip?.value ?? '') === 6) ? '32' : value;
      case 'trigger-key':
        return this.asksPatroni ? this.path(value) : this.key(value);
      case 'trigger-value':
        return this.asksPatroni && /^\d{3}$/.test(value) ? value : this.member(value);
      case 'dcs-endpoints':
        return value
          .split(',')
          .map((one, index) => this.endpoint(one.trim(), index))
          .join(',');
      default:
        if (!setting || !DEFAULTS[setting] || !placeholderIn(value)) return value;
        if (setting !== 'verbose') note(this.context.findings, entry, { was: name, ...UNKNOWN_VALUE });
        return setting === 'dcs-type' && findDcsSection(this.context)[0] === 'consul' ? 'consul' : DEFAULTS[setting];
    }
  }

  private assume(name: SettingName, what: string): void {
    this.context.findings.assume(name, what, { kind: 'assumed', affects: 'way', name, option: '--ssh HOST' });
  }

  private path(written: string): string {
    if (!placeholderIn(written)) return maskRestPath(written);
    this.assume('trigger-key', '/leader, since it has a placeholder');
    return '/leader';
  }

  /** Patroni's namespace and scope become the twin's. Each slash too many or too few stays. */
  private key(written: string): string {
    const { hosts } = this.context;
    const values = hosts.machineOf('patroni1').file?.values ?? {};
    const parts = (text: string): string[] => text.split('/').filter(Boolean);
    const prefix = [values['namespace'] ?? 'service', values['scope'], valueAt(values, ['citus', 'group'])]
      .map(scalarText)
      .join('/');
    if (placeholderIn(written + prefix) || !values['scope']) {
      this.assume('trigger-key', "it has Patroni's namespace and scope, which the files do not show");
      return written.startsWith('/') || placeholderIn(parts(written)[0] ?? '')
        ? TWIN_LEADER_KEY
        : TWIN_LEADER_KEY.slice(1);
    }
    const isOwn = parts(prefix).every((part, index) => parts(written)[index] === part);
    const rest = isOwn ? parts(written).slice(parts(prefix).length) : parts(written).slice(-1);
    const scope = isOwn ? TWIN_SCOPE : `other${hosts.numberOf('key', parts(written).slice(0, -1).join('/'))}`;
    const [, start = '', middle = '', end = ''] = /^(\/*)(.*?)(\/*)$/s.exec(written) ?? [];
    const tail = rest.map((part) => (KEY_PART.test(part) ? part : 'other'));
    return start + [middle.includes('//') ? 'service/' : 'service', scope, ...tail].join('/') + end;
  }

  private member(written: string): string {
    const { hosts } = this.context;
    const { placed } = this;
    const named = hosts.network.machines.find(({ name }) => name === written)?.node;
    if (named) return swapOwner(placed, named);
    // systemd puts the host's name in place of %H and %l.
    const isOpen = placeholderIn(written) !== undefined || /%[Hl]/.test(written);
    if (!isOpen && hosts.network.machines.some(({ node, name }) => node === placed.owner && name !== undefined))
      return hosts.addStranger(written);
    if (isOpen && this.asksPatroni) return '200';
    this.assume('trigger-value', "the name of its host's member, which the files do not show");
    return placed.host.value;
  }

  private endpoint(written: string, index: number): string {
    const [, own = '', slash = ''] = /^(https?:\/\/)?.*?(\/?)$/s.exec(written) ?? [];
    // The twin's Consul has no TLS.
    const hasTls =
      !asksAgent(this.config.dcsType.value) &&
      usesTls(this.context, this.asksPatroni ? 'rest' : 'etcd', own === 'https://');
    if (placeholderIn(written)) this.assume('dcs-endpoints', 'right, since it has a placeholder');
    const isSchemeUnknown = this.asksPatroni && own === '' && placeholderIn(written) !== undefined;
    const scheme = isSchemeUnknown
      ? `http${this.context.tls.includes('rest') ? 's' : ''}://`
      : own && (hasTls ? 'https://' : 'http://');
    const [endpoint] = parseEndpoints(written);
    const [host, port] = this.asksPatroni ? this.restAt(endpoint) : this.dcsAt(endpoint, index);
    return `${scheme}${host === undefined ? '127.0.0.1' : addressStandIn(host)}:${port}${slash}`;
  }

  private restAt(endpoint: ReturnType<typeof parseEndpoints>[number] | undefined): [string, number] {
    const { hosts } = this.context;
    const { placed } = this;
    if (!endpoint) return [placed.host.value, USUAL_PORTS.rest];
    const isKnown = hosts.isNearNodes(endpoint.host) || (hosts.vipAt(endpoint.host) ?? hosts.at(endpoint.host));
    if (!isKnown && !isLocal(endpoint.host)) this.assume('dcs-endpoints', "another address of vip-manager's own node");
    const host = isKnown ? swapOwner(placed, hosts.standInFor(endpoint.host)) : placed.host.value;
    if (!hosts.nodes.includes(host)) return [host, USUAL_PORTS.rest];
    const service = hosts.network.serviceAt(hosts.machineOf(host), endpoint.port ?? 80, 'rest') ?? 'rest';
    const isOpen = service === 'rest' && !hosts.refusesLoopback(host, service, endpoint.host);
    return [host, isOpen ? USUAL_PORTS.rest : CLOSED_PORT];
  }

  /** Without a host, it is the agent of Consul beside Patroni. */
  private dcsAt(
    endpoint: ReturnType<typeof parseEndpoints>[number] | undefined,
    index: number,
  ): [string | undefined, number] {
    const { hosts } = this.context;
    if (asksAgent(this.config.dcsType.value)) return [undefined, USUAL_PORTS.consul];
    const [, dcs] = findDcsSection(this.context);
    const listed = ['hosts', 'host', 'url']
      .flatMap((key) => listOf(dcs[key]))
      .flatMap((one) => parseEndpoints(one, USUAL_PORTS.etcd));
    const isOpen = !endpoint || listed.length === 0 || listed.some(({ port }) => port === endpoint.port);
    const port = isOpen ? USUAL_PORTS.etcd : CLOSED_PORT;
    const { members } = hosts;
    const node = endpoint && (isLocal(endpoint.host) ? this.placed.host.value : hosts.at(endpoint.host));
    const [member] = endpoint ? hosts.membersAt(node ?? endpoint.host) : [];
    const own = this.context.etcdMembers.find((one) => one.host === member && one.isWhole);
    const isRefused = endpoint && isLocal(endpoint.host) && own?.listenersAt('client', port, true).length === 0;
    if (member) return [member, isRefused ? CLOSED_PORT : port];
    const knowsAll = members.length > 1 && members.every((one) => isIP(hosts.network.standIns.names[one] ?? '') !== 0);
    if (knowsAll && node) return [node, CLOSED_PORT];
    if (knowsAll && endpoint && hosts.isNearNodes(endpoint.host)) return [hosts.standInFor(endpoint.host), port];
    if (!listed.some(({ host }) => host === endpoint?.host))
      this.assume('dcs-endpoints', 'other addresses of the members of the DCS, in their order');
    return [`dcs${(index % (members.length > 1 ? members.length : 3)) + 1}`, port];
  }
}
