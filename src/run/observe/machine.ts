import type { Clock } from '../../core/clock.js';
import { PressureMeter } from '../../core/pressure.js';
import { adaptTimeouts } from '../../core/timeouts.js';
import type { RecordEvent } from '../../history/events.js';
import type { Observer } from '../../cluster/components/observer.js';
import { EngineLoadMeter, sharesProc } from '../../infra/docker/engine-load.js';
import type { RunOptions } from '../run-state.js';

const EVERY_MS = 1000;
/** The length of the run queue is a snapshot, so the timeouts follow the mean of several. */
const RECENT_READINGS = 10;

/**
 * Records once a second how much of the harness's machine is free, and of the engine's if that is another one. The
 * machines of a user's hosts and pods are not measured: their load is part of the cluster.
 */
export function observeMachine(
  clock: Clock,
  record: RecordEvent,
  { engine, images, project }: Pick<RunOptions, 'engine' | 'images' | 'project'> = {},
): Observer {
  const meter = new PressureMeter(() => clock.now());
  const remote = engine && images && !sharesProc(engine) && new EngineLoadMeter(engine.docker, images.names.tools);
  const queues: number[] = [];
  const timer = setInterval(() => {
    const pressure = { ...meter.next(), ...(remote && { engine: remote.next() }) };
    queues.push(Math.max(pressure.runnablePerCore ?? 0, pressure.engine?.runnablePerCore ?? 0));
    if (queues.length > RECENT_READINGS) queues.shift();
    // On a user's cluster, a longer wait could keep a fault in force for longer than the plan says.
    if (!project) adaptTimeouts(queues.reduce((sum, tasks) => sum + tasks) / queues.length);
    // On a kernel without these figures nothing is recorded, and the judge reports that it was not measured.
    if (Object.keys(pressure).length > 1)
      record({ kind: 'machine', t: clock.now(), unc: pressure.periodMs, src: 'machine', ...pressure });
  }, EVERY_MS);
  return {
    stop: async () => {
      clearInterval(timer);
      adaptTimeouts(0);
      if (remote) await remote.stop();
    },
  };
}
