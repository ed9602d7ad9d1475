import { UsageError } from '../../../core/errors.js';
import {
  after,
  checkOptionIn,
  scopeOf,
  sectionsOf,
  valuesOf,
  type ConfigLine,
  type ConfigSection,
} from './config-file.js';
import { checkIn, checkScopeOf } from './health-check.js';
import {
  listenersOfStack,
  otherListeners,
  otherName,
  type AllListeners,
  type Listener,
  type WriteAndReadListeners,
} from './listeners.js';
import { serversOf } from './servers.js';

const SERVER_OPTIONS = [
  'on-marked-down',
  'inter',
  'fastinter',
  'downinter',
  'rise',
  'fall',
  'maxconn',
  'port',
] as const;
type Directive = 'mode' | 'filter' | `timeout ${'client' | 'server' | 'connect' | 'check' | 'tunnel'}`;

/** The port for writes, or that for reads. With `side` it is a further port of that use, by the name of its backend. */
export interface PortName {
  port: keyof WriteAndReadListeners;
  side?: string | undefined;
  /** The hosts whose HAProxy is meant. By default it is that of all. */
  hosts?: readonly string[] | undefined;
}

/** The health check of a port, an option of all its servers, a line of its section, or a whole server. */
export interface ProxySetting extends PortName {
  option: 'check' | (typeof SERVER_OPTIONS)[number] | Directive | 'server';
}

/** Whether the path of a check stands in `http-check send`, or `raw` in `tcp-check send`. */
export type Sent = boolean | 'raw';

export interface ProxyEdit extends ProxySetting {
  /** Of a server: the words after `server`. */
  value: string;
  /** The position of the server that is replaced. One beyond the last is added. */
  index?: number;
  /** How the user's check is written. */
  form?: { isSent: Sent; hasWrongExpect: boolean };
}

export interface ParsedFile extends AllListeners {
  sections: readonly ConfigSection[];
}

/** Reads the haproxy.cfg of a stack. Undefined: no port leads to a leader. */
export function readStackFile(text = ''): ParsedFile | undefined {
  const sections = sectionsOf(text);
  const listeners = listenersOfStack(sections);
  return listeners ? { sections, ...listeners, others: otherListeners(sections, listeners) } : undefined;
}

const TABLE_NAMES: Partial<Record<ProxySetting['option'], string>> = {
  'on-marked-down': 'haproxyOnMarkedDown',
  inter: 'haproxyInter',
  fall: 'haproxyFall',
  fastinter: 'haproxyFastinter',
  downinter: 'haproxyDowninter',
};
const EXPECT = 'http-check expect status 200';
const RAW_EXPECT = 'tcp-check expect string "200 OK"';

/** Its name in the table of settings, for those that a stack without a file can need. */
export function tableNameOf({ port, option }: ProxySetting): string | undefined {
  if (option !== 'check') return TABLE_NAMES[option];
  return port === 'write' ? 'haproxyRwCheck' : 'haproxyRoCheck';
}

/** "port for writes (5433)", or "port 5436" for a further one. */
export function describePort({ port, side }: PortName, number?: number): string {
  if (side !== undefined) return `port ${number ?? side}`;
  return `port for ${port}s${number === undefined ? '' : ` (${number})`}`;
}

/** Finds a port in the twin's file and in the user's alike. @throws UsageError if the file lacks it. */
export function listenerOf(file: AllListeners, { port, side }: PortName): Listener {
  const found = side === undefined ? file[port] : file.others.find(({ back }) => otherName(back.name) === side);
  if (!found) throw new UsageError(`expected a section ${side} that asks Patroni, got none`);
  return found;
}

function sectionOf(file: ParsedFile, setting: ProxySetting): ConfigSection {
  const { front, checked, back } = listenerOf(file, setting);
  if (setting.option === 'timeout client') return front;
  if (setting.option === 'check') return checkScopeOf(checked, file.sections).at(-1) ?? checked;
  return /check|inter|fall|port/.test(setting.option) ? checked : back;
}

/** A frontend and its backend need the same mode. */
function sectionsWith(file: ParsedFile, setting: ProxySetting): ConfigSection[] {
  return [
    ...new Set([sectionOf(file, setting), ...(setting.option === 'mode' ? [listenerOf(file, setting).front] : [])]),
  ];
}

export const isOfServers = (option: string): boolean => SERVER_OPTIONS.some((one) => one === option);
const startsWith =
  (start: string) =>
  ({ words }: ConfigLine): boolean =>
    `${words.join(' ')} `.startsWith(`${start} `);
const isSend = ({ words }: ConfigLine): boolean => words[0] === 'http-check' && words.includes('uri');
const isRawSend = ({ words }: ConfigLine): boolean => /^tcp-check send\S* [A-Z]+ \//.test(words.join(' '));
const isRawExpect = startsWith('tcp-check expect');
const isHttpchk = startsWith('option httpchk');
const isExpect = startsWith('http-check expect');
const isServer = ({ words: [keyword = ''] }: ConfigLine): boolean => /^server(-template)?$/.test(keyword);
const hasOption = ({ words }: ConfigLine, option: string): boolean =>
  /server/.test(words[0] ?? '') && words.includes(option);

function linesAround(file: ParsedFile, section: ConfigSection): ConfigLine[] {
  return (section.kind === 'healthcheck' ? [section] : scopeOf(section, file.sections)).flatMap(({ lines }) => lines);
}

export function sendsUri(file: ParsedFile, port: PortName): Sent {
  const scope = checkScopeOf(listenerOf(file, port).checked, file.sections);
  if (checkOptionIn(scope)[0] === 'tcp-check' && checkIn(scope) !== undefined) return 'raw';
  return scope.some(({ lines }) => lines.some(isSend));
}

/** The number of the line that has the setting, or of that where a reader would look for it. */
export function lineOfSetting(file: ParsedFile, setting: ProxySetting & Pick<ProxyEdit, 'index'>): number {
  const { option, index = Infinity } = setting;
  const section = sectionOf(file, setting);
  const lines = linesAround(file, section);
  if (option === 'check') {
    const [expects, sends] = sendsUri(file, setting) === 'raw' ? [isRawExpect, isRawSend] : [isExpect, isSend];
    const expect = listenerOf(file, setting).check.includes(' expect ') ? lines.findLast(expects) : undefined;
    return (expect ?? lines.findLast(sends) ?? lines.findLast(isHttpchk) ?? section).number;
  }
  if (option === 'mode') {
    const modes = sectionsWith(file, setting).map((one) => linesAround(file, one).findLast(startsWith(option)));
    return (modes.find((line) => line?.words[1] === 'http') ?? section).number;
  }
  const replaced = option === 'server' ? section.lines.filter(isServer)[index] : undefined;
  if (replaced) return replaced.number;
  const found = isOfServers(option)
    ? (lines.findLast((line) => hasOption(line, option)) ??
      section.lines.findLast(startsWith('default-server')) ??
      section.lines.find(isServer))
    : lines.findLast(startsWith(option));
  return (found ?? section).number;
}

/** The value of each server or section; a check as "GET /primary". */
export function valuesInForce(file: ParsedFile, setting: ProxySetting): (string | undefined)[] {
  const { option } = setting;
  if (option === 'check') return [listenerOf(file, setting).check];
  return sectionsWith(file, setting).flatMap((section) =>
    isOfServers(option)
      ? serversOf(section, file.sections).map((one) => (option === 'port' ? one.checkPort : after(one.options, option)))
      : valuesOf(scopeOf(section, file.sections), ...option.split(' ')).at(-1)?.[0],
  );
}

/** False where another line overrules the edit. */
export function isInForce(file: ParsedFile, edit: ProxyEdit): boolean {
  if (edit.option !== 'server' && edit.option !== 'filter')
    return valuesInForce(file, edit).every((value) => value === edit.value);
  return listenerOf(file, edit).back.lines.some(startsWith(lineFor(edit)));
}

/** Whether a `server` line has its own value of the option, which no `default-server` line can change. */
export function isSetByServers(file: ParsedFile, edit: ProxyEdit): boolean {
  const lines = sectionsWith(file, edit).flatMap((section) => section.lines.filter(isServer));
  return isOfServers(edit.option) && lines.some((line) => hasOption(line, edit.option));
}

/** The lines that the user has to write, in backticks. */
export function describeProxyEdit(edit: ProxyEdit): string {
  const { form, value } = edit;
  if (form?.isSent === 'raw')
    return `\`${value.split(' ')[1]}\` in \`tcp-check send\`${form.hasWrongExpect ? `, with \`${RAW_EXPECT}\`` : ''}`;
  const line = form?.isSent ? `\`uri ${value.split(' ')[1]}\` in \`http-check send\`` : `\`${lineFor(edit)}\``;
  return form?.hasWrongExpect ? `${line} with \`${EXPECT}\`` : line;
}

function lineFor({ option, value }: ProxyEdit): string {
  if (option === 'check') return `option httpchk ${value}`;
  if (option === 'port') return `default-server check port ${value}`;
  return `${isOfServers(option) ? 'default-server ' : ''}${option} ${value}`;
}

/** Changes one setting, for that port alone. A new line shares the item of its neighbour. Ask `isInForce` afterwards. */
export function withSetting(lines: readonly string[], file: ParsedFile, edit: ProxyEdit): string[] {
  const edited = [...lines];
  for (const section of sectionsWith(file, edit))
    for (const [line, pattern, now] of replacementsIn(section, file, edit))
      if (line) edited[line.number - 1] = (edited[line.number - 1] ?? '').replace(pattern, now);
  return edited;
}

type Replacement = [line: ConfigLine | undefined, pattern: RegExp, now: (found: string) => string];

function replacementsIn(section: ConfigSection, file: ParsedFile, edit: ProxyEdit): Replacement[] {
  const { option, value, index = Infinity } = edit;
  const servers = section.lines.filter(isServer);
  const text = section.kind === 'healthcheck' ? lineFor(edit).replace('option', 'type') : lineFor(edit);
  const set = (line: ConfigLine | undefined, now: string): Replacement =>
    line
      ? [line, /\S[^#]*?(?=\s*(#|$))/, () => now]
      : [servers[0] ?? section.lines[0], /(?<=^|\n)[ \t]*(?=[^\n]*$)/, (indent) => `${indent}${now}\n${indent}`];
  if (option === 'server') {
    if (servers[index]) return [set(servers[index], text)];
    return [[servers.at(-1), /.*/, (last) => `${last}\n${/^\s*/.exec(last)?.[0]}${text}`]];
  }
  if (isOfServers(option)) {
    const pattern = new RegExp(`(?<=\\s${option}\\s+)\\S+`);
    // A `default-server` between the servers would overrule the new one.
    const own = section.lines.filter((line) => line.number >= (servers[0]?.number ?? 0) && hasOption(line, option));
    return [...own.map((line): Replacement => [line, pattern, () => value]), set(undefined, text)];
  }
  if (option === 'filter') return [set(undefined, text)];
  if (option !== 'check') return [set(section.lines.findLast(startsWith(option)), text)];
  if (sendsUri(file, edit) === 'raw') return rawReplacements(section, listenerOf(file, edit).check, value);
  const [send, httpchk, expect] = [isSend, isHttpchk, isExpect].map((is) => section.lines.findLast(is));
  const expectation = listenerOf(file, edit).check.includes(' expect ') ? [set(expect, EXPECT)] : [];
  if (send) return [[send, /(?<=\suri\s+)\S+/, () => value.split(' ')[1] ?? ''], ...expectation];
  if (httpchk) return [[httpchk, /(?<=httpchk)(\s+[A-Z]+(?=\s))?(\s+[^\s#]+)?/, () => ` ${value}`], ...expectation];
  // HAProxy refuses two kinds of check in one section.
  const other = section.lines.find(({ words }) => /^option (tcp|pgsql)-check/.test(words.join(' ')));
  return [set(other, text), ...expectation];
}

/** Gives a `tcp-check` the request `wanted`, and the usual expectation if it has a wrong one or none. */
function rawReplacements({ lines }: ConfigSection, check: string, wanted: string): Replacement[] {
  const request: Replacement = [
    lines.find(isRawSend),
    /[A-Z]+\\? \/[^\s\\]*/,
    (found) => wanted.replace(' ', found.includes('\\') ? '\\ ' : ' '),
  ];
  if (!check.includes(' expect ')) return [request];
  const expect = lines.findLast(isRawExpect);
  if (expect) return [request, [expect, /\S.*/, () => RAW_EXPECT]];
  const last = lines.findLast(({ words }) => words[0] === 'tcp-check');
  return [request, [last, /.*/, (line) => `${line}\n${/^\s*/.exec(line)?.[0]}${RAW_EXPECT}`]];
}
