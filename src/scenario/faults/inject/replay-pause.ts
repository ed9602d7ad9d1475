import { sleep } from '../../../core/wait.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { FIND_SOCKET } from '../find-socket.js';
import { onceThere, signalProcess } from '../signal-process.js';
import { execute, type Remote } from '../../../infra/remote/remote.js';

/** Time between two looks at the replay position. At the default load a replica replays every 10 ms. */
const LOOK_AGAIN_MS = 300;

export const prepareReplayPause: Prepare<'replay-pause'> = (nodes, _step, context) =>
  nodes.map((node) => pauseReplay(node, context));

/**
 * Stops WAL replay on a replica that keeps streaming: its data stands still, and its lag grows. Stops the startup
 * process. pg_wal_replay_pause() would not do, since Patroni resumes it within one loop_wait (PostgreSQL 14 and later:
 * patroni/postgresql/__init__.py, handle_parameter_change).
 */
function pauseReplay(node: StackNode, context: FaultContext): Injection {
  const stop = signalProcess(node, 'startup', 'stop', context);
  const positions = () => replayPositions(context.remoteOf(node.ref));
  const inject = async () => {
    const proof = await stop.inject();
    const before = await positions();
    await sleep(LOOK_AGAIN_MS, context.signal);
    const after = await positions();
    if (before.replayed !== after.replayed) throw new Error(`${node.name} still replays: ${after.replayed}`);
    return { ...proof, text: `replay stands at ${after.replayed}, received up to ${after.received}` };
  };
  // A replica that was just started accepts no connections until its data is consistent; stopped before, never.
  const injectWhenOpen = async () => {
    await positions();
    return inject();
  };
  return { ...stop, inject, again: onceThere(`replay on ${node.name}`, injectWhenOpen, context) };
}

const RUN_SQL = `${FIND_SOCKET}
exec psql -XAtqc "$0" postgres`;

/** Queries through the node's own socket, as superuser. */
async function replayPositions(remote: Remote): Promise<{ replayed: string; received: string }> {
  const sql = 'SELECT pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn()';
  const output = await execute(remote, ['bash', '-ec', RUN_SQL, sql], { user: 'postgres' });
  const [replayed = '', received = ''] = output.trim().split('|');
  return { replayed, received };
}
