import { UsageError } from '../../../core/errors.js';
import { dataFilesOf, type DataKeys } from '../../../scenario/file/data.js';
import { listBinaries } from '../../../infra/images/binaries.js';
import type { Packages } from '../../../core/packages.js';
import type { SpreadOptions } from '../../request/parts.js';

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

/** The queue carries no dumps, scripts or binaries. @throws UsageError `DATA_ELSEWHERE` */
export function refuseFilesElsewhere(
  { swarm = false, queue }: SpreadOptions,
  stack: DataKeys & Pick<Packages, 'versions'>,
): void {
  if (queue === undefined && !swarm) return;
  const [binary] = listBinaries(stack);
  if (binary) {
    const message = `expected your own binary without --queue and --swarm: only this machine has ${binary.path}`;
    throw new UsageError(message, { code: 'DATA_ELSEWHERE', hint: 'Use --workers N alone.' });
  }
  const [file] = dataFilesOf(stack);
  if (file === undefined) return;
  throw new UsageError(`expected your own data or scripts without --queue and --swarm: only this machine has ${file}`, {
    code: 'DATA_ELSEWHERE',
    hint: "Use --workers N alone, or pgbench's own: --data 1GB --background 100.",
  });
}
