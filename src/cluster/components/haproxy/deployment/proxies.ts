import type { Members } from '../../../deployment/members.js';
import type { Network } from '../../../deployment/network.js';
import type { Change } from '../../../topology/changes.js';
import type { CustomParts } from '../../../topology/custom-parts.js';
import type { Topology } from '../../../topology/topology.js';
import { isBehindHaproxy } from '../../pgbouncer/deployment/place.js';
import { portsOfPooler, type PgbouncerSource } from '../../pgbouncer/deployment/source.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import { NO_HTTP_CHECK, passedBy } from '../health-check.js';
import { useOf } from '../listeners.js';
import { isPooled } from './choice.js';
import { rewriteHaproxy } from './file.js';
import { shortPlace } from './files.js';
import type { LineContext } from './lines.js';
import { planHaproxy, type HaproxyPlan } from './plan.js';
import { assumedConditions } from './release.js';
import type { PlacedServer } from './servers.js';
import type { HaproxySource } from './source.js';

export interface ProxySources {
  haproxy: HaproxySource | undefined;
  /** One file, or that of each host. */
  poolers: readonly PgbouncerSource[];
  via?: readonly string[] | undefined;
}

interface Target {
  /** HAProxy's servers are added to them, unless they are complete: those of a running cluster. */
  members: Members;
  isComplete: boolean;
  network: Network;
  topology: Topology;
}

export interface ImportedProxies {
  parts: Pick<CustomParts, 'haproxy'>;
  plan: HaproxyPlan | undefined;
  changes: Change[];
  /** For each line of `parts.haproxy`, the number of the user's line. */
  haproxyLines: number[];
}

/**
 * What a stack takes from the user's HAProxy, whose servers may be their PgBouncers.
 * @throws UsageError for a placeholder whose value the stack needs, and for too many servers.
 */
export function importProxies(sources: ProxySources, target: Target): ImportedProxies {
  const { haproxy, poolers } = sources;
  const { members } = target;
  const plan = haproxy && planHaproxy(haproxy, { ...target, poolers: poolers.map(portsOfPooler) });
  const hasPoolers = poolers.some((one) => isBehindHaproxy(one, { ...target, haproxy, plan }));
  const proxy =
    haproxy && plan && !haproxy.hasUnreadCheck
      ? rewriteHaproxy({ source: haproxy, plan, ports: portsOf(target.topology, hasPoolers) })
      : undefined;
  const servers = (haproxy && plan?.servers.get(haproxy.write.back)) ?? [];
  const isUnseen = ({ port, reaches }: PlacedServer): boolean =>
    reaches === 'pooler'
      ? !hasPoolers && port !== USUAL_PORTS.postgres
      : reaches === undefined && port === USUAL_PORTS.pgbouncer;
  return {
    plan,
    parts: { ...(proxy && { haproxy: proxy.text }) },
    changes: [
      ...(servers.some(isUnseen) ? [NO_POOLER] : []),
      ...(haproxy && plan ? unreachable(haproxy, plan, members) : []),
      ...(haproxy ? [...passedByReplicas(haproxy), ...assumedConditions(haproxy)] : []),
      ...chosenPorts(sources),
      ...(proxy?.changes ?? []),
    ],
    haproxyLines: proxy?.lineNumbers ?? [],
  };
}

const NO_POOLER: Change = {
  at: 'not known',
  was: "HAProxy leads to PgBouncer's usual port",
  why: 'assumed: PostgreSQL itself; --pgbouncer FILE puts a PgBouncer beside each node',
  replaces: 'way',
};

/** A note where the applications may use other ports than the load. */
function chosenPorts({ haproxy, poolers: [pgbouncer], via = [] }: ProxySources): Change[] {
  if (!haproxy || via.length > 1) return [];
  const { write, read, others } = haproxy;
  const rivals = others.filter((one) => via.length === 0 || useOf(one) === 'read');
  if (rivals.length === 0) return [];
  const isByPooler = pgbouncer && [write, read].every((one) => isPooled(one, portsOfPooler(pgbouncer)));
  const chosen = `${write.port} for writes and ${read.port} for reads${isByPooler ? ', both with PgBouncer' : ''}`;
  const why = `assumed: ${chosen}, not ${rivals.map(({ port }) => port).join(' or ')}; --via PORT chooses`;
  return [{ at: 'not known', was: "the applications' ports", why }];
}

/** A note where members are missing among the servers for writes. */
function unreachable(source: HaproxySource, plan: HaproxyPlan, members: Members): Change[] {
  const { back } = source.write;
  const served = new Set(
    plan.servers
      .get(back)
      ?.map(({ node }) => node)
      .filter((node) => node.startsWith('patroni')),
  ).size;
  if (served >= members.count) return [];
  const why = `kept: it has ${served} of the ${members.count} nodes, so writes fail while another one leads`;
  return [{ at: shortPlace(source, back.number), was: `${back.kind} ${back.name}`, why }];
}

/** A note where the port for writes is only a guess. */
function passedByReplicas(source: HaproxySource): Change[] {
  const { front, check } = source.write;
  if (passedBy(check) === 'leader') return [];
  const flaw =
    passedBy(check) === 'all' ? `replicas pass its check ${check} too` : `the leader fails its check ${check}`;
  const why = source.hasUnreadCheck
    ? "assumed: the file's script, agent or tcp-check finds the leader; the twin has an HAProxy of its own, so this file is not tested"
    : `assumed: the port for writes, although ${check === NO_HTTP_CHECK ? 'it does not ask Patroni' : flaw}`;
  const change = { at: shortPlace(source, front.number), was: `${front.kind} ${front.name}`, why };
  return [source.hasUnreadCheck ? { ...change, replaces: 'way' } : change];
}

function portsOf({ services }: Topology, hasPoolers: boolean): LineContext['ports'] {
  const { postgres, rest } = services.find(({ role }) => role === 'patroni')?.ports ?? {};
  if (!postgres || !rest) throw new Error('a topology whose nodes have no ports');
  return {
    clients: ({ reaches }) => (hasPoolers && reaches === 'pooler' ? USUAL_PORTS.pgbouncer : postgres.container),
    rest: rest.container,
    postgres: postgres.container,
  };
}
