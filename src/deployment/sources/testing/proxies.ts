import { listBinds } from '../../programs/haproxy/binds.js';
import { rewriteHaproxy } from '../../programs/haproxy/file.js';
import { type PlannedProxy, planProxy } from '../../programs/haproxy/proxies.js';
import { parseHaproxyFiles } from '../../programs/haproxy/source.js';
import { parsePgbouncerLaunch } from '../../programs/pgbouncer/source.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import { Members } from '../../members.js';
import { Network } from '../../network.js';
import { loadTopology } from '../../../cluster/topology/topology.js';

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
  target: Partial<Parameters<typeof planProxy>[2]> = {},
) {
  const { members = new Members() } = target;
  const files = pgbouncer === undefined ? [] : [{ path: 'p.ini', text: pgbouncer }];
  const pooler = await parsePgbouncerLaunch({
    program: 'pgbouncer',
    files,
    env: [],
    fileSystem: openDeployedFiles([]),
  });
  const source = parseHaproxyFiles([{ path: 'h.cfg', text: haproxy ?? WRITES }], variables);
  const planned = planProxy(source, pooler ? [pooler] : [], {
    members,
    network: new Network(),
    topology: await topology,
    isComplete: false,
    ...target,
  });
  const result = rewriteAlone(planned);
  const changes = [...planned.changes, ...result.changes];
  const listed = changes.map(({ at, was, why }) => `${at} ${was} ${why}`).join('\n');
  return { ...result, changes, nodes: members.count, listed };
}

/** Rewrites an HAProxy that has a host to itself. */
export function rewriteAlone(planned: PlannedProxy): ReturnType<typeof rewriteHaproxy> {
  const binds = listBinds(planned.source, planned.plan).map((bind) => ({ ...bind, at: 'all', twinHost: '*' }));
  return rewriteHaproxy({ ...planned, binds });
}
