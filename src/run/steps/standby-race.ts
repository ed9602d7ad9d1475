import type { StackNode } from '../../cluster/components/cluster.js';
import { timeout } from '../../core/timeouts.js';
import type { RecordEvent } from '../../history/events.js';
import { FIND_SOCKET } from '../../scenario/faults/find-socket.js';
import type { HaCycleContext } from './ha-cycle.js';

/** The WAL senders of the synchronous standbys, if another standby streams beside them. Quorum commit has none. */
const LIST_SENDERS = `${FIND_SOCKET}
psql -XAtqw postgres -c "SELECT pid FROM pg_stat_replication WHERE sync_state = 'sync' AND EXISTS
  (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND sync_state <> 'sync')"`;

type RaceContext = Pick<HaCycleContext, 'remoteOf' | 'clock' | 'signal'> & { record?: RecordEvent };

/**
 * Prepares the race of a dying leader whose last WAL reaches every standby but the synchronous one. That one is promoted
 * all the same, so the others must rewind before they can confirm a commit.
 *
 * Returns the step that provokes it. The step stops WAL senders for good, so the leader's death has to follow at once.
 * If it fails, the run goes on without the race, and its result names that as not tested.
 */
export async function prepareStandbyRace(leader: StackNode, context: RaceContext): Promise<() => Promise<void>> {
  const { remoteOf, clock, signal, record } = context;
  const run = async (script: string, ...args: string[]): Promise<string | undefined> => {
    const options = { user: 'postgres', timeoutMs: timeout('answer'), signal };
    const { exitCode, stdout } = await remoteOf(leader.ref).exec(['bash', '-c', script, 'race', ...args], options);
    return exitCode === 0 ? stdout : undefined;
  };
  const pids = (await run(LIST_SENDERS))?.match(/^\d+$/gm);
  return async () => {
    if (!pids) return;
    const fromMs = clock.now();
    const reached = (await run('kill -STOP "$@"', ...pids)) !== undefined;
    const saw = `${leader.name} ${reached ? 'sends no more' : 'still sends'} WAL to its synchronous standby`;
    record?.({ kind: 'waited', t: clock.now(), unc: 0, src: 'runner', what: 'standby-ahead', fromMs, reached, saw });
  };
}
