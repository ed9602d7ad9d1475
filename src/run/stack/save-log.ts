import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { write } from '../../core/output.js';
import { formatStamp } from '../../infra/docker/container-log.js';
import type { SaveLog } from '../../targets/stack/save-logs.js';
import { LogMask } from '../observe/mask-log.js';
import type { RunState } from '../run-state.js';

/** Returns the function that writes a node's masked log to the run's `logs/`, unless an observer has done so. */
export function createLogSaver({ directory, options }: RunState): SaveLog {
  return async (node, lines) => {
    const file = join(directory.file('logs'), `${node}.log`);
    if (existsSync(file)) return;
    const isDatabase = options.topology.services.some(({ name, role }) => name === node && role === 'patroni');
    const log = new LogMask(isDatabase);
    const masked = lines.map(
      ({ wallMs, text }) => `${formatStamp(wallMs)} ${log.maskLine(stripVTControlCharacters(text))}\n`,
    );
    await write(file, masked.join(''));
  };
}
