import { posix } from 'node:path';
import { PROCESSES, type Check, type Probe } from '../check.js';
import type { Statement } from '../statements.js';
import { isSince } from '../../patroni/versions.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import { CLOSED_PORT } from '../../../topology/layout.js';
import { isLocal, parseHost } from '../../../deployment/addresses.js';
import { usesTls, type VipContext } from '../../vip/deployment/context.js';
import { asSeenBy, type Placed } from '../../../deployment/hosts.js';
import { commandOf, readCheck, type ScriptContext } from './scripts/read-script.js';
import type { KeepalivedSource } from '../../vip/deployment/sources.js';

/** What keepalived's scripts ask, with the twin's hosts and ports. */

const OF_PATRONI = /^\/(primary|master|leader|read-write|replica|read-only|health|patroni|liveness|readiness)\b/;

export function scriptContext({ scripts }: KeepalivedSource, context: VipContext, node?: string): ScriptContext {
  const member = context.hosts.network.machines.find((one) => one.node === node)?.name ?? 'member';
  return { files: scripts, member, primaryRole: isSince(context.patroniVersion, '4.0') ? 'primary' : 'master' };
}

/** The check of a line `script` or `process`, with the user's hosts and ports. */
export function writtenCheck(statement: Statement, context: ScriptContext): Check | undefined {
  if (statement.keyword === 'script') return readCheck(commandOf(statement), context);
  const name = PROCESSES.find((one) => one === posix.basename(statement.values[0] ?? ''));
  return statement.keyword === 'process' && name ? { asks: [{ kind: 'process', name }], passesOn: ['yes'] } : undefined;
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
export function checkInTwin(
  statement: Statement,
  placed: Placed<KeepalivedSource>,
  context: VipContext,
): Check | undefined {
  const check = writtenCheck(statement, scriptContext(placed.source, context, placed.owner));
  const asks = check?.asks.map((probe) => probeInTwin(probe, placed, context)) ?? [];
  return check && asks.every((one) => one !== undefined) ? { ...check, asks } : undefined;
}

function probeInTwin(probe: Probe, placed: Placed<unknown>, context: VipContext): Probe | undefined {
  const { hosts, proxyPorts } = context;
  const [writePort] = proxyPorts.values();
  if (probe.kind === 'process') return probe.name === PROCESSES[0] && writePort ? { ...probe, port: writePort } : probe;
  // Beside an HAProxy, keepalived runs in a container without the node's socket and files.
  if (!('host' in probe)) return writePort === undefined && hosts.nodes.includes(placed.host) ? probe : undefined;
  const named = parseHost(probe.host) ?? '?';
  const isKnown = hosts.isNearNodes(named) || (hosts.vipAt(named) ?? hosts.at(named)) !== undefined;
  if (!isLocal(named) && !isKnown) return undefined;
  const host = isLocal(named) ? placed.host : asSeenBy(placed, hosts.standInFor(named));
  const port = portInTwin(probe, host, context);
  if (port === undefined) return undefined;
  if (probe.kind !== 'http') return { ...probe, host, port };
  const { tls = false, ...plain } = probe;
  return { ...plain, host, port, ...(usesTls(context, 'rest', tls) && { tls: true }) };
}

function portInTwin(probe: Extract<Probe, { host: string }>, host: string, context: VipContext): number | undefined {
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
