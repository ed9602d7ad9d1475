import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { write } from '../../core/output.js';
import { formatStamp } from '../../infra/docker/container-log.js';
import type { SaveLog } from '../../targets/stack/save-logs.js';
import { LogMask } from '../observe/mask-log.js';
import type { RunState } from '../run-state.js';
import { findKey } from '../../core/node-names.js';

/** Returns the function that writes a node's masked log to the run's `logs/`, unless an observer has done so. */
export function createLogSaver({ directory, options }: RunState): SaveLog {
  return async (key, lines) => {
    const node = options.topology.services.find((one) => findKey(one) === key);
    const file = join(directory.file('logs'), `${node?.name ?? key}.log`);
    if (existsSync(file)) return;
    const log = new LogMask(node?.role === 'patroni');
    const masked = lines.map(
      ({ wallMs, text }) => `${formatStamp(wallMs)} ${log.maskLine(stripVTControlCharacters(text))}\n`,
    );
    await write(file, masked.join(''));
  };
}
