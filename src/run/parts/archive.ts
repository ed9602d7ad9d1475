import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { messageOf } from '../../core/errors.js';
import { nameWait } from '../../core/open-waits.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { write } from '../../core/output.js';
import { execute, runCommand } from '../../infra/docker/exec.js';
import type { ArchiveRestore } from '../../history/archive-restore.js';
import type { HistoryEvent } from '../../history/events.js';
import { ARCHIVE_SCRIPTS, PGBACKREST } from '../../cluster/topology/add-ons/archive.js';
import { CREATE_TABLES, SELECT_RUNS } from '../../scenario/workload/tables.js';
import { stamp, type RunState } from '../run-state.js';
import { containerIdOf, requireDocker } from '../../infra/remote/docker.js';
import type { ReadyStack, PartHooks } from './part.js';
import { maskOutput } from '../../core/secrets/mask.js';

type Restored = Pick<ArchiveRestore, 'outcome' | 'timeline' | 'present' | 'message'>;

/** The exit code of the script `restore` that blames the archive. */
const UNUSABLE = 10;

const PSQL = [
  'env',
  'PGOPTIONS=-c statement_timeout=0',
  'psql',
  '--no-psqlrc',
  '--no-align',
  '--tuples-only',
  '--command',
];
/** The restore point makes sure that there is a segment to switch from. */
const SWITCH_WAL = "SELECT pg_walfile_name(pg_switch_wal()) FROM pg_create_restore_point('patroni-chaos')";
const COUNT_FAILURES = 'SELECT failed_count FROM pg_stat_archiver';
/** The archiver gives a file up after three attempts, and one that has ended is started again after 10 s (pgarch.c). */
const ATTEMPTS = 3;
const ARCHIVER_RESTART_MS = 10_000;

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

async function restore(run: RunState, { cluster, targets }: ReadyStack): Promise<Restored> {
  const { options, signal, directory } = run;
  const leader = await leaderOf(cluster);
  await archiveLastWal(run, leader);
  const containerId = containerIdOf(leader);
  const timeoutMs = timeout('archive');
  const command = [
    `${ARCHIVE_SCRIPTS}/restore`,
    `${Math.ceil(timeoutMs / 1000)}`,
    targets.readWrite.database,
    SELECT_RESTORED,
  ];
  const limits = { user: 'postgres', timeoutMs, signal };
  const { exitCode, stdout, stderr } = await nameWait({ what: 'the restore of the archive', timeoutMs }, () =>
    runCommand(requireDocker(options.engine).docker, containerId, command, limits),
  );
  await write(directory.file('logs/archive-restore.log'), maskOutput(stderr));
  if (exitCode === 0) return { ...(JSON.parse(stdout) as Omit<Restored, 'outcome'>), outcome: 'restored' };
  if (exitCode === null) return { outcome: 'unknown', message: `it took more than ${formatDuration(timeoutMs)}` };
  const message = /(?:ERROR|FATAL|PANIC): +(.*)/.exec(stderr)?.[1] ?? 'see logs/archive-restore.log';
  return { outcome: exitCode === UNUSABLE ? 'unusable' : 'unknown', message };
}

/** Waits until the leader has archived its last WAL, or has failed at it again. The restore then shows what is missing. */
async function archiveLastWal({ options, signal, clock, recorder }: RunState, leader: StackNode): Promise<void> {
  const ask = async (query: string): Promise<string> => {
    const limits = { user: 'postgres', timeoutMs: timeout('answer'), signal };
    const stdout = await execute(requireDocker(options.engine).docker, containerIdOf(leader), [...PSQL, query], limits);
    return stdout.trim();
  };
  const sinceMs = clock.now();
  const [segment, failedBefore] = [await ask(SWITCH_WAL), Number(await ask(COUNT_FAILURES))];
  const isWaiting = `SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name = '${segment}.ready'`;
  const look = async (): Promise<Seen<void>> => {
    const hasGivenUp =
      keepsFailing(recorder.events, leader.name, sinceMs) ||
      Number(await ask(COUNT_FAILURES)) >= failedBefore + ATTEMPTS;
    return hasGivenUp || (await ask(isWaiting)) === '0'
      ? { done: true, value: undefined }
      : { done: false, saw: `${segment} is not archived` };
  };
  await waitFor(look, {
    what: `${leader.name} to archive its last WAL`,
    timeoutMs: timeout('archive'),
    intervalMs: 200,
    signal,
    isDeciding: () => true,
  });
}

/**
 * Whether the node's archive_command has failed again since `sinceMs`, right after a restart of the archiver. After an
 * exit code above 125 the archiver ends, and pg_stat_archiver counts no failure.
 */
export function keepsFailing(events: readonly HistoryEvent[], node: string, sinceMs: number): boolean {
  const times = events.flatMap((event) =>
    event.kind === 'log' && event.tag === 'archive-error' && event.node === node ? event.t : [],
  );
  const [earlier = -Infinity, last = -Infinity] = times.slice(-2);
  return last >= sinceMs && last - earlier >= ARCHIVER_RESTART_MS / 2 && last - earlier < 2 * ARCHIVER_RESTART_MS;
}

async function leaderOf(cluster: Cluster): Promise<StackNode> {
  for (const node of patroniNodes(cluster)) if (await patroniStatus(node).then(isLeader, () => false)) return node;
  throw new Error('there is no leader');
}
