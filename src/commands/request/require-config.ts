import { existsSync } from 'node:fs';
import { UsageError } from '../../core/errors.js';

/** @throws UsageError `FILE_MISSING` unless each path of `--config` is there. */
export function requireConfig(paths: readonly string[]): void {
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new UsageError(`expected your configuration as a file or a folder, got ${missing}, which is not there`, {
      code: 'FILE_MISSING',
    });
}
