import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { AcceptedConnections } from '../../core/accepted-connections.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { startWorker } from '../../core/worker.js';
import type { PollRate } from '../../history/poll-rate.js';
import type { RecordEvent } from '../../history/events.js';
import type { FromWorkload, Rates, ToWorkload, WorkloadConfig } from './protocol.js';

export interface Workload {
  /** Starts nothing more and waits until every attempt has its outcome and has been recorded. */
  drain(): Promise<void>;
  /** When each connection without a timeout began that still waits for its answer. */
  listUnanswered: () => readonly number[];
  /** Passes on how many connections the proxy has accepted. */
  reportAccepted(report: AcceptedConnections): void;
  /** Changes the rates of the load. Those of extra routes stay. */
  setRates(rates: Rates): void;
  /** Ends the thread at once. */
  kill(): Promise<void>;
}

/**
 * Starts writers, readers and probes in their own thread. `record` gets their events. Without `pollRate` the probes
 * always look as often as possible.
 */
export function startWorkload(
  config: WorkloadConfig,
  record: RecordEvent,
  onCrash: (error: Error) => void,
  pollRate?: PollRate,
): Workload {
  const workerData: WorkloadConfig = { ...config, slowsWhenIdle: pollRate !== undefined };
  const worker = startWorker('worker', import.meta.url, { workerData, name: 'workload' });
  const send = (message: ToWorkload) => worker.postMessage(message);
  pollRate?.onSpeedUp((forMs) => send({ do: 'speed-up', forMs }));
  let unanswered: readonly number[] = [];
  const drained = new Promise<void>((resolve, reject) => {
    worker.on('message', (message: FromWorkload) => {
      if ('events' in message) unanswered = message.unanswered;
      if ('events' in message) for (const event of message.events) record(event);
      else if ('spedUp' in message) pollRate?.speedUp();
      else resolve();
    });
    worker.on('error', (error) => {
      const crash = new EnvironmentError(`the workload thread crashed: ${messageOf(error)}`, { cause: error });
      onCrash(crash);
      reject(crash);
    });
    worker.on('exit', () => reject(new EnvironmentError('the workload thread ended before it was drained')));
  });
  // The caller of drain gets the error. Without a drain, onCrash has already reported it.
  drained.catch(() => undefined);
  return {
    drain: async () => {
      send({ do: 'drain' });
      await within(drained, 'the drain of the workload', timeout('drain'));
    },
    listUnanswered: () => unanswered,
    reportAccepted: (report) => send({ do: 'route', report }),
    setRates: (rates) => send({ do: 'set-rates', rates }),
    kill: async () => {
      await worker.terminate();
    },
  };
}
