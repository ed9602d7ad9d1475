import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { isDcs } from '../../../cluster/components/dcs-models.js';
import { formatRest } from '../../../cluster/components/patroni/rest.js';
import { packageRoot } from '../../../core/paths.js';
import { waitFor } from '../../../core/wait.js';
import { targetsOf } from '../../../run/load/targets.js';
import { endpointOf, patroniNodes, type Cluster } from '../../../cluster/components/cluster.js';
import { dial } from '../../../scenario/workload/dial.js';
import type { Measured } from './compare.js';

/** Where a `watch` learns which member has the leader key. */
export const SOURCES = ['dcs', 'patroni'] as const;
export type Source = (typeof SOURCES)[number];

export interface Watcher {
  /** Ends it once its reports are written. */
  stop(): Promise<unknown>;
}

/** For the first answers of all members, and the first forecast. */
const READY_MS = 30_000;

/** Starts a `watch` beside the run on this stack, with what a DBA would give it. */
export async function startWatcher(cluster: Cluster, out: string, source: Source): Promise<Watcher> {
  const password = randomUUID();
  await createRole(cluster, password);
  const nodes = patroniNodes(cluster);
  const urls = nodes.flatMap((node) => ['--patroni', formatRest(endpointOf(node, 'rest'))]);
  const { readWrite } = targetsOf(cluster);
  const route = `app=${readWrite.hosts.map(({ host, port }) => `${host}:${port}`).join(',')}`;
  const login = ['--route', route, '--user', 'watch', '--dbname', readWrite.database];
  const own = join(out, source);
  mkdirSync(own, { recursive: true });
  const log = join(own, `${password.slice(0, 8)}.log`);
  const command = [join(packageRoot(), 'dist', 'cli', 'main.js'), 'watch', ...urls, ...login, '--out', own];
  const child = execa('node', source === 'dcs' ? [...command, '--dcs', dcsUrl(cluster)] : command, {
    env: { PGPASSWORD: password },
    reject: false,
    all: true,
    buffer: false,
    stdout: { file: log },
    stderr: { file: log },
  });
  await waitFor(() => isReady(log), { what: `the first forecast in ${log}`, timeoutMs: READY_MS });
  const stop = () => {
    child.kill('SIGTERM');
    return child;
  };
  return { stop };
}

function isReady(log: string) {
  const text = readFileSync(log, 'utf8');
  return text.includes(' died now: ') ? { done: true as const, value: text } : { done: false as const, saw: text };
}

/** The role of the documentation: the watch must need nothing else. */
async function createRole(cluster: Cluster, password: string): Promise<void> {
  const { readWrite } = targetsOf(cluster);
  const { superuser } = cluster.topology.accounts;
  const session = await dial({ ...readWrite, user: superuser.user, password: cluster.credentials.superuser });
  await session.script(`
    DO $$ BEGIN CREATE ROLE watch; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
    ALTER ROLE watch LOGIN PASSWORD '${password}';
    GRANT pg_monitor TO watch;
    GRANT CONNECT, CREATE ON DATABASE ${readWrite.database} TO watch;`);
  session.drop();
}

function dcsUrl({ nodes }: Cluster): string {
  const members = nodes.filter(({ role }) => isDcs(role));
  const hosts = members.map((node) => endpointOf(node, 'client')).map(({ host, port }) => `${host}:${port}`);
  return `${members[0]?.role ?? ''}://${hosts.join(',')}`;
}

/** The results of all runs in this folder, the oldest first. */
export function storedIn(folder: string): Measured[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name !== 'latest')
    .sort()
    .map((name) => join(folder, name, 'run.json'))
    .filter(existsSync)
    .map((file) => JSON.parse(readFileSync(file, 'utf8')) as Measured);
}
