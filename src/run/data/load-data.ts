import type Docker from 'dockerode';
import type { Cluster } from '../../cluster/components/cluster.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { EnvironmentError } from '../../core/errors.js';
import { GB, MB, parseSize } from '../../core/size.js';
import { formatDuration, formatBytes } from '../../core/units.js';
import { sleep } from '../../core/wait.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { parseScript, type DataKeys } from '../../scenario/file/data.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import type { Targets } from '../load/targets.js';
import { SqlAdapter } from './adapt-sql.js';
import { startClientContainer } from './client-container.js';
import { ask, deadlineFor, stateOf } from './database.js';
import { openDump, type DumpFile } from '../../scenario/file/dumps/dump-file.js';
import { disksOf, requireFreeDisk } from './free-disk.js';
import { restore, type RunClient } from './restore.js';
import { EMPTY_WAL_TABLE, writeWal } from './write-wal.js';

export interface LoadContext extends Pick<Targets, 'direct'> {
  docker: Docker;
  cluster: Cluster;
  settings: StackSettings;
  /** An earlier run has loaded the rows. */
  used: boolean;
  signal: AbortSignal;
  onProgress: (text: string) => void;
}

interface Loading extends LoadContext {
  leader: string;
  /** Says what is going on, for the next line of progress. */
  onStage: (stage: string) => void;
}

/** A size in bytes, or a file. */
type Source = number | DumpFile;

const PROGRESS_EVERY_MS = 5000;
/** The WAL that a node keeps of a load, however large. More if replicas fall behind. */
const KEPT_WAL_BYTES = 2 * GB;
/** A user's limits are meant for the application, and no rows have to survive before the final checkpoint. */
const PGOPTIONS = '-c statement_timeout=0 -c lock_timeout=0 -c temp_file_limit=-1 -c synchronous_commit=off';

/** pgbench's scale factor for tables of that size. */
export function scaleOf(bytes: number): number {
  return Math.max(1, Math.round(bytes / (15 * MB)));
}

/**
 * Gives a stack its rows, a checkpoint, and then its WAL to replay. Returns when every replica has replayed it all.
 * @throws UsageError `DATA_INVALID` for an error in a file; EnvironmentError `DISK_SPACE` or `DATA_FAILED`.
 */
export async function loadData(stack: DataKeys, context: LoadContext): Promise<void> {
  const { docker, cluster, direct, used, onProgress } = context;
  const startedAt = performance.now();
  const sources = await Promise.all(((!used && stack.data) || []).map(async (one) => parseSize(one) ?? openDump(one)));
  const rowBytes = sources.reduce<number>((sum, one) => sum + (typeof one === 'number' ? one : one.expectedBytes), 0);
  const walBytes = parseSize(stack.walToReplay ?? '') ?? 0;
  const bytes = rowBytes + Math.min(rowBytes, KEPT_WAL_BYTES) + 2 * walBytes;
  if (!used) requireFreeDisk(await disksOf(docker, cluster), bytes);
  const needsPgbench = stack.background?.scripts.some((script) => parseScript(script).isBuiltIn) === true;
  await supervised(context, deadlineFor(bytes), async (loading) => {
    const { signal, onStage } = loading;
    const leader = direct[loading.leader];
    const installed = [...(stack.extensions ?? []), ...(stack.locales ?? [])];
    if (!used && installed.length > 0) onProgress(`installed on every node: ${installed.join(', ')}`);
    if (!used && (sources.length > 0 || needsPgbench)) await loadRows(sources, needsPgbench, loading);
    if (walBytes > 0) await ask(leader, EMPTY_WAL_TABLE, signal);
    // Otherwise a crash would replay the load, and each round of a campaign more than the one before.
    onStage('checkpoint');
    await ask(leader, 'CHECKPOINT', signal);
    await awaitReplayed(loading);
    const replicas = Object.values(direct).filter((target) => target !== leader);
    await Promise.all(replicas.map((replica) => ask(replica, 'CHECKPOINT', signal)));
    if (walBytes > 0) {
      onProgress(`writing ${formatBytes(walBytes)} of WAL`);
      await writeWal(leader, walBytes, loading);
      await awaitReplayed(loading);
    }
    const size = formatBytes((await stateOf(leader, signal)).bytes);
    const took = formatDuration(performance.now() - startedAt);
    onProgress(`${size} on every node after ${took}${used ? ', with the rows of an earlier run' : ''}`);
  });
}

/** Shows the progress of the work, and ends it at the deadline or before a disk is full. */
async function supervised(
  context: LoadContext,
  timeoutMs: number,
  work: (loading: Loading) => Promise<void>,
): Promise<void> {
  const { docker, cluster, direct, settings, onProgress } = context;
  const leader = await primaryOf(context);
  const stop = new AbortController();
  const signal = AbortSignal.any([context.signal, stop.signal]);
  let stage = 'starting';
  const watch = async (): Promise<never> => {
    for (const endMs = performance.now() + timeoutMs; performance.now() < endMs;) {
      await sleep(PROGRESS_EVERY_MS, signal);
      requireFreeDisk(await disksOf(docker, cluster), 0);
      const { bytes } = await stateOf(direct[leader], signal);
      onProgress(`${stage}, ${formatBytes(bytes)} in the database`);
    }
    const message = `the data was not loaded within ${formatDuration(timeoutMs)}, last stage: ${stage}`;
    throw new EnvironmentError(message, { code: 'DATA_FAILED', hint: 'PATRONI_CHAOS_TIMEOUT_FACTOR allows more.' });
  };
  const watching = watch().catch((error: unknown) => stop.abort(error));
  const onStage = (text: string): void => void (stage = text);
  try {
    await withoutApplyDelay(settings, context, () => work({ ...context, leader, signal, onStage }));
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    stop.abort();
    await watching;
  }
}

export async function primaryOf({ direct, signal }: LoadContext): Promise<string> {
  for (const [node, target] of Object.entries(direct)) if ((await stateOf(target, signal)).isPrimary) return node;
  throw new EnvironmentError('no node takes writes, so no data can be loaded', { code: 'DATA_FAILED' });
}

async function loadRows(sources: readonly Source[], needsPgbench: boolean, loading: Loading): Promise<void> {
  const { docker, cluster, direct, leader, signal, onProgress, onStage } = loading;
  const { user, database = user } = cluster.topology.accounts.app;
  const sql = (text: string): Promise<object[]> => ask(direct[leader], text, signal);
  const adapter = new SqlAdapter(database);
  const { packages = { suite: DEFAULT_SUITE } } = loading.settings;
  const container = await startClientContainer(docker, cluster, leader);
  const run: RunClient = (command, options) =>
    container.run(leader, command, { ...options, signal, environment: { PGOPTIONS } });
  try {
    // For extensions and the like. Loaded by the application's user, everything belongs to it.
    await sql(`ALTER ROLE ${user} SUPERUSER`);
    for (const source of sources) {
      onProgress(`loading ${typeof source === 'number' ? `${formatBytes(source)} with pgbench` : source.name}`);
      await (typeof source === 'number'
        ? generate(source, run, onStage)
        : restore(source, { run, adapter, packages, onStage }));
    }
    if (adapter.leftOut.size > 0) onProgress(`${user} owns everything; left out: ${[...adapter.leftOut].join(', ')}`);
    if (needsPgbench && (await sql("SELECT FROM pg_tables WHERE tablename = 'pgbench_branches'")).length === 0)
      await generate(0, run, onStage);
    // Autovacuum would do it during the run.
    onStage('vacuum');
    if (sources.some((source) => typeof source !== 'number')) await succeed(run(['vacuumdb', '--all', '--analyze']));
    await sql(`ALTER ROLE ${user} NOSUPERUSER`);
  } finally {
    await container.remove();
  }
}

function generate(bytes: number, run: RunClient, onStage: Loading['onStage']): Promise<void> {
  const onOutput = (text: string): void => {
    const stage = text.match(/\d+(?=%)|vacuuming|creating primary keys/g)?.at(-1);
    if (stage !== undefined) onStage(stage.replace(/\d+/, '$& % of the rows'));
  };
  return succeed(run(['pgbench', '--initialize', `--scale=${scaleOf(bytes)}`], { onOutput }));
}

async function succeed(command: ReturnType<RunClient>): Promise<void> {
  const { exitCode, stderr } = await command;
  const lastLines = stderr.trim().split('\n').slice(-4).join('\n');
  if (exitCode !== 0) throw new EnvironmentError(`the data was not loaded: ${lastLines}`, { code: 'DATA_FAILED' });
}

async function awaitReplayed({ direct, leader, signal, onStage }: Loading): Promise<void> {
  const goal = (await stateOf(direct[leader], signal)).position;
  for (const [node, target] of Object.entries(direct)) {
    for (;;) {
      const behind = goal - (await stateOf(target, signal)).position;
      if (behind <= 0) break;
      onStage(`${node} has ${formatBytes(behind)} to replay`);
      await sleep(250, signal);
    }
  }
}
