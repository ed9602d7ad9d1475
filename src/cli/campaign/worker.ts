import { durationFrom, EXPECTED_DURATION } from '../../core/duration.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { raiseOwnPriority } from '../../core/priority.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { parseQueueUrl } from '../../commands/campaign/queue/address.js';
import { buildId } from '../../commands/campaign/queue/build-id.js';
import { RoundQueue } from '../../commands/campaign/queue/round-queue.js';
import { work } from '../../commands/campaign/queue/worker.js';
import { plural } from '../../core/units.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { sweep } from '../../run/stack/prepare-engine.js';

export interface WorkerCommandOptions {
  queue: string;
  /** How long it waits for work. */
  idle: string;
  allowCommands?: boolean | undefined;
}

/**
 * Runs rounds of campaigns on this machine's engine.
 * @throws UsageError for bad options; EnvironmentError `QUEUE` without a queue, and if no round can be run here.
 */
export async function workerCommand({ queue: url, idle, allowCommands }: WorkerCommandOptions): Promise<CommandResult> {
  const address = parseQueueUrl(url);
  const idleMs = durationFrom(idle)?.ms;
  if (idleMs === undefined) throw new UsageError(`--idle ${idle}: ${EXPECTED_DURATION}`, { code: 'IDLE' });
  const log = (text: string) => void process.stderr.write(`${text}\n`);
  const signal = interruptible(log);
  // A campaign on this machine that is killed takes its workers with it. If it can still say so, that is a SIGTERM.
  const orphaned = () => void process.kill(process.pid, 'SIGHUP');
  process.on('disconnect', orphaned);
  if (process.send && !process.connected) orphaned();
  // The channel must not keep this process alive.
  process.channel?.unref();
  // Nobody reads the output of a worker that a command has started.
  const announce = (text: string): void =>
    process.connected ? void process.send?.(text, (error: Error | null) => error && log(text)) : log(text);
  raiseOwnPriority();
  const engine = await connectEngine();
  await sweep(engine, log);
  const queue = await RoundQueue.open(address, buildId());
  try {
    const made = await withTemporaryFolder((out) =>
      work({ queue, address, engine, out, idleMs, allowCommands, signal, log, announce }),
    );
    return { exitCode: ExitCode.pass, stdout: `ran ${plural(made, 'round')}; none is waiting for this version\n` };
  } finally {
    await queue.close();
  }
}
