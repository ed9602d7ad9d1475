import { loadTopology } from '../../../cluster/topology/topology.js';
import { parseHaproxy } from '../../../cluster/components/haproxy/deployment/source.js';
import { openDeployedFiles } from '../../../cluster/deployment/file-system.js';
import { Network } from '../../../cluster/deployment/network.js';
import { Members } from '../../../cluster/deployment/members.js';
import { parsePgbouncerLaunch } from '../../../cluster/components/pgbouncer/deployment/source.js';
import { importProxies } from '../../../cluster/components/haproxy/deployment/proxies.js';

const topology = loadTopology('haproxy');

/** A section of five lines with two databases. */
export function listen(name: string, port: number | string, check: string, options = 'check port 8008'): string {
  const servers = ['db1', 'db2'].map((host) => `server ${host} ${host}.example:5432 ${options}\n`);
  return `listen ${name}\nbind :${port}\n${check}\n${servers.join('')}`;
}

export const WRITES = listen('writes', 6000, 'option httpchk GET /primary');

/** Imports texts as h.cfg and p.ini. */
export async function importTexts(
  { haproxy, pgbouncer, variables = {} }: { haproxy?: string; pgbouncer?: string; variables?: Record<string, string> },
  target: Partial<Parameters<typeof importProxies>[1]> = {},
) {
  const { members = new Members() } = target;
  const files = pgbouncer === undefined ? [] : [{ path: 'p.ini', text: pgbouncer }];
  const pooler = await parsePgbouncerLaunch({
    program: 'pgbouncer',
    files,
    env: [],
    fileSystem: openDeployedFiles([]),
  });
  const sources = {
    haproxy: haproxy === undefined ? undefined : parseHaproxy(haproxy, 'h.cfg', variables),
    poolers: pooler ? [pooler] : [],
  };
  const result = importProxies(sources, {
    members,
    network: new Network(),
    topology: await topology,
    isComplete: false,
    ...target,
  });
  const listed = result.changes.map(({ at, was, why }) => `${at} ${was} ${why}`).join('\n');
  return { ...result, text: result.parts.haproxy ?? '', nodes: members.count, listed };
}
