import { endNodeCommand, type NodeCommand } from '../node-command.js';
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
  undo: async ({ remoteOf }, { ref, command, mark }) => {
    if ((await remoteOf(ref).state()).is === 'down') return 'it is gone with its container';
    await endNodeCommand(remoteOf(ref), command, mark);
    return 'the command of a step has ended';
  },
  leftover: nothingLeft,
});
