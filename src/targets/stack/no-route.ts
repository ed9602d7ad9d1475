import { endpointOf, nodeOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { describeServers, isInService, isUndecided } from '../../cluster/components/haproxy/checked.js';
import { haproxyServers, type ServerRow } from '../../cluster/components/haproxy/client.js';
import { after, scopeOf, sectionsOf, type ConfigSection } from '../../cluster/components/haproxy/config-file.js';
import { listenersOfStack, type Listener } from '../../cluster/components/haproxy/listeners.js';
import { serversOf } from '../../cluster/components/haproxy/servers.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { haproxyTimeMs } from '../../cluster/components/settings-table.js';
import { observerTlsAt } from '../../cluster/components/tls.js';
import { layoutSchema } from '../../cluster/topology/layout.js';
import { messageOf } from '../../core/errors.js';
import { queryOnce } from '../../core/postgres.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { describeCheck, predictSyncWaitMs } from './failed-check.js';
import { variableOf } from './twin-environment.js';

import type Docker from 'dockerode';
import { findKey } from '../../core/node-names.js';

type Twin = Omit<Cluster, 'versions'>;

/** One look at a proxy. It gets the leader, if any, and whether all other members stream. */
export type ProxyCheck = (leader: string | undefined, isWhole: boolean) => Promise<ClusterProblem | undefined>;

interface Port {
  proxy: StackNode;
  name: 'readWrite' | 'readOnly';
  listener: Listener;
  sections: ConfigSection[];
  /** The name of its file in `ClusterProblem.setting`. */
  fileName: string;
  settings: StackSettings;
}

export const LOOK_EVERY_MS = 1000;
/** Beyond the checks that admit a server. */
const MARGIN_MS = 4000;
/** HAProxy tries a closed port four times, a second apart. */
const ANSWER_MS = 5000;

/** The looks that show a user's HAProxy which does not start, or which leads no client to a sound cluster. */
export function proxyChecks(docker: Docker, cluster: Twin, settings: StackSettings): ProxyCheck[] {
  const proxies = cluster.nodes.filter(({ ports }) => ports.has('stats'));
  const texts = proxies.map(({ name }) => variableOf(cluster, cluster.topology, name, 'CHAOS_OWN_HAPROXY_CFG'));
  return proxies.flatMap((proxy, index) => {
    const sections = sectionsOf(texts[index] ?? '');
    const fileName = texts[index] === texts[0] ? 'haproxy' : findKey(proxy);
    const { write, read } = listenersOfStack(sections) ?? {};
    if (!write || !read) return [];
    const ports: Port[] = [{ proxy, sections, fileName, settings, name: 'readWrite', listener: write }];
    if (read.port !== write.port) ports.push({ proxy, sections, fileName, settings, name: 'readOnly', listener: read });
    return [() => refusedFile(docker, proxy, fileName), ...ports.map((port) => deadEnd(docker, cluster, port))];
  });
}

/** The longest that an HAProxy of the user needs to admit a server that it has marked down. 0 without one. */
export function findSlowestAdmissionMs(cluster: Twin): number {
  const timesMs = cluster.nodes
    .filter(({ ports }) => ports.has('stats'))
    .flatMap(({ name }) => {
      const sections = sectionsOf(variableOf(cluster, cluster.topology, name, 'CHAOS_OWN_HAPROXY_CFG'));
      const { write, read } = listenersOfStack(sections) ?? {};
      return [write, read].map((listener) => (listener ? predictAdmissionMs(listener, sections) : 0));
    });
  return Math.max(0, ...timesMs);
}

/** Allows for `rise` checks of each server, and for at least two, at the longest of its intervals. */
function predictAdmissionMs({ checked }: Listener, sections: ConfigSection[]): number {
  const timesMs = serversOf(checked, sections).map(({ options }) => {
    const intervalsMs = ['inter', 'downinter', 'fastinter'].map((key) => intervalMs(after(options, key)));
    return Math.max(2, Number(after(options, 'rise')) || 0) * Math.max(...intervalsMs);
  });
  return Math.max(0, ...timesMs);
}

async function refusedFile(
  docker: Docker,
  { name, ref }: StackNode,
  fileName: string,
): Promise<ClusterProblem | undefined> {
  const lines = await lastLogLines(docker, containerIdOf({ ref }), 50);
  if (!lines.some((line) => /errors?\S* found in configuration/i.test(line))) return undefined;
  const logLine = lines.find((line) => line.includes('[ALERT]')) ?? '';
  const [, number] = /haproxy\.cfg\S*?:(\d+)/.exec(logLine) ?? [];
  const text = 'HAProxy does not start with its file';
  return { node: name, text, logLine, ...(number !== undefined && { setting: `${fileName}:${number}` }) };
}

/** A port that turns every client away, although HAProxy has had clear answers to enough checks of each server. */
function deadEnd(docker: Docker, cluster: Twin, port: Port): ProxyCheck {
  const { proxy, listener, sections } = port;
  // Looks are counted, not timed: a stalled machine has made no checks either.
  const patienceMs =
    predictAdmissionMs(listener, sections) + MARGIN_MS + predictSyncWaitMs(listener.check, port.settings);
  const needed = patienceMs / LOOK_EVERY_MS;
  let inARow = 0;
  let hasWorked = false;
  return async (leader, isWhole) => {
    const before = inARow;
    inARow = 0;
    if (leader === undefined || hasWorked || (port.name === 'readOnly' && !isWhole)) return undefined;
    const rows = (await haproxyServers(proxy)).filter(({ backend }) => backend === listener.back.name);
    const ofNodes = rows.filter((row) => !isAtNobody(cluster, listener, row));
    if (ofNodes.some((row) => isUndecided(row) || row.check.includes('TOUT'))) return undefined;
    const answer = await answerAt(cluster, port, rows.filter(isInService).length);
    hasWorked = answer === 'served';
    if (hasWorked || (answer === 'unclear' && ofNodes.some(isInService))) return undefined;
    inARow = before + 1;
    // With the leader in service, no further check is awaited, and a look may take seconds.
    const isRouted = rows.some((row) => row.server === leader && isInService(row));
    if (!isWhole || inARow < (isRouted ? MARGIN_MS / LOOK_EVERY_MS : needed)) return undefined;
    const lines = rows.some(isInService) ? [] : await lastLogLines(docker, containerIdOf(proxy), 2000);
    const logLine = lines.findLast((line) => line.includes(`'${listener.back.name}' has no server available`));
    return { node: proxy.name, ...explain(cluster, port, leader, rows), ...(logLine !== undefined && { logLine }) };
  };
}

/** Whether a server or its check has an address of no container. Only there a time-out is a clear answer. */
function isAtNobody({ nodes }: Twin, { servers }: Listener, row: ServerRow): boolean {
  const { host, options = [] } = servers.find(({ name }) => name === row.server) ?? {};
  return [host, after(options, 'addr') ?? host].some((address) => !nodes.some(({ ip }) => ip === address));
}

/** Several sessions for each server, since HAProxy may spread them over replicas too. */
async function answerAt(
  cluster: Twin,
  { proxy, name, ...file }: Port,
  servers: number,
): Promise<'served' | 'refused' | 'unclear'> {
  // It may listen at the virtual IP alone. `wayChecks` asks there.
  if (Object.values(cluster.topology.routes).some(({ vip }) => vip !== undefined) && !httpModeOf(file))
    return 'unclear';
  const { user, database = user } = cluster.topology.accounts.app;
  const { host, port } = endpointOf(proxy, name);
  const login = { host, port, user, database, password: cluster.credentials.app, ssl: observerTlsAt(cluster, name) };
  const limits = { connectionTimeoutMillis: ANSWER_MS, query_timeout: ANSWER_MS };
  const ask = (): Promise<string> =>
    queryOnce<{ replica: boolean }>({ ...login, ...limits }, 'SELECT pg_is_in_recovery() AS replica').then(
      ([row]) => (name === 'readWrite' && row?.replica ? 'refused' : 'served'),
      // An error with a severity is a server's or a pooler's, and may pass.
      (error: unknown) => ('severity' in Object(error) || /timeout/i.test(messageOf(error)) ? 'unclear' : 'refused'),
    );
  const answers = await Promise.all(Array.from({ length: 1 + 2 * servers }, ask));
  return (['served', 'unclear'] as const).find((answer) => answers.includes(answer)) ?? 'refused';
}

function httpModeOf({
  listener,
  sections,
}: Pick<Port, 'listener' | 'sections'>): ConfigSection['lines'][number] | undefined {
  const modes = [listener.back, listener.front].map((section) =>
    scopeOf(section, sections)
      .flatMap(({ lines }) => lines)
      .findLast(({ words }) => words[0] === 'mode'),
  );
  return modes.find((line) => line?.words[1] === 'http');
}

function explain(
  cluster: Twin,
  { name, listener, sections, fileName, settings }: Port,
  leader: string,
  rows: readonly ServerRow[],
): Pick<ClusterProblem, 'text' | 'setting' | 'sign'> {
  const { port, back, servers } = listener;
  const http = httpModeOf({ listener, sections });
  if (http)
    return {
      text: `port ${port} of HAProxy speaks HTTP, not PostgreSQL`,
      sign: 'speaks-http',
      setting: `${fileName}:${http.number}`,
    };
  if (name === 'readOnly')
    return {
      text: `port ${port} of HAProxy leads to no node with ${describeCheck(listener.check, settings)} (${describeServers(rows)})`,
      sign: 'read-dead-end',
      setting: `${fileName}:${back.number}`,
    };
  const own = servers.find(({ host }) => cluster.nodes.some((node) => node.name === leader && node.ip === host));
  if (!own) {
    const stray = servers.find(({ host }) => !cluster.nodes.some(({ ip }) => ip === host));
    const text = `port ${port} of HAProxy has no server for the leader ${leader}`;
    return { text, sign: 'write-dead-end', setting: `${fileName}:${stray?.line ?? back.number}` };
  }
  const key = findKey(nodeOf(cluster, leader));
  const node = layoutSchema.parse(cluster.topology.twin?.layout).nodes[key];
  const hidden = (['rest', 'postgres'] as const).find((server) =>
    node?.[server]?.listens?.every((host) => host === 'loopback'),
  );
  return {
    text: `port ${port} of HAProxy does not route to the leader ${leader} (${describeServers(rows)})`,
    sign: 'write-dead-end',
    setting: hidden ? `nodes.${key}.${hidden}.listens` : `${fileName}:${own.line}`,
  };
}

/** HAProxy's default stands in for a time that cannot be read. */
function intervalMs(written = ''): number {
  const [, amount = '2000', unit = 'ms'] = /^([1-9]\d*)(ms|s|m)?$/.exec(written) ?? [];
  return haproxyTimeMs(amount + unit);
}
