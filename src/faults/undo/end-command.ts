import { endNodeCommand, type NodeCommand } from '../node-command.js';
import { isRunning } from './container-state.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface EndCommand {
  undo: 'end-command';
  command: NodeCommand;
  mark: string;
}

/** Ends the command of an `sql` or `exec` step, which outlives a killed harness. */
export const endCommand = defineUndo<EndCommand>({
  name: 'end-command',
  order: 'any-time',
  undo: async (docker, { containerId, command, mark }) => {
    if (!(await isRunning(docker, containerId))) return 'it is gone with its container';
    await endNodeCommand(docker, containerId, command, mark);
    return 'the command of a step has ended';
  },
  leftover: nothingLeft,
});
