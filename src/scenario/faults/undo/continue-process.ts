import type { ProcessName } from '../../../cluster/components/process-models.js';
import { continueScript, countStoppedScript } from '../signal-process.js';
import { runScript } from '../../../infra/remote/remotes.js';
import { defineUndo } from './define-undo.js';

export interface ContinueProcess {
  undo: 'continue-process';
  process: ProcessName;
}

/** Continues every stopped process of that name in the node. */
export const continueProcess = defineUndo<ContinueProcess>({
  name: 'continue-process',
  order: 'any-time',
  undo: async (remotes, record) => {
    if ((await remotes.remoteOf(record.ref).state()).is === 'down') return 'the process is gone with its container';
    await runScript(remotes, record, 'processes', continueScript(record.process));
    return 'no process is stopped';
  },
  leftover: async (remotes, record) => {
    if ((await remotes.remoteOf(record.ref).state()).is === 'down') return null;
    const output = await runScript(remotes, record, 'processes', countStoppedScript(record.process));
    const count = Number(output.trim());
    return count === 0 ? null : `${count} stopped processes in ${record.node}`;
  },
});
