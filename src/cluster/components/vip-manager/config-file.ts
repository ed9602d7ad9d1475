import { isIP } from 'node:net';
import type { FileLine } from '../../../core/user-text.js';
import { tryPyYaml } from '../patroni/pyyaml.js';
import { scalarText, sectionOf } from '../patroni/values.js';
import { isSince } from '../patroni/versions.js';
import type { Position, Written } from '../vip/virtual-ip.js';

/** vip-manager's settings, as each release reads them. Source: vipconfig/config.go of 1.0.2 to 5.0.0. */

/** Each setting with its older names, which 5.0 no longer reads. */
const OLD_NAMES = {
  ip: [],
  netmask: ['mask'],
  interface: ['iface'],
  'trigger-key': ['key'],
  'trigger-value': ['nodename', 'host'],
  'dcs-type': ['type', 'endpoint_type'],
  'dcs-endpoints': ['endpoint', 'endpoints'],
  'manager-type': ['hostingtype', 'hosting_type'],
  'etcd-user': ['etcd_user'],
  'etcd-password': ['etcd_password'],
  'etcd-ca-file': [],
  'etcd-cert-file': [],
  'etcd-key-file': [],
  'consul-token': ['consul_token'],
  interval: [],
  'retry-after': ['retry_after'],
  'retry-num': ['retry_num'],
  verbose: [],
} satisfies Record<string, string[]>;

export type SettingName = keyof typeof OLD_NAMES;
const NAMES = Object.entries(OLD_NAMES) as [SettingName, string[]][];

/** From this release on, the older names are gone, and an error of the DCS or of Patroni removes the address. */
export const STRICT_RELEASE = '5.0';

/** In a stack, the scope of the cluster, and Patroni's leader key. */
export const TWIN_SCOPE = 'scope.twin';
export const TWIN_LEADER_KEY = `/service/${TWIN_SCOPE}/leader`;

/** A key of its file, a variable or a flag. A list has commas between its items. */
export interface Entry extends Written {
  name: string;
}

/** The setting that a name stands for in some release. */
export function settingOf(name: string): SettingName | undefined {
  return NAMES.find(([own, old]) => own === name || old.includes(name))?.[0];
}

/** The keys of a YAML file, in lower case, as vip-manager reads them. */
export function entriesOf(file: string | ReturnType<typeof tryPyYaml>, path = ''): Entry[] {
  const yaml = typeof file === 'string' ? tryPyYaml(file) : file;
  const values = sectionOf(yaml?.value);
  const keys = Object.keys(values).map((key) => ({ key, line: yaml?.at([key]).line ?? 1 }));
  // It refuses a key that is there twice, so both stay.
  return [...(yaml?.replaced ?? []).filter(({ key }) => key in values), ...keys]
    .map(({ key, line }) => ({
      name: key.toLowerCase(),
      value: [values[key]].flat().map(scalarText).join(','),
      path,
      line,
    }))
    .toSorted((a, b) => a.line - b.line);
}

/** A line of YAML. */
export function formatEntry({ name, value }: Pick<Entry, 'name' | 'value'>): string {
  const scalar = (text: string): string => (/^([\w/][\w./:-]*\w|\w)?$/.test(text) ? text : JSON.stringify(text));
  const isList = settingOf(name) === 'dcs-endpoints' && value !== '';
  return `${name}: ${isList ? JSON.stringify(value.split(',')) : scalar(value)}`.trimEnd();
}

/** The name in a file for a variable such as VIP_TRIGGER_KEY. */
function nameOfVariable(variable: string): string {
  const name = variable.replace(/^VIP_/, '').toLowerCase();
  return Object.hasOwn(OLD_NAMES, name.replaceAll('_', '-')) ? name.replaceAll('_', '-') : name;
}

/** Returns the variables, then the flags. vip-manager takes an empty one as unset. */
export function parseOverrides(
  env: readonly (Omit<Entry, 'path'> & { file: string })[],
  args: readonly FileLine[],
): Entry[] {
  const variables = env
    .filter(({ name }) => name.startsWith('VIP_'))
    .map(({ name, value, file, line }) => ({ name: nameOfVariable(name), value, path: file, line }));
  const flags = args.flatMap(({ text, path, line }, at) => {
    const next = args[at + 1]?.text ?? '-';
    const [, name, value = /^-(\D|$)/.test(next) ? 'true' : next] = /^--?([a-z][^=]*)(?:=(.*))?/s.exec(text) ?? [];
    return name === undefined ? [] : { name, value, path, line };
  });
  return [...variables, ...flags].filter(({ value }) => value !== '');
}

/** Returns the settings in force: a flag wins over a variable, and that over the file. */
export function overrideEntries(inFile: readonly Entry[], overrides: readonly Entry[]): Entry[] {
  const identify = ({ name }: Entry): string => settingOf(name) ?? name;
  const winners = new Map(overrides.map((entry) => [identify(entry), entry]));
  return [...inFile, ...overrides].filter(
    (entry) => entry.name !== 'config' && (winners.get(identify(entry)) ?? entry) === entry,
  );
}

export interface VipManagerConfig {
  entries: readonly Entry[];
  /** The release that reads them, where that is known. */
  version: string | undefined;
  /** The line that stands for a missing setting. */
  start: Position;
  ip: Written | undefined;
  /** `etcd`, `etcd3`, `consul` or `patroni`; it does not start with another. */
  dcsType: Written;
  /** With `patroni`, a path of the REST API. Since 2.0, etcd is asked for exactly this key. */
  key: Written | undefined;
  /** With `patroni`, an HTTP status. Undefined: the name of its host. */
  value: Written | undefined;
  /** Empty: the loopback, at the usual port. With `patroni` and `consul`, it asks only the first. */
  endpoints: Written[];
  intervalMs: number;
  /** The settings that it lacks, and does not start without. */
  missing: SettingName[];
  /** A setting that has to be a number, and is none. vip-manager does not start with it. */
  notNumber: Entry | undefined;
  /** The older names that it has. */
  oldNames: Written[];
}

/** Without `version`, the older names count. A default has the first line. */
export function readVipManager(file: string | readonly Entry[], version?: string): VipManagerConfig {
  const all = typeof file === 'string' ? entriesOf(file) : file;
  const old = all.filter(({ name }) => (settingOf(name) ?? name) !== name);
  const read = all.filter((one) => !old.includes(one) || version === undefined || !isSince(version, STRICT_RELEASE));
  const setting = (name: SettingName): Written | undefined => {
    const found = read.findLast((one) => settingOf(one.name) === name && one.value !== '');
    return found && { value: found.value, path: found.path, line: found.line };
  };
  const start = { path: all[0]?.path ?? '', line: all[0]?.line ?? 1 };
  const byDefault = (value: string): Written => ({ value, ...start });
  const dcsType = setting('dcs-type') ?? byDefault('etcd');
  const asksPatroni = dcsType.value === 'patroni';
  const endpoints = setting('dcs-endpoints');
  const needed: SettingName[] = ['ip', 'netmask', 'interface'];
  if (!asksPatroni) needed.push('trigger-key');
  if (setting('etcd-password')) needed.push('etcd-user');
  if (setting('etcd-cert-file')) needed.push('etcd-key-file', 'etcd-ca-file');
  return {
    entries: all,
    version,
    start,
    notNumber: read.find(
      ({ name, value }) => /^(netmask|interval|retry-)/.test(settingOf(name) ?? '') && Number.isNaN(Number(value)),
    ),
    ip: setting('ip'),
    dcsType,
    key: setting('trigger-key') ?? (asksPatroni ? byDefault('/leader') : undefined),
    value: setting('trigger-value') ?? (asksPatroni ? byDefault('200') : undefined),
    endpoints: endpoints?.value.split(',').map((value) => ({ ...endpoints, value: value.trim() })) ?? [],
    intervalMs: Number(setting('interval')?.value) || 1000,
    missing: needed.filter((name) => !setting(name)),
    oldNames: old.map(({ name, path, line }) => ({ value: name, path, line })),
  };
}

/** Its IP address, if it has one. */
export function vipManagerIps(entries: readonly Entry[]): string[] {
  const { ip } = readVipManager(entries);
  return ip && isIP(ip.value) !== 0 ? [ip.value] : [];
}
