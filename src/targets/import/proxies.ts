import { basename } from 'node:path';
import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { NO_HTTP_CHECK, passedBy } from '../../cluster/components/haproxy/health-check.js';
import { useOf } from '../../cluster/components/haproxy/listeners.js';
import type { Server } from '../../cluster/components/haproxy/servers.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { UsageError } from '../../core/errors.js';
import type { Suite } from '../../infra/images/packages.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { CustomParts } from '../../cluster/topology/custom-parts.js';
import { WITH_PGBOUNCER } from '../../cluster/topology/custom-pgbouncer.js';
import { loadTopology, type Topology } from '../../cluster/topology/topology.js';
import { isPooled } from './haproxy-choice.js';
import { rewriteHaproxy } from './haproxy-file.js';
import { readHaproxyFiles, shortPlace } from './haproxy-files.js';
import type { LineContext } from './haproxy-lines.js';
import { planHaproxy, type HaproxyPlan } from './haproxy-plan.js';
import { assumedConditions } from './haproxy-release.js';
import { parseHaproxyFiles, type HaproxyReading, type HaproxySource } from './haproxy-source.js';
import type { Sources } from './import-stack.js';
import type { Network } from './layout/network.js';
import type { Members } from './members.js';
import { readPgbouncerFile } from './pgbouncer-file.js';
import { listenPortOf, placeOf, portsOfPooler, type PgbouncerPlace } from './pgbouncer-place.js';
import { parsePgbouncer, readPgbouncerSource, type PgbouncerSource } from './pgbouncer-source.js';

interface ProxySources {
  haproxy: HaproxySource | undefined;
  pgbouncer: PgbouncerSource | undefined;
  via?: readonly string[] | undefined;
}

interface Target {
  /** HAProxy's servers are added to them, unless they are complete: those of a running cluster. */
  members: Members;
  isComplete: boolean;
  network: Network;
  topology: Topology;
  suite: Suite;
}

interface ImportedProxies {
  parts: Pick<CustomParts, 'haproxy' | 'pgbouncer' | 'pgbouncerPlace'>;
  settings: SettingOverrides;
  changes: Change[];
  /** For each line of `parts.haproxy`, the number of the user's line. */
  haproxyLines: number[];
  poolerHosts: string[] | undefined;
  /** Set if the user has a PgBouncer, also where the twin has none. */
  pooler: Pick<PgbouncerPlace, 'upstream'> | undefined;
}

/** @throws UsageError for a file that is not what it should be. */
export async function readProxies(
  { haproxy: paths, pgbouncer: path, hosts, via }: Pick<Sources, 'haproxy' | 'pgbouncer' | 'hosts' | 'via'>,
  variables: Readonly<Record<string, string>>,
  known: HaproxyReading,
): Promise<ProxySources> {
  const onHost = hosts?.pgbouncer && parsePgbouncer(hosts.pgbouncer.text, hosts.pgbouncer.path, {});
  const pgbouncer = path === undefined ? onHost : await readPgbouncerSource(path, variables);
  const reading = { ...known, via, pooler: pgbouncer && portsOfPooler(pgbouncer) };
  const [proxy] = hosts?.proxies ?? [];
  const files =
    paths === undefined ? proxy && [{ path: proxy.path, text: proxy.text }] : await readHaproxyFiles([paths].flat());
  if (files) return { haproxy: parseHaproxyFiles(files, variables, reading), pgbouncer, via };
  if (via?.length)
    throw new UsageError('expected the files of an HAProxy with --via, got none', {
      hint: 'In a twin, --via chooses among the ports of HAProxy. Add --haproxy FILE, or its host to --ssh.',
    });
  return { haproxy: undefined, pgbouncer };
}

/**
 * What a stack takes from the user's HAProxy and PgBouncer.
 * @throws UsageError for a placeholder whose value the stack needs, and for too many servers.
 */
export async function importProxies(sources: ProxySources, target: Target): Promise<ImportedProxies> {
  const { haproxy, pgbouncer } = sources;
  const { members, network, topology, suite } = target;
  const plan = haproxy && planHaproxy(haproxy, { ...target, poolerPort: pgbouncer && listenPortOf(pgbouncer) });
  // A node whose file has placeholders is known only by its server.
  const servers = [...(plan?.servers.values() ?? [])].flat().filter(({ node }) => node.startsWith('patroni'));
  const find: Members['find'] = (one) =>
    members.find(one) ?? servers.find(({ host }) => host === one.host)?.node ?? null;
  const wanted = pgbouncer && placeOf(pgbouncer, haproxy, { find, count: members.count });
  const isPassedBy = !wanted?.isBeforeHaproxy && passesPooler(sources);
  const place = wanted?.isBeforeHaproxy || (topology.name === POOLED_TOPOLOGY && !isPassedBy) ? wanted : undefined;
  const beside = place?.isBeforeHaproxy ? undefined : place;
  const pooler = pgbouncer && place && readPgbouncerFile(pgbouncer, place, suite);
  const proxy =
    haproxy && plan && !haproxy.hasUnreadCheck
      ? rewriteHaproxy({ source: haproxy, plan, ports: await portsOf(haproxy, beside) })
      : undefined;
  if (place?.entry) network.standIns.places['poolerHosts'] = { path: place.entry.path, line: place.entry.line };
  return {
    poolerHosts: place?.fixedNodes,
    pooler: wanted && { upstream: wanted.upstream },
    parts: {
      ...(pooler && { pgbouncer: pooler.parameters }),
      ...(place?.isBeforeHaproxy && { pgbouncerPlace: 'before-haproxy' }),
      ...(proxy && { haproxy: proxy.text }),
    },
    settings: pooler?.settings ?? {},
    changes: [
      ...(pgbouncer && !place
        ? [{ at: basename(pgbouncer.path), ...(isPassedBy ? POOLER_UNUSED : POOLER_LEFT_OUT) }]
        : []),
      ...(!pgbouncer && leadsTo(haproxy, USUAL_PORTS.pgbouncer) ? [NO_POOLER] : []),
      ...(beside && leadsTo(haproxy, beside.port) ? [PAST_POOLER] : []),
      ...(haproxy && plan ? unreachable(haproxy, plan, members) : []),
      ...(haproxy ? [...passedByReplicas(haproxy), ...assumedConditions(haproxy)] : []),
      ...chosenPorts(sources),
      ...(proxy?.changes ?? []),
      ...(pooler?.changes ?? []),
    ],
    haproxyLines: proxy?.lineNumbers ?? [],
  };
}

/** Only the nodes of this one have an image with PgBouncer. */
const POOLED_TOPOLOGY = 'haproxy';
const POOLER_LEFT_OUT = { was: 'PgBouncer', why: 'left out: the stack has it only beside nodes with etcd' };
const POOLER_UNUSED = { was: 'PgBouncer', why: 'left out: the port for writes leads past it' };
const NO_POOLER: Change = {
  at: 'not known',
  was: "HAProxy leads to PgBouncer's usual port",
  why: 'assumed: PostgreSQL itself; --pgbouncer FILE puts a PgBouncer beside each node',
};
const PAST_POOLER: Change = {
  at: 'not known',
  was: 'HAProxy leads past PgBouncer, to PostgreSQL',
  why: 'assumed: clients go through both; import without --pgbouncer for HAProxy alone',
};

/** Whether another port leads to PgBouncer, and that for writes does not. */
function passesPooler({ haproxy, pgbouncer }: ProxySources): boolean {
  if (!haproxy || !pgbouncer) return false;
  const port = listenPortOf(pgbouncer);
  const behind = [haproxy.read, ...haproxy.others].flatMap(({ servers }) => servers);
  return !leadsTo(haproxy, port) && behind.some((server) => server.port === port);
}

/** A note where the applications may use other ports than the load. */
function chosenPorts({ haproxy, pgbouncer, via = [] }: ProxySources): Change[] {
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

function leadsTo(haproxy: HaproxySource | undefined, wanted: number): boolean {
  return haproxy?.write.servers.some(({ port }) => port === wanted) ?? false;
}

async function portsOf(haproxy: HaproxySource, beside: PgbouncerPlace | undefined): Promise<LineContext['ports']> {
  const { services } = await loadTopology(WITH_PGBOUNCER.beside);
  const { postgres, pgbouncer, rest } = services.find(({ role }) => role === 'patroni')?.ports ?? {};
  if (!postgres || !pgbouncer || !rest) throw new Error('a topology whose nodes have no ports');
  // Writes may go through PgBouncer, and reads past it.
  const isDirect = ({ port }: Server) => !beside || (port === beside.port && !leadsTo(haproxy, port));
  return {
    clients: (server) => (isDirect(server) ? postgres : pgbouncer).container,
    rest: rest.container,
    postgres: postgres.container,
  };
}
