import { UsageError } from '../../../core/errors.js';
import { dataFilesOf, type DataKeys } from '../../../scenario/file/data.js';

/** What runs the rounds; without any of them this process does. */
export interface SpreadOptions {
  /** Workers to start on this machine. */
  workers?: number | undefined;
  /** Start a worker on every node of the Swarm that the engine manages. */
  swarm?: boolean | undefined;
  /** The URL of the PostgreSQL where workers take rounds from; without one, a server of our own. */
  queue?: string | undefined;
  /** Whole run directories of all rounds. */
  keepAll?: boolean | undefined;
  /** Passed to the workers that this command starts, and to no other. */
  allowCommands?: boolean | undefined;
}

export function isSpread({ workers, swarm = false, queue }: SpreadOptions): boolean {
  return workers !== undefined || queue !== undefined || swarm;
}

/** @throws UsageError `PATRONI_SOURCE` for a checkout of Patroni that workers on other machines do not have. */
export function refuseSourceElsewhere({ swarm = false, queue }: SpreadOptions, source: string | undefined): void {
  if (source === undefined || (queue === undefined && !swarm)) return;
  throw new UsageError(`expected --patroni-source without --queue and --swarm: only this machine has ${source}`, {
    code: 'PATRONI_SOURCE',
    hint: 'Use --workers N alone, or the package of another Debian release: --versions patroni=forky.',
  });
}

/** The queue carries no dumps or scripts. @throws UsageError `DATA_ELSEWHERE` */
export function refuseFilesElsewhere({ swarm = false, queue }: SpreadOptions, stack: DataKeys): void {
  const [file] = dataFilesOf(stack);
  if (file === undefined || (queue === undefined && !swarm)) return;
  throw new UsageError(`expected your own data or scripts without --queue and --swarm: only this machine has ${file}`, {
    code: 'DATA_ELSEWHERE',
    hint: "Use --workers N alone, or pgbench's own: --data 1GB --background 100.",
  });
}
