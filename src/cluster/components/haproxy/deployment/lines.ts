import { tokensOf, type ConfigLine, type ConfigSection } from '../config-file.js';
import { checkOf } from '../health-check.js';
import { backendNamed, checkedBy, splitAddress } from '../servers.js';
import type { Change } from '../../../topology/changes.js';
import { CLOSED_PORT } from '../../../topology/layout.js';
import type { PlacedServer } from './servers.js';
import { keptOptions } from './options.js';
import type { HaproxyPlan } from './plan.js';
import { ADDRESS, SECRET, type Reason } from './rules.js';
import { refusePlaceholder, type HaproxySource } from './source.js';

export interface LineContext {
  source: HaproxySource;
  plan: HaproxyPlan;
  section: ConfigSection;
  /** The port of a node that stands for a server's, and that of Patroni's REST API. */
  ports: { clients: (server: PlacedServer) => number; rest: number; postgres: number };
}

/** What a line becomes: none, one or several. */
export interface Rewritten {
  lines: string[];
  changes: Omit<Change, 'at'>[];
}

const CONTAINER: Reason = { why: 'changed: the address of the container', routine: true };
const LOG: Reason = { why: 'changed: the run reads the log of the container', routine: true };
export const RENAMED: Reason = { why: 'changed: the name by which the run finds it', routine: true };

/** The keyword of a line, without its values: these may be secrets or addresses. */
export function keywordOf(words: readonly string[]): string {
  const [first = ''] = words;
  const length = /^tcp-re/.test(first) ? 3 : 1 + Number(/^(http-|tcp-|(option|stats|acl|use_backend)$)/.test(first));
  return words.slice(0, length).join(' ').replace(/\(.*/, '');
}

/** A line with the addresses and names of the stack. */
export function rewriteLine(line: ConfigLine, context: LineContext): Rewritten {
  const { lines, changes } = withAddresses(line, context);
  const renamed = lines.map((one) => withNames(one, context));
  const isRenamed = renamed.some((one, index) => one !== lines[index]);
  return { lines: renamed, changes: isRenamed ? [...changes, { was: keywordOf(line.words), ...RENAMED }] : changes };
}

function withAddresses(line: ConfigLine, context: LineContext): Rewritten {
  const tokens = tokensOf(context.source.lines[line.number - 1] ?? '');
  if (line.words[0] === 'option') tokens[0] = 'option';
  const was = keywordOf(line.words);
  const as = (text: string, reason: Reason): Rewritten => ({
    lines: [text],
    changes: text === tokens.join(' ') ? [] : [{ was, ...reason }],
  });
  switch (was) {
    case 'server':
    case 'server-template':
      return serverLine(line, tokens, context);
    case 'bind':
      return bindLine(line, tokens, context);
    case 'log': {
      const { kind, lines } = context.section;
      if (lines.find(({ words }) => words[0] === 'log') !== line) return { lines: [], changes: [{ was, ...LOG }] };
      return as(kind === 'global' ? 'log stdout format raw local0' : 'log global', LOG);
    }
    case 'option httpchk': {
      // Headers may follow the version.
      const kept = tokens.slice(0, /^HTTP\/1\.[01]$/.test(tokens[4] ?? '') ? 5 : 4);
      return as(kept.join(' ').replace(/https?:\/\/[^/\s]*\/?/, '/'), SECRET);
    }
    case 'tcp-check send':
    case 'tcp-check send-lf': {
      // The first carries the whole request, without its headers.
      const [start] = /^[A-Z]+ \/[\w/?=&.%+-]* HTTP\/1\.[01]/.exec(line.words[2] ?? '') ?? [];
      return start ? as(`tcp-check send "${start}\\r\\n\\r\\n"`, SECRET) : { lines: [], changes: [{ was, ...SECRET }] };
    }
    case 'tcp-check connect':
    case 'default-server':
    case 'stick-table':
    case 'http-check connect':
    case 'http-check send':
      return withOptions(was, tokens.slice(was.split(' ').length), context);
    default:
      // splitByPort drops the conditions that it has decided.
      return { lines: [tokens.slice(0, line.words.length).join(' ')], changes: [] };
  }
}

function withOptions(
  start: string,
  options: readonly string[],
  context: LineContext,
  server?: PlacedServer,
): Rewritten {
  const { kept, changes } = keptOptions(options, checkPortOf(context, server));
  return { lines: [[start, ...kept].join(' ')], changes };
}

/** The twin's port for the check of a server, or for a line that holds for all servers of the section. */
function checkPortOf({ source, plan, section, ports }: LineContext, own?: PlacedServer): number {
  const all = plan.servers.get(section) ?? [];
  const server = own ?? all.find(({ checks }) => checks === 'rest') ?? all[0];
  if (!server) return ports.rest;
  const isHttp = checkOf(section, source.sections) !== undefined;
  if (server.checks === 'rest' || server.checks === 'postgres') return ports[server.checks];
  if (isHttp) return server.checks === 'closed' ? CLOSED_PORT : ports.rest;
  const asksPatroni =
    server.checkPort !== String(server.port) && source.write.checkPorts.includes(server.checkPort ?? '');
  return asksPatroni ? ports.rest : ports.clients(server);
}

function serverLine({ number, words }: ConfigLine, tokens: readonly string[], context: LineContext): Rewritten {
  const { source, plan, section, ports } = context;
  const servers = (plan.servers.get(section) ?? []).filter(({ line }) => line === number);
  if (servers.length === 0)
    return { lines: [], changes: [{ was: words.slice(0, 2).join(' '), why: 'left out: not a member of the cluster' }] };
  const isTemplate = words[0] === 'server-template';
  const start = isTemplate ? 4 : 3;
  const isTracked = [...plan.servers.keys()].some(
    (one) => one !== section && checkedBy(one, source.sections) === section,
  );
  const all = servers.map((server) => {
    // A section that is only there to be tracked has the REST APIs as its servers.
    const isRest = server.reaches === 'rest' || (isTracked && server.checkPort === undefined);
    const open = isRest ? ports.rest : ports.clients(server);
    const address = `${server.node}:${server.reaches === 'closed' ? CLOSED_PORT : open}`;
    const options = tokens.slice(start);
    const checkPort = checkPortOf(context, server);
    const isAstray =
      server.checkPort !== undefined && (server.checks === 'closed' || checkPort !== checkPortOf(context));
    if (isAstray && !options.includes('port')) options.push('port', String(checkPort));
    const addr = server.checkHost === undefined ? '' : ` addr ${server.checkHost}`;
    return withOptions(`server ${server.twinName} ${address}${addr}`, options, context, server);
  });
  const assumption = isTemplate ? `${servers.length} of its slots have a node` : servers[0]?.assumption;
  const reason = assumption === undefined ? CONTAINER : { why: `assumed: ${assumption}` };
  return {
    // A node comes back with another address.
    lines: all.flatMap(({ lines }) => lines.map((text) => `${text} resolvers docker init-addr none`)),
    changes: [{ was: words.slice(0, start - 1).join(' '), ...reason }, ...(all[0]?.changes ?? [])],
  };
}

function bindLine(
  { number, words: [, list = ''] }: ConfigLine,
  tokens: readonly string[],
  context: LineContext,
): Rewritten {
  const { source, plan, section } = context;
  const written = list.split(',').flatMap((address) => splitAddress(address).port ?? []);
  if (written.length === 0) {
    if (plan.ports.get(section)?.size === 0) refusePlaceholder(source, number, list);
    // A socket, which only that host can reach. A `frontend` needs some address.
    return { lines: [`bind abns@line${number}`], changes: [{ was: 'bind', ...ADDRESS }] };
  }
  const own = [...new Set(written)].map((port) => `*:${plan.ports.get(section)?.get(port)}`).join(',');
  const { lines, changes } = withOptions(`bind ${own}`, tokens.slice(2), context);
  const moved = { was: `bind :${written.join(',:')}`, ...CONTAINER };
  return { lines, changes: own === list ? changes : [moved, ...changes] };
}

/** Keeps what refers to a section or a server that has another name now. */
function withNames(line: string, { source, plan, section }: LineContext): string {
  const named = (name: string) =>
    backendNamed(name, source.sections) ?? source.sections.find((one) => one.name === name);
  const proxy = (name: string) => {
    const found = named(name);
    return (found && plan.names.get(found)) ?? name;
  };
  const server = (name: string, within = section) =>
    plan.servers.get(within)?.find((one) => one.name === name)?.twinName ?? name;
  return line
    .replace(
      /(?<=^(?:default_backend|use_backend|stats scope) "?| table |\b(?:nbsrv|connslots|\w*queue|(?:[bf]e|sc\d|src|table)_\w+)\()[\w.:-]+/g,
      proxy,
    )
    .replace(
      /(?<=^use-server | track |\bsrv_\w+\()(?:([\w.:-]+)\/)?([\w.:-]+)/g,
      (_all, back: string | undefined, name: string) =>
        back === undefined ? server(name) : `${proxy(back)}/${server(name, named(back))}`,
    );
}
