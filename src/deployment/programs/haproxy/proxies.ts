import type { Members } from '../../members.js';
import type { Network } from '../../network.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import type { Topology } from '../../../cluster/topology/topology.js';
import { isBehindHaproxy } from '../pgbouncer/place.js';
import { portsOfPooler, type PgbouncerSource } from '../pgbouncer/source.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import type { ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { checkOf, NO_HTTP_CHECK, passedBy } from '../../../cluster/components/haproxy/health-check.js';
import { useOf } from '../../../cluster/components/haproxy/listeners.js';
import { checkedBy } from '../../../cluster/components/haproxy/servers.js';
import { isPooled } from '../../../cluster/components/haproxy/source/choice.js';
import { shortPlace } from './files.js';
import { planHaproxy, type HaproxyPlan } from './plan.js';
import { assumedConditions } from './release.js';
import { UNSEEN_POOLER, type PlacedServer } from './servers.js';
import type { HaproxySource } from './source.js';

interface Target {
  /** HAProxy's servers are added to them, unless they are complete: those of a running cluster. */
  members: Members;
  isComplete: boolean;
  network: Network;
  topology: Topology;
}

/** An HAProxy whose servers are matched with the members. */
export interface PlannedProxy {
  source: HaproxySource;
  plan: HaproxyPlan;
  /** The port of a node that stands for a server's, and those of Patroni's REST API and PostgreSQL. */
  ports: { clients: (server: PlacedServer) => number; rest: number; postgres: number };
}

/** Matches servers with members, or with their PgBouncers. @throws UsageError for too many servers. */
export function planProxy(
  source: HaproxySource,
  poolers: readonly PgbouncerSource[],
  target: Target,
): PlannedProxy & { changes: Change[] } {
  const plan = planHaproxy(source, { ...target, poolers: poolers.map(portsOfPooler) });
  const hasPoolers = poolers.some((one) => isBehindHaproxy(one, { ...target, haproxy: source, plan }));
  const isUnseen = ({ port, reaches }: PlacedServer): boolean =>
    reaches === 'pooler'
      ? !hasPoolers && port !== USUAL_PORTS.postgres
      : reaches === undefined && port === USUAL_PORTS.pgbouncer;
  const changes = [
    ...(plan.servers.get(source.write.back)?.some(isUnseen) ? [NO_POOLER] : []),
    ...unreachable(source, plan, target.members),
    ...passedByReplicas(source),
    ...assumedConditions(source),
    ...chosenPorts(source),
  ];
  return { source, plan, ports: portsOf(target.topology, hasPoolers), changes };
}

/** Whether a server is PostgreSQL or PgBouncer, and no program that the files do not show. */
export function isDatabase({ reaches, port }: Pick<PlacedServer, 'reaches' | 'port'>): boolean {
  return reaches !== undefined || port === USUAL_PORTS.postgres || port === USUAL_PORTS.pgbouncer;
}

/** Returns the canonical port of a server. A section that is only there to be tracked has the REST APIs as its servers. */
export function resolvePort(
  server: PlacedServer,
  section: ConfigSection,
  { source, plan, ports }: PlannedProxy,
): number {
  if (server.reaches === 'closed') return CLOSED_PORT;
  const isTracked = [...plan.servers.keys()].some(
    (one) => one !== section && checkedBy(one, source.sections) === section,
  );
  return server.reaches === 'rest' || (isTracked && server.checkPort === undefined)
    ? ports.rest
    : ports.clients(server);
}

/** Returns the canonical port for the check of a server, or for a line that holds for all servers of the section. */
export function resolveCheckPort(
  own: PlacedServer | undefined,
  section: ConfigSection,
  { source, plan, ports }: PlannedProxy,
): number {
  const all = plan.servers.get(section) ?? [];
  const server = own ?? all.find(({ checks }) => checks === 'rest') ?? all[0];
  if (!server) return ports.rest;
  if (server.checks === 'rest' || server.checks === 'postgres') return ports[server.checks];
  if (checkOf(section, source.sections) !== undefined) return server.checks === 'closed' ? CLOSED_PORT : ports.rest;
  const asksPatroni =
    server.checkPort !== String(server.port) && source.write.checkPorts.includes(server.checkPort ?? '');
  return asksPatroni ? ports.rest : ports.clients(server);
}

const NO_POOLER: Change = {
  at: 'not known',
  was: "HAProxy forwards to PgBouncer's usual port",
  why: 'assumed: it reaches PostgreSQL itself, since no pgbouncer.ini was given',
  ...UNSEEN_POOLER,
};

/** A note where the applications may use other ports than the load. */
function chosenPorts({ write, read, others, reading: { via = [], pooler } }: HaproxySource): Change[] {
  if (via.length > 1) return [];
  const rivals = others.filter((one) => via.length === 0 || useOf(one) === 'read');
  if (rivals.length === 0) return [];
  const isByPooler = pooler && [write, read].every((one) => isPooled(one, pooler));
  const chosen = `${write.port} for writes and ${read.port} for reads${isByPooler ? ', both with PgBouncer' : ''}`;
  const why = `assumed: ${chosen}, not ${rivals.map(({ port }) => port).join(' or ')}`;
  return [
    { at: 'not known', was: "the applications' ports", why, kind: 'guess', guess: 'route', option: '--via PORT' },
  ];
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
  const why = `kept: it has ${served} of the ${members.count} nodes, so writes fail while another one is the leader`;
  return [
    { at: shortPlace(source, back.number), was: `${back.kind} ${back.name}`, why, kind: 'equivalent', routine: false },
  ];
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
  return [
    source.hasUnreadCheck
      ? { ...change, kind: 'left-out', affects: 'way', name: 'check' }
      : { ...change, kind: 'guess', guess: 'route', option: '--via PORT' },
  ];
}

function portsOf({ services }: Topology, hasPoolers: boolean): PlannedProxy['ports'] {
  const { postgres, rest } = services.find(({ role }) => role === 'patroni')?.ports ?? {};
  if (!postgres || !rest) throw new Error('a topology whose nodes have no ports');
  return {
    clients: ({ reaches }) => (hasPoolers && reaches === 'pooler' ? USUAL_PORTS.pgbouncer : postgres.container),
    rest: rest.container,
    postgres: postgres.container,
  };
}
