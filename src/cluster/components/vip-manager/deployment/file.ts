import { isIP } from 'node:net';
import { listOf, usedDcsSection, valueAt } from '../../patroni/node-config.js';
import { scalarText, sectionOf, type Mapping } from '../../patroni/values.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import {
  formatEntry,
  readVipManager,
  settingOf,
  TWIN_LEADER_KEY,
  TWIN_SCOPE,
  type Entry,
  type SettingName,
} from '../config-file.js';
import { asksAgent } from '../releases.js';
import { CLOSED_PORT } from '../../../topology/layout.js';
import { membersOf } from '../../../topology/programs/etcd/member.js';
import type { Program } from '../../../topology/programs/program.js';
import { addressStandIn } from '../../../topology/programs/stand-ins.js';
import { decidedText, isLocal, parseEndpoints } from '../../../deployment/addresses.js';
import { placeholderIn } from '../../../deployment/placeholders.js';
import { note, usesTls, withFile, type VipContext } from '../../vip/deployment/context.js';
import { asSeenBy, type Placed } from '../../../deployment/hosts.js';
import { isAddress, SECRET_NAME } from '../../keepalived/deployment/file.js';
import type { VipManagerSource } from '../../vip/deployment/sources.js';

/** vip-manager's settings as a YAML file in stand-ins, also where the user has variables or flags. */

/** Patroni's other keys below its scope (dcs/__init__.py). */
const KEY_PART = /^(leader|members|optime|status|config|initialize|sync|failover|history|failsafe|master|primary)$/i;
const PLAIN_VALUE = /^(|-?\d{1,6}(\.\d+)?(ms|s)?|true|false|basic|etcd\d?|consul|patroni|zookeeper)$/i;
const DEFAULTS: Partial<Record<SettingName, string>> = {
  'dcs-type': 'etcd',
  interval: '1000',
  'retry-after': '250',
  'retry-num': '3',
};

/** Patroni's section for the DCS, by its name. */
export function dcsSectionOf({ hosts }: VipContext): [name: string | undefined, values: Mapping] {
  const values = hosts.machineOf('patroni1').file?.values ?? {};
  const name = usedDcsSection(values);
  return [name, sectionOf(values[name ?? ''])];
}

export function translateVipManager(
  placed: Placed<VipManagerSource>,
  version: string | undefined,
  context: VipContext,
): Program {
  const { entries } = placed.source;
  const translation = new Translation(placed, context);
  const lines = [...entries, ...translation.defaults()].map((entry) => {
    const name = /^[a-z][a-z_-]{0,39}$/.test(entry.name)
      ? entry.name
      : `unknown${context.hosts.numberOf('word', entry.name)}`;
    return { ...entry, text: formatEntry({ name, value: entry.value === '' ? '' : translation.valueOf(entry) }) };
  });
  translation.noteAssumptions();
  return { ...withFile({ program: 'vip-manager', host: placed.host }, lines, context), ...(version && { version }) };
}

class Translation {
  private readonly config: ReturnType<typeof readVipManager>;
  private readonly asksPatroni: boolean;

  constructor(
    private readonly placed: Placed<VipManagerSource>,
    private readonly context: VipContext,
  ) {
    this.config = readVipManager(placed.source.entries);
    this.asksPatroni = this.config.dcsType.value === 'patroni';
  }

  /** The loopback of the user's host is several containers in a twin, so the default endpoint gets a line. */
  defaults(): Entry[] {
    const { dcsType, endpoints } = this.config;
    const port = this.asksPatroni ? `${USUAL_PORTS.rest}/` : dcsType.value.startsWith('etcd') && USUAL_PORTS.etcd;
    return endpoints.length === 0 && port
      ? [{ ...dcsType, name: 'dcs-endpoints', value: `http://127.0.0.1:${port}` }]
      : [];
  }

  noteAssumptions(): void {
    const { value, ip, dcsType } = this.config;
    const { context, placed } = this;
    if (!value)
      context.findings.assume('trigger-value', "each host has the name of its member, which is vip-manager's default");
    const [, dcs] = dcsSectionOf(context);
    const own = (name: string): string | undefined =>
      placed.source.entries.find((one) => settingOf(one.name) === name)?.value;
    const [user, password] = [decidedText(dcs['username']), decidedText(dcs['password'])];
    const isOther =
      own('etcd-user') === user && password && (decidedText(own('etcd-password')) ?? password) !== password;
    if (dcsType.value.startsWith('etcd') && user && (isOther || !(own('etcd-user') ?? own('etcd-cert-file'))))
      note(context, ip ?? dcsType, {
        was: 'etcd-user and etcd-password',
        why: `changed: the twin's login works, but this file ${isOther ? 'has another password than Patroni' : 'has none, although Patroni logs in'}`,
        replaces: 'way',
      });
  }

  valueOf(entry: Entry): string {
    const { name, value } = entry;
    const { hosts } = this.context;
    const setting = name === 'hosting-type' ? 'manager-type' : settingOf(name);
    switch (setting) {
      case 'ip':
        if (isAddress(value)) return addressStandIn(hosts.addVip(value));
        // vip-manager refuses an address with a prefix.
        return /\/\d+$/.test(value) && isIP(value.split('/')[0] ?? '')
          ? `${addressStandIn(hosts.addVip(value.split('/')[0] ?? ''))}/24`
          : 'word';
      case 'interface':
        return value === 'lo' ? value : 'eth0';
      case 'netmask':
        return placeholderIn(value) || (Number(value) > 32 && isIP(this.config.ip?.value ?? '') === 6)
          ? '32'
          : this.plain(value);
      case 'trigger-key':
        return this.asksPatroni ? value.replace(/^(?!\/?[a-z-]{1,30}\/?(\?lag=\w+)?$).*/s, '/other') : this.key(value);
      case 'trigger-value':
        return this.asksPatroni && /^\d{3}$/.test(value) ? value : this.member(value);
      case 'dcs-endpoints':
        return value
          .split(',')
          .map((one, index) => this.endpoint(one.trim(), index))
          .join(',');
      case 'manager-type':
        if (value !== 'basic')
          note(this.context, entry, {
            was: name,
            why: "changed: the twin's vip-manager adds the address itself, and asks no provider",
            replaces: 'way',
          });
        return 'basic';
      case 'etcd-user':
        return 'user';
      default:
        if (setting?.endsWith('-file')) return setting.slice('etcd-'.length);
        if (SECRET_NAME.test(name)) return `secret${hosts.numberOf('secret', value)}`;
        if (!setting || !placeholderIn(value)) return this.plain(value);
        note(this.context, entry, { was: name, why: 'assumed: its default; give the variable with --env-file' });
        return DEFAULTS[setting] ?? 'false';
    }
  }

  private plain(value: string): string {
    return PLAIN_VALUE.test(value) ? value : `word${this.context.hosts.numberOf('word', value)}`;
  }

  /** Patroni's namespace and scope become the twin's. Each slash too many or too few stays. */
  private key(written: string): string {
    const { hosts, findings } = this.context;
    const values = hosts.machineOf('patroni1').file?.values ?? {};
    const parts = (text: string): string[] => text.split('/').filter(Boolean);
    const prefix = [values['namespace'] ?? 'service', values['scope'], valueAt(values, ['citus', 'group'])]
      .map(scalarText)
      .join('/');
    if (placeholderIn(written + prefix) || !values['scope']) {
      findings.assume('trigger-key', "it has Patroni's namespace and scope, which the files do not tell");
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
    if (named) return asSeenBy(placed, named);
    const isOpen = placeholderIn(written) !== undefined;
    if (!isOpen && hosts.network.machines.some(({ node, name }) => node === placed.owner && name !== undefined))
      return hosts.addStranger(written);
    if (isOpen && this.asksPatroni) return '200';
    this.context.findings.assume('trigger-value', "the name of its host's member, which the files do not tell");
    return placed.host;
  }

  private endpoint(written: string, index: number): string {
    const [, own = '', slash = ''] = /^(https?:\/\/)?.*?(\/?)$/s.exec(written) ?? [];
    // The twin's Consul has no TLS.
    const hasTls =
      !asksAgent(this.config.dcsType.value) &&
      usesTls(this.context, this.asksPatroni ? 'rest' : 'etcd', own === 'https://');
    const scheme = own && (hasTls ? 'https://' : 'http://');
    const [endpoint] = parseEndpoints(written);
    const [host, port] = this.asksPatroni ? this.restAt(endpoint) : this.dcsAt(endpoint, index);
    return `${scheme}${host === undefined ? '127.0.0.1' : addressStandIn(host)}:${port}${slash}`;
  }

  private restAt(endpoint: ReturnType<typeof parseEndpoints>[number] | undefined): [string, number] {
    const { hosts } = this.context;
    const { placed } = this;
    if (!endpoint) return [placed.host, USUAL_PORTS.rest];
    const isKnown = hosts.isNearNodes(endpoint.host) || (hosts.vipAt(endpoint.host) ?? hosts.at(endpoint.host));
    if (!isKnown && !isLocal(endpoint.host))
      this.context.findings.assume('dcs-endpoints', "another address of vip-manager's own node");
    const host = isKnown ? asSeenBy(placed, hosts.standInFor(endpoint.host)) : placed.host;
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
    const { hosts, findings } = this.context;
    if (asksAgent(this.config.dcsType.value)) return [undefined, USUAL_PORTS.consul];
    const [, dcs] = dcsSectionOf(this.context);
    const listed = ['hosts', 'host', 'url']
      .flatMap((key) => listOf(dcs[key]))
      .flatMap((one) => parseEndpoints(one, USUAL_PORTS.etcd));
    const isOpen = !endpoint || listed.length === 0 || listed.some(({ port }) => port === endpoint.port);
    const port = isOpen ? USUAL_PORTS.etcd : CLOSED_PORT;
    const { members } = hosts;
    const node = endpoint && (isLocal(endpoint.host) ? this.placed.host : hosts.at(endpoint.host));
    const [member] = endpoint ? hosts.membersAt(node ?? endpoint.host) : [];
    const own = membersOf(this.context.dcsPrograms).find((one) => one.host === member && one.isWhole);
    const isRefused = endpoint && isLocal(endpoint.host) && own?.listenersAt('client', port, true).length === 0;
    if (member) return [member, isRefused ? CLOSED_PORT : port];
    const knowsAll = members.length > 1 && members.every((one) => isIP(hosts.network.standIns.names[one] ?? '') !== 0);
    if (knowsAll && node) return [node, CLOSED_PORT];
    if (knowsAll && endpoint && hosts.isNearNodes(endpoint.host)) return [hosts.standInFor(endpoint.host), port];
    findings.assume('dcs-endpoints', 'other addresses of the members of the DCS, in their order');
    return [`dcs${(index % (members.length > 1 ? members.length : 3)) + 1}`, port];
  }
}
