import { posix } from 'node:path';
import { PROCESSES, type Check, type Probe } from '../../../cluster/components/keepalived/check.js';
import type { Statement } from '../../../cluster/components/keepalived/statements.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import { isLocal, parseHost } from '../../../cluster/source/addresses.js';
import type { Assumption } from '../../../cluster/source/origin.js';
import {
  isAddress,
  maskRestPath,
  swapOwner,
  usesTls,
  type Outcome,
  type Placed,
  type VipContext,
} from '../vip/context.js';
import type { ParsedKeepalived } from './parse.js';
import { commandOf, lacksShell, readCheck, scriptFileOf, type ScriptContext } from './scripts/read-script.js';

/** What keepalived's scripts ask, with the twin's hosts and ports. */

const OF_PATRONI = /^\/(primary|master|leader|read-write|replica|read-only|health|patroni|liveness|readiness)\b/;

/** The keywords whose value is something to check. */
export const CHECKED = /^(script|process|file)$/;

export interface ResolvedCheck {
  /** Undefined: it is untested. */
  check?: Check | undefined;
  /** The role that it looks for by name. Patroni 4 has renamed `master` to `primary`. */
  role?: { name: string; isReported: boolean; restsOn: Assumption | undefined } | undefined;
  /** How the twin differs. */
  outcome?: Outcome;
}

const READ = new WeakMap<Statement, Map<string, Check | undefined>>();

/** Returns the check of a line `script` or `process`, with the user's hosts and ports. */
function readStatement(
  statement: Statement,
  { statements, scripts }: ParsedKeepalived,
  world: Omit<ScriptContext, 'files'>,
): Check | undefined {
  const { keyword, values, parent } = statement;
  if (keyword === 'script') {
    const [known, key] = [READ.get(statement) ?? new Map<string, Check | undefined>(), JSON.stringify(world)];
    if (!known.has(key))
      READ.set(statement, known.set(key, readCheck(commandOf(statement), { ...world, files: scripts })));
    return known.get(key);
  }
  const name = PROCESSES.find((one) => one === posix.basename(values[0] ?? ''));
  const isNarrowed = statements.some((one) => one.parent === parent && /^(quorum(?!\s+1$)|param_match)/.test(one.text));
  return keyword === 'process' && name && !isNarrowed && values.length === 1
    ? { asks: [{ kind: 'process', name }], passesOn: ['yes'] }
    : undefined;
}

/** Returns the addresses of each instance, and what its checks are meant to ask. */
export function listTracked(parsed: ParsedKeepalived, context: VipContext): { addresses: string[]; checks: Check[] }[] {
  const world = { member: 'member', primaryRole: nameRole(context), user: 'root' };
  return parsed.instances.map(({ addresses, tracks }) => ({
    addresses: addresses.map(({ value }) => value).filter(isAddress),
    checks: parsed.statements
      .filter(({ parent }) => parent && !parent.parent && tracks.some(({ name }) => name === parent.values[0]))
      .flatMap((one) => readStatement(one, parsed, world) ?? []),
  }));
}

function nameRole({ patroniRelease }: VipContext): string {
  return isSince(patroniRelease.value, '4.0') ? 'primary' : 'master';
}

/** Without a named user, keepalived takes keepalived_script if that exists, and else root (lib/notify.c). */
function findUser(
  script: Statement,
  { statements, launch }: ParsedKeepalived,
): { user: string; exists: boolean | undefined; isNamed: boolean } {
  const ids = launch.host?.userIds;
  const find = (keyword: string): Statement | undefined =>
    statements.findLast((one) => one.keyword === keyword && (keyword !== 'user' || one.parent === script.parent));
  const named = script.keyword === 'script' ? (find('user') ?? find('script_user'))?.values[0] : 'root';
  const user =
    named ?? (find('enable_script_security') || ids?.has('keepalived_script') ? 'keepalived_script' : 'root');
  return {
    user: ids?.get(user) === 0 ? 'root' : user,
    exists: user === 'root' || ids?.has(user),
    isNamed: named !== undefined,
  };
}

/** Reads what a line `script`, `process` or `file` checks on its host. */
export function resolveCheck(
  statement: Statement,
  placed: Placed<ParsedKeepalived>,
  context: VipContext,
): ResolvedCheck {
  const { user, exists, isNamed } = findUser(statement, placed);
  const member = context.hosts.network.machines.find(({ node }) => node === placed.owner)?.name ?? 'member';
  const read = (other: Partial<ScriptContext> = {}): Check | undefined =>
    readStatement(statement, placed, { member, primaryRole: nameRole(context), user, ...other });
  const leaveUntested = (reason: string, name = statement.keyword, option?: string): ResolvedCheck => ({
    outcome: {
      why: `changed: the twin has a check of its own, since ${reason}`,
      kind: 'changed',
      name,
      ...(option && { option }),
    },
  });
  if (statement.keyword === 'file') return leaveUntested('nothing writes that file');
  if (exists === false)
    return leaveUntested("the script's user does not exist, so keepalived never runs yours", 'script_user');
  const written = read();
  if (!written && read({ user: 'root' }))
    return leaveUntested("yours needs rights that the script's user may lack; pgrep and curl need none", 'script_user');
  const asks = written?.asks.map((probe) => resolveProbe(probe, placed, context));
  if (!written || !asks?.every((one) => one !== undefined)) {
    const path = statement.keyword === 'script' ? scriptFileOf(statement) : undefined;
    const text = path === undefined ? '' : placed.scripts.get(path);
    if (text === undefined)
      return leaveUntested('its file was not found; put a copy beside this one', statement.keyword, '--ssh HOSTS');
    return leaveUntested(
      text.includes('\r')
        ? 'yours has CRLF line ends, on which a shell fails'
        : 'the audit cannot be sure what yours does',
    );
  }
  const role = findRole((primaryRole) => read({ primaryRole })?.passesOn.length ?? 0, context);
  const differ = (outcome: Outcome): ResolvedCheck => ({ check: { ...written, asks }, role, outcome });
  const option = '--ssh HOST';
  if (role?.restsOn)
    return differ({
      why: 'changed: the twin has a check of its own, since yours works only with some releases of Patroni',
      kind: 'changed',
      option: role.restsOn.option,
    });
  if (!exists && !isNamed)
    return differ({
      why: 'assumed: the user keepalived_script exists, without which enable_script_security lets no script run',
      kind: 'assumed',
      name: 'script_user',
      option,
    });
  if (!isNamed && !placed.launch.host?.userIds && !read({ user: 'keepalived_script' }))
    return differ({
      why: 'assumed: it runs as root, as it does unless the host has a user keepalived_script',
      kind: 'default',
      option,
    });
  if (statement.keyword === 'script' && lacksShell(commandOf(statement)))
    return differ({
      why: 'kept: keepalived starts it without a shell, so | and > are arguments of its program',
      kind: 'ignored',
    });
  return differ({ why: 'changed: a script of the twin asks the same, as root', kind: 'equivalent' });
}

/** A check looks for a role by name if it passes on more answers with that name than with the other. */
function findRole(countPasses: (role: string) => number, context: VipContext): ResolvedCheck['role'] {
  const surplus = countPasses('master') - countPasses('primary');
  const { origin } = context.patroniRelease;
  const name = surplus > 0 ? 'master' : 'primary';
  const isReported = name === nameRole(context);
  return surplus === 0
    ? undefined
    : { name, isReported, restsOn: !isReported && origin.kind === 'assumption' ? origin : undefined };
}

/** Whether only a node can answer it. */
export function asksOwnNode(probe: Probe, { hosts, proxyPorts }: VipContext): boolean {
  if (probe.kind === 'process') return /^(patroni|postgres)$/.test(probe.name);
  if (!('host' in probe)) return true;
  const isOwn = isLocal(parseHost(probe.host) ?? '?');
  return (
    isOwn &&
    !proxyPorts.has(probe.port) &&
    hosts.nodes.length > 0 &&
    (probe.kind !== 'tcp' || Object.values<number>(USUAL_PORTS).includes(probe.port))
  );
}

/** Undefined where the twin cannot ask the same. */
function resolveProbe(probe: Probe, placed: Placed, context: VipContext): Probe | undefined {
  const { hosts, proxyPorts } = context;
  const [writePort] = proxyPorts.values();
  if (probe.kind === 'process') return probe.name === PROCESSES[0] && writePort ? { ...probe, port: writePort } : probe;
  // Beside an HAProxy, keepalived runs in a container without the node's socket and files.
  if (!('host' in probe)) return writePort === undefined && hosts.nodes.includes(placed.host.value) ? probe : undefined;
  const named = parseHost(probe.host) ?? '?';
  const isKnown = hosts.isNearNodes(named) || (hosts.vipAt(named) ?? hosts.at(named)) !== undefined;
  if (!isLocal(named) && !isKnown) return undefined;
  const host = isLocal(named) ? placed.host.value : swapOwner(placed, hosts.standInFor(named));
  const port = resolvePort(probe, host, context);
  if (port === undefined) return undefined;
  if (probe.kind !== 'http') return { ...probe, host, port };
  const { tls = false, ...plain } = probe;
  return { ...plain, host, port, path: maskRestPath(probe.path), ...(usesTls(context, 'rest', tls) && { tls: true }) };
}

function resolvePort(probe: Extract<Probe, { host: string }>, host: string, context: VipContext): number | undefined {
  const { hosts, proxyPorts, poolerPort } = context;
  const isNode = hosts.nodes.includes(host);
  const wanted = probe.kind === 'http' ? 'rest' : 'postgres';
  const found = hosts.network.serviceAt(hosts.machineOf(isNode ? host : 'patroni1'), probe.port, wanted);
  const service = found ?? (['rest', 'postgres'] as const).find((one) => USUAL_PORTS[one] === probe.port);
  const isServer = service === 'rest' || service === 'postgres';
  if (proxyPorts.has(probe.port) && !(isServer && isNode))
    return probe.kind === 'http' ? undefined : proxyPorts.get(probe.port);
  if (isServer) return isNode && hosts.refusesLoopback(host, service, probe.host) ? CLOSED_PORT : USUAL_PORTS[service];
  if (probe.kind !== 'http') return probe.port === poolerPort ? USUAL_PORTS.pgbouncer : undefined;
  return service === 'closed' && OF_PATRONI.test(probe.path) ? CLOSED_PORT : undefined;
}
