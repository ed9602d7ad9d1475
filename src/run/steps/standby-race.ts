import { PassThrough } from 'node:stream';
import type { StackNode } from '../../cluster/components/cluster.js';
import { timeout } from '../../core/timeouts.js';
import type { RecordEvent } from '../../history/events.js';
import { FIND_SOCKET } from '../../scenario/faults/find-socket.js';
import type { HaCycleContext } from './ha-cycle.js';

/**
 * Finds the WAL senders of the synchronous standbys, if another standby streams beside them; quorum commit has none.
 * Then it waits for a line, since the start of a command would delay the fault.
 */
const STOP_SENDERS = `${FIND_SOCKET}
senders=$(psql -XAtqw postgres -c "SELECT pid FROM pg_stat_replication WHERE sync_state = 'sync' AND EXISTS
  (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND sync_state <> 'sync')")
[ -n "$senders" ] && echo READY >&2 && read -r _ && kill -STOP $senders && echo STOPPED >&2`;

type RaceContext = Pick<HaCycleContext, 'remoteOf' | 'clock' | 'signal' | 'ttlMs'> & { record?: RecordEvent };

/**
 * Prepares the race of a dying leader whose last WAL reaches every standby but the synchronous one. That one is promoted
 * all the same, so the others must rewind before they can confirm a commit.
 *
 * Returns the step that provokes it. The step stops WAL senders for good, so the leader's death has to follow at once.
 * If it fails, the run goes on without the race, and its result names that as not tested.
 */
export async function prepareStandbyRace(leader: StackNode, context: RaceContext): Promise<() => Promise<void>> {
  const { remoteOf, clock, signal, record, ttlMs } = context;
  const stdin = new PassThrough();
  let listen: ((text: string) => void) | undefined;
  const options = { user: 'postgres', timeoutMs: 2 * ttlMs + timeout('answer'), signal, stdin };
  const ended = remoteOf(leader.ref)
    .exec(['bash', '-c', STOP_SENDERS], { ...options, onOutput: (text) => listen?.(text) })
    .catch(() => undefined);
  const awaitWord = (word: string): Promise<boolean> =>
    new Promise((resolve) => {
      listen = (text) => {
        if (text.includes(word)) resolve(true);
      };
      void ended.then(() => resolve(false));
    });
  const isReady = await awaitWord('READY');
  return async () => {
    if (!isReady) return;
    const fromMs = clock.now();
    stdin.end('\n');
    const reached = await awaitWord('STOPPED');
    const saw = `${leader.name} ${reached ? 'sends no more' : 'still sends'} WAL to its synchronous standby`;
    record?.({ kind: 'waited', t: clock.now(), unc: 0, src: 'runner', what: 'standby-ahead', fromMs, reached, saw });
  };
}
