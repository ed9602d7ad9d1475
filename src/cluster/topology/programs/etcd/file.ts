import { parsePyYaml } from '../../../components/patroni/pyyaml.js';
import { scalarText, sectionOf } from '../../../components/patroni/values.js';
import { flagMeantBy, hasFlag } from './flags.js';

/**
 * The file of a member in a stack's `programs`. It is either the YAML of `--config-file`, or has a variable or a word of
 * the command line on each line. etcd has other defaults and refuses other things in each way, so a setting keeps its way.
 */

export const ETCD = 'etcd';

export interface EtcdSetting {
  /** An `argument` is a word of the command line that is no flag. */
  way: 'yaml' | 'variable' | 'flag' | 'argument';
  /** As written, without the dashes of a flag. */
  name: string;
  /** The key of YAML that it stands below. */
  parent?: string | undefined;
  /** Undefined for a flag without one. */
  value: unknown;
  /** The user's file. Without one, `line` is that of the twin's file. */
  path?: string | undefined;
  line: number;
}

/** @throws UsageError for YAML that cannot be read. */
export function parseEtcdYaml(path: string, text: string): EtcdSetting[] {
  const { value: root, at } = parsePyYaml(path, text);
  return Object.entries(sectionOf(root)).flatMap(([name, value]): EtcdSetting[] => {
    const below = Object.entries(sectionOf(value));
    if (below.length === 0) return [{ way: 'yaml', name, value, line: at([name]).line }];
    return below.map(([key, own]) => ({
      way: 'yaml',
      parent: name,
      name: key,
      value: own,
      line: at([name, key]).line,
    }));
  });
}

/** @throws as parseEtcdYaml */
export function parseEtcdFile(path: string, text: string): EtcdSetting[] {
  if (!/^(ETCD_\w*=|--?\w)/m.test(text)) return parseEtcdYaml(path, text);
  return text.split('\n').flatMap((written, index): EtcdSetting[] => {
    const line = index + 1;
    const [, dashes, name, value] = /^(?:(--?)|(?=ETCD_\w*=))([^=]+)(?:=(.*))?$/.exec(written) ?? [];
    if (name !== undefined) return [{ way: dashes ? 'flag' : 'variable', name, value, line }];
    return /^\s*(#|$)/.test(written) ? [] : [{ way: 'argument', name: '', value: written, line }];
  });
}

/** The lines of a file, each with the setting that it is of. */
export function renderEtcdFile<Setting extends EtcdSetting>(settings: readonly Setting[]): [string, Setting][] {
  return settings.flatMap((setting, index): [string, Setting][] => {
    const { way, name, parent, value } = setting;
    if (way !== 'yaml') return [[formatWord(setting), setting]];
    const own: [string, Setting] = [`${parent ? '  ' : ''}${name}: ${JSON.stringify(value ?? null)}`, setting];
    return parent && settings[index - 1]?.parent !== parent ? [[`${parent}:`, setting], own] : [own];
  });
}

/** A variable, or a word of the command line. */
export function formatWord({ way, name, value }: EtcdSetting): string {
  const text = scalarText(value).replaceAll(/[\n\r\u2028\u2029]/g, ' ');
  if (way === 'argument') return text;
  return `${way === 'flag' ? '--' : ''}${name}${value === undefined ? '' : `=${text}`}`;
}

export function etcdVariable(flag: string): string {
  return `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
}

/** YAML has these flags only below `client-transport-security` and `peer-transport-security`. */
const OF_TRANSPORT =
  /^(peer-)?((client-)?(cert|key)-file|client-cert-auth|(trusted-)?ca-file|auto-tls)$|^(peer|client)-cert-allowed-/;

/** The flag that a setting has the name of, whether or not etcd reads it there. */
function spelledFlag({ way, name, parent }: EtcdSetting): string {
  if (way === 'variable') return name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-');
  if (way !== 'yaml') return name;
  // Go's decoder ignores the case of keys.
  const own = name.toLowerCase();
  const side = /^(client|peer)/i.exec(parent ?? '')?.[1]?.toLowerCase();
  if (own.startsWith('allowed-') && side) return `${side}-cert-${own}`;
  return side === 'peer' ? `peer-${own}` : own;
}

/** The flag that a setting stands for; undefined where no release of etcd reads it. */
export function flagOf(setting: EtcdSetting): string | undefined {
  const { way, name, parent } = setting;
  const flag = spelledFlag(setting);
  const isInPlace = OF_TRANSPORT.test(flag) ? /^(client|peer)-transport-security$/i.test(parent ?? '') : !parent;
  const isRead = way === 'yaml' ? isInPlace : way !== 'variable' || name === name.toUpperCase();
  return isRead && hasFlag(flag) ? flag : undefined;
}

/** As `flagOf`, also for a setting that is misspelled or misplaced. */
export function intendedFlag(setting: EtcdSetting): string | undefined {
  return flagOf(setting) ?? flagMeantBy(spelledFlag(setting));
}

/** The setting that holds for a flag. */
export function settingOf<Setting extends EtcdSetting>(
  settings: readonly Setting[],
  flag: string,
): Setting | undefined {
  const own = settings.filter((one) => flagOf(one) === flag && one.value !== null && one.value !== '');
  return own.findLast(({ way }) => way === 'flag') ?? own.at(-1);
}

export function textOf(settings: readonly EtcdSetting[], flag: string): string | undefined {
  const setting = settingOf(settings, flag);
  return setting && (setting.value === undefined ? 'true' : scalarText(setting.value));
}

/** The settings with that value for a flag. A new one comes last, in the way of the first. */
export function withFlag<Setting extends EtcdSetting>(
  settings: readonly Setting[],
  flag: string,
  value: string | number | boolean,
): Setting[] {
  const [known, first] = [settingOf(settings, flag), settings[0]];
  if (known || !first) return settings.map((one) => (one === known ? { ...one, value } : one));
  const way = first.way === 'argument' ? 'flag' : first.way;
  const added = { ...first, way, name: way === 'variable' ? etcdVariable(flag) : flag, parent: undefined, value };
  return [...settings.filter((one) => flagOf(one) !== flag), added];
}

const ADDRESS_FLAG = /^(listen-(client|peer)|advertise-client|initial-advertise-peer)-urls$/;

/** Settings without any address are an excerpt: the rest stands in a file that was not given. */
export function isWhole(settings: readonly EtcdSetting[]): boolean {
  return settings.some((one) => ADDRESS_FLAG.test(intendedFlag(one) ?? ''));
}

/** An item of a list of URLs. Those of `initial-cluster` have a name. */
export interface EtcdUrl {
  name: string | undefined;
  scheme: string | undefined;
  host: string;
  port: number | undefined;
  path: string;
}

export function parseUrls(text = ''): EtcdUrl[] {
  return text.split(',').flatMap((item) => {
    const [, name, url = ''] = /^(?:([^=]*)=)?(.*)$/s.exec(item) ?? [];
    const [, scheme, host = '', port, path = ''] =
      /^(?:(\w+):\/\/)?(?:[^/@]*@)?(\[[^\]]*\]|[^:/]*)(?::(\d+))?(.*)$/s.exec(url.trim()) ?? [];
    return item.trim() === '' ? [] : { name, scheme, host, port: port === undefined ? undefined : Number(port), path };
  });
}

export function formatUrls(urls: readonly EtcdUrl[]): string {
  const format = ({ name, scheme, host, port, path }: EtcdUrl): string =>
    [
      name === undefined ? '' : `${name}=`,
      scheme && `${scheme}://`,
      host,
      port === undefined ? '' : `:${port}`,
      path,
    ].join('');
  return urls.map(format).join(',');
}

/** The flag of the addresses at which Patroni's requests are served. */
export function clientListenFlag(settings: readonly EtcdSetting[]): string {
  return settingOf(settings, 'listen-client-http-urls') ? 'listen-client-http-urls' : 'listen-client-urls';
}
