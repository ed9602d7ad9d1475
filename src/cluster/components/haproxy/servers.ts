import { isIP } from 'node:net';
import { after, cacheByFile, connectIn, scopeOf, scopeOfCheck, type ConfigSection } from './config-file.js';

export interface Server {
  name: string;
  host: string;
  port: number | undefined;
  /** Where its health check goes, as written; undefined: to `port`. */
  checkPort: string | undefined;
  /** The strongest first: its own, then those of each `default-server` before it. */
  options: readonly string[];
  line: number;
}

/** More slots of a `server-template` are not read: no stack has as many nodes. */
const MOST_SLOTS = 100;

/** The servers of a section, with one for each slot of a `server-template`. */
export function serversOf(section: ConfigSection, all: readonly ConfigSection[]): Server[] {
  return cachedServers(all)(section);
}

const cachedServers = cacheByFile((all: readonly ConfigSection[]) =>
  cacheByFile((one: ConfigSection) => parseServers(one, all)),
);

function parseServers(section: ConfigSection, all: readonly ConfigSection[]): Server[] {
  const scope = scopeOf(section, all);
  const defaults = scope.flatMap(({ lines }) => lines.filter(({ words }) => words[0] === 'default-server')).reverse();
  return section.lines.flatMap(({ number, words: [keyword, name = '', ...rest] }) => {
    if (keyword !== 'server' && keyword !== 'server-template') return [];
    const names = keyword === 'server' ? [name] : slotsOf(rest.shift() ?? '').map((slot) => `${name}${slot}`);
    const [address = '', ...own] = rest;
    const options = [...own, ...defaults.flatMap((line) => (line.number < number ? line.words.slice(1) : []))];
    const checkPort = after(connectIn(scopeOfCheck(section, all, options)) ?? [], 'port') ?? after(options, 'port');
    return names.map((one) => ({ name: one, ...splitAddress(address), checkPort, options, line: number }));
  });
}

/** "3" is 1, 2, 3; "4-5" is 4, 5. */
function slotsOf(range: string): number[] {
  const [, from = '1', to = '0'] = /^(?:(\d+)-)?(\d+)$/.exec(range) ?? [];
  const length = Math.min(Number(to) - Number(from) + 1, MOST_SLOTS);
  return Array.from({ length }, (_slot, index) => Number(from) + index);
}

/** Host and port of `bind` or `server`. Of a range of ports it is the first. */
export function splitAddress(address: string): Pick<Server, 'host' | 'port'> {
  const [, host = address, written = ''] = /^(.*):([^:\]]*)$/.exec(address) ?? [];
  const port = /^\d+(-\d+)?$/.test(written) ? Number.parseInt(written, 10) : undefined;
  return { host: host.replace(/^(?:\w+@)?\[?|\]$/g, ''), port };
}

/** A name may stand for a node of each cluster; it counts where a host is not told by its address. */
export function isSameNode(one: Server, other: Server): boolean {
  if (one.host === other.host) return true;
  const areAddresses = isIP(one.host) !== 0 && isIP(other.host) !== 0;
  return !areAddresses && one.name === other.name;
}

/** The section of that name that can have servers. */
export function backendNamed(name: string | undefined, all: readonly ConfigSection[]): ConfigSection | undefined {
  return indexBackends(all).get(name);
}

const indexBackends = cacheByFile((all: readonly ConfigSection[]) => {
  const backends = all.filter(({ kind }) => kind === 'backend' || kind === 'listen');
  return new Map<string | undefined, ConfigSection>(backends.toReversed().map((one) => [one.name, one]));
});

/** The section whose checks decide for these servers: the one that they `track`, or their own. */
export function checkedBy(section: ConfigSection, all: readonly ConfigSection[]): ConfigSection {
  const tracked = after(serversOf(section, all)[0]?.options ?? [], 'track') ?? '';
  return backendNamed(/^(.*)\//.exec(tracked)?.[1], all) ?? section;
}

/** Whether the strongest of a server's options that speaks of a switch turns it on. */
export function isOn({ options }: Server, on: string, off = `no-${on}`): boolean {
  return options.find((word) => word === on || word === off) === on;
}
