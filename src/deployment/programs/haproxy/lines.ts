import type { Reason } from '../../../cluster/source/section.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { tokensOf, type ConfigLine, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { checkOf, dropUnreadParameters } from '../../../cluster/components/haproxy/health-check.js';
import { backendNamed } from '../../../cluster/components/haproxy/servers.js';
import { checkTlsOf, PLAIN, UNVERIFIED, VERIFIED } from '../../../cluster/components/haproxy/tls-checks.js';
import type { ResolvedBind } from './binds.js';
import { keptOptions } from './options.js';
import { isDatabase, resolveCheckPort, resolvePort, type PlannedProxy } from './proxies.js';
import { ADDRESS, leaveOut, ROUTE, SECRET } from './rules.js';
import type { PlacedServer } from './servers.js';
import { refusePlaceholder } from './source.js';

/** One HAProxy with all that its file in the twin depends on. */
export interface PlacedProxy extends PlannedProxy {
  binds: readonly ResolvedBind[];
  /** Whether a node's own REST API has TLS. Undefined unless the twin's APIs have it. */
  demandsTls?: ((node: string) => boolean) | undefined;
}

export interface LineContext extends PlacedProxy {
  section: ConfigSection;
}

/** What a line becomes: none, one or several. */
export interface Rewritten {
  lines: string[];
  changes: Omit<Change, 'at'>[];
}

const CONTAINER: Reason = { why: 'changed: the address of the container', kind: 'stand-in' };
const LOG: Reason = { why: 'changed: the run reads the log of the container', kind: 'monitoring' };
export const RENAMED: Reason = { why: 'changed: the name by which the run finds it', kind: 'stand-in' };
const SESSION_TLS = leaveOut("the twin's sessions negotiate TLS in PostgreSQL's protocol, and HAProxy cannot");
const NO_CA: Reason = {
  why: 'added: without it or `verify none`, HAProxy 3.0 does not start',
  kind: 'added',
  affects: 'way',
};
const UNKNOWN_PORT: Reason = {
  why: "assumed: its ports lead to the node's PostgreSQL and REST API, although no file of a node has them",
  kind: 'assumed',
  affects: 'way',
  name: 'server-ports',
};
const UNKNOWN_PEER = leaveOut('no file describes the program that gets this header');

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
      return as(dropUnreadParameters(kept.join(' ')).replace(/https?:\/\/[^/\s]*\/?/, '/'), SECRET);
    }
    case 'tcp-check send':
    case 'tcp-check send-lf': {
      // The first carries the whole request, without its headers.
      const [start] = /^[A-Z]+ \/[\w/?=&.%+-]* HTTP\/1\.[01]/.exec(line.words[2] ?? '') ?? [];
      if (start === undefined) return { lines: [], changes: [{ was, ...SECRET }] };
      return as(`tcp-check send "${dropUnreadParameters(start)}\\r\\n\\r\\n"`, SECRET);
    }
    case 'tcp-check connect':
    case 'http-check connect': {
      const { lines, changes } = withOptions(was, tokens.slice(2), context);
      const [first] = context.plan.servers.get(context.section) ?? [];
      const hasTls = first
        ? translateCheckTls(first, context).options.startsWith(' check-ssl')
        : context.demandsTls && line.words.includes('ssl');
      return { lines: lines.map((text) => (hasTls ? `${text} ssl` : text)), changes };
    }
    case 'default-server':
    case 'stick-table':
      return withOptions(was, tokens.slice(1), context);
    case 'http-check send': {
      const { lines, changes } = withOptions(was, tokens.slice(2), context);
      const kept = lines.map(dropUnreadParameters);
      return { lines: kept, changes: kept[0] === lines[0] ? changes : [...changes, { was, ...SECRET }] };
    }
    // A path that is hard to guess often stands in for a login.
    case 'stats uri':
      return as('stats uri /', SECRET);
    case 'monitor-uri':
      return as('monitor-uri /monitor', SECRET);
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
  const { source, plan, section, ports } = context;
  const servers = server ? [server] : (plan.servers.get(section) ?? plan.servers.get(source.write.back) ?? []);
  const isOfCheck =
    start.includes('-check ') || servers.every((one) => resolvePort(one, section, context) === ports.rest);
  const { kept, changes } = keptOptions(options, resolveCheckPort(server, section, context), {
    ssl: !isOfCheck && SESSION_TLS,
    addr: start.endsWith('-check connect') && ROUTE,
    'send-proxy': !isOfCheck && !servers.every(isDatabase) && UNKNOWN_PEER,
  });
  return { lines: [[start, ...kept].join(' ')], changes };
}

/** A check that lacks the TLS of its node's REST API lacks it in the twin too, where all nodes have TLS or none. */
function translateCheckTls(
  server: PlacedServer,
  context: LineContext,
): { options: string } & Pick<Rewritten, 'changes'> {
  const {
    source: { sections, write },
    section,
    demandsTls,
  } = context;
  const own = checkTlsOf(section, sections, server);
  const isDemanded = demandsTls?.(server.checkHost ?? server.node) ?? false;
  const why = "changed: it passes in the twin, although the node's REST API has no TLS";
  const changes: Rewritten['changes'] =
    own && !isDemanded ? [{ was: 'check-ssl', why, kind: 'changed', affects: 'way' }] : [];
  if (own?.verifies && !server.options.includes('ca-file')) changes.push({ was: 'ca-file', ...NO_CA });
  const isHttp = checkOf(section, sections) !== undefined;
  if (!demandsTls || (!isHttp && checkTlsOf(write.checked, sections))) return { options: '', changes };
  if (own) return { options: ` check-ssl ${own.verifies ? VERIFIED : UNVERIFIED}`, changes };
  if (isDemanded || !isHttp) return { options: ` ${PLAIN}`, changes };
  const added = { was: 'check-ssl', why: 'changed: all REST APIs of the twin have TLS', kind: 'equivalent' } as const;
  return { options: ` check-ssl ${UNVERIFIED}`, changes: [added] };
}

function serverLine({ number, words }: ConfigLine, tokens: readonly string[], context: LineContext): Rewritten {
  const { plan, section } = context;
  const servers = (plan.servers.get(section) ?? []).filter(({ line }) => line === number);
  const isTemplate = words[0] === 'server-template';
  const start = isTemplate ? 4 : 3;
  const was = words.slice(0, start - 1).join(' ');
  if (servers.length === 0)
    return { lines: [], changes: [{ was, why: 'left out: not a member of the cluster', kind: 'unused' }] };
  const all = servers.map((server) => {
    const address = `${server.node}:${resolvePort(server, section, context)}`;
    const options = tokens.slice(start);
    const checkPort = resolveCheckPort(server, section, context);
    const isAstray =
      server.checkPort !== undefined &&
      (server.checks === 'closed' || checkPort !== resolveCheckPort(undefined, section, context));
    if (isAstray && !options.includes('port')) options.push('port', String(checkPort));
    const addr = server.checkHost === undefined ? '' : ` addr ${server.checkHost}`;
    const { lines, changes } = withOptions(`server ${server.twinName} ${address}${addr}`, options, context, server);
    const tls = translateCheckTls(server, context);
    // A node comes back with another address.
    return { text: `${lines[0]} resolvers docker init-addr none${tls.options}`, changes: [...changes, ...tls.changes] };
  });
  return {
    lines: all.map(({ text }) => text),
    changes: [
      { was, ...(servers[0]?.assumption ?? CONTAINER) },
      ...(servers.some(({ hasUnknownPort }) => hasUnknownPort) ? [{ was, ...UNKNOWN_PORT }] : []),
      ...(all[0]?.changes ?? []),
    ],
  };
}

function bindLine(
  { number, words: [, list = ''] }: ConfigLine,
  tokens: readonly string[],
  context: LineContext,
): Rewritten {
  const { source, plan, section } = context;
  const binds = context.binds.filter(({ line, front }) => line === number && front === section);
  if (binds.length === 0) {
    if (plan.ports.get(section)?.size === 0) refusePlaceholder(source, number, list);
    // A socket, which only that host can reach. A `frontend` needs some address.
    return { lines: [`bind abns@line${number}`], changes: [{ was: 'bind', ...ADDRESS }] };
  }
  const own = [...new Set(binds.map(({ twinHost, twinPort }) => `${twinHost}:${twinPort}`))].join(',');
  const { lines, changes } = withOptions(`bind ${own}`, tokens.slice(2), context);
  const moved = binds.map(({ port, difference }) =>
    difference ? { was: `bind ${list}`, ...difference } : { was: `bind :${port}`, ...CONTAINER },
  );
  return { lines, changes: own === list ? changes : [...moved, ...changes] };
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
