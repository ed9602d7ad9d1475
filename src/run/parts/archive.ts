import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { write } from '../../core/output.js';
import { execute, runCommand } from '../../infra/docker/exec.js';
import type { ArchiveRestore } from '../../history/archive-restore.js';
import { ARCHIVE_SCRIPTS, PGBACKREST } from '../../cluster/topology/add-ons/archive.js';
import { CREATE_TABLES, SELECT_RUNS } from '../../scenario/workload/tables.js';
import { stamp, type RunState } from '../run-state.js';
import { containerIdOf, requireDocker } from '../../infra/remote/docker.js';
import type { ReadyStack, PartHooks } from './part.js';
import { maskOutput } from '../../core/secrets/mask.js';

type Restored = Pick<ArchiveRestore, 'outcome' | 'timeline' | 'present' | 'message'>;

/** The exit code of the script `restore` that blames the archive. */
const UNUSABLE = 10;

/**
 * A restore that ends before the run began has no tables, and so no rows. The server has begun a timeline of its own;
 * its first checkpoint names the one that the archive reached.
 */
const SELECT_RESTORED = `${CREATE_TABLES}
SELECT json_build_object(
  'timeline', (SELECT prev_timeline_id FROM pg_control_checkpoint()),
  'present', coalesce(json_object_agg(writer, ranges), '{}'))
FROM (SELECT writer, json_agg(json_build_array(first, last) ORDER BY first) AS ranges
      FROM (${SELECT_RUNS}) AS runs GROUP BY writer) AS writers`;

/** Restores the WAL archive at the end of a run, for the check `archive`. */
export function archive(run: RunState): PartHooks {
  return {
    // The restore must not depend on the WAL of earlier runs, which may have a gap.
    stackReady: ({ cluster, used }) => (used ? takeBackup(run, cluster) : undefined),
    afterFinalRead: async (stack) => {
      const startMs = run.clock.now();
      const restored = await restore(run, stack).catch((error: unknown): Restored => {
        run.signal.throwIfAborted();
        return { outcome: 'unknown', message: messageOf(error) };
      });
      run.record({ kind: 'archive-restore', ...stamp(run, 'archive'), startMs, ...restored });
    },
  };
}

async function takeBackup({ options, signal }: RunState, cluster: Cluster): Promise<void> {
  const containerId = containerIdOf(await leaderOf(cluster));
  const command = `${PGBACKREST} --type=full backup`.split(' ');
  await execute(requireDocker(options.engine).docker, containerId, command, {
    user: 'postgres',
    timeoutMs: timeout('archive'),
    signal,
    isPublic: true,
  });
}

async function restore({ options, signal, directory }: RunState, { cluster, targets }: ReadyStack): Promise<Restored> {
  const containerId = containerIdOf(await leaderOf(cluster));
  const timeoutMs = timeout('archive');
  const command = [
    `${ARCHIVE_SCRIPTS}/restore`,
    `${Math.ceil(timeoutMs / 1000)}`,
    targets.readWrite.database,
    SELECT_RESTORED,
  ];
  const limits = { user: 'postgres', timeoutMs, signal };
  const { exitCode, stdout, stderr } = await runCommand(
    requireDocker(options.engine).docker,
    containerId,
    command,
    limits,
  );
  await write(directory.file('logs/archive-restore.log'), maskOutput(stderr));
  if (exitCode === 0) return { ...(JSON.parse(stdout) as Omit<Restored, 'outcome'>), outcome: 'restored' };
  if (exitCode === null) return { outcome: 'unknown', message: `it took more than ${formatDuration(timeoutMs)}` };
  const message = /(?:ERROR|FATAL|PANIC): +(.*)/.exec(stderr)?.[1] ?? 'see logs/archive-restore.log';
  return { outcome: exitCode === UNUSABLE ? 'unusable' : 'unknown', message };
}

async function leaderOf(cluster: Cluster): Promise<StackNode> {
  for (const node of patroniNodes(cluster)) if (await patroniStatus(node).then(isLeader, () => false)) return node;
  throw new Error('there is no leader');
}
