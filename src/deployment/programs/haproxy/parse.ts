import { UsageError } from '../../../core/errors.js';
import { isLocal, isSameHost, parseEndpoints, parseHost } from '../../../cluster/source/addresses.js';
import { variablesOf } from '../../../cluster/source/env-file.js';
import type { ParsedFiles } from '../../load.js';
import type { Findings, Section } from '../../../cluster/source/section.js';
import { findLaunches, type Launch, type Source } from '../../../cluster/source/source.js';
import { readDynamicConfig } from '../../../cluster/components/patroni/dynamic-config.js';
import { bootstrapConfig, valueAt } from '../../../cluster/components/patroni/node-config.js';
import type { Mapping } from '../../../cluster/components/patroni/values.js';
import { portsOfPooler } from '../pgbouncer/source.js';
import { acceptsLeaderOnly, NO_HTTP_CHECK } from '../../../cluster/components/haproxy/health-check.js';
import { intendedListeners, READ_NAME } from '../../../cluster/components/haproxy/listeners.js';
import { servesDatabase } from './collect.js';
import { joinedText, shortPlace } from './files.js';
import { parseHaproxyFiles, UnknownRoute, type HaproxyReading, type HaproxySource } from './source.js';
import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import type { Server } from '../../../cluster/components/haproxy/servers.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { formatList } from '../../../core/words.js';
import { listOwnHosts, readMachine } from '../../machines.js';

export interface ParsedHaproxy {
  /** Those that a twin can run come first. */
  proxies: { launch: Launch; source: HaproxySource }[];
  /** The first one, by which other programs tell HAProxy's ports and servers. */
  haproxy: HaproxySource | undefined;
}

/** Each launch is parsed once, also when a fix loads the deployment again. */
export const parsedLaunches = new WeakMap<Launch, HaproxySource>();

/** @throws UsageError for a file that is not what it should be. */
export function parseHaproxyLaunches(
  source: Source,
  findings: Findings,
  { patroni, pgbouncer }: Omit<ParsedFiles, 'haproxy'>,
): ParsedHaproxy {
  const { hosts, via, cluster, releases, refusesBroken } = source;
  const launches = findLaunches(source, 'haproxy');
  if (launches.length === 0 && via?.length)
    throw new UsageError('expected the files of an HAProxy with --via, got none', {
      hint: 'In a twin, --via chooses among the ports of HAProxy. Add --haproxy FILE, or its host to --ssh.',
      advises: ['--haproxy'],
    });
  const ofNodes = patroni.nodes.flatMap((file) => listOwnHosts(readMachine('', file)));
  const all = launches.flatMap((launch) =>
    parseLaunch(launch, findings, ofNodes, {
      via,
      pooler: pgbouncer.map(portsOfPooler)[0],
      keepsBroken: !refusesBroken,
      release: launch.release ?? releases?.haproxy,
      knowsVariables: hosts !== undefined || launch.env.length > 0,
      hasNamesakes: hosts !== undefined || launches.length > 1,
      ...readingFor(patroni.nodes, cluster?.config ?? patroni.shown?.values),
    }),
  );
  const forReads = all.filter(
    ({ source: { write } }) => !acceptsLeaderOnly(write.check) && READ_NAME.test(write.back.name),
  );
  const left = forReads.length < all.length ? forReads : [];
  for (const { source: own } of left)
    findings.changes.push({
      at: shortPlace(own, own.write.front.number),
      was: 'an HAProxy without a port for writes',
      why: 'assumed: no writer uses it; the twin does not have it',
      ...{ kind: 'assumed', affects: 'way', name: own.write.front.name },
      otherRoute: 'an HAProxy without a port for writes',
    });
  const proxies = all
    .filter((one) => !left.includes(one))
    .toSorted((a, b) => Number(a.source.hasUnreadCheck) - Number(b.source.hasUnreadCheck));
  return { proxies, haproxy: proxies[0]?.source };
}

function parseLaunch(
  launch: Launch,
  findings: Findings,
  ofNodes: readonly string[],
  reading: HaproxyReading,
): ParsedHaproxy['proxies'] {
  const { host, files, env } = launch;
  const leave = (at: string, why: string, kind: 'left-out' | 'unused'): [] => {
    findings.changes.push({
      at,
      was: host ? `the HAProxy of ${host.name}` : 'HAProxy',
      why: `left out: ${why}`,
      kind,
      affects: 'way',
      name: 'haproxy',
      ...(files.length === 0 && { option: '--haproxy FILE' }),
    });
    return [];
  };
  if (!files[0]) return leave('not known', 'its configuration was not found', 'left-out');
  if (host && !servesDatabase(files) && !files.some(({ text }) => text.includes('{{')))
    return leave(files[0].path, 'it has no port for PostgreSQL', 'unused');
  const tier = findOtherTier(files, ofNodes, reading);
  if (tier)
    return leave(
      shortPlace({ files }, tier.line),
      `it balances ${tier.names}, which are no nodes, and no check finds the leader there`,
      'left-out',
    );
  try {
    const known = parsedLaunches.get(launch);
    const isKnown = known && known.reading.via?.join() === reading.via?.join();
    const source = isKnown ? known : parseHaproxyFiles(files, variablesOf(env), reading);
    if (!known) parsedLaunches.set(launch, source);
    return [{ launch, source }];
  } catch (error) {
    if (!(error instanceof UnknownRoute)) throw error;
    return leave(error.message, 'an unknown value decides where its sessions go', 'left-out');
  }
}

/** Returns the servers of an HAProxy that only spreads sessions over poolers on other hosts, which find the leader. */
function findOtherTier(
  files: Launch['files'],
  ofNodes: readonly string[],
  { postgresPorts = [] }: HaproxyReading,
): { line: number; names: string } | undefined {
  const { check, servers = [] } = intendedListeners(sectionsOf(joinedText({ files })), postgresPorts)?.write ?? {};
  const isOther = ({ host, port }: Server): boolean =>
    parseHost(host) !== undefined &&
    !isLocal(host) &&
    ![USUAL_PORTS.postgres, ...postgresPorts].includes(port ?? USUAL_PORTS.postgres) &&
    !ofNodes.some((one) => isSameHost(one, host));
  if (!servers[0] || check !== NO_HTTP_CHECK || ofNodes.length === 0 || !servers.every(isOther)) return undefined;
  return { line: servers[0].line, names: formatList(servers.map(({ name }) => name)) };
}

/** Without any dynamic configuration, a check for the standby leader is believed. */
function readingFor(nodes: readonly Section[], current: Mapping | undefined): HaproxyReading {
  const dynamic =
    current ?? nodes.map(({ values }) => bootstrapConfig(values)).find((one) => Object.keys(one).length > 0);
  const listens = nodes.flatMap(({ values }) => parseEndpoints(valueAt(values, ['postgresql', 'listen'])));
  return {
    isStandbyCluster: !dynamic || Boolean(readDynamicConfig(dynamic).standby_cluster),
    postgresPorts: listens.flatMap(({ port }) => port ?? []),
  };
}
